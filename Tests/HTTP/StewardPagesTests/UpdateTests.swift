import Core
import Harness
import KhoClient
import TestSupport
import Testing

@testable import HTTPGateway
@testable import StewardPages

/// An owner's clerk updates `ho` from a file.
@Suite(.serialized, StewardOffice.Scope()) struct UpdateTests {
    private let office: StewardOffice
    private let clerk: Person

    init() async throws {
        office = try StewardOffice.shared()
        try office.apply("{kind: principal, agency: owner, code: owner, clerk: true}")
        clerk = try await office.clerk("owner", records: "write", more: "[files]\nmax_size = \"1MiB\"")
    }

    private func file(_ lines: String...) -> [UInt8] { Array((lines.joined(separator: "\r\n") + "\r\n").utf8) }

    /// Each record with its values and the index of its last write.
    private func stored(_ dataset: String = "ho") async throws -> [String: [String]] {
        var all: [String: [String]] = [:]
        for try await record in try office.client("owner").dataset(dataset).scan() {
            all[record.key] = record.fields.map { $0.value.text ?? "" } + ["\(record.modifiedAt?.rawValue ?? 0)"]
        }
        return all
    }

    @Test func theDownloadedWorkbookGoesBackUnchanged() async throws {
        let before = try await stored()
        let form = try await clerk.open("/en/datasets/ho").follow("Download for Excel")
        let workbook = try await form.press("open", ["purpose": ["Rà soát"]]).page.body
        let result = try await clerk.upload(workbook, to: "ho", others: "delete").commit()
        #expect(["Written", "Rejected", "Deleted"].map(result.fact) == ["0", "0", "0"])
        #expect(result.fact("Unchanged") == "\(before.count)")
        #expect(try await stored() == before)
    }

    /// A workbook of `kho export`. It has versions only if the reader may write.
    private func exported(_ dataset: String, by reader: String) throws -> [UInt8] {
        let path = "\(office.cluster.folder)/\(SystemRandom.uint64()).xlsx"
        try office.cluster.command(["export", dataset, "-f", path], as: reader)
        return try FileAccess.bytes(path)
    }

    @Test func aWorkbookWithoutVersionsIsWarnedOfAfterAChangeOrDeletion() async throws {
        try office.load("xa", ["key,name", "cu,Cũ"])
        let workbook = try exported("xa", by: "tax")
        #expect(try await !clerk.upload(workbook, to: "xa").text.contains("undo a colleague"))
        try office.cluster.command(["delete", "xa", "cu", "--yes"], as: "owner")
        let back = try await clerk.upload(workbook, to: "xa")
        #expect(back.text.contains("undo a colleague") && back.rows("sample").map { $0[0] } == ["cu Row 2"])
        try office.load("xa", ["key,name", "cu,Mới", "sau,Sau"])
        let check = try await clerk.upload(workbook, to: "xa", others: "delete")
        #expect(check.text.contains("and records were changed on") && check.text.contains("not deleted:sau"))
        let result = try await check.commit()
        #expect(["Written", "Deleted"].map(result.fact) == ["1", "0"])
    }

    @Test func aWorkbookOfAnotherListIsRefusedIfThatIsMoreRestricted() async throws {
        try office.apply(
            """
            {kind: dataset, code: ngheo, owner: owner, class: sharedOnRequest,
             fields: [{name: name, title: Tên, kind: string, sensitivity: personal}]}
            """)
        try office.load("ngheo", ["key,name", "N1,Người Mẫu"])
        let savedAsCSV = try await EditedSheet(of: "ngheo", by: clerk).csv
        for sent in [try exported("ngheo", by: "owner"), savedAsCSV] {
            let page = try await clerk.upload(sent, to: "xa")
            #expect(page.text.contains("more restricted") && !page.has(button: "commit"))
        }
        let page = try await clerk.upload(try await EditedSheet(of: "xa", by: clerk).csv, to: "ngheo")
        #expect(page.text.contains("from another list") && page.fact("New") == page.fact("Rows in the file"))
    }

    @Test func columnsOfAnotherListAreMatchedAsItsImportMatchesThem() async throws {
        func list(_ code: String, _ fields: (names: String, level: String)...) throws {
            let all = fields.map { "{name: \($0.names), kind: string, sensitivity: \($0.level)}" }
            let rest = "class: sharedByDefault, keySensitivity: public, fields: [\(all.joined(separator: ", "))]"
            try office.apply("{kind: dataset, code: \(code), owner: owner, \(rest)}")
        }
        try list("kin1", ("name, title: Họ tên", "personal"))
        try list("mo1", ("ho_ten, title: Họ Tên", "public"), ("phone", "personal"))
        for code in ["nam1", "nam2"] { try list(code, ("name", "personal"), ("ward", "public")) }
        for code in ["kin1", "nam1"] { try office.load(code, ["key,name", "N1,Người Mẫu"]) }
        let looser = try await clerk.upload(EditedSheet(of: "kin1", by: clerk).csv, to: "mo1")
        #expect(looser.text.contains("more restricted"))
        let alike = try await clerk.upload(EditedSheet(of: "nam1", by: clerk).csv, to: "nam2")
        #expect(alike.fact("New") == "1")
    }

    /// The same pages in this process, where a test can take all slots.
    private func localPages() async throws -> (RunningService, Person, UploadSlots) {
        var configuration = try WebConfiguration.load("\(office.cluster.folder)/pages-\(clerk.port).toml")
        let ports = HeldPort.forGood(2)
        configuration.listen = Endpoint(host: "127.0.0.1", port: ports[0])
        configuration.monitor = Endpoint(host: "127.0.0.1", port: ports[1])
        var slots: UploadSlots?
        let service = try RunningService(configuration, timeouts: HTTPTimeouts()) {
            slots = $2.uploads.slots
            return StewardSite($0, $1, $2)
        }
        _ = try await service.start()
        return (service, Person(port: ports[0], token: try office.token("owner")), try #require(slots))
    }

    @Test func aChangeWhileTheImportWaitsForItsTurnStaysAndIsNamed() async throws {
        let (service, person, slots) = try await localPages()
        let check = try await person.upload(file("key,name", "yen-the,Sai"), to: "xa")
        for _ in 0..<Limits.webUploadsInWork { await slots.take() }
        let path = try #require(try await check.press("commit").page.header("Location"))
        try office.load("xa", ["key,name", "yen-the,Yên Thế mới"])
        slots.giveBack()

        var result = try await person.open(path)
        while result.page.header("Refresh") != nil { result = try await person.open(path) }
        #expect(result.rows("rejects") == [["2", "", "The record was written meanwhile"]])
        #expect(try await stored("xa")["yen-the"]?.first == "Yên Thế mới")
        await service.stop()
    }

    @Test func aFileWithTwoBadRowsIsAskedAboutCheckedAndWrittenOnce() async throws {
        let before = try await stored()
        let sent = file(
            "Số CCCD,Xã,Ngày đăng ký,Vốn,Ghi chú", "024000000001,tan-yen,3/4/2026,5,a",
            "024000000002,tan-yen,5/6/2026,x,b",
            "024000000003,sai,7/8/2026,7,c")
        var page = try await clerk.upload(sent, to: "ho", others: "delete")
        for (text, answer) in [
            ("Leave out the column “Ghi chú”", "ignore=Ghi%20ch%C3%BA"), ("March or in April", "dates=dmy"),
        ] {
            #expect(
                page.text.contains(text) && page.page.html.contains(answer) && !page.text.contains("--"), "\(page.text)"
            )
            page = try await page.press("check", ["answer": page["answer"] + [answer]])
        }
        #expect(["New", "Changed", "Rejected", "To be deleted"].map(page.fact) == ["0", "1", "2", "0"])
        let cells = "Xã: Việt Yên (viet-yen) → Tân Yên (tan-yen) Ngày đăng ký: 2020-01-01 → 2026-04-03 Vốn: 1000 → 5"
        #expect(page.rows("changes") == [["024000000001 Row 2", cells]])
        #expect(try await stored() == before)

        let check = page
        async let doubleClick = check.commit()
        let result = try await page.commit()
        #expect(try await doubleClick.text == result.text)
        #expect(["Written", "Rejected", "Deleted"].map(result.fact) == ["1", "2", "0"])
        #expect(result.rows("rejects").map { $0.prefix(2) } == [["3", "Vốn"], ["4", "Xã"]])
        #expect(try await result.follow("Download this list").page.body.starts(with: "PK".utf8))
        try await page.commit()
        let changed = try await stored().filter { before[$0.key] != $0.value }
        let values = try #require(changed["024000000001"])
        #expect(changed.count == 1 && values.dropLast() == ["Chủ hộ 1", "tan-yen", "2026-04-03", "5"])
        // Its one batch, and perhaps a new session, lie between the load's beginning and its commit.
        let commit = try #require(Int(values[4]))
        #expect((2...3).contains { result.text.contains(", load \(commit - $0).") })
    }

    @Test func onlyTheDeletionsThatWereShownAndTypedAreMade() async throws {
        try office.load("kin", ["key,finding", "A1,a", "A2,b", "A3,c"])
        #expect(try await !clerk.upload(file("key,finding"), to: "kin", others: "delete").has(button: "commit"))
        let stale = try await clerk.upload(file("key,finding", "A1,d"), to: "kin", others: "delete")
        _ = try await clerk.post(stale.path, [("answer", "dates=dmy")])
        let check = try await stale.press("commit", ["deletions": ["2"]])
        #expect(check.text.contains("out of date") && check.text.contains("lacks 2 of 3 records"))
        for typed in ["", "3"] {
            #expect(try await check.press("commit", ["deletions": [typed]]).faults == ["deletions"])
        }
        try office.load("kin", ["key,finding", "A3,changed", "A4,new"])
        #expect(try await check.commit(["deletions": ["2"]]).fact("Deleted") == "1")
        #expect(try await stored("kin").mapValues { $0[0] } == ["A1": "d", "A3": "changed", "A4": "new"])
    }

    @Test func aKeyThatIsStoredWithALineBreakGetsNoTwin() async throws {
        let path = office.cluster.folder + "/exact.csv"
        try Files.write("key,name\n\"Xã\nMới\",a\n", to: path)
        try office.cluster.command(["import", "xa", "-f", path, "--exact"], as: "owner")
        try await clerk.upload(file("key,name", "\"Xã\nMới\",b", "\"Xã\nKhác\",c"), to: "xa").commit()
        let found = try await stored("xa").filter { $0.key.hasPrefix("Xã") }
        #expect(found.mapValues { $0[0] } == ["Xã\nMới": "b", "Xã Khác": "c"])

        let workbook = try await clerk.post("/en/catalogue/xa/records.xlsx", [("purpose", "Sửa")]).body
        try office.cluster.command(["delete", "xa", "Xã\nMới", "--yes"], as: "owner")
        try FileAccess.replace(office.cluster.folder + "/old.xlsx", workbook)
        try office.cluster.command(["import", "xa", "-f", office.cluster.folder + "/old.xlsx"], as: "owner")
        #expect(try await stored("xa").keys.filter { $0.hasPrefix("Xã") } == ["Xã Khác"])
    }

    @Test func refusedUploadsChangeNothing() async throws {
        let before = try await stored()
        let sent = file("cccd,name", "024000000001,Sai")
        let colleague = Person(port: clerk.port, token: try office.token("colleague"))
        let reader = try await office.clerk("owner", records: "read")
        let diskless = try await office.clerk("owner", records: "write", more: "[files]\nfolder = \"missing\"")
        let refusals: [(Person, String)] = [
            (try office.person("owner"), "Page not found"), (reader, "Page not found"),
            (diskless, "no space for the file"),
            (Person(port: clerk.port, token: try office.token("tax")), "Page not found"), (colleague, "Only a clerk"),
        ]
        for (person, text) in refusals { #expect(try await person.upload(sent, to: "ho").text.contains(text)) }
        #expect(try await clerk.upload(sent, to: "ho", site: "same-site").text.contains("came from another site"))
        #expect(
            try await clerk.upload(Array(repeating: 65, count: 8 << 20), to: "ho").text.contains("larger than 1 MB"))

        let check = try await clerk.upload(sent, to: "ho")
        let answers = check.answers + [("step", "commit")]
        #expect(try await clerk.post(check.path, [("answer", "whole=true")]).status == 400)
        #expect(try await clerk.post(check.path.replacing("/ho/", with: "/kin/"), answers).status == 410)
        try office.apply(
            "{kind: principal, agency: owner, code: colleague, clerk: true}",
            "{kind: principal, agency: owner, code: owner, clerk: false}")
        #expect(try await colleague.post(check.path, answers).text.contains("no longer here"))
        #expect(try await check.press("commit").status == 403)
        #expect(try await stored() == before)
    }
}

@Suite struct WaitingFileTests {
    private let owner = WaitingFiles.Owner(principal: "a/b", person: "An", dataset: "d")
    private let resources = UploadResources(fileBytes: 1)

    private func add(to files: WaitingFiles) throws -> String {
        let content = try UploadedFile(in: resources)
        try content.write([0])
        return files.add(Submission(content: .file(content)), for: owner)
    }

    /// The disk's budget has room for four.
    @Test func aThirdFileFreesTheFirst() throws {
        let files = WaitingFiles()
        let ids = try (0..<6).map { _ in try add(to: files) }
        #expect(ids.filter { files.phase(of: $0, for: owner) != nil } == Array(ids.suffix(2)))
    }

    @Test func aFileEndsWithItsLifetime() async throws {
        let files = WaitingFiles(lifetime: .milliseconds(1))
        let id = try add(to: files)
        try await until("the file is gone") { files.phase(of: id, for: owner) == nil }
    }
}
