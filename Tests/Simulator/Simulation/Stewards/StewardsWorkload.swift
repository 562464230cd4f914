import Catalogue
import Core
import Records
import Store

/// What clients ask for in a world with stewards, besides `ChangesWorkload`: commands on proposed agreements, marks of
/// two disclosure logs, and indexes.
enum StewardsWorkload {
    /// What `foundation` makes: the stewards of the owner `a` and of the partner `b`, and the dataset `bulk`.
    static let ownersSteward = PrincipalID(8), partnersSteward = PrincipalID(9), bulk = DatasetID(12)
    /// The year and day of every mark's sums.
    static let year = 2024, day = LocalDay(rawValue: 20_000)

    private static let key =
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEC9NhtXWrONMLpNZhokVTak3d3cjh"
        + "iSFJCexhfDyLRWMi4hMBZi+EMyUu1RPLnU1av1k9hQyu+q99th6t25JiAQ=="

    /// A token of the owner's steward, presented by the gateway `a/bus`.
    static let token: Bearer = {
        let (bytes, none) = (Base64.decode(Array(key.utf8).span) ?? [], [UInt8]())
        let fingerprint = UInt64(truncatingIfNeeded: XXH3.hash(bytes.span.bytes, none.span.bytes))
        return Bearer(gateway: PrincipalID(10), issuer: IssuerID(11), key: fingerprint, identity: 0)
    }()

    /// Follows `ChangesWorkload.foundation`. `bulk` gets more records than one step of a build takes.
    static let foundation: [Command] = [
        .catalogueChanges(objects, actor: ModelState.administrator), fill(600),
    ]

    private static let objects: [CatalogueChange] = [
        flag(true), .init(kind: .principal, document: ["code": "steward", "agency": "b", "steward": true]),
        .init(kind: .principal, document: ["code": "bus", "agency": "a", "role": "gateway"]),
        .init(
            kind: .issuer,
            document: [
                "code": "bus", "issuer": "bus", "gateways": ["a/bus"], "principal": "a/steward",
                "require": ["aud": "kho"],
                "keys": [
                    [
                        "until": "2999-01-01",
                        "pem": .string("-----BEGIN PUBLIC KEY-----\n\(key)\n-----END PUBLIC KEY-----\n"),
                    ]
                ],
            ]),
        .init(
            kind: .dataset,
            document: [
                "code": "bulk", "owner": "a", "class": "sharedOnRequest",
                "fields": [["name": "name", "kind": "string", "sensitivity": "public"]],
                // A retry may come after `EverythingWorkload` has added this field.
                "removed": ["extra"],
            ]),
        .init(kind: .dataset, document: ["code": "things", "listed": true, "about": ["source": "simulated"]]),
    ]

    /// Makes the owner's steward, or takes its flag.
    private static func flag(_ isSet: Bool) -> CatalogueChange {
        .init(kind: .principal, document: ["code": "steward", "agency": "a", "steward": .bool(isSet)])
    }

    /// The change as a command of the administrator.
    static func command(_ change: CatalogueChange) -> Command {
        .catalogue(.init(actor: ModelState.administrator, change: change))
    }

    /// The next command; nil if it is the turn of `ChangesWorkload`.
    ///
    /// - Parameter work: the index that needs a step, as the client's node has it.
    static func next(_ model: ModelState, work: UInt32?, _ dice: inout Dice) -> Command? {
        switch dice.below(20) {
        case 0...5: decision(model.policy, now: model.applied.time.milliseconds, &dice)
        case 6...7: mark(model.usage, charging: "g0", &dice)
        case 8...9: indexes(&dice)
        // Whether or not the nodes have prepared it.
        case 10: work != nil && dice.permille(400) ? work.map(Command.indexReady) : bulkWrite(&dice)
        case 11...12: work != nil && dice.permille(400) ? work.map { .indexStep(index: $0) } : bulkWrite(&dice)
        default: nil
        }
    }

    // MARK: Acts

    private static let conditions: [Rows] = [.nameIsNot("n0"), .nameIsNot("n1"), .countAtLeast(1 << 32)]
    private static let fieldSets: [Document] = [["name"], ["count"], ["name", "count"]]

