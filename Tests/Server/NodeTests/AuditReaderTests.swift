import AdminWire
import Core
import Glibc
import Harness
import Records
import Testing

@testable import NodeFiles

/// Reading the acts back from the audit file and its rotated copies.
@Suite struct AuditReaderTests {
    private static let denial = "{\"time\":\"2020-01-01T00:00:00.000Z\",\"node\":\"n1\",\"event\":\"denied\"}\n"

    /// An act at this second of 1970, as release 0.3.0 writes it.
    private static func act(_ second: Int) -> String {
        let time = TimestampText.write(Int64(second) * 1_000, alwaysInMilliseconds: true)
        return """
            {"time":"\(time)","node":"n1","event":"administration","principal":"administrator/a/b","method":"m",\
            "target":"\(second)","outcome":"done","index":null,"remote":"r"}

            """
    }

    /// Writes the files, each a second newer than the one before, and returns a reader of `audit.jsonl`.
    private func reader(in folder: TemporaryFolder, _ files: KeyValuePairs<String, String>) throws -> AuditReader {
        for (age, (name, text)) in files.enumerated() {
            let path = folder.path + "/" + name
            try FileAccess.create(path, Array(text.utf8), mode: 0o600)
            let time = timespec(tv_sec: 1_000 + age, tv_nsec: 0)
            try #require(utimensat(AT_FDCWD, path, [time, time], 0) == 0)
        }
        return AuditReader(path: folder.path + "/audit.jsonl")
    }

    private func pages(_ reader: AuditReader, _ request: AuditRequest = AuditRequest()) throws -> [AuditPage] {
        var request = request, pages: [AuditPage] = []
        repeat {
            pages.append(try reader.page(request))
            request.from = pages.last?.next
        } while request.from != nil
        return pages
    }

    @Test(arguments: [1, 400, 1 << 20]) func everyActComesOnceAndInOrder(pageBytes: Int) throws {
        let folder = try TemporaryFolder(prefix: "kho-audit")
        defer { folder.remove() }
        func text(_ seconds: Range<Int>) -> String { seconds.map { Self.act($0) + Self.denial }.joined() }
        var reader = try reader(
            in: folder,
            [
                "audit.jsonl.2": text(0..<5), "audit.jsonl.1": text(5..<9), "audit.jsonl.copy": text(0..<5),
                "audit.jsonl": text(9..<12) + Self.act(12).dropLast(20),
            ])
        try #require(try ChildProcess.run("/bin/gzip", [folder.path + "/audit.jsonl.2"]).status == 0)
        reader.pageBytes = pageBytes
        let all = try pages(reader)
        #expect(all.flatMap(\.acts).map(\.target) == (0..<12).map(String.init))
        #expect(all.flatMap(\.gaps) == [])
        #expect((all.count == 1) == (pageBytes == 1 << 20))
        let some = try pages(reader, AuditRequest(since: 3_000, until: 10_000))
        #expect(some.flatMap(\.acts).map(\.target) == (3..<10).map(String.init))
    }

