import Core
import KhoClient
import Records
import Testing
import Wire

// A program that was written against the public interface of KhoClient at release 7d58b86, and goes on compiling. It
// uses every declaration that Tests/Released/7d58b86/interface.txt adds to the releases before, with all arguments and
// with the fewest. Nothing here is ever changed to suit a later build.

/// Only compiled, like the functions below: there is no node here.
func everyReadByName(_ client: KhoClient) async throws(KhoError) {
    let dataset: KhoDataset = client.dataset("d")
    let _: KhoDataset = client.dataset(
        "d", consistency: .linearizable, context: RequestContext(), deadline: .seconds(1))
    let _: KhoRecord? = try await dataset.get("k")
    let _: KhoRecord? = try await dataset.get("k", fields: ["f"])
    let _: [KhoRecord?] = try await dataset.getMany(["k"])
    let _: [KhoRecord?] = try await dataset.getMany(["k"], fields: ["f"])
    let _: Int = try await dataset.count()
    let _: Int = try await dataset.count(prefix: "p", from: "a", to: "b", where: "f = 1")
    let _: [KhoGroup] = try await dataset.countBy("f")
    let _: [KhoGroup] = try await dataset.countBy("f", prefix: "p", from: "a", to: "b", where: "f = 1")
    for try await record in dataset.scan() { let _: Value = try record["f"] }
    let records: KhoRecords = dataset.scan(
        prefix: "p", from: "a", to: "b", where: "f = 1", order: "f", limit: Int(1), fields: ["f"])
    var iterator: KhoRecords.Iterator = records.makeAsyncIterator()
    let _: KhoRecord? = try await iterator.next()
    let _: KhoRecord? = try await iterator.next(isolation: nil)
    let changes: KhoChanges<String, KhoRecord> = try await dataset.changes(since: nil)
    _ = try await dataset.changes(
        since: changes.position, wait: .seconds(1), prefix: "p", fields: ["f"], fromNow: true, rows: Int(1))
}

func everyWriteByName(_ client: KhoClient, _ dataset: KhoDataset) async throws(KhoError) {
    let fields: KhoFields = ["text": "a", "number": 1, "null": nil]
    try await dataset.put("k", fields)
    try await dataset.update("k", fields)
    try await dataset.delete("k")
    let _: LogIndex = try await dataset.put("k", fields, if: .absent)
    let _: LogIndex = try await dataset.update("k", fields, if: .present)
    let _: LogIndex = try await dataset.delete("k", if: .present)
    try await client.batch([.put("a", in: "d", fields), .update("b", in: "d", fields), .delete("c", in: "d")])
    let writes: [KhoWrite] = [
        .put("a", in: "d", fields, if: .absent), .update("b", in: "d", fields, if: .present),
        .delete("c", in: "d", if: .present),
    ]
    let _: LogIndex = try await client.batch(writes, context: RequestContext(), deadline: .seconds(1))
}

func everyQueryByNumber(_ client: KhoClient, _ dataset: DatasetID) async throws(KhoError) {
    let changes: KhoChanges<[UInt8], Record> = try await client.changes(of: dataset, since: nil)
    _ = try await client.changes(
        of: dataset, since: changes.position, wait: .seconds(1), prefix: [UInt8(1)], fromNow: true, rows: Int(1),
        ReadOptions())
    let _: KhoReply<[KhoGroup]> = try await client.countBy("f", in: dataset)
    let _: KhoReply<[KhoGroup]> = try await client.countBy("f", in: dataset, Selection(), ReadOptions())
    let _: DatasetDescription? = try await client.describe(code: "d", consistency: .linearizable)
    let _: DatasetDescription? = try await client.describe(code: "d", consistency: .linearizable, deadline: .seconds(1))
    let _: KhoScan = client.scan(dataset, order: "f").asDownload().asDownload(false)
    let _: KhoScan = client.scan(
        dataset, Selection(), order: "f", limit: UInt32(1), batchRecords: UInt16(1), ReadOptions())
}

func everyDescribedWrite(_ client: KhoClient, _ dataset: inout DatasetDescription) async throws {
    try await client.write(to: &dataset) { _ in [] }
    let _: KhoReply<LogIndex> = try await client.write(
        to: &dataset, WriteOptions(), isolation: nil,
        operations: { (_: DatasetDescription) throws -> [WriteOperation] in [] })
}

