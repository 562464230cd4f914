import Catalogue
import Core
import KhoClient
import Records
import Store
import TestTLS
import Testing
import Wire

/// A write that says when it was described never goes to a field that has lost its name since.
@Suite struct DescribedWriteTests {
    private let key = Array("1".utf8)

    private func define(_ world: World, _ fields: [Document]) async throws {
        try await world.change(
            .dataset, ["code": "offices", "owner": "own", "class": "open", "fields": .array(fields)])
    }

    /// A world at this level, and the description of a dataset from before its name `phone` went to another field.
    private func moved(at level: Level) async throws -> (World, KhoClient, DatasetDescription) {
        let world = try await World()
        try await world.apply(.level(level, actor: PrincipalID(2)))
        try await define(world, [["name": "phone", "kind": "string", "sensitivity": "public"]])
        let client = try await world.client("own")
        let old = try #require(try await client.describe(code: "offices"))
        try await define(world, [["name": "office_phone", "renamedFrom": "phone"]])
        try await define(
            world, [["name": "office_phone"], ["name": "phone", "kind": "string", "sensitivity": "personal"]])
        return (world, client, old)
    }

    private func put(by client: KhoClient, in dataset: DatasetID, describedAt: LogIndex) async -> KhoError? {
        var options = WriteOptions()
        options.describedAt = describedAt
        do throws(KhoError) {
            try await client.put(key, in: dataset, [.init(FieldID(1), .string("0204"))], if: .none, options)
            return nil
        } catch { return error }
    }

    @Test func anOutdatedWriteIsRefusedAndMadeAgainByItsNames() async throws {
        let (world, client, old) = try await moved(at: .three)
        #expect(await put(by: client, in: old.id, describedAt: old.describedAt) == .node(.catalogueChanged))
        #expect(try await client.get(key, from: old.id).value == nil)
        // The query node itself would deny a write to a dataset that is gone.
        #expect(await put(by: client, in: DatasetID(999), describedAt: old.describedAt) == .node(.catalogueChanged))

        var (dataset, calls) = (old, 0)
        for _ in 0..<2 {
            try await client.write(to: &dataset) { dataset in
                calls += 1
                let phone = try #require(dataset.schema.field(named: "phone"))
                return [
                    WriteOperation(kind: .put, dataset: dataset.id, key: key, fields: [.init(phone.id, .string("x"))])
                ]
            }
        }
        let record = try #require(try await client.get(key, from: old.id).value)
        #expect(calls == 3 && record[FieldID(1)] == .null && record[FieldID(2)] == .string("x"))
        let denial = await put(by: client, in: DatasetID(999), describedAt: dataset.describedAt)
        #expect(denial == .node(WireError(.denied, operation: 0)))
        #expect(await put(by: client, in: old.id, describedAt: LogIndex(0)) == nil)
        client.close()
        await world.stop()
    }

    @Test func belowLevelThreeTheQueryNodeChecks() async throws {
        let (world, client, old) = try await moved(at: .revocations)
        #expect(await put(by: client, in: old.id, describedAt: old.describedAt) == .node(.catalogueChanged))
        #expect(try await client.get(key, from: old.id).value == nil)
        #expect(!world.events.withLock { $0 }.contains { if case .denied = $0 { true } else { false } })
        var dataset = old
        try await client.write(to: &dataset) { dataset in
            let phone = try #require(dataset.schema.field(named: "phone"))
            return [WriteOperation(kind: .put, dataset: dataset.id, key: key, fields: [.init(phone.id, .string("x"))])]
        }
        let record = try #require(try await client.get(key, from: old.id).value)
        #expect(record[FieldID(1)] == .null && record[FieldID(2)] == .string("x"))
        client.close()
        await world.stop()
    }

    @Test func atTheFirstLevelToo() async throws {
        let world = try await World()
        let client = try await world.client("own")
        let old = try #require(try await client.describe(code: "units"))
        #expect(world.store.level == .first)
        #expect(await put(by: client, in: old.id, describedAt: old.describedAt) == nil)
        try await world.change(.agency, ["code": "another"])
        #expect(await put(by: client, in: old.id, describedAt: old.describedAt) == .node(.catalogueChanged))
        client.close()
        await world.stop()
    }

