import CZlib
import Core
import Cryptography
import Foundation
import Testing

@testable import Disclosures

/// A folder with files of log 7, and their marks.
final class WrittenLog {
    let path = NSTemporaryDirectory() + "kho-search-" + UUID().uuidString
    private(set) var marks: [KeptMark] = []
    private(set) var contents: [UInt32: [UInt8]] = [:]
    static let day = LocalDay(rawValue: 20_800)

    init() throws { try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true) }
    deinit { try? FileManager.default.removeItem(atPath: path) }

    static func read(_ keys: [String], _ persons: [String?] = [], by agency: String = "thue") -> DisclosureLine {
        var line = DisclosureLine(.read, principal: "consumer/\(agency)/app")
        (line.dataset, line.right, line.id) = ("ho", ["tt-1"], 0xAB)
        (line.keys, line.persons) = (TextList(keys), TextList(persons))
        return line
    }

    static func sumsHash(_ mark: DisclosureMark) -> [UInt8] { Array("\(mark.usage)\(mark.agreements)".utf8) }

    /// Appends a stretch. File `n` is of `5 * n` days after `day`, and so are its lines without a time.
    func add(_ lines: [DisclosureLine], to file: UInt32 = 1, isMarked: Bool = true) throws {
        let day = LocalDay(rawValue: Self.day.rawValue + 5 * Int32(file))
        var (sums, bytes) = (MarkSums(), contents[file] ?? [])
        for var line in lines {
            if line.time == 0 { line.time = day.start }
            line.write(into: &bytes)
            sums.add(line)
        }
        contents[file] = bytes
        try write(bytes, file)
        let mark = DisclosureMark(
            log: 7, node: "q1", previous: .zero, position: .init(file: file, bytes: UInt64(bytes.count)),
            hash: SHA256.digest(of: bytes).bytes, usage: sums.usage, agreements: sums.agreements)
        if isMarked { marks.append(KeptMark(mark, sumsHash: Self.sumsHash(mark), days: day...day, time: day.start)) }
    }

    func name(_ file: UInt32) -> String { path + "/" + LogFile(log: 7, number: file).name }
    func write(_ bytes: [UInt8], _ file: UInt32) throws { try Data(bytes).write(to: URL(filePath: name(file))) }
    func remove(_ file: UInt32) throws { try FileManager.default.removeItem(atPath: name(file)) }

    func compress(_ bytes: [UInt8], _ file: UInt32) {
        let out = gzopen(name(file) + ".gz", "wb")
        gzwrite(out, bytes, UInt32(bytes.count))
        gzclose(out)
    }

    func finish(_ walk: any LogWalk) -> WalkStep {
        var all = WalkStep()
        while !all.isLast {
            let step = walk.step()
            #expect(step.rows.count <= WalkStep.rowsMax)
            all.losses += step.losses
            (all.rows, all.gaps, all.isLast) = (all.rows + step.rows, all.gaps + step.gaps, step.isLast)
        }
        return all
    }

    func search(
        showsAll: Bool = false, keptFrom: LocalDay? = nil, knowsMarks: Bool = true, _ ask: (inout LogQuery) -> Void
    ) throws -> WalkStep {
        var query = LogQuery()
        ask(&query)
        let marked = knowsMarks ? Dictionary(marks.map { ($0.file, $0.mark.position.bytes) }) { $1 } : nil
        return finish(LogSearch(query, in: try LogFolder(path), showsAll: showsAll, marked: marked, keptFrom: keptFrom))
    }

    func verify(
        keptFrom: LocalDay = day, isCopy: Bool = false, sumsHash: @escaping (DisclosureMark) -> [UInt8] = sumsHash
    ) throws -> Document {
        let verification = LogVerification(
            try LogFolder(path), keptFrom: keptFrom, isCopy: isCopy, expiredLogs: [7],
            marks: { [marks] _, position in Array(marks.filter { $0.mark.position > position }.prefix(2)) },
            sumsHash: sumsHash)
        return try #require(finish(verification).rows.first)
    }
}

@Suite struct LogLossTests {
    @Test func aSearchFindsAQueryByThePersonThatItsBoundsSingleOut() throws {
        let log = try WrittenLog()
        var asked = WrittenLog.read(["k1"], ["0241"])
        (asked.event, asked.selection) = (.asked, [.init("from", "k0z"), .init("to", "k2")])
        try log.add([asked])
        #expect(try log.search { $0.person = "0241" }.rows.map { [$0["records"], $0["keys"]] } == [[0, .null]])
        #expect(try log.search { $0.key = "k1" }.rows.count == 1)
        #expect(try log.search { $0.person = "024" }.rows.isEmpty)
    }

