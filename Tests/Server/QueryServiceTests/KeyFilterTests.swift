import Core
import Records
import TestSupport
import Testing
import Wire

@testable import Disclosures
@testable import QueryService

/// The `asked` lines and the charges of filters by the key and by words.
@Suite(.serialized) struct KeyFilterTests {
    /// `near` sees `p0` and `p2`; `p1` is hidden.
    @Test func aFilterOnPersonalKeysIsLoggedWithThoseThatItSinglesOut() async throws {
        let world: World = try await World.logged()
        let near: Asker = try await Asker(world, as: "near", about: "people")
        let cases: [(filter: String, count: UInt64, keys: [String])] = [
            ("key = 'p0'", 1, ["p0"]), ("key IN ('p2', 'p1', 'o''x')", 1, ["o'x", "p1", "p2"]),
            ("key = 'p0' OR district = 'none'", 1, ["p0"]), ("key <> 'p2'", 1, ["p2"]), ("key > 'p1'", 1, ["p2"]),
            ("key BETWEEN 'p1' AND 'p1'", 0, ["p1"]), ("key LIKE 'p%'", 2, []), ("fold(key) < 'Q'", 2, []),
            ("(district, key) CONTAINS WORDS 'x'", 0, []), ("illness CONTAINS WORDS 'x'", 0, []),
            ("illness BETWEEN 'A' AND 'Z'", 2, []),
        ]
        for (filter, count, keys) in cases {
            #expect(try await near.count(Selection(filter: filter)).records == count, "\(filter)")
            #expect(try await near.scan(Selection(filter: filter), fields: [1]).error == nil)
            let lines: [DisclosureLine] = try world.lines().filter { $0.selection.last?.value == filter }
            #expect(lines.map(\.event) == [.asked, .asked], "\(filter)")
            // The count also names the only record that it matches.
            let named: [[String]] = [filter == "key <> 'p2'" ? keys + ["p0"] : keys, keys]
            #expect(lines.map(\.keys.strings) == named, "\(filter)")
            #expect(lines.map(\.persons.strings) == named, "\(filter)")
        }
        for (person, lines) in [("p0", 5), ("p1", 6), ("o'x", 2), ("p3", 0)] {
            #expect(try found(person, in: world) == lines, "\(person)")
        }
        await world.stop()
    }

    @Test func aNumberThatAFilterFoldsIsFoundInAnySpelling() async throws {
        let world: World = try await World.logged()
        let near: Asker = try await Asker(world, as: "near", about: "people")
        for filter in ["FOLD(key) = 'b 12'", "key contains words '12 b'", "fold(key) = 'B-1\u{200B}2'", "key = 'b 12'"]
        {
            _ = try await near.count(Selection(filter: filter))
        }
        #expect(try ["B-12", "B-1", "B-123", "?"].map { try found($0, in: world) } == [3, 0, 0, 0])
        await world.stop()
    }

    /// `near` sees every third house.
    @Test func aKeyThatAFilterFoldsNamesThePersonOfItsRecord() async throws {
        let world: World = try await World.logged()
        let near: Asker = try await Asker(world, as: "near")
        let terms: [String] = [
            "fold(key) = 'h000003'", "fold(key) IN ('H000003.', 'h000001', '')", "fold(key) <> 'H000003'",
            "NOT (name, key) CONTAINS WORDS 'H000003'", "key = 'h000003' AND fold(key) STARTS WITH 'h000003'",
        ]
        for term in terms {
            _ = try await near.count(Selection(filter: term + " AND owner = 'h000006'"))
            #expect(try world.lines().last?.keys.strings == ["h000003"], "\(term)")
        }
        #expect(try found("OWNER-CANARY-3!", in: world) == terms.count)
        // Each of these literals has four spellings.
        for (before, keys) in [(120, ["h000003"]), (128, [])] {
            let others: String = (0..<before).map { "'Ab-\($0)'," }.joined()
            _ = try await near.count(Selection(filter: "fold(key) IN (\(others)'h000003') AND owner = 'x'"))
            #expect(try world.lines().last?.keys.strings == keys)
        }
        await world.stop()
    }

    /// The `asked` lines that a search for the person finds.
    private func found(_ person: String, in world: World) throws -> Int {
        var query: LogQuery = LogQuery()
        query.person = person
        let matcher: LineMatcher = LineMatcher(query, showsAll: false)
        return try world.lines().count { line in
            var bytes: [UInt8] = []
            line.write(into: &bytes)
            return line.event == .asked && bytes.withUnsafeBytes(matcher.mayMatch) && matcher.row(of: line) != nil
        }
    }

    @Test func keysThatAreNotPersonalNameTheirPersonsBesideAPersonalField() async throws {
        let world: World = try await World.logged()
        let near: Asker = try await Asker(world, as: "near")
        let keys: String = [0, 1, 3].map { "'\(String(decoding: World.key($0), as: UTF8.self))'" }.joined(
            separator: ",")
        #expect(try await near.count(Selection(filter: "key IN (\(keys))")).records == 2)
        #expect(try world.lines().isEmpty)
        #expect(try await near.count(Selection(filter: "key IN (\(keys)) AND owner CONTAINS WORDS 'x'")).records == 0)
        let persons: [String?] = try #require(try world.lines().last).persons.texts
        #expect(persons.map { $0 == nil } == [false, true, false])
        for case let person? in persons { #expect(try found(person, in: world) == 1) }
        await world.stop()
    }

    @Test func atTheDailyLimitAShownAHiddenAndAnAbsentKeyAreRefusedAlike() async throws {
        let world: World = try await World.logged(settings: TestClock().set)
        try await world.change(.agreement, ["code": "near-people", "recordsADay": 1])
        let near: Asker = try await Asker(world, as: "near", about: "people")
        #expect(try await near.count(Selection(filter: "key IN ('p0', 'p2')")).records == 2)
        for filter in ["key = 'p0'", "key = 'p1'", "key = 'p9'", "key CONTAINS WORDS 'p0'"] {
            #expect(
                try await refusal { try await near.count(Selection(filter: filter)) } == WireError.limitReached.number)
            #expect(
                try await near.scan(Selection(filter: filter), fields: []).error?.number
                    == WireError.limitReached.number)
        }
        #expect(try await near.count(Selection(filter: "district CONTAINS WORDS '219'")).records == 2)
        await world.stop()
    }
}