/// The types of all new properties, and which can be set.
func everyPropertyOfNamedRecords() {
    typealias Changes = KhoChanges<String, KhoRecord>
    let _: KeyPath<Changes, Bool> = \.begins
    let _: KeyPath<Changes, Bool> = \.isWhole
    let _: KeyPath<Changes, ReplyInfo> = \.info
    let _: KeyPath<Changes, [UInt8]> = \.position
    let _: KeyPath<Changes, [Changes.Row]> = \.rows
    let _: KeyPath<Changes.Row, String> = \.key
    let _: KeyPath<Changes.Row, KhoRecord?> = \.record
    let _: KeyPath<KhoDataset, String> = \.code
    let _: WritableKeyPath<KhoDataset, Consistency> = \.consistency
    let _: WritableKeyPath<KhoDataset, RequestContext> = \.context
    let _: WritableKeyPath<KhoDataset, Duration?> = \.deadline
    let _: KeyPath<KhoGroup, Value> = \.value
    let _: KeyPath<KhoGroup, Int> = \.records
    let _: KeyPath<KhoRecord, String> = \.key
    let _: KeyPath<KhoRecord, String> = \.description
    let _: KeyPath<KhoRecord, UInt64> = \.disclosure
    let _: KeyPath<KhoRecord, [(name: String, value: Value)]> = \.fields
    let _: KeyPath<KhoRecord, LogIndex?> = \.modifiedAt
    let _: KeyPath<KhoRecord, LogTime?> = \.modifiedTime
    let _: WritableKeyPath<WriteOptions, LogIndex> = \.describedAt
    let _: WritableKeyPath<DatasetDescription, LogIndex> = \.describedAt
    let _: WritableKeyPath<DatasetDescription, String?> = \.keyTitle
    let _: WritableKeyPath<AboutDataset, String?> = \.source
    let _: WritableKeyPath<DatasetSummary, Bool> = \.keepsChanges
    let _: WritableKeyPath<DatasetSummary, [String]> = \.orders
    let _: WritableKeyPath<DatasetSummary, String?> = \.person
    let _: WritableKeyPath<DatasetSummary, DatasetSummary.Pause?> = \.pause
    let _: WritableKeyPath<DatasetSummary.Pause, Int64> = \.from
    let _: WritableKeyPath<DatasetSummary.Pause, Int64> = \.until
    let _: WritableKeyPath<DatasetSummary.Pause, String> = \.reason
    let _: WritableKeyPath<DatasetSummary.Pause, Bool> = \.hasBegun
    let _: [any Sendable.Type] = [
        Changes.self, Changes.Row.self, KhoDataset.self, KhoGroup.self, KhoRecord.self, KhoRecords.self, KhoWrite.self,
        DatasetSummary.Pause.self,
    ]
}

@Suite struct KhoClientOf7d58b86 {
    /// Compiles only while the protocol requires nothing more.
    private struct Commune: KhoValue {
        var khoValue: Value { .string("00101") }
    }

    @Test func swiftValuesAreValuesOfFields() {
        let decimal = DecimalValue(unscaled: 15, scale: 1), date = CalendarDate(day: 1)
        let given: [any KhoValue] = [Value.null, "a", true, 1, Int64(2), 0.5, decimal, date, ["b"], Commune()]
        let values: [Value] = [
            .null, .string("a"), .bool(true), .int64(1), .int64(2), .double(0.5), .decimal(decimal), .date(date),
            .list(["b"]), .string("00101"),
        ]
        #expect(given.map(\.khoValue) == values)
        #expect(KhoClient.quote("a'b") == "'a''b'")
    }

    @Test func eachNewErrorIsToldFromTheOthers() {
        let errors: [WireError] = [.paused, .noChanges, .noIndex, .duplicate, .catalogueChanged, .limitReached]
        let properties: [KeyPath<KhoError, Bool>] = [
            \.isPaused, \.isNoChanges, \.isNoIndex, \.isDuplicate, \.isCatalogueChanged, \.isLimitReached,
        ]
        #expect(errors.map(\.number) == [2005, 3008, 3009, 3010, 3011, 4002])
        for (error, own) in zip(errors, properties) {
            #expect(properties.filter { KhoError.node(error)[keyPath: $0] } == [own])
        }
    }

    @Test func groupsPausesAndActionsAreValues() {
        #expect(KhoGroup(value: .null, records: 1) != KhoGroup(value: .null, records: 2))
        let pause = DatasetSummary.Pause(from: 1, until: 2, reason: "r")
        #expect(pause == DatasetSummary.Pause(from: 1, until: 2, reason: "r", hasBegun: false))
        #expect(DatasetActions.probe.rawValue == 64)
    }
}
