import Catalogue
import Core
import KhoClient
import Records
import Store
import Testing
import Wire

/// A write that says when it was described never goes to a field that has lost its name since.
@Suite struct DescribedWriteTests {
    private let key = Array("1".utf8)

    private func define(_ world: World, _ fields: [Document]) async throws {
        try await world.change(
            .dataset, ["code": "offices", "owner": "own", "class": "open", "fields": .array(fields)])
    }

    /// A world, and the description of a dataset from before its name `phone` went to another field.
    private func moved() async throws -> (World, KhoClient, DatasetDescription) {
        let world = try await World()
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
        let (world, client, old) = try await moved()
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

    @Test func aNameThatIsNewerThanTheDescriptionIsFound() async throws {
        struct Unknown: Error {}
        let (world, client, old) = try await moved()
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
        let (world, client, old) = try await moved()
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