    @Test func aRecordedLossIsNoFaultAndHidesNoOther() throws {
        let log = try WrittenLog()
        for file: UInt32 in 1...7 { for key in ["a", "b"] { try log.add([WrittenLog.read([key])], to: file) } }
        func verify(recorded: [LogLoss]) throws -> WalkStep {
            let verification = LogVerification(
                try LogFolder(log.path), keptFrom: WrittenLog.day, isCopy: false,
                marks: { _, position in log.marks.filter { $0.mark.position > position } },
                sumsHash: WrittenLog.sumsHash)
            verification.isRecorded = { file, offset in
                recorded.contains { file.number <= $0.lastFile && $0.start <= .init(file: file.number, bytes: offset) }
            }
            return log.finish(verification)
        }
        for file: UInt32 in [1, 3, 4] { try log.remove(file) }
        try log.write(try #require(log.contents[6]).dropLast(9), 6)
        let losses: [LogLoss] = try verify(recorded: []).losses
        #expect(losses.map { [$0.start.file, $0.lastFile] } == [[1, 1], [3, 4], [6, 6]])
        #expect(losses.map(\.days?.upperBound.rawValue) == [20_805, 20_820, 20_830])
        let passed: WalkStep = try verify(recorded: losses)
        #expect(passed.rows.map { [$0["ok"], $0["marks"]] } == [[true, 7]])
        #expect(passed.gaps == [])
        try log.remove(6)
        let failed: WalkStep = try verify(recorded: losses)
        #expect(failed.rows.map { $0["ok"] } == [false])
        #expect(failed.losses.map(\.start) == [.init(file: 6, bytes: 0)])
    }
}

@Suite struct LogSearchTests {
    private let log: WrittenLog

    init() throws {
        log = try WrittenLog()
        var absent = WrittenLog.read(["0241"], ["0241"]), asked = WrittenLog.read([])
        absent.isNotFound = true
        (asked.event, asked.selection) = (.asked, [.init("filter", "id = \"0241\" or id = \"SECRET\"")])
        var query = LogQuery()
        query.person = "0241"
        try log.add([WrittenLog.read(["SECRET", "Hòa"], ["SECRET", "0241"]), absent, asked])
        try log.add(
            [query.line(by: "administrator/ops/admin"), WrittenLog.read(["k"], ["02411"], by: "thue-2")], to: 2)
    }

    @Test func aPersonIsFoundInEveryKindOfLineAndNobodyElseIsShown() throws {
        let found = try log.search { $0.person = "0241" }
        #expect(found.rows.map { $0["event"]?.string } == ["read", "read", "asked", "searched"] && found.gaps.isEmpty)
        #expect(found.rows[0]["persons"] == ["0241"] && found.rows[0]["records"] == 2)
        #expect(found.rows[1]["keysNotFound"] == 1)
        #expect(!"\(found.rows)".contains("SECRET") && !"\(found.rows)".contains("Hòa"))
        #expect(try log.search { $0.person = "024" }.rows.isEmpty)
    }

    @Test func aNumberOfUnchangedRowsIsShownAndNamesNobody() throws {
        var batch = WrittenLog.read([], by: "owner")
        batch.event = .asked
        batch.selection = [.init(DisclosureLine.unchangedCriterion, "512")]
        try log.add([batch], to: 2)
        #expect(try log.search { $0.person = "512" }.rows.isEmpty)
        #expect(try log.search { $0.consumer = "owner" }.rows.first?["selection"]?["unchanged"]?.string == "512")
    }

    @Test func aSearchByConsumerShowsNoKeysButACopyDoes() throws {
        let rows = try log.search { $0.consumer = "thue" }.rows
        #expect(rows.count == 3 && !"\(rows)".contains("SECRET") && !"\(rows)".contains("0241"))
        #expect(try log.search(showsAll: true) { $0.consumer = "thue/app" }.rows.first?["keys"] == ["SECRET", "Hòa"])
    }

