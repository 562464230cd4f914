import Core
import Glibc
import Harness
import JSON
import KhoClient
import Testing

@testable import Inquiries
@testable import kho

/// The answers to a person's request, on a cluster of their own.
extension ProcessTests {
    /// `so/app` owns all datasets. Each but `dan` and `the` shows the office `vp/app` less than all in its own way.
    private static var registers: String {
        let fields = """
            fields: [{name: number, title: Số định danh, kind: string, sensitivity: personal}, \
            {name: note, title: Ghi chú, kind: string, sensitivity: personal}]
            """
        var objects = ["kind: rules\ncode: tinh\nunnamed: [cong-an]"]
        for (code, name) in [("so", "Sở Một"), ("vp", "Văn phòng"), ("cong-an", "Công an")] {
            objects += ["kind: agency\ncode: \(code)\nname: \(name)", "kind: principal\nagency: \(code)\ncode: app"]
        }
        let whole = "actions: [get, scan, count]\nfields: '*'"
        let rights: [(code: String, right: String?)] = [
            ("dan", whole), ("the", whole), ("paused", whole), ("limited", whole + "\nrecordsADay: 1"),
            ("rows", whole + "\nwhere: note = 'open'"), ("narrow", "actions: [get, scan, count]\nfields: [number]"),
            ("blind", "actions: [get, scan, count]\nfields: [note]"), ("keyed", "actions: [get]\nfields: '*'"),
            ("closed", nil), ("unlisted", nil),
        ]
        for (code, right) in rights {
            let person = code == "the" ? "keySensitivity: personal\nperson: key" : "person: number"
            objects.append(
                """
                kind: dataset\ncode: \(code)\nname: Sổ \(code)\nowner: so\nclass: sharedOnRequest\n\(person)
                listed: \(code != "unlisted")\nabout: {contact: so@example.org}\n\(fields)
                """)
            guard let right else { continue }
            objects.append(
                "kind: agreement\ncode: vp-\(code)\ndataset: \(code)\nconsumer: vp/app\npurpose: P\n\(right)")
        }
        objects.append(
            "kind: agreement\ncode: ca-dan\ndataset: dan\nconsumer: cong-an/app\npurpose: INQUIRY\n\(whole)")
        return objects.joined(separator: "\n---\n")
    }

    @Test func anAnswerToAPersonNeverLooksCompleteWhenItIsNot() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        let (cluster, folder) = (small.cluster, small.folder)
        for agency in ["so", "vp", "cong-an"] { try cluster.makeConsumer(agency: agency, system: "app", name: agency) }
        try await small.form()
        try Files.write(Self.registers, to: folder + "/registers.yaml")
        try await small.succeed(["apply", "-f", folder + "/registers.yaml"])
        func json(_ result: CommandResult) throws -> Document {
            try JSONReader.document(Array(result.output.utf8), file: result.errors)
        }
        func ask(_ number: String, _ more: [String] = ["-o", "json"], as who: String = "vp") throws -> CommandResult {
            try cluster.run(["person", number, "--case", "HS-118"] + more, as: who)
        }
        func each(_ member: String, of answer: Document) -> [String: Document] {
            let pairs = (answer["datasets"]?.array ?? []).map { ($0["dataset"]?.string ?? "", $0[member] ?? .null) }
            return Dictionary(uniqueKeysWithValues: pairs.filter { $0.1 != .null && $0.1 != 0 })
        }
        func mode(_ path: String) -> mode_t {
            var status = stat()
            return stat(path, &status) == 0 ? status.st_mode & 0o777 : 0
        }
        let tls = small.tls("so")
        let owner = try KhoClient(endpoints: [try small.query.clientAddress], tls: tls)
        defer { owner.close() }
        var writes: [KhoWrite] = ["dan", "rows", "narrow", "closed", "unlisted"].map {
            .put("K1", in: $0, ["number": "N1", "note": "<b>own"])
        }
        writes += [
            .put("K2", in: "dan", ["number": "N2", "note": "STRANGER"]), .put("N1", in: "the", ["note": "card"]),
        ]
        for write in writes { _ = try await owner.batch([write]) }

        // The owner reads everything, and a number is never a part of the filter's text.
        let all = try ask(" N1 ", as: "so")
        #expect(try all.status == 0 && json(all)["complete"] == true, "\(all.errors)")
        let holders = try each("found", of: json(all)).keys.sorted()
        #expect(holders == ["closed", "dan", "narrow", "rows", "the", "unlisted"])
        #expect(try each("found", of: json(ask("x' OR number <> 'x", as: "so"))) == [:])
        let unmatched = "nothing has this number"
        #expect(try ask("N 1", as: "so").errors.contains(unmatched) && !all.errors.contains(unmatched))
        let unread = "nothing in the log has this number"
        #expect(try cluster.run(["disclosure", "search", "--person", "9", "--for-person"]).errors.contains(unread))

