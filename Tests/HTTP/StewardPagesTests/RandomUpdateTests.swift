import Core
import Glibc
import KhoClient
import Testing

/// Random edits under random rights, while another writer works before and after the check. `KHO_UPDATES` is their
/// number, and `KHO_SEED` the first seed.
@Suite(.serialized, StewardOffice.Scope()) struct RandomUpdateTests {
    /// By key, the values of the fields a, b, xa and note.
    private typealias World = [String: [String]]
    private static let names: [String] = ["a", "b", "xa", "note"]

    /// The agreements of the commune's clerk; none for the owner's.
    private static let rights: [[String]] = [
        [],
        ["actions: [get, scan, write], fields: [a, b], where: \"xa = 'own'\""],
        ["actions: [scan, write], fields: '*', where: \"xa = 'own'\""],
        ["actions: [get, scan, write], fields: [a]", "actions: [get, scan], fields: [b], where: \"xa = 'own'\""],
    ]

    private let office: StewardOffice
    private let client: KhoClient

    init() throws {
        office = try StewardOffice.shared()
        client = try office.client("owner")
    }

    @Test func theButtonDoesWhatThePlanSaysOrNamesTheDifference() async throws {
        let fields = Self.names.map { "{name: \($0), kind: string, sensitivity: personal}" }.joined(separator: ", ")
        var objects = ["owner", "tax"].map { "- {kind: principal, agency: \($0), code: \($0), clerk: true}" }
        for (number, agreements) in Self.rights.enumerated() {
            objects.append(
                "- {kind: dataset, code: d\(number), owner: owner, class: sharedOnRequest, fields: [\(fields)]}")
            objects += agreements.enumerated().map {
                "- {kind: agreement, code: t\(number)\($0), dataset: d\(number), consumer: tax/tax, purpose: p, \($1)}"
            }
        }
        try office.apply(objects.joined(separator: "\n"))
        let owner = try await office.clerk("owner", records: "write")
        let commune = Person(port: owner.port, token: try office.token("tax"))
        let first = getenv("KHO_SEED").flatMap { Int(String(cString: $0)) } ?? 0
        for seed in first..<first + (getenv("KHO_UPDATES").flatMap { Int(String(cString: $0)) } ?? 24) {
            try await update(seed, rights: seed % 4, by: seed % 4 == 0 ? owner : commune)
        }
    }

    private func update(_ seed: Int, rights: Int, by clerk: Person) async throws {
        var random = SeededRandom(seed: UInt64(seed))
        let (code, prefix) = ("d\(rights)", "s\(seed)k")
        let id = try #require(try await client.describe(code: code)).id
        var downloaded = World()
        for number in 10..<34 {
            downloaded[prefix + "\(number)"] = ["a0", "b0", number % 4 == 0 ? "other" : "own", "n0"]
        }
        try await write(downloaded, over: [:], to: id)

        var sheet = try await EditedSheet(of: code, prefix: prefix, by: clerk)
        for index in sheet.rows.indices where Bool.random(using: &random) { sheet.rows[index][1] = "mine" }
        sheet.rows.append([prefix + "99"] + sheet.rows[0].dropFirst())
        sheet.rows.shuffle(using: &random)
        let (hasVersions, hasAllColumns) = (seed / 4 % 3 != 1, seed / 4 % 3 != 2)
        if !hasVersions { sheet.remove(column: sheet.header.count - 1) }
        if !hasAllColumns { sheet.remove(column: 2) }

        let before = disturbed(downloaded, "1", &random)
        try await write(before, over: downloaded, to: id)
        let twinPlan = try await changes(of: clerk.upload(sheet.csv, to: code))
        let checked = twin(of: before, rights)
        try await write(checked, over: before, to: id)
        let check = try await clerk.upload(sheet.csv, to: code)
        let plan = try await changes(of: check)
        #expect(plan == twinPlan, "seed \(seed)")

        let pressed = disturbed(checked, "2", &random)
        try await write(pressed, over: checked, to: id)
        let offered = Set(plan.filter { $0[2].hasSuffix("meanwhile") }.map { $0[0] }).sorted()
        let ticked = offered.filter { _ in Bool.random(using: &random) }
        let rejected = try await check.commit(ticked.isEmpty ? [:] : ["mine": ticked]).rows("rejects").map { $0[0] }

        var expected = pressed
        let text = check.text
        for (offset, row) in sheet.rows.enumerated() {
            let (line, key) = (String(offset + 2), row[0])
            let note: Comment = "seed \(seed), \(key)"
            let cells = plan.filter { $0[0] == line && (["New", "Changed"].contains($0[2]) || ticked.contains(line)) }
            if row[1] == "mine", downloaded[key] != nil, before[key] == downloaded[key] {
                #expect(cells.count == 1, note)
            }
            if hasVersions, downloaded[key] != nil {
                if row[1] != "mine", hasAllColumns { #expect(cells.isEmpty && !offered.contains(line), note) }
                if checked[key]?[0] != "a0" { #expect(cells.isEmpty || ticked.contains(line), note) }
            }
            guard !cells.isEmpty else { continue }
            if checked[key] == nil { #expect(text.contains(key), note) }
            guard !rejected.contains(line) else {
                // A change of a hidden field must not show.
                #expect(twin(of: pressed, rights)[key] != checked[key], note)
                continue
            }
            #expect((pressed[key] == nil) == (checked[key] == nil), note)
            for cell in cells {
                let field = try #require(Self.names.firstIndex(of: cell[3]))
                #expect((pressed[key]?[field] ?? "") == cell[4], note)
                expected[key, default: ["", "", "", ""]][field] = cell[5]
            }
        }
        var stored = World()
        for try await record in client.scan(id, Selection(prefix: Array(prefix.utf8))) {
            stored[String(decoding: record.key, as: UTF8.self)] = (1...4).map { record[FieldID($0)]?.text ?? "" }
        }
        #expect(stored == expected, "seed \(seed)")
    }

    /// Row, key, kind, field, old value and new value of each change.
    private func changes(of check: OpenForm) async throws -> [[String]] {
        try await check.follow("Download the list of all").page.html.split(separator: "\r\n").dropFirst().map {
            $0.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        }
    }

    private func disturbed(_ world: World, _ mark: String, _ random: inout SeededRandom) -> World {
        var world = world
        for key in world.keys.sorted() {
            let choice = Int.random(in: 0..<14, using: &random)
            if choice == 2 { world[key] = nil } else if choice < 4 { world[key]?[choice] = "theirs" + mark }
        }
        return world
    }

    /// The world with other values wherever the clerk sees none.
    private func twin(of world: World, _ rights: Int) -> World {
        world.mapValues { values in
            let hidden: [[Int]] = values[2] == "own" ? [[], [3], [], [3]] : [[], [0, 1, 3], [0, 1, 3], [1, 3]]
            return values.indices.map { hidden[rights].contains($0) ? "hidden" : values[$0] }
        }
    }

    private func write(_ world: World, over old: World, to id: DatasetID) async throws {
        let operations = Set(world.keys).union(old.keys).sorted().filter { world[$0] != old[$0] }.map { key in
            WriteOperation(
                kind: world[key] == nil ? .delete : .put, dataset: id, key: Array(key.utf8),
                fields: (world[key] ?? []).enumerated().map { .init(FieldID(UInt16($0 + 1)), .string($1)) })
        }
        if !operations.isEmpty { try await client.batch(operations) }
    }
}
