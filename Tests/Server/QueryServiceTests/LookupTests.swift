import Core
import Disclosures
import KhoClient
import Records
import Synchronization
import TestTLS
import Testing
import Wire

@testable import QueryService

/// Prepared lookups, as clients and the disclosure log see them.
@Suite(.serialized) struct LookupTests {
    private struct Transcript {
        var answers: [String] = []
        var lines: [DisclosureLine] = []
        var prepared: Int = 0
    }

    private func prepared(in world: World) async -> Int {
        await world.server.queries().reduce(0) { $0 + $1.preparedLookups }
    }

    private func owner(_ number: Int) -> String { "owner = 'OWNER-CANARY-\(number)!'" }

    /// Sends random requests of two systems through one gateway, until after the daily limit of one.
    ///
    /// - Parameter padding: blanks after each filter. A long filter is never prepared.
    private func transcript(seed: UInt64, padding: Int) async throws -> Transcript {
        let clock = TestClock()
        let indexes: [[String]] = [["owner", "district"], ["district", "capital"]]
        let world = try await World.indexed(indexes, houses: 90) {
            clock.set(&$0)
            // No batch ends by time, and those of a few rows end by their bytes.
            ($0.stepMilliseconds, $0.batchBytes) = (.infinity, 600)
        }
        // In district 219, 17 houses have the capital 0, 10 have 1, and 3 have 2.
        let (client, houses) = (try await world.client("own"), try world.dataset("houses"))
        _ = try await client.batch(
            (0..<90).map {
                let capital: Value = .int64($0 < 51 ? 0 : $0 < 81 ? 1 : 2)
                return WriteOperation(
                    kind: .update, dataset: houses, key: World.key($0), fields: [.init(FieldID(4), capital)])
            })
        client.close()
        try await world.change(.agreement, ["code": "near-own", "recordsADay": 80])
        let (bus, gateway) = (try await Bus(in: world, clock: clock), try await Asker(world, as: "bus"))
        var handles: [UInt32] = []
        for name in ["near", "near", "tax"] {
            handles.append(try await gateway.client.bind(bus.token(for: name), gateway.newStream()).get().handle)
        }
        var (random, result) = (SeededRandom(seed: seed), Transcript())
        func pick<T>(_ all: [T]) -> T { all[Int.random(in: all.indices, using: &random)] }
        for number in 0..<120 {
            var preamble: RequestPreamble = gateway.preamble(pick([nil, nil, [1], [3]]))
            preamble.handle = pick(handles)
            preamble.context = RequestContext(caseNumber: "case \(number)", endUser: "user \(number)")
            let filter: String = pick([owner(pick([0, 1, 3, 99])), "capital = " + pick(["0", "1", "2", "3", "'2'"])])
            let scan = Scan(
                preamble: preamble, selection: Selection(filter: filter + String(repeating: " ", count: padding)),
                limit: pick([0, 0, 1, 3]), batchRecords: pick([0, 0, 0, 3]), credit: .max)
            let (batches, error) = try await gateway.batches(of: try gateway.send(scan))
            let frames = batches.map { ($0.rows, $0.progress, $0.token.count, $0.info.disclosure != 0) }
            result.answers.append("\(filter): \(frames), error \(error?.number ?? 0) at \(error?.position ?? 0)")
        }
        for var line in try world.lines() {
            (line.time, line.id, line.index) = (0, 0, 0)
            line.selection = line.selection.map { .init($0.name, $0.value.filter { $0 != " " }) }
            // A wait for a share of the limit begins a new line, at a record that depends on timing.
            if let last = result.lines.last, last.caseNumber == line.caseNumber, last.event == line.event {
                line.keys = TextList(last.keys.texts + line.keys.texts)
                line.persons = TextList(last.persons.texts + line.persons.texts)
                result.lines.removeLast()
            }
            result.lines.append(line)
        }
        result.prepared = await prepared(in: world)
        await world.stop()
        return result
    }

