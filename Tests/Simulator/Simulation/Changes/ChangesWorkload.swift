import Catalogue
import Core
import Records
import Store

/// What clients ask for in a world with consumers. The field `name` serves as a district. All values come from small
/// sets, so records move out of sight and back, some writes change nothing, and rights return to what they were.
enum ChangesWorkload {
    private static let codes = ["g0", "g1"]
    private static let districts = ["n0", "n1", "n2"]
    private static let conditions: [Rows] = [.nameIsOwn, .nameIsOwn, .nameIsNot("n0"), .countAtLeast(1 << 32), .every]
    private static let fieldSets: [Set<FieldID>] = [[Policy.name], [Policy.count], Policy.fields]

    /// A partner, and a dataset that keeps its changes.
    static func foundation(isOpen: Bool, countIs sensitivity: String) -> [Command] {
        Workload.withPartner(isOpen: isOpen, countIs: sensitivity) + [dataset(["changes": true])]
    }

    // MARK: Records

    /// One operation, or a batch of up to five.
    ///
    /// - Parameter erases: whether the deletions are erasures.
    static func write(_ session: SessionID, _ sequence: UInt64, erases: Bool, _ dice: inout Dice) -> WriteCommand {
        var keys = Workload.keys
        let operations = (0..<(dice.permille(500) ? 1 : 2 + dice.below(4))).map { _ in
            let kind = dice.pick([WriteOperation.Kind.put, .put, .put, .update, .update, .delete])
            let name = WriteOperation.Field(Policy.name, .string(dice.pick(districts)))
            let count = WriteOperation.Field(Policy.count, .int64(Int64(dice.below(3)) << 32))
            let fields = kind == .put && dice.permille(800) ? [name, count] : [dice.pick([name, count])]
            let key: [UInt8] = keys.remove(at: dice.below(keys.count))
            if kind == .delete, erases { return WriteOperation.erasure(of: key, in: ModelState.dataset) }
            return WriteOperation(
                kind: kind, dataset: ModelState.dataset, key: key, fields: kind == .delete ? [] : fields)
        }
        return WriteCommand(
            principal: ModelState.owner, session: session, sequence: sequence, policyIndex: LogIndex(0),
            operations: operations)
    }

    // MARK: Rights

    /// The administrator's next command, if it is time for one. What was taken away is soon given back.
    ///
    /// - Parameter now: about the log's time, in milliseconds.
    static func change(of policy: Policy, now: Int64, _ dice: inout Dice) -> Command? {
        if let repair = repair(of: policy, now: now, &dice) { return dice.permille(400) ? repair : nil }
        guard dice.permille(120) else { return nil }
        var agreement = dice.pick(policy.agreements.filter { $0.proposal == nil })
        switch dice.below(16) {
        case 0...1: return command(.suspend, .agreement, ["code": .string(agreement.code)])
        case 2...3: return pause(agreement.code, now: now, &dice)
        case 4...6: agreement.rows = dice.pick(conditions)
        case 7...8: agreement.until = max(now, agreement.from ?? now) + 1 + Int64(dice.below(500))
        case 9: (agreement.from, agreement.until) = (now + Int64(dice.below(500)) - 100, nil)
        case 10: agreement.fields = dice.pick(fieldSets)
        case 11...12: return district(&dice)
        case 13: return command(.deactivate, .principal, ["agency": "b", "code": "sys"])
        case 14:
            return dataset(["class": dice.pick(["open", "sharedByDefault", "sharedOnRequest", "sharedOnRequest"])])
        default: return dataset(["changes": false])
        }
        return command(for: agreement)
    }

    /// A command that brings an agreement back into force; nil if every agreement is in force.
    private static func repair(of policy: Policy, now: Int64, _ dice: inout Dice) -> Command? {
        if policy.isActive == false { return command(.activate, .principal, ["agency": "b", "code": "sys"]) }
        if !policy.keepsChanges { return dataset(["changes": true]) }
        if let code = codes.first(where: { code in !policy.agreements.contains { $0.code == code } }) {
            // The second may lack `watch`, and adds to what a scan shows all the same.
            let actions = code == codes[0] || dice.permille(500) ? Policy.reading : ["scan"]
            return command(
                for: Policy.Agreement(
                    code: code, isOfAgency: dice.permille(300), actions: actions, fields: dice.pick(fieldSets),
                    rows: dice.pick(conditions), state: .approved))
        }
        if policy.district == nil { return district(&dice) }
        for var agreement in policy.agreements where agreement.proposal == nil {
            if agreement.state == .suspended { return command(.approve, .agreement, ["code": .string(agreement.code)]) }
            guard now < agreement.from ?? now || now >= agreement.until ?? .max else { continue }
            (agreement.from, agreement.until) = (nil, nil)
            return command(for: agreement)
        }
        return nil
    }

    /// Some have begun, and some are over, when their entry is applied.
    private static func pause(_ code: String, now: Int64, _ dice: inout Dice) -> Command {
        let from = now + Int64(dice.below(400)) - 100
        let until = from + 1 + Int64(dice.below(400))
        let document: Document = [
            "code": .string(code), "from": .string(TimestampText.write(from)),
            "until": .string(TimestampText.write(until)), "reason": "simulated",
        ]
        return .act(StewardCommand(verb: .pauseAgreement, document: document), actor: ModelState.administrator)
    }

    private static func district(_ dice: inout Dice) -> Command {
        let attributes: Document = ["district": .string(dice.pick(districts))]
        return command(.apply, .principal, ["agency": "b", "code": "sys", "attributes": attributes])
    }

    /// Names every member but the state, so the oracle need not complete the document.
    private static func command(for agreement: Policy.Agreement) -> Command {
        func time(_ milliseconds: Int64?) -> Document { milliseconds.map { .string(TimestampText.write($0)) } ?? .null }
        let fields: [Document] = agreement.fields.sorted().map { $0 == Policy.name ? "name" : "count" }
        let members: [Document.Member] = [
            .init("code", .string(agreement.code)), .init("dataset", "things"), .init("purpose", "simulated"),
            agreement.isOfAgency ? .init("consumerAgency", "b") : .init("consumer", "b/sys"),
            .init("actions", .array(agreement.actions.sorted().map { .string($0) })), .init("fields", .array(fields)),
            .init("where", agreement.rows.text.map { .string($0) } ?? .null),
            .init("from", time(agreement.from)), .init("until", time(agreement.until)),
        ]
        return command(.apply, .agreement, .object(members))
    }

    private static func dataset(_ changed: Document) -> Command {
        command(.apply, .dataset, .object([.init("code", "things")] + (changed.members ?? [])))
    }

    private static func command(_ verb: CatalogueChange.Verb, _ kind: ObjectKind, _ document: Document) -> Command {
        .catalogue(.init(actor: ModelState.administrator, change: .init(verb: verb, kind: kind, document: document)))
    }
}
