import Core
import Foundation
import TestSeed
import Testing

@testable import Disclosures

/// Summaries change what a search reads, and never what it finds.
@Suite struct SummaryTests {
    private let log: WrittenLog
    private var random: SeededRandom
    private static let files: ClosedRange<UInt32> = 1...3
    private static let people: [String] =
        (0..<400).map { "0240\(90_000_000 + $0)" } + ["H-24/7", " padded\u{200B}", "Hoà", "a\"b\\u0041", "Đ"]

    init() throws {
        log = try WrittenLog()
        random = SeededRandom(seed: TestSeed.value)
        for file in Self.files {
            var lines: [DisclosureLine] = []
            for _ in 0..<600 { lines += randomLines() }
            try log.add(lines, to: file)
        }
    }

    private mutating func pick<T>(_ all: [T]) -> T { all[Int(random.next() % UInt64(all.count))] }

    private mutating func randomLines() -> [DisclosureLine] {
        let person = pick(Self.people)
        var line = WrittenLog.read(["K\(person)"], [person], by: pick(["thue", "cong-an", "xa"]))
        line.id = random.next() >> 1 | 1
        line.node = "q1"
        line.endUser = pick(["", "Lan", "Đức \"A\"\n"])
        line.purpose = pick(["", "Xác minh", "a\\b"])
        line.assume(purposes: ["Theo thỏa thuận"])
        switch random.next() % 40 {
        case 0: line.persons = TextList()
        case 1: (line.dataset, line.persons) = ("xe", TextList())
        case 2: line.isNotFound = true
        case 3, 4: (line.askedFields, line.selection) = (["so"], [.init("filter", "so = '\(pick(Self.people))'")])
        case 5:
            (line.event, line.keys, line.persons) = (.asked, TextList(), TextList())
            line.selection = [.init("filter", "FOLD(ten) = '\(pick(["HÒA", "hoa", person]))'")]
        case 6:
            var dropped = DisclosureLine(.dropped, principal: line.principal)
            dropped.id = line.id
            return [line, dropped]
        default: break
        }
        return [line]
    }

    private var closed: ClosedFiles {
        var options = DisclosureLog.Options(folder: log.path, node: "q1")
        options.blockBytes = { 4_096 }
        return ClosedFiles(options: options)
    }

