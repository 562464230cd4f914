import Core
import KhoClient
import Records
import Store
import TestSupport
import Testing
import Wire

@testable import QueryService

/// A world with indexes.
extension World {
    /// A logged one whose houses have these indexes.
    static func indexed(
        _ indexes: [[String]], houses: Int = 12, level: Level = .newest,
        settings change: (inout QuerySettings) -> Void = { _ in }
    ) async throws -> World {
        let world = try await World.logged(houses: houses, level: level, settings: change)
        try await world.index(indexes)
        return world
    }

    /// One that was raised from level 3 to 7 with an index on `fold(name)`. Its houses keep folding 1 until `indexStep`
    /// has built the successor, so they must be more than one step takes.
    static func withOldFolding(houses: Int, partners: Int = 0) async throws -> World {
        let world = try await World(partners: partners, level: .three)
        try await world.index([["fold(name)"]])
        for start in stride(from: 0, to: houses, by: 500) {
            try await world.write(try (start..<min(houses, start + 500)).map { try world.house($0, in: "220") })
        }
        try await world.apply(.level(.oldestServed, actor: PrincipalID(2)))
        return world
    }

    /// The next step of the index that is being built at level 7. At level 8 the node would finish it by itself.
    func indexStep() throws -> Command {
        let work = try store.withReadView { view throws(StoreError) in try view.nextIndexWork(isLowOnSpace: false) }
        return .indexStep(index: try #require(work))
    }

    func index(_ indexes: [[String]], of dataset: String = "houses") async throws {
        let documents: [Document] = indexes.map { ["fields": .array($0.map { .string($0) })] }
        try await change(.dataset, ["code": .string(dataset), "indexes": .array(documents)])
    }
}

extension Asker {
    /// One batch.
    func page(_ filter: String = "", order: String = "", limit: UInt32 = 0, after token: [UInt8] = []) async throws
        -> ScanBatch
    {
        let scan = Scan(
            preamble: preamble, selection: Selection(filter: filter), limit: limit, token: token, order: order)
        return try await answer(to: try send(scan))
    }

    func count(_ filter: String = "", by group: String, after token: [UInt8] = []) async throws -> Counted {
        try await answer(
            to: try send(Count(preamble: preamble, selection: Selection(filter: filter), token: token, group: group)))
    }
}

extension ScanBatch {
    /// Those in the keys of its houses.
    var numbers: [Int] { rows.compactMap { Int(String(decoding: $0.key.dropFirst(), as: UTF8.self)) } }
}

/// The error that the request gets; nil if it is answered.
func failure(_ request: () async throws -> some Any) async throws -> WireError? {
    do { _ = try await request() } catch let error as WireError { return error }
    return nil
}