    /// Mostly what the agreement's state calls for. What was taken from the steward is soon given back.
    private static func decision(_ policy: Policy, now: Int64, _ dice: inout Dice) -> Command {
        if dice.permille(policy.hasSteward ? 30 : 500) { return command(flag(!policy.hasSteward)) }
        if dice.permille(policy.takesTokens ? 30 : 500) {
            let verb: CatalogueChange.Verb = policy.takesTokens ? .deactivate : .activate
            return command(.init(verb: verb, kind: .issuer, document: ["code": "bus"]))
        }
        let proposed = policy.agreements.filter { $0.proposal != nil }
        let live = proposed.filter { !$0.isOver(at: now) }
        if live.isEmpty || live.count == 1 && dice.permille(150) { return proposal(now: now, &dice) }
        let agreement = dice.pick(dice.permille(900) ? live : proposed)
        var members = [Document.Member("code", .string(agreement.code)), .init("reason", "simulated")]
        let verbs: [StewardVerb] =
            agreement.state == .proposed
            ? [.approve, .approve, .approve, .approve, .approve, .refuse, .withdraw, .suspend]
            : [.approve, .approve, .approve, .suspend, .suspend, .pauseAgreement, .pauseDataset, .revoke]
        if agreement.state != .proposed, dice.permille(150) {
            // No steward lifts an administrator's suspension, and an older file widens nothing.
            let suspension = StewardCommand(verb: .suspend, document: .object(members))
            let file: Document = [
                "code": .string(agreement.code), "fields": fieldSets[2], "where": .null, "until": .null,
            ]
            guard dice.permille(400) else { return command(.init(kind: .agreement, document: file)) }
            return .act(suspension, actor: ModelState.administrator)
        }
        let verb = dice.pick(verbs)
        if verb == .approve {
            if dice.permille(400) { members.append(.init("fields", dice.pick(fieldSets))) }
            members += terms(now: now, &dice)
        } else if verb == .pauseAgreement || verb == .pauseDataset {
            if verb == .pauseDataset { members[0] = .init("code", "things") }
            let from = now + Int64(dice.below(400)) - 100
            members += [.init("from", time(from)), .init("until", time(from + 1 + Int64(dice.below(400))))]
        }
        return act(verb, members, &dice)
    }

    private static func proposal(now: Int64, _ dice: inout Dice) -> Command {
        let members: [Document.Member] = [
            .init("dataset", "things"), .init("consumer", "b/sys"), .init("purpose", "simulated"),
            .init("actions", ["get", "scan", "watch"]), .init("fields", fieldSets[dice.permille(700) ? 2 : 0]),
        ]
        return act(.propose, members + terms(now: now, &dice), &dice)
    }

    private static func terms(now: Int64, _ dice: inout Dice) -> [Document.Member] {
        var members: [Document.Member] = []
        if dice.permille(400), let text = dice.pick(conditions).text { members.append(.init("where", .string(text))) }
        if dice.permille(200) { members.append(.init("until", time(now + Int64(dice.below(5_000))))) }
        return members
    }

    private static func time(_ milliseconds: Int64) -> Document { .string(TimestampText.write(milliseconds)) }

    /// A command, which is sent now and then by the wrong steward, or by a system that is none.
    static func act(_ verb: StewardVerb, _ members: [Document.Member], _ dice: inout Dice) -> Command {
        let entitled = verb == .propose || verb == .withdraw ? partnersSteward : ownersSteward
        let actor = dice.permille(880) ? entitled : dice.pick([ownersSteward, partnersSteward, ModelState.partner])
        let act = Command.act(StewardCommand(verb: verb, document: .object(members)), actor: actor)
        return act.by(dice.permille(actor == ownersSteward ? 400 : 50) ? token : nil)
    }

    // MARK: Marks

    /// Two clients often continue the same mark, and only one may count.
    static func mark(_ usage: ModelUsage, charging code: String, _ dice: inout Dice) -> Command {
        let log = dice.below(usage.positions.count)
        let previous = dice.permille(900) ? usage.positions[log] : .zero
        let position = DisclosureMark.Position(
            file: max(1, previous.file + UInt32(dice.below(2))), bytes: previous.bytes + dice.within(1...100))
        let reader = UsageKey(owner: "a", dataset: "things", principal: "consumer/b/sys")
        return .mark(
            DisclosureMark(
                log: UInt64(log), node: "q\(log)", previous: previous, position: position,
                hash: [UInt8](repeating: 5, count: DisclosureMark.hashBytes),
                usage: [.init(day: day, key: reader, counts: ReadCounts(requests: dice.within(1...1_000)))],
                agreements: [.init(day: day, agreement: code, records: dice.within(1...1_000))]))
    }

    // MARK: Indexes

    /// No two records of `things` have the same name and count.
    static let unique: Document = [["fields": ["name", "count"], "unique": ["name", "count"]]]

    private static func indexes(_ dice: inout Dice) -> Command {
        let isBulk = dice.permille(500)
        let lists: [Document] = [[], [["fields": ["name"]]]] + (isBulk ? [[["fields": ["fold(name)"]]]] : [unique])
        let document: Document = ["code": isBulk ? "bulk" : "things", "indexes": dice.pick(lists)]
        return command(.init(kind: .dataset, document: document))
    }

    /// Puts the first records of `bulk`, without values.
    static func fill(_ count: Int) -> Command { write((0..<count).map { operation(.put, $0) }) }

    /// One of the last records.
    static func bulkWrite(_ dice: inout Dice) -> Command {
        let (number, name) = (424 + dice.below(176), Value.string("N\(dice.below(9))"))
        return write([
            dice.permille(300) ? operation(.delete, number) : operation(.put, number, [.init(Policy.name, name)])
        ])
    }

    private static func operation(_ kind: WriteOperation.Kind, _ number: Int, _ fields: [WriteOperation.Field] = [])
        -> WriteOperation
    {
        WriteOperation(kind: kind, dataset: bulk, key: Array("\(1_000 + number)".utf8), fields: fields)
    }

    private static func write(_ operations: [WriteOperation]) -> Command {
        .write(
            WriteCommand(
                principal: ModelState.owner, session: .none, sequence: 0, policyIndex: LogIndex(0),
                operations: operations))
    }
}