    private func compress() throws {
        for file in Self.files { #expect(try closed.compress(LogFile(log: 7, number: file))) }
    }

    private func folder(usesSummaries: Bool = true) throws -> LogFolder {
        var folder = try LogFolder(log.path)
        folder.usesSummaries = usesSummaries
        return folder
    }

    private func summary(_ file: UInt32) -> URL {
        URL(filePath: log.path + "/" + FileSummary.name(of: LogFile(log: 7, number: file)))
    }

    private func search(_ query: LogQuery, usesSummaries: Bool = true) throws -> (found: WalkStep, lines: Int) {
        let marked = Dictionary(log.marks.map { ($0.file, $0.mark.position.bytes) }) { $1 }
        let search = LogSearch(query, in: try folder(usesSummaries: usesSummaries), showsAll: false, marked: marked)
        search.person = { key, line in line.dataset == "ho" ? String(key.dropFirst()) : nil }
        search.namesPersons = { $0 == "ho" }
        return (log.finish(search), search.linesRead)
    }

    private func query(_ ask: (inout LogQuery) -> Void) -> LogQuery {
        var query = LogQuery()
        ask(&query)
        return query
    }

    private func sums(by counter: ReaderCounter = ReaderCounter(), of datasets: [String] = ["ho"]) throws -> (
        rows: [ReaderSums.Row], gaps: [String]
    ) {
        let choice = ReaderCounter.Choice(
            days: LogQuery().days, datasets: datasets.map { ($0, WrittenLog.day) }, parts: .all)
        let found = counter.sums(
            of: choice, in: try folder(), marked: [:], copied: ([], "q1"), until: .now().adding(milliseconds: 600_000))
        return (found.sums.largest(), found.gaps)
    }

    @Test func aSearchFindsWhatAFullReadingFinds() throws {
        let queries =
            (Self.people.prefix(12) + Self.people.suffix(5) + ["nobody"]).flatMap { person in
                [query { $0.person = person }, query { ($0.dataset, $0.key) = ("ho", "K" + person) }]
            } + [query { $0.consumer = "cong-an" }, query { $0.agreement = "tt-1" }, query { $0.dataset = "xe" }]
        let plain = try queries.map { try search($0).found }
        #expect(plain.count { !$0.rows.isEmpty } > queries.count / 2)
        try compress()
        for (query, expected) in zip(queries, plain) {
            let found = try search(query).found
            #expect(found.rows == expected.rows && found.gaps == expected.gaps, "\(query), seed \(TestSeed.value)")
        }
    }

    @Test func aSearchReadsOnlyTheBlocksThatCanMatch() throws {
        try compress()
        let key = query { ($0.dataset, $0.key) = ("ho", "K" + Self.people[0]) }
        let all = try search(key, usesSummaries: false).lines
        #expect(all > 1_800)
        #expect(try search(key).lines < all / 5)
        #expect(try search(query { $0.id = 0x1234_5678_9ABC }).lines < all / 20)
    }

    @Test func theBlocksAreOneFileForGzip() throws {
        try compress()
        let reader = try LogFileReader(
            LogFile(log: 7, number: 1, isCompressed: true), in: log.path, on: SystemDisk.shared)
        var bytes: [UInt8] = []
        while try reader.next({ bytes += $0 }) != nil {}
        #expect(bytes == log.contents[1] && reader.member.inFile > 0)
        var files = MarkedFiles()
        try FileManager.default.removeItem(at: summary(2))
        let missing = try files.missing(
            ofLog: 7, keptFrom: WrittenLog.day, marks: { _, after in log.marks.filter { $0.mark.position > after } },
            closed.options)
        #expect(missing.isEmpty)
    }

    @Test func aSummaryIsMadeAgainAsItWas() throws {
        try compress()
        let before = try Data(contentsOf: summary(1))
        try FileManager.default.removeItem(at: summary(1))
        closed.summarise(LogFile(log: 7, number: 1, isCompressed: true))
        #expect(try Data(contentsOf: summary(1)) == before)
    }

    @Test mutating func aDamagedSummaryCostsOnlyTime() throws {
        let person = query { $0.person = Self.people[0] }
        let expected = (try search(person).found.rows, try sums().rows)
        try compress()
        let whole = try Data(contentsOf: summary(2))
        for round in 0..<40 {
            var bytes = whole
            let offset = Int(random.next() % UInt64(round % 4 == 0 ? 200 : bytes.count))
            if round % 2 == 0 { bytes[offset] ^= 0x10 } else { bytes = bytes.prefix(offset) }
            try bytes.write(to: summary(2))
            #expect(try search(person).found.rows == expected.0, "offset \(offset)")
            try bytes.write(to: summary(2))
            #expect(try sums().rows == expected.1, "offset \(offset)")
        }
        // That of another file does not fit.
        try Data(contentsOf: summary(1)).write(to: summary(2))
        #expect(try search(person).found.rows == expected.0)
        #expect(!FileManager.default.fileExists(atPath: summary(2).path))
    }

    @Test func aVerificationFindsAForgedSummary() throws {
        try compress()
        func check() throws -> [String] {
            log.finish(
                SummaryCheck(
                    of: try folder(),
                    after: LogSearch(LogQuery(), in: try LogFolder("/none"), showsAll: false, marked: nil))
            ).gaps
        }
        #expect(try check().isEmpty)
        let file = LogFile(log: 7, number: 2, isCompressed: true)
        let made = try #require(try SummaryBuilder(reading: file, in: log.path, on: SystemDisk.shared) { false })
        let blank = made.stripes.map { [UInt8](repeating: 0, count: $0.count) }
        try Data(FileSummary.encoded(made.contents, stripes: blank, made.sums)).write(to: summary(2))
        #expect(try check().count == 1)
        #expect(!FileManager.default.fileExists(atPath: summary(2).path))
    }

    @Test func theSumsAreThoseOfTheParsedLines() throws {
        var expected: [[String]: [UInt64]] = [:]
        for text in Self.files.flatMap({ (log.contents[$0] ?? []).split(separator: 0x0A) }) {
            for line in try #require(DisclosureLine(parsing: Array(text))).parts where line.dataset == "ho" {
                let purpose = line.isUnstated ? "" : line.purpose
                let key = ["\(LocalDay(at: line.time).rawValue)", line.principal, line.endUser, purpose]
                let isShown = line.event == .read && !line.isNotFound
                expected[key, default: [0, 0]][isShown ? 0 : 1] += line.event == .read ? UInt64(line.keys.count) : 1
            }
        }
        for isCompressed in [false, true] {
            if isCompressed { try compress() }
            let (rows, gaps) = try sums()
            let found = rows.map {
                (["\($0.day.rawValue)", $0.principal, $0.officer, $0.purpose], [$0.persons, $0.questions])
            }
            #expect(Dictionary(uniqueKeysWithValues: found) == expected && gaps.isEmpty)
            #expect(
                zip(rows, rows.dropFirst()).allSatisfy {
                    max($0.persons, $0.questions) >= max($1.persons, $1.questions)
                })
        }
        #expect(try sums(of: ["h"]).rows.isEmpty)
    }

    @Test func theOpenFileIsCountedOnFromWhereItWas() throws {
        let counter = ReaderCounter()
        func persons() throws -> UInt64 { try sums(by: counter).rows.reduce(0) { $0 + $1.persons } }
        let before = try persons()
        var more: [UInt8] = []
        var line = WrittenLog.read(["a", "b"])
        line.time = WrittenLog.day.end
        line.write(into: &more)
        let file = try FileHandle(forWritingTo: URL(filePath: log.name(3)))
        try file.seekToEnd()
        try file.write(contentsOf: more.prefix(20))
        #expect(try persons() == before)
        try file.write(contentsOf: more.dropFirst(20))
        #expect(try persons() == before + 2)
        #expect(try persons() == before + 2)
        try file.write(contentsOf: Array("no line\n".utf8))
        #expect(try sums(by: counter).gaps.count == 1)
    }
}
