import Core
import Glibc
import KhoClient
import TestSupport
import Testing

/// One workbook is edited and uploaded three times, while colleagues write and the schema and her rights change. Each
/// upload must be a three-way merge that reads only the edited rows. `KHO_UPDATES` and `KHO_SEED` choose the seeds.
@Suite(.serialized, StewardOffice.Scope()) struct RandomMergeTests {
    /// By key and field name; an empty cell is absent.
    private typealias World = [String: [String: String]]

    private let office: StewardOffice
    private let client: KhoClient

    init() throws {
        office = try StewardOffice.shared()
        client = try office.client("owner")
    }

    @Test func everyUploadIsAThreeWayMerge() async throws {
        try office.apply(
            ["owner", "tax"].map { "- {kind: principal, agency: \($0), code: \($0), clerk: true}\n" }.joined())
        let owner = try await office.clerk("owner", records: "write")
        let commune = Person(port: owner.port, token: try office.token("tax"))
        let first = getenv("KHO_SEED").flatMap { Int(String(cString: $0)) } ?? 0
        for seed in first..<first + (getenv("KHO_UPDATES").flatMap { Int(String(cString: $0)) } ?? 8) {
            try await merge(seed, by: seed % 2 == 0 ? owner : commune, of: seed % 2 == 0 ? "owner" : "tax")
        }
    }

    private func merge(_ seed: Int, by clerk: Person, of agency: String) async throws {
        var random = SeededRandom(seed: UInt64(seed))
        let code = "m\(seed)"
        var columns = ["a", "b", "c"]
        var fields = columns
        try declare(code, fields, agreement: "0")
        let keys = (10..<26).map { "K\($0)" }
        let lines = keys.map { $0 + columns.map { _ in Bool.random(using: &random) ? ",old" : "," }.joined() }
        try office.load(code, ["key,a,b,c"] + lines)
        var downloaded = try await stored(code)
        var sheet = try await EditedSheet(of: code, by: clerk)
        var hers = downloaded
        for round in 1...3 {
            let note: Comment = "seed \(seed), round \(round)"
            switch Int.random(in: 0..<4, using: &random) {
            case 0:
                fields.append("d\(round)")
                try declare(code, fields, agreement: "\(round)")
            case 1 where columns.contains("c"):
                // The new field has the column of the deleted one, and none of its values.
                try declare(code, fields.filter { $0 != "c" }, agreement: "without-c")
                try declare(code, fields, agreement: "\(round)")
                columns.removeLast()
                for key in keys {
                    sheet.set(key, "c", downloaded[key]?["c"] ?? "")
                    downloaded[key]?["c"] = nil
                    hers[key]?["c"] = nil
                }
            default: break
            }
            var theirs: [WriteOperation] = []
            let dataset = try #require(try await client.describe(code: code))
            for key in try await stored(code).keys.sorted() {
                var operation = WriteOperation(kind: .update, dataset: dataset.id, key: Array(key.utf8))
                for field in dataset.schema.fields where Int.random(in: 0..<5, using: &random) == 0 {
                    operation.fields.append(.init(field.id, pick(&random).map(Value.string) ?? .null))
                }
                if Int.random(in: 0..<20, using: &random) == 0 {
                    operation = WriteOperation(kind: .delete, dataset: dataset.id, key: operation.key)
                }
                if operation.kind == .delete || !operation.fields.isEmpty { theirs.append(operation) }
            }
            if !theirs.isEmpty { try await client.batch(theirs) }
            for key in keys {
                for column in columns where Int.random(in: 0..<8, using: &random) == 0 {
                    hers[key]?[column] = pick(&random)
                    sheet.set(key, column, hers[key]?[column] ?? "")
                }
            }
            sheet.rows.shuffle(using: &random)

            var expected = try await stored(code)
            let overwrites = Bool.random(using: &random)
            for key in keys {
                for column in columns where hers[key]?[column] != downloaded[key]?[column] {
                    let isFree = expected[key]?[column] == downloaded[key]?[column]
                    if isFree || overwrites { expected[key]?[column] = hers[key]?[column] }
                }
            }
            let readBefore = try keysRead(code)
            if Bool.random(using: &random) {
                try await upload(sheet, to: code, by: clerk, overwrites: overwrites)
            } else {
                try FileAccess.replace(office.cluster.folder + "/sent.csv", sheet.csv)
                let command = ["import", code, "-f", office.cluster.folder + "/sent.csv"]
                _ = try office.cluster.run(command + (overwrites ? ["--overwrite"] : []), as: agency)
            }
            #expect(try await stored(code) == expected, note)
            let edited = keys.filter { hers[$0] != downloaded[$0] && expected[$0] != nil }
            #expect(try keysRead(code) == (readBefore + edited).sorted(), note)
        }
    }

    private func pick(_ random: inout SeededRandom) -> String? {
        ["old", "x", "y", nil][Int.random(in: 0..<4, using: &random)]
    }

    private func upload(_ sheet: EditedSheet, to code: String, by clerk: Person, overwrites: Bool) async throws {
        let check = try await clerk.upload(sheet.csv, to: code)
        guard overwrites else { return _ = try await check.commit() }
        guard !check.page.html.contains("name=\"all\"") else { return _ = try await check.commit(["all": ["mine"]]) }
        let boxes = check.page.html.matches(of: /name="mine" value="(\d+)"[^\n]*Written meanwhile/)
        try await check.commit(boxes.isEmpty ? [:] : ["mine": boxes.map { String($0.1) }])
    }

    /// Declares the fields, and gives the commune a further agreement.
    private func declare(_ code: String, _ names: [String], agreement: String) throws {
        let fields = names.map { "{name: \($0), kind: string, sensitivity: personal}" }.joined(separator: ", ")
        let removed = names.contains("c") ? "" : ", removed: [c]"
        try office.apply(
            """
            - {kind: dataset, code: \(code), owner: owner, class: sharedOnRequest, fields: [\(fields)]\(removed)}
            - {kind: agreement, code: \(code)-\(agreement), dataset: \(code), consumerAgency: tax,
               actions: [get, scan, write], fields: '*', purpose: p}
            """)
    }

    private func stored(_ code: String) async throws -> World {
        let dataset = try #require(try await client.describe(code: code))
        var world = World()
        for try await record in client.scan(dataset.id, Selection()) {
            let cells = dataset.schema.fields.compactMap { field in record[field.id]?.text.map { (field.name, $0) } }
            world[String(decoding: record.key, as: UTF8.self)] = Dictionary(uniqueKeysWithValues: cells)
        }
        return world
    }

    /// Each key as often as the disclosure log has a comparison of its record.
    private func keysRead(_ code: String) throws -> [String] {
        // Only a search of files shows keys.
        let logs = office.cluster.queryNodes[0].folder + "/disclosures"
        let log = try office.cluster.run(["disclosure", "search", "--files", logs, "--dataset", code, "-o", "csv"])
            .output
        let lines = log.split(whereSeparator: \.isNewline).filter { $0.contains("MULTIGET") }
        return lines.flatMap { $0.matches(of: /K\d\d/).map { String($0.output) } }.sorted()
    }
}