    @Test func aClockThatJumpedAndCameBackHidesNoAct() throws {
        let folder = try TemporaryFolder(prefix: "kho-audit")
        defer { folder.remove() }
        let ahead = Self.act(90_000).replacing("}", with: #","logTime":"1970-01-01T01:40:00.000Z"}"#)
        // The rotated file is dated by the wrong clock too.
        let reader = try reader(
            in: folder,
            ["audit.jsonl.1": Self.act(5_000) + Self.act(7), "audit.jsonl": ahead + Self.act(7_000) + Self.act(9_000)])
        func targets(_ since: Int64, _ until: Int64) throws -> [String] {
            try reader.page(AuditRequest(since: since * 1_000, until: until * 1_000)).acts.map(\.target)
        }
        #expect(try targets(4_000, 8_000) == ["5000", "7", "90000", "7000"])
        #expect(try targets(8_000, 10_000) == ["9000"])
    }

    @Test func actsAreNumberedAcrossRemovalTruncationAndRestart() async throws {
        let folder = try TemporaryFolder(prefix: "kho-audit")
        defer { folder.remove() }
        let (path, series) = (folder.path + "/audit.jsonl", Incarnation(7))
        let members: [(String, Document)] = ["principal", "method", "target", "outcome", "remote"].map { ($0, "x") }
        let losses: [() -> Int32] = [{ unlink(path) }, { truncate(path, 0) }, { rename(path, path + ".1") }]
        var found: [[Int64]] = []
        for lose in losses {
            let audit = try AuditFile(path: path, node: "n1", directory: (folder.path, series))
            try await audit.writeDurably("administration", members)
            try #require(lose() == 0)
            audit.write("denied", [])
            try await audit.writeDurably("stewardship", members)
            let runs = try AuditReader(path: path, series: series).page(AuditRequest()).runs ?? []
            found.append(runs.flatMap { [$0.first, $0.last] })
        }
        #expect(found == [[2, 2], [4, 4], [4, 6]])
    }

    @Test func theTermsOfALargeFileAreAllListedWithoutValuesOfFieldsThatAreNotPublic() async throws {
        let node = try LoggingNode()
        try await node.run {
            let field: Document = ["name": "area", "kind": "string", "sensitivity": "public"]
            let number: Document = ["name": "number", "kind": "string", "sensitivity": "personal"]
            try await node.succeed(
                "catalogue.apply", ["kind": "dataset", "document": ["code": "dan", "fields": [number, field]]])
            try await node.succeed("catalogue.apply", ["kind": "agency", "document": ["code": "so"]])
            let area = String(repeating: "a", count: 900)
            let changes: [Document] = (0..<70).map { index in
                let agreement: Document = [
                    "code": .string("g\(index)"), "dataset": "dan", "consumerAgency": "so", "actions": ["get"],
                    "fields": "*", "purpose": "SECRET", "where": .string("area = '\(area)' AND number IN ('SECRET')"),
                ]
                return ["kind": "agreement", "document": agreement]
            }
            try await node.succeed("catalogue.change", ["changes": .array(changes)])
            let acts = try AuditPage(document: try await node.succeed("node.audit")).acts.filter {
                $0.target == "70 objects"
            }
            let terms: [Document] = acts.flatMap { $0.terms ?? [] }
            #expect([acts.count, terms.count] == [2, 70])
            #expect(terms.last?["where"]?.string == "(area = '\(area)' AND number IN (?))")
            #expect(terms.last?["fields"] == ["number", "area"])
            #expect(try !Files.text(node.auditFile).contains("SECRET"))
        }
    }

    @Test func aPageEndsInAFileFullOfDenials() throws {
        let folder = try TemporaryFolder(prefix: "kho-audit")
        defer { folder.remove() }
        var reader = try reader(in: folder, ["audit.jsonl": String(repeating: Self.denial, count: 25) + Self.act(1)])
        reader.scanBytes = Self.denial.utf8.count * 10
        #expect(try pages(reader).map(\.acts.count) == [0, 0, 1])
    }

    @Test func whatCannotBeReadIsNamed() throws {
        let folder = try TemporaryFolder(prefix: "kho-audit")
        defer { folder.remove() }
        let lost = "{\"time\":\"2020-01-01T00:00:00.000Z\",\"node\":\"n1\",\"event\":\"linesLost\",\"lines\":7}\n"
        let torn = Self.act(1).dropLast(20) + "\n", long = String(repeating: "x", count: 600_000) + "\n"
        let reader = try reader(
            in: folder, ["audit.jsonl-20200101.xz": "", "audit.jsonl": torn + long + lost + Self.act(2)])
        let page = try reader.page(AuditRequest())
        #expect(page.acts.map(\.target) == ["2"])
        #expect(
            page.gaps == [
                "\(reader.path)-20200101.xz is not compressed with gzip",
                "lines that could not be written before 2020-01-01T00:00:00.000Z: 7",
                "\(reader.path) has unreadable lines: 2",
            ])
        #expect(try AuditReader(path: "/dev/null").page(AuditRequest()).gaps == ["/dev/null is not a regular file"])
    }

    @Test func aRotationBetweenPagesLosesNothingOrIsNoticed() throws {
        let folder = try TemporaryFolder(prefix: "kho-audit")
        defer { folder.remove() }
        var reader = try reader(in: folder, ["audit.jsonl": Self.act(1) + Self.act(2)])
        reader.pageBytes = 1
        var request = AuditRequest()
        request.from = try reader.page(request).next
        try #require(rename(reader.path, reader.path + ".1") == 0)
        try FileAccess.create(reader.path, Array(Self.act(3).utf8), mode: 0o600)
        #expect(try pages(reader, request).flatMap(\.acts).map(\.target) == ["2", "3"])
        unlink(reader.path + ".1")
        #expect(throws: AuditReader.Rotated.self) { try reader.page(request) }
    }
}
