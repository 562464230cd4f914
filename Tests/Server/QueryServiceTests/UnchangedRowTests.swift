import Catalogue
import Core
import Disclosures
import KhoClient
import Records
import TestSupport
import Testing
import Wire

@testable import QueryService

/// A BATCH that asks the node to leave unchanged operations out.
@Suite(.serialized) struct UnchangedRowTests {
    /// Gives a house its name again, or another one.
    private func rename(_ house: Int, to name: String? = nil, in world: World) throws -> WriteOperation {
        WriteOperation(
            kind: .update, dataset: try world.dataset("houses"), key: World.key(house),
            fields: [.init(FieldID(1), .string(name ?? "house \(house)!"))])
    }

    private func send(_ operations: [WriteOperation], by asker: Asker, session: SessionID = .none) throws -> UInt32 {
        var batch = Write(batch: operations, preamble: asker.preamble, session: session, sequence: 1)
        batch.skipsUnchanged = true
        return try asker.send(batch)
    }

    private func write(_ operations: WriteOperation..., by asker: Asker, session: SessionID = .none) async throws
        -> Written
    {
        try await asker.answer(to: try send(operations, by: asker, session: session))
    }

    /// The houses whose last change is this write.
    private func houses(of written: Written, in world: World) async throws -> [Int] {
        let client = try await world.client("own")
        defer { client.close() }
        let keys = (0..<9).map(World.key)
        let records = try await client.multiGet(keys, from: world.dataset("houses"), ReadOptions(fields: [])).value
        return records.indices.filter { records[$0]?.modifiedAt == written.index }
    }

    @Test func onlyWhatChangesIsWrittenAndTheCountIsLogged() async throws {
        let world = try await World.logged()
        let owner = try await Asker(world, as: "own")
        var (conditional, clearing) = (try rename(3, in: world), try rename(4, in: world))
        conditional.condition = .present
        clearing.kind = .put
        let mixed = try await write(
            rename(0, in: world), rename(1, to: "new", in: world), rename(2, in: world), conditional, clearing,
            by: owner)
        #expect(mixed.unchanged == 2)
        #expect(try await houses(of: mixed, in: world) == [1, 3, 4])
        let equal = try await write(rename(5, in: world), clearing, rename(6, in: world), by: owner)
        #expect(equal.unchanged == 3)
        #expect(try await houses(of: equal, in: world) == [5])
        let lines = try world.lines().filter { $0.event == .asked }
        #expect(lines.map(\.id) == [mixed.info.disclosure, equal.info.disclosure])
        #expect(lines.flatMap(\.selection).map(\.value) == ["2", "3"])
        #expect(lines.map(\.fields) == [[], ["owner"]])
        await world.stop()
    }

    @Test func aMirrorsScanSharesTheLineOfItsLoad() async throws {
        let world = try await World.logged()
        let (owner, houses) = (try await world.client("own"), try world.dataset("houses"))
        func scan() async throws {
            let nothing = KeyExceptions(range: 0...0, hashes: [])
            for try await _ in owner.scan(houses).except(nothing) { Issue.record("no key has this hash") }
        }
        try await scan()
        let load = try #require(try await owner.beginLoad(of: houses))
        for _ in 0..<2 { try await scan() }
        var options = WriteOptions()
        options.mark = ImportMark(load: load, lines: [1])
        let written = try await owner.write(.batch, [try rename(0, in: world)], options, skipsUnchanged: true)
        let lines = try world.lines().filter { $0.event == .asked }
        #expect(lines.map { $0.selection.map(\.value) } == [[], ["\(load.rawValue)"]])
        #expect(lines.last?.id == written.info.disclosure && lines.last?.fields.contains("owner") == true)
        owner.close()
        await world.stop()
    }