        // The office has the same gaps for somebody with records and for somebody without.
        let today = CalendarDate(day: LocalDay(at: WallClock.now()).rawValue)
        try await small.succeed([
            "dataset", "pause", "paused", "--from", today.text, "--until", CalendarDate(day: today.day + 2).text,
            "--reason", "R", "--urgent",
        ])
        _ = try ask("N0")
        let gaps: [String: Document] = [
            "paused": "paused", "limited": "dailyLimit", "rows": "partlyHidden", "narrow": "partlyHidden",
            "blind": "numberHidden", "keyed": "noRight", "closed": "noRight",
        ]
        for (number, found) in [("N1", ["dan", "narrow", "the"]), ("N0", [])] {
            let result = try ask(number)
            #expect(try result.status == 2 && each("gap", of: json(result)) == gaps, "\(result.errors)")
            #expect(try each("found", of: json(result)).keys.sorted() == found)
            #expect(!(result.output + result.errors).contains(/unlisted|STRANGER/))
            #expect(result.errors.contains("paused: its sharing is paused until "), "\(result.errors)")
        }

        // The file is private also where an earlier one was not, and a failure leaves it as it is.
        let held = folder + "/held.html"
        try Files.write("earlier", to: held)
        chmod(held, 0o644)
        #expect(try ask("N1", ["-f", held, "--language", "vi"]).status == 2 && mode(held) == 0o600)
        let page = try Files.text(held)
        #expect(["(chưa đầy đủ)", "&lt;b&gt;own", "so@example.org", "Sổ closed"].allSatisfy(page.contains))
        #expect(try ask("N1", ["-f", held], as: "admin").status == 77 && Files.text(held) == page)
        #expect(!Files.exists(held + ".kho-part"))
        #expect(try ask("N1", ["-f", folder + "/held.xlsx"]).status == 2 && mode(folder + "/held.xlsx") == 0o600)
        #expect(try cluster.run(["person", "N1", "--case", " "], as: "vp").status == 64)

        // Who was shown it: no case, no unlisted dataset, and nothing of an unnamed agency.
        try await small.succeed(["get", "dan", "K1", "--case", "SECRET-CASE"], as: "cong-an")
        let search = ["disclosure", "search", "--person", "N1", "--for-person"]
        let told = try cluster.run(search + ["-o", "json", "-f", folder + "/shown.html"])
        #expect(told.status == 2 && told.errors.contains("dataset unlisted is not listed"), "\(told.errors)")
        #expect(told.errors.contains("list the datasets"))
        let lines = try json(told)["lines"]?.array?.filter { $0["dataset"] == "Sổ dan" && $0["shown"] == true } ?? []
        #expect(Set(lines.map { $0["agency"]?.string }) == [nil, "Sở Một", "Văn phòng"])
        #expect(lines.allSatisfy { $0["fields"] == ["Số định danh", "Ghi chú"] })
        let shown = try Files.text(folder + "/shown.html")
        #expect(shown.contains("another agency") && shown.contains("(incomplete)"))
        #expect(!(shown + told.output).contains(/Công an|INQUIRY|SECRET|HS-118|unlisted|K1/))
        #expect(mode(folder + "/shown.html") == 0o600)
        #expect(try cluster.run(search + ["--consumer", "cong-an"]).status == 64)
        #expect(try cluster.run(search.dropLast() + ["-f", held]).status == 64)

        // A read from before a dataset was entered is of a deleted one with the same code, perhaps an unlisted one.
        let backdate: String = #"cp -r "$0/disclosures" "$1" && sed -i 's/"time":"..../"time":"2001/' "$1"/*.jsonl"#
        try #require(ChildProcess.run("/bin/sh", ["-c", backdate, small.query.folder, folder + "/old"]).status == 0)
        let earlier: CommandResult = try cluster.run(search + ["--files", folder + "/old", "-o", "json"])
        #expect(try json(earlier)["lines"] == [])
        #expect(earlier.errors.contains("an earlier dataset had the code dan"), "\(earlier.errors)")

        // A placeholder that many records share ends at the limit.
        for start in stride(from: 0, through: Limits.personRecords, by: 500) {
            let end = min(start + 500, Limits.personRecords + 1)
            _ = try await owner.batch((start..<end).map { .put("M\($0)", in: "closed", ["number": "0"]) })
        }
        let many = try ask("0", ["-o", "csv"], as: "so")
        #expect(many.status == 2 && many.output.contains(",10000,tooManyRecords"))

        // A node whose log cannot be searched is named in the answer.
        let query = try small.query
        cluster.kill(query.name)
        let partial = try cluster.run(search + ["--timeout", "3s"])
        #expect(partial.status == 2 && partial.output.contains("(incomplete)"), "\(partial.errors)")
        #expect(partial.output.contains("The log of the node \(query.name) could not be searched"))
        #expect(!partial.errors.contains(unread))

        // So it is in every form of the statistics.
        let sharing = ["report", "sharing", String(today.text.prefix(7)), "--timeout", "3s", "-o", "json"]
        let figures = try cluster.run(sharing + ["-f", folder + "/sharing.html"])
        let warning = "the newest reads of \(query.name) may have no mark yet"
        #expect(try json(figures)["warnings"] == [.string(warning)] && figures.errors.contains(warning))
        #expect(try figures.status == 2 && json(figures)["complete"] == false)
        let printed = try Files.text(folder + "/sharing.html")
        #expect(printed.contains("(incomplete)</h1>") && printed.contains("Reads may be missing: \(warning)."))

        // Its log is still missed when it is no member, although it was lost before any mark counted a read.
        try await small.succeed(["member", "remove", query.name, "--yes"])
        let removed = try cluster.run(search)
        #expect(removed.status == 2 && removed.errors.contains("\(query.name): no node answers for the log"))
        let lacking = try cluster.run(sharing)
        #expect(lacking.output.contains("\(query.name) is not a member"), "\(lacking)")
    }
}
