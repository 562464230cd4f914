import Core
import Harness
import JSON
import Testing

/// The figures of reports against the test's own count of what it wrote and read, and of the log's lines.
@Suite(.serialized, ServedCluster.Scope()) struct CountedStatisticsTests {
    /// Requests of one consumer to one dataset.
    private struct Use {
        static let members = ["requests", "records", "keysNotFound", "downloads"]
        let owner: String, dataset: String, consumer: String
        /// In the order of `members`.
        let numbers: [Int64]
    }

    @Test func qualitySharingAndUsageEqualACountOfTheRecordsAndOfTheLog() async throws {
        let month = CanaryProvince.month
        var province = try await CanaryProvince()
        try await province.addWhatIsHidden()
        try compareQuality(province)
        let (made, shown) = try await read(province)
        // This also has the node write its counts.
        let usage = try province.json("disclosure", "report", month)

        let lines = try logLines(province)
        let read = lines.filter { $0["event"] == "read" && $0["dataset"] == "people" }
        #expect(read.flatMap { $0["keys"]?.array ?? [] }.compactMap(\.string).sorted() == shown.sorted())
        let counts = lines.filter { $0["event"] == "counts" }
        #expect(sums(counts.map(use)) == sums(made))

        // A month may end during the test.
        let logged = counts.filter { $0["day"]?.string?.hasPrefix(month) == true }.map(use)
        #expect(sums(rows(usage, "usage").map(use)) == sums(logged))
        for steward in ["owner", "tax"] {
            let byCommand = try province.json("disclosure", "report", month, as: steward)
            let answer = try await province.fetch("/v1/usage?month=\(month)", as: province.served.token(of: steward))
            #expect(answer.status == 203)
            for report in [byCommand, try JSONReader.document(answer.body, file: "usage")] {
                // A steward cannot have the nodes report their last reads.
                #expect(report["complete"] == false)
                let own = logged.filter { $0.owner == steward }
                #expect(sums(rows(report, "usage").map(use)) == sums(own))
            }
        }
        try compareSharing(province, month, with: logged)
    }

    // MARK: Reports

    private func compareQuality(_ province: CanaryProvince) throws {
        let fields = [
            "communes": ["name"], "unlisted-zones": ["unlisted_name"], "unlisted-files": ["unlisted_note"],
            "shops": ["name", "commune", "zone", "holder", "capital"], "permits": ["name"],
            "people": ["name", "illness", "zone", "capital"],
        ]
        let lists = ["commune": "communes", "zone": "unlisted-zones"]
        var counted: [[String]] = []
        for (dataset, records) in province.records {
            for field in fields[dataset] ?? [] {
                let values = records.values.compactMap { $0[field] }
                let unknown = lists[field].map { list in values.count { province.records[list]?[$0] == nil } }
                let numbers = [records.count, records.count - values.count, unknown]
                counted.append([dataset, field] + numbers.map { $0.map(String.init) ?? "" })
            }
        }
        #expect(counted.contains { $0[0] == "people" && $0[1] == "zone" && !$0.contains("0") })

        var reported: [[String]] = []
        for dataset in rows(try province.json("report", "quality"), "datasets") {
            #expect(rows(dataset, "years").compactMap { $0["records"]?.int }.reduce(0, +) == dataset["records"]?.int)
            for field in rows(dataset, "fields") {
                let cells = [dataset["dataset"], field["name"], dataset["records"], field["empty"], field["notInList"]]
                reported.append(cells.map { $0?.string ?? $0?.int.map(String.init) ?? "" })
            }
        }
        #expect(reported.count == 13 && Set(reported) == Set(counted))
        let cells = try csv(province, ["report", "quality"], "dataset", "name", "records", "empty", "notInList")
        #expect(cells == reported)
    }

    private func compareSharing(_ province: CanaryProvince, _ month: String, with logged: [Use]) throws {
        let report = try province.json("report", "sharing", month)
        /// The report leaves out the keys that were not found.
        func counted(_ uses: [Use], by name: (Use) -> String) -> [String: [Int64]] {
            sums(uses, by: name).mapValues { [$0[0], $0[1], $0[3]] }
        }
        func reported(_ table: String, by name: String, _ members: [String] = ["requests", "records", "downloads"])
            -> [String: [Int64]]
        {
            let all = rows(report, table).map { row in
                (row[name]?.string ?? "anonymous", members.map { row[$0]?.int ?? -1 })
            }
            return Dictionary(all, uniquingKeysWith: +).filter { $0.value.contains { $0 != 0 } }
        }
        #expect(reported("owners", by: "agency") == counted(logged, by: \.owner))
        #expect(reported("consumers", by: "agency") == counted(logged) { String($0.consumer.prefix { $0 != "/" }) })
        let open = logged.filter { ["shops", "communes"].contains($0.dataset) }
        #expect(reported("openDatasets", by: "code") == counted(open, by: \.dataset))
        #expect(reported("months", by: "month") == counted(logged) { _ in month })
        #expect(reported("owners", by: "agency", ["datasets", "agreements"]) == ["owner": [5, 1], "tax": [1, 0]])
        #expect(reported("consumers", by: "agency", ["datasets", "agreements"]) == ["tax": [1, 1]])
        let cells = try csv(province, ["report", "sharing", month], "agency", "requests", "records", "downloads")
        let owners = counted(logged, by: \.owner)
        #expect(cells.map(\.first) == ["owner", "tax"])
        for row in cells { #expect(row.dropFirst().compactMap { Int64($0) } == owners[row[0]] ?? [0, 0, 0]) }
    }

    // MARK: The test's own counts

    /// Reads in every way. Returns what was asked and received, and the keys of `people` that were shown.
    private func read(_ province: CanaryProvince) async throws -> (uses: [Use], people: [String]) {
        var (uses, people) = ([Use](), [String]())
        func note(_ dataset: String, by name: String?, _ keys: [String], missing: Int64 = 0, isFile: Bool = false) {
            uses.append(
                Use(
                    owner: dataset == "permits" ? "tax" : "owner", dataset: dataset,
                    consumer: name.map { "\($0)/\($0)" } ?? "anonymous",
                    numbers: [1, Int64(keys.count), missing, isFile ? 1 : 0]))
            if dataset == "people" { people += keys }
        }
        func keys(_ csv: String) -> [String] {
            csv.split(whereSeparator: \.isNewline).dropFirst().map { String($0.prefix { $0 != "," }) }
        }
        for (name, dataset) in [("tax", "people"), ("owner", "permits"), ("owner", "unlisted-files")] {
            note(dataset, by: name, keys(try province.kho(["scan", dataset, "-o", "csv"], as: name).output))
        }
        #expect(people.count == province.records["people"]?.values.count { $0["zone"] == "CANARY-Z1" })
        note("people", by: "owner", keys(try province.kho(["export", "people"], as: "owner").output), isFile: true)
        try province.kho(["count", "people"], as: "tax")
        note("people", by: "tax", [])

        // Of these keys some are shown, some hidden and some deleted.
        let token = try province.served.token(of: "tax")
        let gets = (33..<45).map { ("people", "CANARY-P\($0)") } + (0..<4).map { ("shops", "OPENVALUE-S\($0)") }
        for (dataset, key) in gets {
            let name = dataset == "people" ? "tax" : nil
            let answer = try await province.fetch("/v1/datasets/\(dataset)/records/\(key)", as: name.map { _ in token })
            note(dataset, by: name, answer.status == 200 ? [key] : [], missing: answer.status == 404 ? 1 : 0)
        }
        for dataset in ["shops", "shops", "communes"] {
            let file = try await province.fetch("/v1/datasets/\(dataset)/records.csv").body
            note(dataset, by: nil, keys(String(decoding: file, as: UTF8.self)), isFile: true)
        }
        // A refused request is no use.
        #expect(try await province.fetch("/v1/datasets/people/records").status == 404)
        return (uses, people)
    }

    /// Read without Kho's code for logs, as an inspector does.
    private func logLines(_ province: CanaryProvince) throws -> [Document] {
        let folder = province.served.cluster.queryNodes[0].folder + "/disclosures"
        let text = try ChildProcess.run("/bin/sh", ["-c", #"zcat -f "$0"/*.jsonl*"#, folder]).output
        return try text.split(separator: "\n").map { try JSONReader.document(Array($0.utf8), file: "log") }
    }

    /// Of a `counts` line or a report's row.
    private func use(_ row: Document) -> Use {
        let consumer = (row["consumer"] ?? row["principal"])?.string ?? ""
        return Use(
            owner: row["owner"]?.string ?? "", dataset: row["dataset"]?.string ?? "",
            consumer: String(consumer.trimmingPrefix("consumer/")), numbers: Use.members.map { row[$0]?.int ?? 0 })
    }

    private func sums(_ uses: [Use], by name: (Use) -> String = { "\($0.owner) \($0.dataset) \($0.consumer)" })
        -> [String: [Int64]]
    {
        Dictionary(uses.map { (name($0), $0.numbers) }) { zip($0, $1).map(+) }
    }

    private func rows(_ document: Document, _ name: String) -> [Document] { document[name]?.array ?? [] }

    /// These columns of a report as CSV, whose cells have no commas.
    private func csv(_ province: CanaryProvince, _ words: [String], _ columns: String...) throws -> [[String]] {
        let lines = try province.kho(words + ["-o", "csv"]).output.split(whereSeparator: \.isNewline)
            .map { $0.split(separator: ",", omittingEmptySubsequences: false).map(String.init) }
        let places = try columns.map { try #require(lines.first?.firstIndex(of: $0)) }
        return lines.dropFirst().map { line in places.map { line[$0] } }
    }
}
