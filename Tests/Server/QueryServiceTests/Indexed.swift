import Core
import KhoClient
import Records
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
