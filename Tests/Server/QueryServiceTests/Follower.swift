import Catalogue
import Core
import QueryService
import Records
import Store
import TestSupport
import Wire

/// A world whose datasets keep their changes.
extension World {
    /// `World.logged`, where `houses` and `people` keep their changes and every agreement allows `watch`.
    static func watched(
        houses: Int = 9, disk: any Disk = SystemDisk.shared, settings change: (inout QuerySettings) -> Void = { _ in }
    ) async throws -> World {
        let world = try await logged(houses: houses, disk: disk, settings: change)
        try await world.change(.dataset, ["code": "people", "changes": true])
        try await world.change(.agreement, ["code": "near-people", "actions": ["get", "scan", "watch"]])
        try await world.watchHouses()
        return world
    }

    func watchHouses() async throws {
        try await change(.dataset, ["code": "houses", "changes": true])
        for code in ["stat-all", "tax-all", "tax-own", "near-own"] {
            try await change(.agreement, ["code": .string(code), "actions": ["get", "scan", "watch"]])
        }
    }

    /// Writes as the owner, in one entry.
    func write(_ operations: WriteOperation...) async throws { try await write(operations) }

    func write(_ operations: [WriteOperation]) async throws {
        let owner = try store.withReadView { view throws(StoreError) in view.catalogue.principal(path: "own/sys")?.id }
        let command = WriteCommand(
            principal: owner ?? .anonymous, session: .none, sequence: 0, policyIndex: LogIndex(0),
            operations: operations)
        guard case .written? = try await apply(.write(command)) else { throw InVain("the write was refused") }
    }

    /// With the values of `fill`, where no others are given.
    func house(
        _ number: Int, in district: String, name: String? = nil, owner: String? = nil, capital: Int? = nil
    ) throws -> WriteOperation {
        WriteOperation(
            kind: .put, dataset: try dataset("houses"), key: Self.key(number),
            fields: [
                .init(FieldID(1), .string(name ?? "house \(number)!")), .init(FieldID(2), .string(district)),
                .init(FieldID(3), .string(owner ?? "OWNER-CANARY-\(number)!")),
                .init(FieldID(4), .int64(Int64(capital ?? number + 1_000))),
            ])
    }

    func removal(_ key: [UInt8], from code: String = "houses") throws -> WriteOperation {
        WriteOperation(kind: .delete, dataset: try dataset(code), key: key)
    }
}

/// A consumer that keeps a copy of a dataset.
final class Follower {
    let asker: Asker
    /// What it asks; its position is that of the last answer that was taken in.
    var request: Watch
    private(set) var copy: [[UInt8]: [Value?]] = [:]

    init(_ world: World, as name: String, about dataset: String = "houses", rows: UInt16 = 0) async throws {
        asker = try await Asker(world, as: name, about: dataset)
        request = Watch(preamble: asker.preamble, rows: rows)
    }

    /// One that has its first copy.
    static func whole(_ world: World, as name: String, about dataset: String = "houses") async throws -> Follower {
        let follower = try await Follower(world, as: name, about: dataset)
        try await follower.catchUp()
        return follower
    }

    /// Sends a request that may wait for as long as any; its stream.
    func wait() throws -> UInt32 {
        var waiting = request
        waiting.waitMilliseconds = UInt16(Limits.watchWaitMilliseconds)
        return try asker.send(waiting)
    }

    /// Takes the answer in.
    @discardableResult
    func take(_ stream: UInt32) async throws -> Changes {
        let answer: Changes = try await asker.answer(to: stream)
        if answer.begins { copy = [:] }
        for row in answer.rows { copy[row.key] = try row.record.map { try Self.values($0, key: row.key) } }
        request.position = answer.position
        return answer
    }

    @discardableResult
    func ask() async throws -> Changes { try await take(try asker.send(request)) }

    /// Asks until the copy is whole.
    ///
    /// - Returns: `begins`, and for each row its key, after `-` if it comes alone.
    @discardableResult
    func catchUp() async throws -> [String] {
        var told: [String] = []
        while true {
            let answer = try await ask()
            told += answer.told
            if answer.isWhole { return told }
        }
    }

    /// What a SCAN with the same prefix and fields shows.
    func scanned() async throws -> [[UInt8]: [Value?]] {
        let scan = Scan(preamble: request.preamble, selection: Selection(prefix: request.prefix), credit: .max)
        let (batches, error) = try await asker.batches(of: try asker.send(scan))
        if let error { throw error }
        let rows = try batches.flatMap(\.rows).map { ($0.key, try Self.values($0.record, key: $0.key)) }
        return Dictionary(uniqueKeysWithValues: rows)
    }

    static func values(_ bytes: [UInt8], key: [UInt8]) throws -> [Value?] {
        let record = try Record(decoding: bytes, key: key)
        return (1...5).map { record[FieldID($0)] }
    }
}

extension Changes {
    /// As `Follower.catchUp` gives it.
    var told: [String] {
        (begins ? ["begins"] : [])
            + rows.map { ($0.record == nil ? "-" : "") + String(decoding: $0.key, as: UTF8.self) }
    }
}
