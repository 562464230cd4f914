import Catalogue
import Core
import Disclosures
import KhoClient
import Records
import TestTLS
import Testing
import Wire

@testable import QueryService

/// A world whose reads are logged.
extension World {
    /// With so many houses and the dataset `people`.
    ///
    /// The keys of `people` are personal numbers: `p0` and `p2` live in district 219, `p1` and `p3` in 220. `near/sys`
    /// sees those of 219 by the agreement `near-people`.
    static func logged(
        houses: Int = 9, partners: Int = 0, level: Level = .newest, disk: any Disk = SystemDisk.shared,
        settings change: (inout QuerySettings) -> Void = { _ in }
    ) async throws -> World {
        let world = try await World(partners: partners, level: level, disk: disk, settings: change)
        try await world.change(.dataset, ["code": "houses", "person": "owner"])
        try await world.change(
            .dataset,
            [
                "code": "people", "owner": "own", "class": "sharedOnRequest", "keySensitivity": "personal",
                "person": "key",
                "fields": [
                    ["name": "district", "kind": "string", "sensitivity": "internal"],
                    ["name": "illness", "kind": "string", "sensitivity": "sensitive"],
                ],
            ])
        try await world.agree("near-people", "near/sys", on: "people", where: "district = '219'")
        try await world.fill(houses)
        let (client, people) = (try await world.client("own"), try world.dataset("people"))
        defer { client.close() }
        _ = try await client.batch(
            (0..<4).map { number in
                WriteOperation(
                    kind: .put, dataset: people, key: Array("p\(number)".utf8),
                    fields: [
                        .init(FieldID(1), .string(number % 2 == 0 ? "219" : "220")),
                        .init(FieldID(2), .string("ILLNESS-CANARY")),
                    ])
            })
        return world
    }

    /// An agreement on all fields.
    func agree(_ code: String, _ consumer: String, on dataset: String, where condition: String) async throws {
        try await change(
            .agreement,
            [
                "code": .string(code), "dataset": .string(dataset), "consumer": .string(consumer),
                "actions": ["get", "scan", "count"], "fields": "*", "purpose": "test", "where": .string(condition),
            ])
    }

    var logFolder: String { folder.path + "/disclosures" }

    /// What the lines of the log's files stand for, without `counts` unless they are asked for.
    func lines(counts: Bool = false) throws -> [DisclosureLine] {
        try writtenLines().flatMap(\.parts).filter { ($0.event == .counts) == counts }
    }

    func writtenLines() throws -> [DisclosureLine] {
        guard try SystemDisk.shared.exists(logFolder) else { return [] }
        var lines: [DisclosureLine] = []
        for file in try LogFile.all(in: logFolder, on: SystemDisk.shared) {
            let reader = try LogFileReader(file, in: logFolder, on: SystemDisk.shared)
            while let bytes = try reader.next({ Array($0) }) {
                lines.append(try #require(DisclosureLine(parsing: bytes)))
            }
        }
        return lines
    }
}

/// One connection that asks about one dataset, each request on a stream of its own.
final class Asker {
    let client: RawClient
    var preamble: RequestPreamble
    private var stream: UInt32 = 0

    init(
        _ world: World, as name: String, about dataset: String = "houses", port: Int? = nil,
        frameBytes: Int = Limits.frameBytes
    ) async throws {
        client = try await RawClient(
            port: port ?? world.port, identity: try Certificates.shared.get().identity(name), group: world.group)
        preamble = RequestPreamble(
            handle: try await client.greet(frameBytes: frameBytes, features: Feature.all),
            dataset: try world.dataset(dataset))
    }

    deinit { client.close() }

    func newStream() -> UInt32 {
        stream += 1
        return stream
    }

    /// Sends the request; its stream.
    func send(_ message: some WireMessage) throws -> UInt32 {
        let stream = newStream()
        try client.send(message, stream)
        return stream
    }

    func answer<Reply: WireMessage>(to stream: UInt32) async throws -> Reply {
        let frame = try await client.answer(stream)
        if let error = frame.error { throw error }
        return try Reply(decoding: frame.body)
    }

    func preamble(_ fields: [UInt16]?) -> RequestPreamble {
        var narrowed = preamble
        narrowed.fields = fields.map { FieldMask($0.map { FieldID($0) }) }
        return narrowed
    }

    func get(_ key: [UInt8], fields: [UInt16]? = nil) async throws -> RecordReply {
        try await answer(to: try send(Get(preamble: preamble(fields), key: key)))
    }

    func get(_ key: String) async throws -> RecordReply { try await get(Array(key.utf8)) }

    func multiGet(_ keys: [[UInt8]]) async throws -> RecordsReply {
        try await answer(to: try send(MultiGet(preamble: preamble, keys: keys)))
    }

    func count(_ selection: Selection) async throws -> Counted {
        try await answer(to: try send(Count(preamble: preamble, selection: selection)))
    }

    /// All batches of a scan, and the error that ends it.
    func scan(
        _ selection: Selection = Selection(), fields: [UInt16]? = nil, batch: UInt16 = 0
    ) async throws -> (batches: [ScanBatch], error: WireError?) {
        try await batches(
            of: try send(Scan(preamble: preamble(fields), selection: selection, batchRecords: batch, credit: .max)))
    }

    func batches(of stream: UInt32) async throws -> (batches: [ScanBatch], error: WireError?) {
        let last = try await client.wait { frames in
            frames.last { $0.stream == stream }.flatMap { frame in
                frame.error != nil || (try? ScanBatch(decoding: frame.body))?.progress != .more ? frame : nil
            }
        }
        let frames = client.frames.filter { $0.stream == stream && $0.error == nil }
        return (try frames.map { try ScanBatch(decoding: $0.body) }, last.error)
    }

    /// Whether a personal value has arrived.
    var hasCanary: Bool { String(decoding: client.received, as: UTF8.self).contains("CANARY") }
}

/// The number of the error that the request gets; nil if it is answered.
func refusal(_ request: () async throws -> some Any) async throws -> UInt16? {
    do { _ = try await request() } catch let error as WireError { return error.number }
    return nil
}

extension TextList {
    var strings: [String] { texts.map { $0 ?? "null" } }
}
