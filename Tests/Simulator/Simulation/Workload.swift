import Catalogue
import Core
import Records
import Store

/// What clients ask for.
enum Workload {
    /// The commands that a world begins with, in this order: a cluster, its level, and an agency with a system.
    private static func foundation(at level: Level) -> [Command] {
        [
            .genesis(.init(clusterName: "simulated", tokenKey: [UInt8](repeating: 1, count: 32), agency: "ops", system: "admin")),
            .level(level, actor: ModelState.administrator),
            catalogue(.agency, ["code": "a"]),
            catalogue(.principal, ["code": "sys", "agency": "a"]),
        ]
    }
    /// And a dataset of that agency.
    static func withOwner(at level: Level) -> [Command] { foundation(at: level) + [dataset("open", countIs: "public")] }
    /// And a partner, to whom fields and records are hidden and shown; `isOpen`: names of all records are shown to it at first.
    static func withPartner(isOpen: Bool, countIs sensitivity: String = "internal") -> [Command] {
        foundation(at: .newest)
            + [dataset(isOpen ? "open" : "sharedOnRequest", countIs: sensitivity), catalogue(.agency, ["code": "b"]), partner(isActive: true)]
    }

    /// The number of steps done when this one is: of `ChangesWorkload.foundation`, which begins with `withPartner`.
    static func step(_ change: CatalogueChange) -> Int {
        switch (change.kind, change.document["code"]?.string, change.document["agency"]?.string) {
        case (.agency, "a", _): 3
        case (.principal, _, "a"): 4
        case (.dataset, _, _): change.document["changes"] == nil ? 5 : 8
        case (.agency, "b", _): 6
        case (.principal, _, "b"): 7
        default: 0
        }
    }

    private static func dataset(_ sharing: String, countIs sensitivity: String) -> Command {
        catalogue(
            .dataset,
            [
                "code": "things", "owner": "a", "class": .string(sharing),
                "fields": [
                    ["name": "name", "kind": "string", "sensitivity": "public"], ["name": "count", "kind": "int64", "sensitivity": .string(sensitivity)],
                ],
            ])
    }

    private static func partner(isActive: Bool) -> Command {
        catalogue(.principal, ["code": "sys", "agency": "b", "active": .bool(isActive)])
    }

    // MARK: Rights

    /// A change of the partner's rights, by the administrator. `now`: about the log's time, in milliseconds.
    static func policy(now: Int64, _ dice: inout Dice) -> Command {
        switch dice.below(24) {
        case 0:
            // A file can deactivate the partner, and only the verb activates it again.
            guard dice.permille(750) else { return partner(isActive: dice.permille(500)) }
            return catalogue(.principal, ["code": "sys", "agency": "b"], .activate)
        case 1...2: return dataset(dice.pick(["open", "sharedByDefault", "sharedOnRequest", "sharedOnRequest"]), countIs: "internal")
        case 3...8:
            let verb = dice.pick([CatalogueChange.Verb.approve, .suspend, .suspend, .revoke])
            return catalogue(.agreement, ["code": .string(agreement(&dice))], verb)
        default: return catalogue(.agreement, agreement(now: now, &dice))
        }
    }

    /// One that is revoked stays so: there are enough.
    private static func agreement(_ dice: inout Dice) -> String { "g\(dice.below(dice.permille(700) ? 4 : 40))" }

    private static func agreement(now: Int64, _ dice: inout Dice) -> Document {
        let writes = dice.permille(200)
        var actions = writes && dice.permille(500) ? [] : dice.permille(600) ? ["get", "scan", "count", "watch", "export"] : [dice.pick(["get", "scan", "count"])]
        if writes { actions.append("write") }
        var members: [Document.Member] = [
            .init("code", .string(agreement(&dice))), .init("dataset", "things"), .init("purpose", "simulated"),
            .init("actions", .array(actions.map { .string($0) })),
            .init("fields", dice.pick([.array(["name"]), .array(["count"]), .array(["name", "count"]), "*"])),
            dice.permille(700) ? .init("consumer", "b/sys") : .init("consumerAgency", "b"),
        ]
        if !writes, dice.permille(600), let text = dice.pick(Rows.all).text { members.append(.init("where", .string(text))) }
        // Terms that begin and end while the world lasts.
        if dice.permille(250) { members.append(.init("from", .string(TimestampText.write(now + Int64(dice.below(4_000)) - 2_000)))) }
        if dice.permille(250) { members.append(.init("until", .string(TimestampText.write(now + 2_100 + Int64(dice.below(6_000)))))) }
        // What is left out stays as it is. The oracle has no rights to write that depend on the record.
        for name in ["where", "from", "until"] where !members.contains(where: { $0.name == name }) {
            if writes && name == "where" || dice.permille(750) { members.append(.init(name, .null)) }
        }
        if dice.permille(100) { members.append(.init("state", "suspended")) }
        return .object(members)
    }

    /// A write by the partner, mostly one that it has no right to.
    static func partnersWrite(token: UInt64, seen: LogIndex, _ dice: inout Dice) -> WriteCommand {
        let kind: WriteOperation.Kind = [.put, .update, .update, .delete][dice.below(4)]
        let condition: WriteCondition = [.none, .none, .none, .absent, .present, .modifiedAt(seen)][dice.below(6)]
        var fields: [WriteOperation.Field] = []
        if kind != .delete {
            let chosen = dice.below(3)
            if chosen != 0 { fields.append(.init(FieldID(2), .int64(Int64(truncatingIfNeeded: token)))) }
            if chosen != 1 { fields.append(.init(FieldID(1), .string("n\(token & 7)"))) }
        }
        let operation = WriteOperation(kind: kind, dataset: ModelState.dataset, key: dice.pick(keys), condition: condition, fields: fields)
        return WriteCommand(principal: ModelState.partner, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: [operation])
    }

    private static func catalogue(_ kind: ObjectKind, _ document: Document, _ verb: CatalogueChange.Verb = .apply) -> Command {
        .catalogue(.init(actor: ModelState.administrator, change: .init(verb: verb, kind: kind, document: document)))
    }

    /// A few keys, so that clients meet.
    static let keys: [[UInt8]] = (0..<12).map { Array("k\($0)".utf8) }

    /// One to three operations, most of them without a condition.
    static func write(_ session: SessionID, _ sequence: UInt64, token: UInt64, seen: LogIndex, _ dice: inout Dice) -> WriteCommand {
        var operations: [WriteOperation] = []
        for _ in 0..<(dice.permille(800) ? 1 : 1 + dice.below(3)) {
            let condition: WriteCondition =
                switch dice.below(12) {
                case 0: .absent
                case 1: .present
                case 2: .modifiedAt(seen)
                default: .none
                }
            let kind: WriteOperation.Kind = [.put, .put, .put, .update, .delete][dice.below(5)]
            // Now and then to a dataset that there is not, or with no key: both must be refused everywhere alike.
            let dataset = dice.permille(5) ? DatasetID(99) : ModelState.dataset
            let key = dice.permille(3) ? [] : dice.pick(keys)
            var fields: [WriteOperation.Field] = []
            if kind != .delete {
                fields.append(.init(FieldID(2), .int64(Int64(truncatingIfNeeded: token))))
                if dice.permille(500) { fields.append(.init(FieldID(1), .string(dice.permille(100) ? String(repeating: "n", count: 200) : "n\(token & 7)"))) }
            }
            operations.append(WriteOperation(kind: kind, dataset: dataset, key: key, condition: condition, fields: fields))
        }
        return WriteCommand(principal: ModelState.owner, session: session, sequence: sequence, policyIndex: LogIndex(0), operations: operations)
    }
}
