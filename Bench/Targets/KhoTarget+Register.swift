import AdminWire
import BenchLoad
import Core
import Harness
import KhoClient
import Records
import Wire

/// The `Register` in Kho: its code list, the commune's agreement and the indexes.
extension KhoTarget {
    /// The principal that sees one commune.
    static let commune = "commune"
    static let communeCondition = "f\(Register.communeField) = $principal.commune"
    /// The columns of each index.
    nonisolated static let indexes = [
        ["f\(Register.citizenField)", "f\(Register.communeField)"],
        ["f\(Register.communeField)", "f\(Register.dayField)"], ["fold(f\(Register.holderField))"],
    ]

    var hasIndexes: Bool { true }

    /// Changes one object of the catalogue.
    func apply(_ kind: String, _ object: Document, verb: String = "apply") async throws {
        let request = ApplyRequest(kind: kind, verb: verb, object: object, isForced: true)
        _ = try await administrator?.call(.catalogueApply, request)
    }

    /// Binds the commune of both datasets to a code list, and enrols the commune.
    func makeRegister() async throws {
        let name: Document = ["name": "name", "kind": "string", "sensitivity": "public"]
        try await apply(
            "dataset", ["kind": "codeList", "code": "communes", "owner": "owner", "class": "open", "fields": [name]])
        let owner = try KhoClient(endpoints: cluster.queryNodes.map(\.clientAddress), tls: tls("none"))
        defer { owner.close() }
        _ = try await owner.batch(Register.communes.map { KhoWrite.put($0, in: "communes", ["name": $0]) })
        for code in ["things", "secrets"] {
            try await apply("dataset", Self.dataset(code, codeList: "communes"))
        }

        try cluster.makeConsumer(agency: "reader", system: Self.commune, name: Self.commune)
        let attributes: Document = ["commune": .string(Register.communes[Register.askingCommune])]
        try await apply("principal", ["code": .string(Self.commune), "agency": "reader", "attributes": attributes])
        let agreement: Document = [
            "code": "things-commune", "dataset": "things", "purpose": "measuring", "actions": ["get", "scan", "count"],
            "consumer": .string("reader/\(Self.commune)"), "where": .string(Self.communeCondition),
            "fields": .array((0..<DataShape.shownFields).map { .string("f\($0)") }),
        ]
        try await apply("agreement", agreement)
        try await apply("agreement", ["code": "things-commune"], verb: "approve")
    }

    /// Declares the first `count` indexes.
    func declareIndexes(_ count: Int) async throws {
        let indexes = Self.indexes.prefix(count).map { ["fields": .array($0.map { .string($0) })] as Document }
        try await apply("dataset", ["code": "things", "indexes": .array(indexes)])
        lastBuilt = nil
    }

    /// How many indexes every query node can use. Throws if a build has stood still for five minutes.
    func readyIndexes() async throws -> Int {
        var lists: [[IndexStatistics]] = []
        for node in nodes { lists.append(try await node.call(.indexList, IndexListRequest())) }
        let (entries, now) = (lists.joined().reduce(0) { $0 + $1.entries }, MonotonicTime.now())
        if lastBuilt?.entries != entries { lastBuilt = (entries, now) }
        if let since = lastBuilt?.at, now.milliseconds(since: since) > 300_000,
            lists.joined().contains(where: { $0.state != .ready })
        {
            throw BenchError("the indexes have gained no entry for five minutes; look for free space on the disk")
        }
        return lists.map { $0.count { $0.state == .ready } }.min() ?? 0
    }

    /// Returns when all indexes are built.
    func buildIndexes() async throws {
        guard try await readyIndexes() < Self.indexes.count else { return }
        try await declareIndexes(Self.indexes.count)
        while try await readyIndexes() < Self.indexes.count { try await Task.sleep(for: .milliseconds(100)) }
    }

    func rows(of answer: CapturedAnswer, to question: Question) -> [[String]] {
        guard question == .count else { return (scanned(answer) ?? []).map(\.seen.texts) }
        return ((try? Counted(decoding: answer.value))?.groups ?? []).map { group in
            guard case let .string(code) = group.value else { return [] }
            return [code, "\(group.records)"]
        }
    }
}
