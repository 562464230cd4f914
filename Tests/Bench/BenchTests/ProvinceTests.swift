import BenchLoad
import BenchMeasure
import Core
import Harness
import Records
import Testing

@testable import BenchTargets
@testable import kho_bench

@Suite struct ProvinceTests {
    private static let shape: DataShape = DataShape(content: .province)

    @Test func aCitizenHas400BytesOnAverage() {
        let records = stride(from: UInt64(0), to: 3_000_000, by: 3_001)
        let bytes = records.reduce(0) { $0 + Self.shape.value(of: $1, stamp: 0).count }
        #expect((399_000...401_000).contains(bytes))
    }

    @Test func aTenthOfTheLookupsIsAbsentOrHiddenAndEachHasItsOwnCase() {
        let requests = (0..<2_000).map { ProvinceRequest(Operation(.byNumber, record: 106, stamp: $0)) }
        let empty = requests.filter { $0.expected(among: 1_000).isEmpty }
        #expect((170...230).contains(empty.count))
        #expect(
            Set(empty.map { "\($0.text(.caller)) \($0.text(.literal))" }) == ["c07 999000106001", "c08 999000106000"])
        #expect(Set(requests.map { $0.text(.caseNumber) }).count == 2_000)
    }

    @Test func aSearchByNameEndsAtItsLimitInTheOrderOfNamesAndKeys() {
        // The tenth given name is the first of six that begin with H.
        let request = ProvinceRequest(Operation(.byName, record: 9 * 99 + 7))
        #expect(request.text(.literal) == "nguyen van h")
        let records = request.expected(among: 3_000_000)
        let names = records.map {
            String(decoding: Self.shape.text(Register.holderField, of: $0, stamp: 0), as: UTF8.self)
        }
        let given: [String] = ["Hà", "Hải", "Hạnh", "Hiếu", "Hùng"]
        #expect(names == given.flatMap { [String](repeating: "Nguyễn Văn \($0)", count: 4) })
        #expect(records.prefix(4) == [898, 811_906, 1_622_914, 2_433_922])
    }

    @Test(arguments: [
        ("content = \"province\"", "", "operations.by_number needs data.content"),
        ("get = 25", "scan = 25", "data.content = \"province\" needs"),
        ("logged = true", "", "data.content = \"province\" needs"),
        ("updates_per_second", "import_connections", "data.content = \"province\" needs"),
    ])
    func aFileWithPartOfAProvinceIsRefused(old: String, new: String, message: String) throws {
        let text = try Places.workload("province").text.replacing(old, with: new)
        let error = #expect(throws: (any Error).self) { try Workload(text, file: "w.toml") }
        #expect(error.map { "\($0)" }?.contains(message) == true)
    }

    @Test func itsAimsComeFirstAndItsRunsShareOneLoadOfData() {
        var plan = ComparisonPlan.table
        #expect(plan.goals.prefix(12).map(\.atLeast) == [0.7, 3, 7, 0, 1.5, 0, 0, 0, 3, 4, 0, 1])
        plan.keepAims(of: "province")
        #expect(plan.goals.count == 12)
        plan.addEarlierBuild()
        #expect(plan.targets == ["kho", "kho-before", "postgres", "postgres-standby"])
        #expect(plan.linesOfProvince.count == 22)
        #expect(plan.linesInTurns == [])
    }

    @Test func theDefaultReadModeHasAimsAgainstEachPeer() {
        var plan = ComparisonPlan.table
        plan.keepAims(of: "lgsp-lookup-read-index,put-read-index")
        #expect(plan.goals.filter { !$0.peers.isEmpty }.map(\.atLeast) == [0.3, 0.8, 0.8, 0, 0.72])
    }

    /// The second `dropped` line is in the next file, and the last line is incomplete.
    @Test func theKeysOfADroppedFrameAreNotCounted() throws {
        let folder = try TemporaryFolder(prefix: "kho-bench-keys")
        defer { folder.remove() }
        func line(_ event: String, _ id: Int, keys: Int) -> String {
            let list = Array(repeating: #""000000000001""#, count: keys).joined(separator: ",")
            return #"{"event":"\#(event)","id":"000000000000000\#(id)"\#(keys > 0 ? #","keys":[\#(list)]"# : "")}"#
                + "\n"
        }
        let first = line("read", 1, keys: 1) + line("read", 2, keys: 2) + line("dropped", 2, keys: 0)
        try Files.write(first + line("read", 3, keys: 4), to: folder.path + "/a-1.jsonl")
        let (second, last) = (line("dropped", 3, keys: 0) + line("read", 4, keys: 8), line("read", 5, keys: 16))
        try Files.write(second + last.dropLast(9), to: folder.path + "/a-2.jsonl")
        var keys = DisclosedKeys()
        #expect(try keys.count(in: [folder.path]) == 9)
        try Files.write(second + last, to: folder.path + "/a-2.jsonl")
        #expect(try keys.count(in: [folder.path]) == 25)
    }

    @Test func droppedFramesAreReadFromTheMetricsAndWarnedOf() throws {
        func reading(dropped: Int) throws -> NodeReading {
            let page = """
                kho_info{cluster="c",name="q1",role="query",version="1"} 1
                kho_dropped_frames_total \(dropped)
                process_cpu_seconds_total 1
                process_resident_memory_bytes 1
                """
            return try NodeMetrics([], cluster: "c").reading(of: page, at: "q1")
        }
        let (before, after) = ([try reading(dropped: 3)], [try reading(dropped: 10)])
        var usage = try #require(ProcessUsage(from: before, to: after))
        usage.countDroppedFrames(from: after, to: before)
        #expect(usage.droppedFrames == nil)
        usage.countDroppedFrames(from: before, to: after)
        #expect(usage.droppedFrames == 7)
        #expect([nil, 0.99, 1].map { Warnings.ofDroppedFrames(perThousand: $0).count } == [0, 0, 1])
    }

    @Test func aPlanThatFiltersOrSortsIsNotIndexed() {
        let plan = """
            ->  Index Scan using by_name on citizens
                  Index Cond: ((commune = current_setting('app.caller'::text)) AND (folded >= $1) AND (folded < $4))
            """
        #expect(ProvinceSQL.isIndexed(.byName, plan: plan))
        #expect(!ProvinceSQL.isIndexed(.byNumber, plan: plan))
        #expect(!ProvinceSQL.isIndexed(.byName, plan: "->  Sort\n" + plan))
        #expect(!ProvinceSQL.isIndexed(.byName, plan: plan.replacing(" AND (folded >=", with: "\nFilter: (folded >=")))
    }

    @Test @Conductor func aRealClusterShowsAndLogsWhatIsPredicted() async throws {
        let target = KhoProvince(try KhoTarget(programs: Places.programs, storageNodes: 1, queryNodes: 1))
        let session = TargetSession(target, records: 1_000, valueBytes: 400)
        defer { session.stop() }
        try await session.start()
        let (check, workload) = (try #require(ProvinceCheck(session)), try Places.workload("province"))

        let other = Operation(.byName, record: 5, stamp: 1)
        var answer = try #require(try await session.answers(to: [other], workload).first)
        #expect(answer.records == 2)
        #expect(check.isRight(answer))
        answer.operation.record += 1
        #expect(!check.isRight(answer))
        // The log now has keys that the sample was not shown.
        let error = await #expect(throws: BenchError.self) { try await check.verify() }
        #expect(error?.description.contains("log and answers differ in 2 keys") == true)
    }
}