    @Test func aLoadHasOneLineUnlessItComparesFurtherFields() async throws {
        let world = try await World.logged()
        let (owner, houses) = (try await world.client("own"), try world.dataset("houses"))
        func stage(_ operation: WriteOperation, in load: LogIndex) async throws -> UInt64 {
            var options = WriteOptions()
            options.mark = ImportMark(load: load, lines: [1])
            let written = try await owner.write(.batch, [operation], options, skipsUnchanged: true)
            #expect(written.unchanged == 1)
            return written.info.disclosure
        }
        var whole = try rename(4, in: world)
        whole.kind = .put
        try await owner.batch([whole])
        var (ids, loads): ([UInt64], [String]) = ([], [])
        for _ in 0..<2 {
            let load = try #require(try await owner.beginLoad(of: houses))
            for operation in [try rename(0, in: world), try rename(1, in: world), whole, try rename(2, in: world)] {
                ids.append(try await stage(operation, in: load))
            }
            loads += ["\(load.rawValue)", "\(load.rawValue)"]
        }
        let lines = try world.lines().filter { $0.event == .asked }
        #expect(lines.flatMap { [$0.id, $0.id] } == ids)
        #expect(lines.flatMap(\.selection).map(\.value) == loads)
        #expect(lines.map(\.fields) == [[], ["owner"], [], ["owner"]])
        owner.close()
        await world.stop()
    }

    @Test func anotherAgencysWriterLearnsNothing() async throws {
        let world = try await World.logged()
        try await world.change(
            .agreement,
            [
                "code": "w", "dataset": "houses", "consumer": "stat/sys", "actions": ["get", "scan", "count", "write"],
                "fields": "*", "purpose": "test",
            ])
        let writer = try await Asker(world, as: "stat")
        let written = try await write(rename(0, in: world), rename(1, in: world), by: writer)
        #expect(written.unchanged == 0)
        #expect(try await houses(of: written, in: world) == [0, 1])
        await world.stop()
    }

    @Test func aBatchThatWritesNothingComparesNothing() async throws {
        let world = try await World.logged()
        let owner = try await Asker(world, as: "own")
        let same = try rename(0, in: world)
        for other in [try rename(99, in: world), try rename(0, to: "twice", in: world)] {
            let error = try #require(await owner.client.answer(send([same, other], by: owner)).error)
            #expect(error.operation == nil)
        }
        let opened: SessionOpened = try await owner.answer(
            to: try owner.send(OpenSession(handle: owner.preamble.handle)))
        let first = try await write(same, by: owner, session: opened.session)
        let again = try await write(rename(1, in: world), by: owner, session: opened.session)
        #expect(first.unchanged == 1 && again.unchanged == 0 && again.index == first.index)
        await world.stop()
    }

    @Test func anOlderRecordIsWrittenAndKeepsACodeThatHasLeftItsList() async throws {
        let world = try await World.logged()
        var fields: [Document] = [["name": "unit", "kind": "string", "sensitivity": "public", "codeList": "units"]]
        try await world.change(.dataset, ["code": "shops", "owner": "own", "class": "open", "fields": .array(fields)])
        func put(_ key: String, _ value: String, in dataset: String = "shops") throws -> WriteOperation {
            WriteOperation(
                kind: .put, dataset: try world.dataset(dataset), key: Array(key.utf8),
                fields: [.init(FieldID(1), .string(value))])
        }
        let owner = try await Asker(world, as: "own")
        func unchanged() async throws -> UInt16 {
            // A barrier.
            let _: Description = try await owner.answer(to: try owner.send(Describe(preamble: owner.preamble)))
            return try await write(put("a", "u1"), put("b", "u2"), by: owner).unchanged
        }
        _ = try await write(put("u1", "one", in: "units"), put("u2", "two", in: "units"), by: owner)
        #expect(try await [unchanged(), unchanged()] == [0, 2])
        fields.append(["name": "note", "kind": "string", "sensitivity": "public"])
        try await world.change(.dataset, ["code": "shops", "fields": .array(fields)])
        #expect(try await [unchanged(), unchanged()] == [0, 2])
        _ = try await write(
            WriteOperation(kind: .delete, dataset: world.dataset("units"), key: Array("u2".utf8)), by: owner)
        #expect(try await unchanged() == 2)
        #expect(try await refusal { try await write(put("a", "u2"), by: owner) } == ErrorCode.schemaViolation.rawValue)
        await world.stop()
    }

    @Test func theCountWaitsForItsLine() async throws {
        let disk = GatedDisk()
        let world = try await World.logged(disk: disk)
        let owner = try await Asker(world, as: "own")
        disk.set(.wait)
        let held = try send([rename(0, in: world), rename(1, in: world)], by: owner)
        try await until("the log syncs") { disk.isSyncing }
        for name in ["x", "y"] { _ = try await write(rename(2, to: name, in: world), by: owner) }
        #expect(!owner.client.frames.contains { $0.stream == held })
        disk.set(.pass)
        let written: Written = try await owner.answer(to: held)
        #expect(written.unchanged == 2)
        await world.stop()
    }
}