    @Test func aKeyTypedInNFDIsFound() throws {
        let rows = try log.search { ($0.dataset, $0.key) = ("ho", "Ho\u{300}a") }.rows
        #expect(rows.count == 1 && rows.first?["keys"] == ["Hòa"] && rows.first?["persons"] == .null)
    }

    @Test(arguments: ["", " ", "\u{A0}", "\t\u{200B}"], ["", " "])
    func outerBlanksCountOnNeitherSide(_ stored: String, _ typed: String) throws {
        try log.add([WrittenLog.read([stored + "k 7"], [stored + "0247" + stored])], to: 3)
        #expect(try log.search { $0.person = typed + "0247" }.rows.count == 1)
        #expect(try log.search { ($0.dataset, $0.key) = ("ho", "k 7" + typed) }.rows.count == 1)
        #expect(try log.search { ($0.dataset, $0.key) = ("ho", "k7") }.rows.isEmpty)
    }

    @Test(arguments: [true, false])
    func missingFirstFilesAreNamedWithADayFromWhichNoneIsMissing(knowsMarks: Bool) throws {
        try log.remove(1)
        let day = knowsMarks ? "2026-12-23" : "2026-12-24"
        let gaps = try log.search(knowsMarks: knowsMarks) { _ in }.gaps
        #expect(gaps.count == 1 && gaps[0].contains("000002.jsonl are missing") && gaps[0].hasSuffix(day), "\(gaps)")
        let later = try log.search(knowsMarks: false) { $0.days = LocalDay(rawValue: 20_811)...$0.days.upperBound }
        #expect(later.gaps.isEmpty)
    }

    @Test func ofAnotherMembersLogOnlyTheNodesOwnLinesAreFound() throws {
        var own = WrittenLog.read(["k"])
        own.node = "q5"
        try log.add([own], to: 3, isMarked: false)
        let search = LogSearch(
            LogQuery(), in: try LogFolder(log.path), showsAll: false, marked: [:], copied: ([7], "q5"))
        #expect(log.finish(search).rows.map { $0["node"] } == ["q5"])
    }

    @Test func theLinesOfADroppedAnswerAreNotFound() throws {
        let log = try WrittenLog()
        func line(_ id: UInt64, isDropped: Bool = false) -> DisclosureLine {
            var line = isDropped ? DisclosureLine(.dropped, principal: "consumer/thue/app") : WrittenLog.read(["k"])
            line.id = id
            line.time = WrittenLog.day.start
            return line
        }
        var other = line(9)
        other.keys = TextList(["other"])
        let others = [DisclosureLine](repeating: other, count: 3_000)
        try log.add([line(1), line(2), line(1), line(3)] + others + [line(1, isDropped: true)])
        try log.add(others + [line(3, isDropped: true), line(4), line(5), line(5, isDropped: true)], to: 2)
        let found = try log.search { $0.key = "k" }
        #expect(found.rows.map { $0["id"] } == [2, 4].map { Document.string(Hex.encode(UInt64($0))) })
        #expect(found.gaps.isEmpty)
        #expect(try log.search { _ in }.rows.count == 6_002)
        #expect(try log.search { $0.id = 3 }.rows.isEmpty)
        // A line that is appended later hides nothing, whatever time it states.
        other.time += 60_000
        try log.add([other, line(4, isDropped: true)], to: 2, isMarked: false)
        #expect(try log.search { $0.id = 4 }.rows.count == 1)
    }