    @Test func belowLevelThreeARefusalHoldsForEveryAttempt() async throws {
        let (world, client, old) = try await moved(at: .revocations)
        let owner = try world.store.withReadView { view throws(StoreError) in
            view.catalogue.principal(path: "own/sys")?.id
        }
        let principal = try #require(owner)
        guard case .sessionOpened(let session)? = try await world.apply(.openSession(principal)) else {
            Issue.record("no session")
            return
        }
        let raw = try await RawClient(world, as: "own")
        let preamble = RequestPreamble(handle: try await raw.greet())
        let put = WriteOperation(kind: .put, dataset: old.id, key: key)
        var stream = UInt32(0)
        func retry(_ sequence: UInt64, in session: SessionID) async throws -> WireError? {
            var write = Write(put, preamble: preamble, session: session, sequence: sequence)
            write.describedAt = old.describedAt
            stream += 1
            try raw.send(write, stream)
            return try await raw.answer(stream).error
        }
        func firstAttempt(_ sequence: UInt64) async throws {
            let write = WriteCommand(
                principal: principal, session: session, sequence: sequence, policyIndex: LogIndex(0), operations: [put])
            try await world.apply(.write(write))
        }
        // The first attempt is overtaken by its retry.
        #expect(try await retry(1, in: session) == .catalogueChanged)
        try await firstAttempt(1)
        #expect(try await retry(1, in: session) == .catalogueChanged)
        #expect(try await retry(0, in: .none) == .catalogueChanged)
        #expect(try await client.get(key, from: old.id).value == nil)
        // It is not.
        try await firstAttempt(2)
        #expect(try await retry(2, in: session) == nil)
        raw.close()
        client.close()
        await world.stop()
    }

    @Test func aNameThatIsNewerThanTheDescriptionIsFound() async throws {
        struct Unknown: Error {}
        let (world, client, old) = try await moved(at: .three)
        var dataset = old
        func write(_ name: String) async throws {
            try await client.write(to: &dataset) { dataset in
                guard let field = dataset.schema.field(named: name) else { throw Unknown() }
                return [
                    WriteOperation(kind: .put, dataset: dataset.id, key: key, fields: [.init(field.id, .string("x"))])
                ]
            }
        }
        try await write("office_phone")
        await #expect(throws: Unknown.self) { try await write("fax") }
        client.close()
        await world.stop()
    }

    @Test func aRetryGetsTheFirstAnswerWhateverHasChanged() async throws {
        let (world, client, old) = try await moved(at: .three)
        let owner = try world.store.withReadView { view throws(StoreError) in
            view.catalogue.principal(path: "own/sys")?.id
        }
        let principal = try #require(owner)
        guard case .sessionOpened(let session)? = try await world.apply(.openSession(principal)) else {
            Issue.record("no session")
            return
        }
        var write = WriteCommand(
            principal: principal, session: session, sequence: 1, policyIndex: LogIndex(0),
            operations: [WriteOperation(kind: .put, dataset: old.id, key: key)])
        write.describedAt = try #require(try await client.describe(code: "offices")).describedAt
        let bytes = Command.write(write).encoded()
        #expect(try Command(decoding: bytes) == .write(write))
        // Readers with a lease wait for this record alone.
        let touched = TouchedRecords()
        touched.note([LogEntry(index: LogIndex(7), term: Term(1), kind: .command, time: .zero, payload: bytes)])
        #expect(touched.newest(old.id) == LogIndex(7) && touched.newest(DatasetID(old.id.rawValue + 1)) == LogIndex(0))

        let first = try await world.apply(.write(write))
        try await world.change(.agency, ["code": "another"])
        #expect(try await world.apply(.write(write)) == first && first != .rejected(Rejection(.catalogueChanged)))
        write.sequence = 2
        #expect(try await world.apply(.write(write)) == .rejected(Rejection(.catalogueChanged)))
        write.describedAt = LogIndex(0)
        #expect(try await world.apply(.write(write)) == .rejected(Rejection(.catalogueChanged)))
        client.close()
        await world.stop()
    }
}
