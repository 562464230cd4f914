import ClusterAdmin
import Console
import Core
import KhoClient
import Localization

extension Limits {
    /// Records of one person that `kho person` takes from one dataset. More are a placeholder that many records share.
    static let personRecords = 10_000
}

/// What the datasets hold on one person, as far as one caller's rights show it.
package struct HeldData {
    /// Why a dataset was not read in full.
    enum Gap: Equatable {
        case noRight
        /// The dataset does not say which field has the number.
        case noPerson
        /// The caller does not see the field that has the number.
        case numberHidden
        /// The caller's rights hide fields or records.
        case partlyHidden
        case paused
        case dailyLimit
        case tooManyRecords
        /// The dataset or the rights changed between its description and the end of the read.
        case changed
        case failed(number: UInt16, Message)

        init(_ error: KhoError) {
            let failure = CommandError(error)
            switch failure.number {
            case WireError.paused.number: self = .paused
            case WireError.limitReached.number: self = .dailyLimit
            case ErrorCode.denied.rawValue: self = .noRight
            default:
                // A node's detail says more than the sentence of its error.
                let detail = if case .node(let refusal) = error { refusal.detail } else { "" }
                self = .failed(number: failure.number, detail.isEmpty ? failure.headline : .relayed(detail))
            }
        }
    }

    /// A dataset with personal data.
    struct Source {
        var code: String
        var name: String
        var ownerName: String
        var contact: String?
        /// The dataset as the caller sees it; nil if the caller sees nothing.
        var description: DatasetDescription?
        var records: [Record] = []
        var gap: Gap?
    }

    let person: PersonNumber
    let caseNumber: String
    /// The datasets, ordered by code.
    var sources: [Source]
    /// Codes of unlisted datasets that hide something from the caller, and so perhaps that they name persons.
    let doubtful: [String]
    /// Datasets with personal data that no office can search by a number, ordered by code.
    let withoutPerson: [Source]

    /// Finds the datasets to read, and the gaps that follow from the rights alone.
    ///
    /// - Parameters:
    ///   - visible: the datasets that the caller sees.
    ///   - listed: the listed datasets, as the method `catalogue` has them.
    package init(person: PersonNumber, caseNumber: String, visible: [DatasetDescription], listed: [Document]) {
        (self.person, self.caseNumber) = (person, caseNumber)
        var sources: [String: Source] = [:]
        var withoutPerson: [Source] = listed.filter(UnsearchedDataset.isOne).map { Source($0, gap: .noPerson) }
        for entry in listed where entry["person"]?.string != nil {
            let source = Source(entry, gap: .noRight)
            sources[source.code] = source
        }
        for dataset in visible where dataset.summary?.person != nil || sources[dataset.code] != nil {
            sources[dataset.code] = Source(dataset, gap: Self.gap(of: dataset))
        }
        self.sources = sources.values.sorted { $0.code < $1.code }
        let known = Set(listed.compactMap { $0["code"]?.string }).union(sources.keys)
        let others: [DatasetDescription] = visible.filter { !known.contains($0.code) }
        doubtful = others.filter(Self.hidesSomething).map(\.code).sorted()
        for dataset in others where !Self.hidesSomething(dataset) {
            guard dataset.hasPersonalKey || dataset.schema.fields.contains(where: { $0.sensitivity >= .personal })
            else { continue }
            withoutPerson.append(Source(dataset, gap: .noPerson))
        }
        self.withoutPerson = withoutPerson.sorted { $0.code < $1.code }
    }

    /// A node tells a dataset's statistics only to a caller that sees every field of every record.
    private static func hidesSomething(_ dataset: DatasetDescription) -> Bool { dataset.summary?.figures == nil }

    private static func gap(of dataset: DatasetDescription) -> Gap? {
        if dataset.pausedRights.contains(where: { !$0.fields.isEmpty }) { return .paused }
        guard dataset.summary?.person != nil else { return .numberHidden }
        return hidesSomething(dataset) ? .partlyHidden : nil
    }

    /// Reads the person's records, one dataset after the other. A failure is a gap, and keeps what was read before it.
    package mutating func read(by client: KhoClient, _ options: ReadOptions) async {
        for index in sources.indices {
            guard let dataset = sources[index].description, dataset.summary?.person != nil else { continue }
            do throws(KhoError) {
                try await Self.read(person, of: dataset, into: &sources[index], by: client, options)
                // Rights that have shrunk meanwhile hide records without an error.
                sources[index].confirm(by: try await client.describe(dataset.id))
            } catch {
                sources[index].gap = Gap(error)
            }
        }
    }

    private static func read(
        _ person: PersonNumber, of dataset: DatasetDescription, into source: inout Source, by client: KhoClient,
        _ options: ReadOptions
    ) async throws(KhoError) {
        guard let field = dataset.schema.field(named: dataset.summary?.person ?? "") else {
            // The keys are the numbers.
            let reply = try await client.get(Array(person.text.utf8), from: dataset.id, options)
            source.records = reply.value.map { [$0] } ?? []
            return
        }
        let selection = Selection(filter: person.filter(on: field))
        let scan = client.scan(dataset.id, selection, limit: UInt32(Limits.personRecords + 1), options)
        var records = scan.makeAsyncIterator()
        while let record = try await records.next() {
            guard source.records.count < Limits.personRecords else {
                source.gap = .tooManyRecords
                return
            }
            source.records.append(record)
        }
    }
}

extension HeldData.Source {
    fileprivate init(_ listed: Document, gap: HeldData.Gap) {
        let code: String = listed["code"]?.string ?? ""
        self.init(
            code: code, name: listed["name"]?.string ?? code, ownerName: listed["ownerName"]?.string ?? "",
            contact: listed["about"]?["contact"]?.string, gap: gap)
    }

    fileprivate init(_ dataset: DatasetDescription, gap: HeldData.Gap?) {
        self.init(
            code: dataset.code, name: dataset.name, ownerName: dataset.summary?.ownerName ?? dataset.owner,
            contact: dataset.summary?.about?.contact, description: dataset, gap: gap)
    }

    /// Keeps a read complete only if the description after it shows the same fields and hides nothing.
    mutating func confirm(by later: DatasetDescription?) {
        guard gap == nil else { return }
        let isSame = later?.schema == description?.schema && later?.summary?.person == description?.summary?.person
        if !isSame || later?.summary?.figures == nil { gap = .changed }
    }
}