    @Test func idAgreementAndPeriodNarrowASearch() throws {
        #expect(try log.search { ($0.id, $0.agreement) = (0xAB, "tt-1") }.rows.count == 4)
        #expect(try log.search { $0.agreement = "tt" }.rows.isEmpty)
        // The first file is not read beyond its first line.
        try log.write(try #require(log.contents[1]) + Array("rubbish\n".utf8), 1)
        let found = try log.search { $0.days = log.marks[1].days }
        #expect(found.rows.count == 2 && found.gaps.isEmpty)
    }

    @Test func whatCannotBeReadIsNamed() throws {
        try log.add([WrittenLog.read(["k"])], to: 3)
        try log.add([WrittenLog.read(["k"])], to: 4)
        try log.write(try #require(log.contents[1]) + Array("rubbish\n".utf8), 1)
        try log.remove(2)
        try log.write([], 3)
        try FileManager.default.moveItem(atPath: log.name(4), toPath: log.name(4) + ".gz")
        let gaps = try log.search { $0.person = "nobody" }.gaps
        let endings = ["2.jsonl is missing", "first is line 4", "3.jsonl is cut off", "is damaged"]
        #expect(gaps.count == 4 && zip(gaps, endings).allSatisfy { $0.hasSuffix($1) }, "\(gaps)")
    }

    @Test func aSearchOverExpiredDaysSaysWhereTheLogBegins() throws {
        let gaps = try log.search(keptFrom: WrittenLog.day) { _ in }.gaps
        #expect(gaps.count == 1 && gaps[0].hasPrefix("the log is kept from 2026-12-13 on"), "\(gaps)")
    }

    @Test func manyHitsComeInPieces() throws {
        try log.add((0..<1_000).map { WrittenLog.read(["\($0)"], ["9"]) }, to: 3)
        #expect(try log.search { $0.person = "9" }.rows.count == 1_000)
    }
}

@Suite struct LogVerificationTests {
    private let log: WrittenLog
    private let first: [UInt8]
    private let line: Int

    /// Three files, each with two stretches of two lines.
    init() throws {
        log = try WrittenLog()
        for file: UInt32 in [1, 1, 2, 2, 3, 3] {
            try log.add([WrittenLog.read(["a\(file)"]), WrittenLog.read(["b\(file)"])], to: file)
        }
        first = try #require(log.contents[1])
        line = first.count / 4
    }

    @Test func filesFitInEitherFormOrBothAndTheRestHasNoMarkYet() throws {
        try log.add([WrittenLog.read(["c3"])], to: 3, isMarked: false)
        log.compress(first, 1)
        try log.write(Array(first[..<(line + 9)]), 1)
        log.compress(try #require(log.contents[2]), 2)
        try log.remove(2)
        try Data([0x1F, 0x8B]).write(to: URL(filePath: log.name(3) + ".gz"))
        let row = try log.verify(isCopy: true)
        #expect(row["ok"] == true && row["marks"] == 6 && row["unmarkedBytes"]?.int == Int64(line), "\(row)")
        #expect(row["partialFile"]?.string == LogFile(log: 7, number: 1).name)
        #expect(try log.verify()["problem"] == "the plain and the compressed form differ", "a node leaves no such file")
    }

    @Test(arguments: ["changed", "removed", "added"], [false, true])
    func aLineChangedRemovedOrAddedIsNamed(_ how: String, isCompressed: Bool) throws {
        var bytes = first
        switch how {
        case "changed": bytes[3 * line - 5] = UInt8(ascii: "x")
        case "removed": bytes.removeSubrange(2 * line..<3 * line)
        default: bytes.insert(contentsOf: first[..<line], at: 3 * line)
        }
        try log.remove(1)
        if isCompressed { log.compress(bytes, 1) } else { try log.write(bytes, 1) }
        let row = try log.verify()
        #expect(row["ok"] == false && row["file"]?.string?.contains("-000001.") == true)
        #expect(row["from"]?.int == Int64(2 * line) && row["to"]?.int == Int64(4 * line))
    }

    @Test func aLineAddedToAClosedFileIsNamed() throws {
        try log.write(first + first[..<line], 1)
        #expect(try log.verify()["from"]?.int == Int64(first.count))
    }

    @Test func aChangeInOneOfBothFormsIsNamed() throws {
        log.compress(Array(first[line...]), 1)
        #expect(try log.verify()["problem"] == "the plain and the compressed form differ")
    }

    @Test(arguments: 0..<5)
    func aFinishedCompressedFormLacksNoLineAndAnInterruptedOneMay(_ removed: Int) throws {
        try log.add([WrittenLog.read(["c3"])], to: 3, isMarked: false)
        var bytes = try #require(log.contents[3])
        bytes.removeSubrange(removed * line..<(removed + 1) * line)
        log.compress(bytes, 3)
        #expect(try log.verify(isCopy: true)["problem"] == "the plain and the compressed form differ")
        #expect(try log.search { _ in }.gaps.count == 1)
        let compressed = URL(filePath: log.name(3) + ".gz")
        try Data(contentsOf: compressed).dropLast(8).write(to: compressed)
        #expect(try log.verify(isCopy: true)["ok"] == .bool(removed == 4))
    }

    @Test func theCheckGoesOnAfterMissingFirstFiles() throws {
        try log.remove(1)
        let row = try log.verify()
        #expect(row["ok"] == false && row["marks"] == 4 && row["missingBefore"] == "2026-12-19", "\(row)")
        try log.write(first, 3)
        let changed = try log.verify()
        #expect(changed["problem"] == "the hash differs from the mark" && changed["missingBefore"] == .null)
    }

    @Test(arguments: [1, 2, 3] as [UInt32])
    func aFileLeftOutIsNamedUnlessItsTimeIsOver(_ file: UInt32) throws {
        try log.remove(file)
        let row = try log.verify()
        #expect(row["problem"] == "the file is missing" && row["file"]?.string == LogFile(log: 7, number: file).name)
        #expect(try log.verify(keptFrom: LocalDay(rawValue: 30_000))["expiredMarks"] == 2)
    }

    @Test func aLogThatHasExpiredWhollyIsShown() throws {
        for file: UInt32 in 1...3 { try log.remove(file) }
        let row = try log.verify(keptFrom: LocalDay(rawValue: 20_816))
        #expect(row["ok"] == true && row["expiredMarks"] == 6 && row["keptFrom"] == "2026-12-29", "\(row)")
    }

    @Test(arguments: [0, 1, 2, 3])
    func aCopyMayEndBeforeTheLastMarksButANodeMayNot(_ lines: Int) throws {
        try log.remove(3)
        try log.write(Array(try #require(log.contents[2])[..<(lines * line + 9)]), 2)
        let row = try log.verify(isCopy: true)
        #expect(row["ok"] == true && row["laterMarks"]?.int == Int64(4 - lines / 2), "\(row)")
        #expect(row["unmarkedBytes"]?.int == Int64(lines % 2 * line + 9))
        #expect(row["copyEnds"]?.string?.hasPrefix(lines == 0 ? "2026-12-17T17:00" : "2026-12-22T17:00") == true)
        #expect(try log.verify()["problem"] == "the file ends before its mark")
    }

    @Test func aCopyMayLackTheLastFilesButNothingBeforeItsEnd() throws {
        try log.remove(3)
        #expect(try log.verify(isCopy: true)["laterMarks"] == 2)
        try log.remove(2)
        log.compress(Array(try #require(log.contents[2])[..<line]), 2)
        #expect(try log.verify(isCopy: true)["problem"] == "the file ends before its mark")
        try log.write(Array(first[..<line]), 1)
        #expect(try log.verify(isCopy: true)["file"]?.string == LogFile(log: 7, number: 1).name)
        try log.remove(1)
        log.compress(try #require(log.contents[2]), 2)
        #expect(try log.verify(isCopy: true)["problem"] == "the file is missing")
    }

    @Test(arguments: [false, true])
    func aLogWithoutMarksIsNotOK(isCopy: Bool) throws {
        let other = try WrittenLog()
        try other.write([], 1)
        #expect(try other.verify(isCopy: isCopy)["ok"] == .bool(!isCopy), "a node's first file begins empty")
        try other.add([WrittenLog.read(["a"])], isMarked: false)
        let row = try other.verify(isCopy: isCopy)
        #expect(row["ok"] == false && row["file"] == .null && row["problem"]?.string?.hasPrefix("no mark") == true)
    }

    @Test func aCopyThatEndsBeforeItsFirstMarkIsNotOK() throws {
        for file: UInt32 in 2...3 { try log.remove(file) }
        try log.write(Array(first[..<line]), 1)
        let row = try log.verify(isCopy: true)
        #expect(row["ok"] == false && row["laterMarks"] == 6 && row["file"] == .null, "\(row)")
    }

    @Test func aTornLineInACopyYieldsToTheCompressedForm() throws {
        try log.write(first + first[..<9], 1)
        try Data([0x1F, 0x8B]).write(to: URL(filePath: log.name(1) + ".gz"))
        #expect(try log.verify()["ok"] == false && log.search { _ in }.gaps.count == 1)
        log.compress(first, 1)
        #expect(try log.verify()["ok"] == true && log.search { _ in }.gaps.isEmpty)
    }

    @Test func swappedFilesAreNamed() throws {
        try log.write(try #require(log.contents[2]), 1)
        try log.write(first, 2)
        #expect(try log.verify()["problem"] == "the hash differs from the mark")
    }

    @Test func sumsThatDoNotFitAreNamed() throws {
        #expect(try log.verify { _ in [] }["problem"] == "the sums differ from the mark")
    }
}
