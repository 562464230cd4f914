import Console
import Core
import KhoClient
import Localization
import Records
import Reports

extension HeldData.Gap {
    /// The gap's name in JSON and CSV.
    var name: String {
        switch self {
        case .noRight: "noRight"
        case .noPerson: "noPerson"
        case .numberHidden: "numberHidden"
        case .partlyHidden: "partlyHidden"
        case .paused: "paused"
        case .dailyLimit: "dailyLimit"
        case .tooManyRecords: "tooManyRecords"
        case .changed: "changed"
        case .failed: "failed"
        }
    }

    /// Whether the same read may succeed with the same rights.
    fileprivate var isAccident: Bool { if case .failed = self { true } else { self == .changed } }

    /// The gap as the person is told of it. It has no address or name of a node.
    var message: Message {
        switch self {
        case .noRight: "not searched: this office has no right to search it"
        case .noPerson: "not searched: it is not kept by persons' numbers, so ask its owner"
        case .numberHidden: "not searched: this office may not see persons' numbers in it"
        case .partlyHidden: "searched in part: this office may not see all fields or all records"
        case .paused: "not searched in full: its sharing is paused"
        case .dailyLimit: "not searched in full: this office has reached its daily limit"
        case .tooManyRecords: "searched in part: more than \(Limits.personRecords) records have this number"
        case .changed: "searched in part: the dataset or the rights to it changed during the search"
        case .failed(let number, _): "not searched in full: error \(ErrorGuide.name(of: number))"
        }
    }
}

extension HeldData {
    /// The answer to the person. Its first section says of each dataset whether it was read in full.
    package func document(at time: Int64) -> ReportDocument {
        let notes: [Message] = [
            "Person's number: \(person.text)", "Case number: \(caseNumber)",
            "This answer covers the datasets below. Data that is kept elsewhere is not in it.",
        ]
        let rows = (sources + withoutPerson).map { source -> [ReportCell] in
            [
                .text(source.name), .text(source.ownerName), source.contact.map(ReportCell.text) ?? .empty,
                source.found.map(ReportCell.count) ?? .empty,
                source.gap.map { .alert($0.message) } ?? .message("searched in full"),
            ]
        }
        let summary = ReportSection(
            title: "Datasets with data on persons",
            columns: ["dataset", "owning agency", "contact", "records", "result"], rows: rows)
        return ReportDocument(
            title: "Data held on a person", time: time, logIndex: nil, notes: notes,
            sections: [summary] + sources.compactMap(\.section)
        ).lacking(completeness)
    }

    /// The answer for programs. CSV has the datasets without their records.
    package func report(as format: OutputFormat = .json) -> Report {
        let rows: [Source] = format == .csv ? sources + withoutPerson : sources
        let body: Document = [
            "person": .string(person.text), "case": .string(caseNumber),
            "datasets": .array(rows.map(\.document)), "doubtful": .array(doubtful.map(Document.string)),
            UnsearchedDataset.memberName: .array(withoutPerson.map(\.document)),
        ]
        return Report(
            schema: "kho.person/1", body: body, rows: "datasets",
            columns: ["dataset", "name", "ownerName", "contact", "found", "gap"].map { .named($0, $0) })
    }

    /// Whether something was searched, and nothing found.
    package var isUnmatched: Bool { sources.contains { $0.found == 0 } && sources.allSatisfy(\.records.isEmpty) }

    /// The datasets that may hold something on the person.
    private var candidates: [Source] {
        sources + withoutPerson.filter { $0.description?.summary?.figures?.records != 0 }
    }

    /// What the answer lacks. Only the office is told the codes of unlisted datasets and the nodes' errors.
    var completeness: Completeness {
        var gaps: [Message] = []
        if sources.isEmpty { gaps.append("No dataset could be searched by a person's number.") }
        if candidates.contains(where: { $0.gap != nil }) {
            gaps.append("Not every dataset below was searched in full. Ask the owners of those for the rest.")
        }
        if !doubtful.isEmpty { gaps.append("Some datasets outside the published catalogue could not be searched.") }
        var details = candidates.compactMap { source -> Message? in
            if case .failed(_, let reason) = source.gap { return "\(source.code): \(reason)" }
            if source.gap == .paused, let pause = source.description?.summary?.pause, pause.hasBegun {
                return "\(source.code): its sharing is paused until \(TimestampText.write(pause.until))"
            }
            return source.gap.map { "\(source.code): \($0.message)" }
        }
        details += doubtful.map { "\($0): it is not listed and not shown in full, so it may have data on persons" }
        if sources.isEmpty { details.append("no listed or visible dataset has the member person") }
        return Completeness(gaps, causes: details, remedy: remedy)
    }

    /// A read that failed comes first: only its repetition shows what is left for the owners.
    private var remedy: Message {
        let gaps = candidates.compactMap(\.gap)
        if gaps.contains(where: \.isAccident) { return "remove the cause, then repeat the command" }
        let passes = doubtful.isEmpty && !gaps.isEmpty && gaps.allSatisfy { $0 == .paused || $0 == .dailyLimit }
        return passes
            ? "repeat the command after the pause, or tomorrow for a daily limit; or ask the owners"
            : "pass the request on to the owners of these datasets, or ask them for an agreement"
    }
}

extension HeldData.Source {
    /// The number of records; nil if the dataset was not searched: 0 would say that nothing is held.
    fileprivate var found: Int64? { records.isEmpty && gap != nil && gap != .partlyHidden ? nil : Int64(records.count) }

    /// A field that the caller may only write would look empty.
    private var readable: [FieldDefinition] {
        description.map { dataset in dataset.schema.fields.filter { !dataset.writeOnly.contains($0.id) } } ?? []
    }

    /// Each record with a row for each field; nil without records.
    fileprivate var section: ReportSection? {
        guard let dataset = description, !records.isEmpty else { return nil }
        let groups = records.map { record in
            ReportSection.Group(
                title: .verbatim("\(dataset.keyTitle ?? dataset.keyName): \(RecordRows.text(of: record.key))"),
                rows: readable.map { field in
                    [.text(field.title.isEmpty ? field.name : field.title), ReportCell(record[field.id] ?? .null)]
                })
        }
        let notes: [Message] = gap == nil ? [] : ["This dataset may hold more than is shown here."]
        return ReportSection(title: .verbatim(name), notes: notes, columns: ["field", "value"], groups: groups)
    }

    fileprivate var document: Document {
        let rows = description.map { RecordRows(dataset: $0, fields: readable) }
        return [
            "dataset": .string(code), "name": .string(name), "ownerName": .string(ownerName),
            "contact": contact.map(Document.string) ?? .null, "gap": gap.map { .string($0.name) } ?? .null,
            "found": found.document, "records": .array(records.compactMap { rows?.document(of: $0) }),
        ]
    }
}
