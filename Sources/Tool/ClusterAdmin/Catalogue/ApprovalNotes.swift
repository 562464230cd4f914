import AdminWire
import Catalogue
import Console
import KhoClient
import Localization
import Reports

/// Tells an owner on the standard error what an approval grants, and words its `ApprovalWarning`s.
///
/// It asks the nodes for what the approval's answer lacks. If they cannot tell, it says so and warns of less.
package struct ApprovalNotes {
    /// A step of a count takes some 250 ms, so a dry run looks for a record as long as the stewards' pages do.
    private static let countStepsMax: Int = 12

    private let code: String
    private let access: ClusterAccess

    package init(of code: String, _ access: ClusterAccess) {
        self.code = code
        self.access = access
    }

    /// The agreement as its stewards see it now.
    package func agreement() async -> SeenAgreement? {
        (try? await StewardPort(access).agreements(code: code))?.first.map { SeenAgreement($0) }
    }

    /// Tells of an approval or its dry run.
    ///
    /// - Parameters:
    ///   - answer: nil if the approval was a change of the catalogue, whose own warnings have been printed.
    ///   - asked: the actions before the approval, if it has narrowed them.
    ///   - members: those of its group that were approved; nil for the agreement itself.
    package func tell(_ answer: Document?, asked: [String], members: Document? = nil) async {
        if let answer, answer["dryRun"] == true {
            let preview = ApprovalPreview(answer)
            Self.lines(of: preview).forEach(StandardStreams.note)
            return await warn(of: preview, asked: asked, findsNoRecord: await findsNoRecord(preview))
        }
        var stored = answer?["agreement"]
        if let stored {
            Grants.lines(of: SeenAgreement(stored)).forEach(StandardStreams.note)
        } else if let administration = try? StewardPort(access).administration {
            await Grants(administration: administration).tell(ofAgreement: code)
        } else {
            StandardStreams.warn("the rights could not be read; kho agreement show \(code)")
        }
        // Only a preview has the consumer's other rights. That of a repeated approval shows what now holds.
        do throws(CommandError) {
            let named: [Document.Member] = members.map { [.init("members", $0)] } ?? []
            let again = try await StewardPort(access).use(
                .approve, .object([.init("code", .string(code))] + named), isDryRun: true)
            let members = (again.members ?? []).filter { answer != nil || $0.name != "selfOpening" }
            return await warn(of: ApprovalPreview(.object(members)), asked: asked)
        } catch {
            StandardStreams.warn("the consumer's other rights could not be checked: \(error.headline)")
        }
        if stored == nil { stored = await agreement()?.document }
        if let stored { await warn(of: ApprovalPreview(["agreement": stored])) }
    }

    /// Prints the warnings of a preview.
    package func warn(of preview: ApprovalPreview, asked: [String] = [], findsNoRecord: Bool = false) async {
        let agreement = preview.agreement
        let fields = agreement.actions.contains("write") ? await fieldNames(of: agreement.dataset) : []
        let all = ApprovalWarning.all(of: preview, asked: asked, datasetFields: fields, findsNoRecord: findsNoRecord)
        for warning in all {
            if warning == .paused { StewardReports.pauses(of: agreement).forEach(StandardStreams.note) }
            StandardStreams.warn(Self.sentence(warning, key: agreement.key))
        }
    }

    private static func sentence(_ warning: ApprovalWarning, key: SeenField) -> Message {
        switch warning {
        case .allKeys(byCounting: false):
            "the key \(key.name) is \(key.sensitivity), and with scan the consumer can download the keys"
        case .allKeys(byCounting: true):
            "the key \(key.name) is \(key.sensitivity), and with count the consumer can spell out the keys by prefix"
        case .keysCanBeTried:
            "the key \(key.name) is \(key.sensitivity), and the consumer can find out which keys exist"
        case .personalFields(let fields): "the agreement gives personal data: \(list(fields.map(\.name)))"
        case .countReveals(let fields):
            "a count that filters by a field reveals it; to check values, grant match instead: \(list(fields))"
        case .matchConfirms(let fields):
            "match shows no field, but confirms a guess, and fewer fields make guessing easier: \(list(fields))"
        case .systemGetsNothing(let system):
            "\(system.code) would get no record: the condition names a missing attribute or a deleted field"
        case .noRecord: "the agreement gives no record at present; check its condition"
        case .systemsGetNothing(let systems):
            "these would get no record, since the condition names a missing attribute or a deleted field: \(systems.map(\.code).abridged())"
        case .writes(adds: true, deletes: true): "the consumer can add, change and delete records"
        case .writes(adds: true, deletes: false): "the consumer can add records, and change the granted fields"
        case .writes(adds: false, deletes: true): "the consumer can change and delete records, but add none"
        case .writes(adds: false, deletes: false): "the consumer can change the granted fields"
        case .lacksProbe(let fields): "without the action probe, the consumer cannot write the unique \(list(fields))"
        case .probes: "with probe, the consumer can test whether any record has a unique value, despite a condition"
        case .exportWithoutScan: "the action export allows nothing; only an agreement with scan allows an export"
        case .noLastDay: "the agreement has no last day; --until sets one"
        case .limitWithoutEffect: "the daily limit has no effect: it counts only personal data, and none is given"
        case .otherRightsGiveFields(let fields): "the consumer's other rights give further fields: \(list(fields))"
        case .otherRightsGiveAllRecords: "the consumer's other rights cover all records, despite the condition"
        case .otherRightsAllow(let actions): "the consumer's other rights allow what is refused here: \(list(actions))"
        case .otherRightsHaveNoLimit: "the daily limit does not count what the consumer reads by its other rights"
        case .selfOpening(let fields, let code):
            "by writing \(list(fields)), the consumer can make agreement \(code) show further records"
        case .beyond(let code, .records): "the last agreement, \(code), had a condition that this one lacks"
        case .beyond(let code, .fields(let names)), .beyond(let code, .actions(let names)):
            "the last agreement, \(code), did not give: \(list(names))"
        case .beyond(let code, .recordsADay): "the last agreement, \(code), had a lower daily limit"
        case .beyond(let code, .systems): "the last agreement, \(code), was for one system alone"
        case .beyond(let code, .caseRequired): "the last agreement, \(code), required a case number"
        case .beyond(let code, .questions): "the last agreement, \(code), required further fields in each question"
        case .termIsOver: "its term is over, so it grants nothing"
        case .paused: "an approval ends no pause; pause --cancel does"
        }
    }

    /// What a dry run says: what would be granted, and what the consumer already has.
    private static func lines(of preview: ApprovalPreview) -> [Message] {
        let agreement = preview.agreement
        var lines = Grants.lines(of: agreement)
        lines[0] =
            "agreement \(agreement.code) would grant \(agreement.consumer) access to dataset \(agreement.dataset):"
        for system in preview.systems {
            guard let filter = system.filter, filter != agreement.condition ?? "" else { continue }
            lines.append("\(system.code) would get the records where \(filter)")
        }
        lines += preview.otherGrants.map(line)
        return lines + ["to approve only if it is still as shown, add --seen \(preview.seen)"]
    }

    private static func line(of grant: SeenAgreement) -> Message {
        let (actions, fields) = (list(grant.actions), list(grant.fieldNames))
        guard !grant.code.isEmpty else { return "the dataset's class already grants \(actions) on \(fields)" }
        guard let condition = grant.condition else {
            return "agreement \(grant.code) already grants \(actions) on \(fields)"
        }
        return "where \(condition), agreement \(grant.code) already grants \(actions) on \(fields)"
    }

    private static func list(_ names: [String]) -> String { names.joined(separator: ", ") }
    private static func list(_ fields: [SeenField]) -> String { list(fields.map(\.name)) }

    /// Empty if they cannot be read.
    private func fieldNames(of dataset: String) async -> [String] {
        if let administration = try? StewardPort(access).administration {
            let request = ShowRequest(kind: ObjectKind.dataset.name, code: dataset)
            let shown = try? await administration.call(.catalogueShow, request)
            return shown?.list("fields").map { $0.text("name") } ?? []
        }
        guard let client = try? await access.client() else { return [] }
        defer { client.close() }
        return (try? await client.describe(code: dataset))?.schema.fields.map(\.name) ?? []
    }

    /// Whether a steward's counts show that no system gets a record. An administrator cannot count.
    private func findsNoRecord(_ preview: ApprovalPreview) async -> Bool {
        guard (try? access.isConsumer()) == true, let client = try? await access.client() else { return false }
        defer { client.close() }
        guard let dataset = try? await client.describe(code: preview.agreement.dataset) else { return false }
        let purpose = Localization(.vietnamese).text("Checking what an agreement gives")
        let options = ReadOptions(context: RequestContext(purpose: purpose, caseNumber: code))
        var open = Array(Set(preview.systems.filter { !$0.getsNothing }.map(\.filter)))
        var token: [UInt8] = []
        for _ in 0..<Self.countStepsMax {
            guard let filter = open.last ?? nil,
                let step = try? await client.countStep(dataset.id, Selection(filter: filter), token, options),
                step.records == 0
            else { return false }
            token = step.token
            if token.isEmpty { open.removeLast() }
            if open.isEmpty { return true }
        }
        return false
    }
}
