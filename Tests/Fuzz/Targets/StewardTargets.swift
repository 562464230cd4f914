import AdminWire
import Catalogue
import Core
import Store
import Synchronization
import Wire

@testable import Stewardship

/// The documents in STEWARD and its reply. The frames are in `wireTargets`, and the verbs in the target `act`.
let stewardTarget = FuzzTarget(
    name: "steward",
    run: { bytes in
        guard let request = try? StewardRequest(decoding: bytes) else { return }
        try readAsReply(request.body)
        guard let method = StewardMethod(rawValue: request.method), !method.changes else { return }
        for (isPrivy, answer) in try answers(method, request.body) where !isPrivy {
            let hidden = Array(unlisted.utf8)
            func namesIt(_ bytes: [UInt8]) -> Bool { bytes.indices.contains { bytes[$0...].starts(with: hidden) } }
            if namesIt(answer.encoded()), !namesIt(bytes) {
                throw FuzzFinding(what: "\(method) names an unlisted dataset to a caller without a right")
            }
        }
    },
    seeds: {
        let requests: [(StewardMethod, Document)] = [
            (.catalogue, ["words": "hộ khẩu", "after": "a"]), (.agreements, ["dataset": "d", "after": "a"]),
            (.agreements, ["code": "g"]), (.due, ["agency": "a", "within": 30]), (.usage, ["month": "2026"]),
            (.annex, ["after": "a"]), (.sharing, ["month": "2026-11"]), (.published, [:]), (.agency, ["after": "a"]),
            (
                .preview,
                [
                    "verb": "agreement.approve",
                    "body": ["code": "g", "actions": ["get"], "where": "NOT name = 'x'", "seen": .null],
                ]
            ),
        ]
        return try requests.flatMap { method, body in
            // The first answer serves as the body of a reply.
            guard let answer = try answers(method, body).first?.answer else {
                throw FuzzFinding(what: "the seed of \(method) is refused")
            }
            return [body, answer].map { body in
                written { StewardRequest(handle: 1, method: method.rawValue, body: body).encode(into: &$0) }
            }
        }
    })

/// The code of a dataset that only its owner and administrators may learn of.
private let unlisted = "zq-unlisted"

/// What `kho` and `kho-http` make of a node's answer.
private func readAsReply(_ body: Document) throws {
    func stable<Reply: AdminValue>(_ type: Reply.Type) throws {
        try expectStable(
            "\(type)", body.encoded(), decode: { try Reply(document: try Document(decoding: $0)) },
            encode: { $0.document.encoded() })
    }
    try stable(DueList.self)
    try stable(UsageList.self)
    try stable(Annex.self)
    try stable(SharingStatistics.self)
    try stable(Publication.self)
    try stable(UndoNotice.self)
    _ = ApprovalPreview(body)
}

/// Of each kind of caller that is not refused, the administrator first.
private func answers(_ method: StewardMethod, _ body: Document) throws -> [(isPrivy: Bool, answer: Document)] {
    try world.withLock { world in
        let store = try world ?? makeWorld()
        world = store
        return try store.withReadView { view throws(StoreError) in
            let stewards = ["a", "b"].compactMap { view.catalogue.agency(code: $0) }.map { Asker.steward(of: $0.id) }
            var answers: [(isPrivy: Bool, answer: Document)] = []
            for (place, asker) in ([.administrator] + stewards + [.system, .anonymous]).enumerated() {
                let path: String = ["ops/admin", "a/s", "b/s"][min(place, 2)]
                let caller = StewardCaller(client: view.catalogue.principal(path: path)?.id ?? .anonymous)
                guard
                    let answer = try? StewardQueries.answer(
                        method, body, from: caller, as: asker, bytesMax: 4_096, view)
                else {
                    continue
                }
                answers.append((place < 2, answer))
            }
            return answers
        }
    }
}

private let world = Mutex<StateStore?>(nil)

/// Rules, two datasets of the agency `a`, an agreement with `b`, and a closed month in which both were read.
private func makeWorld() throws -> StateStore {
    func change(_ kind: ObjectKind, _ document: Document) -> Command {
        .catalogue(.init(actor: PrincipalID(2), change: CatalogueChange(kind: kind, document: document)))
    }
    let fields: Document = [["name": "name", "kind": "string", "sensitivity": "public"]]
    let november = LocalDay(rawValue: 20_770)
    let usage = ["d", unlisted].map { code in
        let key = UsageKey(owner: "a", dataset: code, principal: "consumer/a/s")
        return DisclosureMark.Usage(day: november, key: key, counts: ReadCounts(requests: 1))
    }
    let commands: [Command] = [
        .genesis(.init(clusterName: "c", tokenKey: [UInt8](repeating: 7, count: 32), agency: "ops", system: "admin")),
        .level(.newest, actor: PrincipalID(2)), change(.agency, ["code": "a"]), change(.agency, ["code": "b"]),
        change(.principal, ["agency": "a", "code": "s", "steward": true]),
        change(.principal, ["agency": "b", "code": "s", "steward": true]), change(.rules, someRules),
        change(
            .dataset,
            [
                "code": "d", "name": "Hộ khẩu", "owner": "a", "class": "open", "fields": fields, "listed": true,
                "about": ["source": "s"],
            ]),
        change(.dataset, ["code": .string(unlisted), "owner": "a", "class": "sharedOnRequest", "fields": fields]),
        change(
            .agreement,
            ["code": "g", "dataset": "d", "consumerAgency": "b", "actions": ["get"], "fields": "*", "purpose": "p"]),
        .mark(
            DisclosureMark(
                log: 7, node: "q1", previous: .zero, position: .init(file: 1, bytes: 9),
                hash: [UInt8](repeating: 5, count: DisclosureMark.hashBytes), usage: usage)),
    ]
    // The store is only read from now on, so it needs no folder.
    return try SnapshotReception.withNewStore(named: "steward") { store in
        for (place, command) in commands.enumerated() {
            let entry = LogEntry(
                index: LogIndex(UInt64(place + 1)), term: Term(1), kind: .command,
                time: LogTime(milliseconds: november.start + 40 * 86_400_000), payload: command.encoded())
            if case .rejected(let rejection)?? = try store.apply([entry]).first {
                throw FuzzFinding(what: "the world is not made: \(rejection)")
            }
        }
        return store
    }
}
