import AdminWire
import Catalogue
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization

/// The example of a new folder: an empty dataset, and a second agency that reads it without its personal field.
///
/// Only the first start registers it. A folder of an earlier release lacks its certificate, and never gets it.
package struct ExampleSharing: Sendable {
    static let dataset: String = "shops"
    static let agency: String = "other-agency"
    /// The code of that agency's principal, and the usual name of its context.
    static let system: String = "reader"
    /// The name of its certificate, as `kho cert client` would choose it.
    static let certificate: String = "\(agency)-\(system)"
    static let agreement: String = "\(dataset)-for-\(system)"
    static let fileName: String = dataset + ".yaml"

    /// What is left of the example in the catalogue.
    enum State: Sendable {
        /// The reader was deleted, or the folder never had it.
        case absent
        /// The reader exists, but the commands of `steps` may no longer work.
        case changed
        /// All objects are as the first start has made them.
        case intact
    }

    let layout: StartLayout

    private var isInFolder: Bool { FileAccess.exists(layout.folder.certificates.certificate(Self.certificate)) }

    /// The catalogue file, with comments in the user's language. It is also the user's template.
    static var text: String {
        func comment(_ lines: Message...) -> String {
            lines.map { "# " + Localization.current.text($0) }.joined(separator: "\n")
        }
        let copy: String = "books.yaml"
        return """
            \(comment(
                "The example of kho start. After an edit, kho apply -f enters this file in the catalogue.",
                "For a dataset of your own, copy it with other codes, edit the fields of the copy, and apply that:"))
            #   sed 's/\(dataset)/books/g' \(fileName) > \(copy)
            #   kho apply -f \(copy)

            \(comment("A dataset. Its owner reads and writes all fields. Other agencies need an agreement."))
            kind: data
            code: \(dataset)
            name: \(dataset)
            owner: \(FirstAgency.code)
            class: sharedOnRequest
            key: id
            \(comment("The disclosure log has only the reads that show a personal or sensitive field."))
            # kind: string, int64, decimal, double, bool, date, timestamp, bytes, list
            # sensitivity: public, internal, personal, sensitive
            fields:
              - {name: name, kind: string, sensitivity: public}
              - {name: commune, kind: string, sensitivity: public}
              - {name: owner, kind: string, sensitivity: personal}
            ---
            \(comment("An agreement. Its consumer sees only the fields that it lists."))
            kind: agreement
            code: \(agreement)
            dataset: \(dataset)
            consumer: \(agency)/\(system)
            actions: [get, scan, count]
            fields: [name, commune]
            purpose: Example
            state: approved
            ---
            kind: agency
            code: \(agency)
            ---
            \(comment("A system of that agency. A further one also needs a certificate and a context:"))
            #   kho cert client --role consumer --agency \(agency) --system portal --save-context portal
            kind: principal
            agency: \(agency)
            code: \(system)

            \(comment("To remove all this, check in kho context list that the contexts are the right ones, and run:"))
            #   kho agreement revoke \(agreement)
            #   kho delete \(dataset) --all --yes
            #   kho dataset delete \(dataset) --yes
            #   kho principal delete \(agency)/\(system) --yes
            #   kho agency delete \(agency) --yes
            #   kho context remove \(system)

            """
    }

    /// The arguments of the commands that write a record, read it as both agencies, and find the read in the log.
    static func steps(_ contexts: StartContexts, reader: String) -> [String] {
        [
            "put \(dataset) 1 name='Nhà thuốc An Khang' commune=tan-yen owner='Lê Văn An'\(contexts.ownerOption)",
            "get \(dataset) 1\(contexts.ownerOption)", "get \(dataset) 1 --context \(reader)",
            "disclosure search --dataset \(dataset) --key 1\(contexts.adminOption)",
        ]
    }

    /// Applies the objects at once. It can be repeated.
    func register(_ administration: Administration) async throws(CommandError) {
        guard isInFolder else { return }
        if let failure = await ChangeRun(administration).apply(try Self.objects()).failure { throw failure }
    }

    /// Compares the catalogue with the example.
    func state(_ administration: Administration) async throws(CommandError) -> State {
        guard isInFolder else { return .absent }
        var state: State = .intact
        for object in try Self.objects() {
            let all = try await administration.list(ListRequest(kind: object.request.kind))
            if all.contains(where: { Self.has($0, object.document) }) { continue }
            if object.request.kind == "principal" { return .absent }
            state = .changed
        }
        return state
    }

    /// Whether this dataset of the catalogue is the example, with nothing of the user's: no change and no record.
    func isUnused(_ dataset: Document) async -> Bool {
        guard isInFolder, let written = try? Self.objects().first(where: { $0.code == Self.dataset }),
            Self.has(dataset, written.document), dataset.members?.count == written.document.members?.count
        else { return false }
        // The dataset is still the first agency's, so that its system counts every record.
        let files = layout.folder.certificates
        let tls = KhoTLS(
            certificate: files.certificate(FirstAgency.system), key: files.key(FirstAgency.system),
            authority: files.certificate("ca"))
        guard let owner = try? KhoClient(endpoints: [layout.client?.description ?? ""], tls: tls) else { return false }
        defer { owner.close() }
        return (try? await owner.dataset(Self.dataset).count()) == 0
    }

    /// Warns if these changes define a dataset with the example's code, which the example's agreement then shares.
    package static func warnOfAgreement(keptBy changes: [ObjectChange], _ administration: Administration) async {
        guard changes.contains(where: { $0.kind == .dataset && $0.code == dataset && $0.document["fields"] != nil }),
            !changes.contains(where: { $0.kind == .agreement && $0.code == agreement }),
            let all = try? await administration.list(ListRequest(kind: "agreement"))
        else { return }
        let example: Document = [
            "code": .string(agreement), "dataset": .string(dataset), "purpose": "Example", "state": "approved",
        ]
        guard all.contains(where: { has($0, example) }) else { return }
        let command: String = "kho agreement revoke \(agreement)"
        StandardStreams.warn("the example of kho start shares \(dataset) with \(agency); \(command) ends that")
    }

    private static func objects() throws(CommandError) -> [ObjectChange] {
        do { return [ObjectChange](try ObjectFile.parse(Array(text.utf8), file: fileName)) } catch {
            throw error.commandError
        }
    }

    /// Whether the catalogue's object has all that was written. It also has the defaults of the other members.
    private static func has(_ stored: Document, _ written: Document) -> Bool {
        if let members = written.members { return members.allSatisfy { has(stored[$0.name] ?? .null, $0.value) } }
        guard let items = written.array, let others = stored.array else { return stored == written }
        return items.count == others.count && zip(others, items).allSatisfy { has($0, $1) }
    }
}