    @Test(arguments: [UInt64(1), 2])
    func answersLinesAndChargesEqualThoseOfOrdinaryScans(seed: UInt64) async throws {
        let (lookups, scans) = (
            try await transcript(seed: seed, padding: 0), try await transcript(seed: seed, padding: 256)
        )
        #expect(lookups.prepared >= 30)
        #expect(scans.prepared == 0)
        for (lookup, scan) in zip(lookups.answers, scans.answers) { try #require(lookup == scan) }
        #expect(lookups.lines == scans.lines)
        #expect(lookups.lines.reduce(0) { $0 + $1.charge } == 80)
    }

    @Test(arguments: [(Level.seven, 2), (.eight, 1)])
    func aLookupThatFindsARecordHasOneLineFromLevel8On(_ level: Level, _ count: Int) async throws {
        let world = try await World.indexed([["owner", "district"]], level: level) { $0.stepMilliseconds = .infinity }
        let near = try await Asker(world, as: "near")
        _ = try await near.page(owner(0))
        let (found, absent) = (try await near.page(owner(3)), try await near.page(owner(99)))
        let lines: [DisclosureLine] = try world.writtenLines()
        let own: [DisclosureLine] = lines.filter { $0.id == found.info.disclosure }
        #expect(own.count == count)
        #expect(own.flatMap(\.parts).map(\.event) == [.asked, .read])
        #expect(own.reduce(0) { $0 + $1.charge } == 2)
        #expect(lines.filter { $0.id == absent.info.disclosure }.map(\.event) == [.asked])
        await world.stop()
    }

    private func frame(_ filter: String, of asker: Asker, batch: UInt16 = 0, on stream: UInt32) throws -> [UInt8] {
        let scan = Scan(preamble: asker.preamble, selection: Selection(filter: filter), batchRecords: batch, credit: 1)
        return try RawClient.frame(scan, stream)
    }

    @Test func lookupsAndGetsOfOneWriteAreAnsweredAndCountedEachAsItself() async throws {
        let world = try await World.indexed([["owner", "district"]], houses: 60) { $0.stepMilliseconds = .infinity }
        let near = try await Asker(world, as: "near")
        _ = try await near.page(owner(0))
        var (records, bytes): ([[UInt8]?], [UInt8]) = ([], [])
        for number in 0..<60 { records.append(try await near.get(World.key(number)).record) }
        for number in 0..<60 {
            let stream = UInt32(100 + number)
            let get = Get(preamble: near.preamble, key: World.key(number))
            bytes += try number % 4 == 0 ? RawClient.frame(get, stream) : frame(owner(number), of: near, on: stream)
        }
        near.client.send(bytes)
        for number in 0..<60 {
            let stream = UInt32(100 + number)
            if number % 4 == 0 {
                let reply: RecordReply = try await near.answer(to: stream)
                #expect(reply.record == records[number])
            } else {
                let reply: ScanBatch = try await near.answer(to: stream)
                #expect(reply.numbers == (number % 3 == 0 ? [number] : []))
            }
        }
        let requests = await world.server.requests()
        #expect(requests.successes(.get) == 60 + 15)
        #expect(requests.successes(.scan) == 1 + 45)
        #expect(await prepared(in: world) == 45)
        await world.stop()
    }

    @Test func creditAndCancelReachALookupThatWaits() async throws {
        let world = try await World.indexed([["district"]]) { $0.stepMilliseconds = .infinity }
        let (own, filter) = (try await Asker(world, as: "own"), "district = '219'")
        let expected: [Int] = try await own.page(filter).numbers
        own.client.send(try frame(filter, of: own, batch: 1, on: 100) + RawClient.frame(ScanCredit(batches: 9), 100))
        #expect(try await own.batches(of: 100).batches.flatMap(\.numbers) == expected)
        own.client.send(try frame(filter, of: own, on: 101) + RawClient.frame(Cancel(), 101))
        #expect(try await own.batches(of: 101).error?.code == .cancelled)
        await world.stop()
    }

    @Test func aSlowOrRefusedLookupIsReportedAsAScan() async throws {
        let noted = Mutex<[NotableRequest]>([])
        let world = try await World.indexed([["owner", "district"]]) {
            ($0.stepMilliseconds, $0.slowMilliseconds) = (.infinity, 0)
            $0.noteRequest = { request in noted.withLock { $0.append(request) } }
        }
        let near = try await Asker(world, as: "near")
        for number in [0, 3] { _ = try await near.page(owner(number)) }
        try await world.change(.agreement, ["code": "near-own", "actions": ["count"]])
        let error: UInt16? = try await refusal { try await near.page(owner(3)) }
        let scans: [NotableRequest] = noted.withLock { $0.filter { $0.trace.operation == .scan } }
        try #require(scans.count == 3)
        #expect(scans[0].trace.index != nil && scans[1].trace.index == scans[0].trace.index)
        #expect(scans.map(\.trace.examined) == [1, 1, 0])
        #expect(error != nil && scans[2].error == error)
        await world.stop()
    }

    @Test func aLookupIsShortAfterASlowScanAndMakesNoOtherScanBrief() async throws {
        let world = try await World.indexed([["owner", "district"]]) { $0.stepMilliseconds = .infinity }
        let near = try await Asker(world, as: "near")
        for number in [0, 3, 6, 9] {
            #expect(try await near.page(owner(number)).numbers == [number])
            #expect(try await near.page("name = 'house 3!'").numbers == [3])
        }
        #expect(await prepared(in: world) == 3)
        #expect(await world.server.indexUses().values.reduce(0, +) == 4)
        // Only the scan after the first lookup, which was not prepared yet.
        #expect(await world.server.turns().map(\.briefScans).reduce(0, +) == 1)
        await world.stop()
    }

    @Test func anOrderATokenAndKeyBoundsMakeAnOrdinaryScan() async throws {
        let world = try await World.indexed([["owner", "district"]]) { $0.stepMilliseconds = .infinity }
        let near = try await Asker(world, as: "near")
        _ = try await near.page(owner(0))
        let first: ScanBatch = try await near.page(owner(3), limit: 1)
        #expect(first.numbers == [3])
        #expect(try await near.page(owner(3), after: first.token).numbers == [])
        #expect(try await near.page(owner(3), order: "district").numbers == [3])
        for var selection in [Selection(prefix: [1]), Selection(from: World.key(4)), Selection(to: World.key(3))] {
            selection.filter = owner(3)
            #expect(try await near.scan(selection).batches.flatMap(\.numbers) == [])
        }
        #expect(await prepared(in: world) == 1)
        await world.stop()
    }

    @Test func aLookupEndsWithItsRightsOrItsIndex() async throws {
        let world = try await World.indexed([["owner", "district"]]) { $0.stepMilliseconds = .infinity }
        let near = try await Asker(world, as: "near")
        func found() async throws -> [Int] { try await near.page(owner(3)).numbers + near.page(owner(4)).numbers }
        #expect(try await found() == [3])
        try await world.change(.agreement, ["code": "near-own", "where": "district = '220'"])
        #expect(try await found() == [4])
        try await world.index([["district", "owner"]])
        #expect(try await found() == [4])
        try await world.change(.agreement, ["code": "near-own", "fields": ["name"]])
        #expect(try await refusal(found) == ErrorCode.invalidCondition.rawValue)
        #expect(await prepared(in: world) == 3)
        await world.stop()
    }
}
