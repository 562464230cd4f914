import Core
import Harness
import KhoClient
import TestSupport
import Testing

/// Versions, the form of one record, and writers that see only a part, on the pages and with `kho import`.
@Suite(.serialized, StewardOffice.Scope()) struct EditingTests {
    private let office: StewardOffice
    private let clerk: Person

    init() async throws {
        office = try StewardOffice.shared()
        let clerks = [("owner", "owner"), ("owner", "colleague"), ("health", "health")]
        try office.apply(
            clerks.map { "- {kind: principal, agency: \($0), code: \($1), clerk: true}" }.joined(separator: "\n"))
        clerk = try await office.clerk("owner", records: "write")
    }

    private func stored(_ dataset: String) async throws -> [String: [String]] {
        var all: [String: [String]] = [:]
        for try await record in try office.client("owner").dataset(dataset).scan() {
            all[record.key] = record.fields.map { $0.value.text ?? "" }
        }
        return all
    }

    /// The exit status of `kho import`, and all that it has printed.
    private func imported(_ file: [UInt8], _ words: String..., as name: String = "owner") throws -> (
        status: Int32, text: String
    ) {
        let path = office.cluster.folder + "/sent.csv"
        try FileAccess.replace(path, file)
        let result = try office.cluster.run(["import", "-f", path] + words, as: name)
        return (result.status, result.output + result.errors)
    }

    @Test func twoClerksKeepTheirWorkAndNoDeletedRecordReturns() async throws {
        try office.load("kin", ["key,finding", "A1,a", "A2,b", "A3,c", "A4,d", "A5,e"])
        var first = try await EditedSheet(of: "kin", by: clerk)
        var second = first
        first.rows[0][1] = "=first"
        first.rows[4] = ["", "", first.rows[4][2]]
        first.rows.append(["A6", "new", ""])
        try await clerk.upload(first.csv, to: "kin", others: "delete").commit(["deletions": ["1"]])
        second.rows[1][1] = "second"
        let colleague = Person(port: clerk.port, token: try office.token("colleague"))
        try await colleague.upload(second.csv, to: "kin", others: "delete").commit()
        let both = ["A1": ["=first"], "A2": ["second"], "A3": ["c"], "A4": ["d"], "A6": ["new"]]
        #expect(try await stored("kin") == both)
        #expect(try await clerk.get("/en/datasets/kin/records.csv").html.contains("'=first"))

        #expect(try imported(second.csv, "kin", "--mirror").status == 0)
        second.rows[0][1] = "late"
        second.rows[4][1] = "back"
        let plan = try imported(second.csv, "kin", "--diff", "-o", "csv")
        #expect(
            plan.status == 65 && plan.text.contains("gone,6,A5,finding,,back") && plan.text.contains("conflict,2,A1"))
        #expect(try imported(second.csv, "kin").text.contains("deleted after the download"))
        #expect(try await stored("kin") == both)
        // Sorted without the versions, the row of A5 looks like a copy of another.
        var shifted = second
        (shifted.rows[3][2], shifted.rows[4][2]) = (second.rows[4][2], second.rows[3][2])
        for sheet in [second, shifted] { #expect(try imported(sheet.csv, "kin", "--overwrite").status == 65) }
        #expect(try await stored("kin") == both.merging(["A1": ["late"]]) { $1 })
        second.rows[4][2] = ""
        let returned = try imported(second.csv, "kin")
        #expect(returned.status == 0 && returned.text.contains("deleted before: 1\n  A5\n"), "\(returned)")
        #expect(returned.text.contains("download the workbook again"))
        #expect(try await stored("kin") == both.merging(["A1": ["late"], "A5": ["back"]]) { $1 })
    }

    @Test func overwriteSparesRowsThatMayBeUnedited() async throws {
        let fields = ["a", "b"].map { "{name: \($0), kind: string, sensitivity: public}" }.joined(separator: ", ")
        try office.apply("{kind: dataset, code: hai, owner: owner, class: open, fields: [\(fields)]}")
        try office.load("hai", ["key,a,b", "A1,a,b", "A2,a,b"])
        var shifted = try await EditedSheet(of: "hai", by: clerk)
        var narrow = shifted
        var older = shifted
        older.makeOlder()
        try office.load("hai", ["key,a,b", "A1,theirs,theirs"])

        narrow.remove(column: 2)
        #expect(try imported(narrow.csv, "hai", "--overwrite").status == 0)
        #expect(try imported(older.csv, "hai").text.contains("each row that differs is a conflict"))
        #expect(try imported(older.csv, "hai", "--overwrite").text.contains("cannot tell which rows were edited"))
        let check = try await clerk.upload(older.csv, to: "hai")
        #expect(check.fact("For you to decide") == "1" && check.text.contains("from an older release"))
        narrow.rows[0][2].removeLast(2)
        #expect(try imported(narrow.csv, "hai", "--overwrite").text.contains("version is damaged"))
        narrow.header[2].replace(/:[0-9a-f]{4}:/, with: ":none:", maxReplacements: 1)
        #expect(try imported(narrow.csv, "hai", "--overwrite").text.contains("cannot tell which rows were edited"))
        // A new first row was sorted in without the versions.
        shifted.rows.append(["A0", "a", "b", shifted.rows[0][3]])
        shifted.rows[0][3] = ""
        #expect(try imported(shifted.csv, "hai", "--overwrite").text.contains("sort all columns together"))
        #expect(try await stored("hai")["A1"] == ["theirs", "theirs"])
        try office.apply("{kind: dataset, code: khac, owner: owner, class: open, fields: [\(fields)]}")
        #expect(try imported(shifted.csv, "khac", "--dry-run").text.contains("exported from dataset hai"))

        // Versions of other rights.
        #expect(try imported(narrow.csv, "hai").text.contains("to write them, remove the column of versions"))
        #expect(try imported(narrow.csv, "hai", "--diff", "-o", "csv").text.contains("conflict,2,A1,a,theirs,a"))
        narrow.remove(column: 2)
        #expect(try imported(narrow.csv, "hai").status == 0)
        #expect(try await stored("hai")["A1"] == ["a", "theirs"])
    }

    @Test func aRowThatIsWrittenInPartIsCountedOnce() async throws {
        let fields = ["a", "b"].map { "{name: \($0), kind: string, sensitivity: public}" }.joined(separator: ", ")
        try office.apply("{kind: dataset, code: nua, owner: owner, class: open, fields: [\(fields)]}")
        try office.load("nua", ["key,a,b", "A1,a,b"])
        var sheet = try await EditedSheet(of: "nua", by: clerk)
        for column in 1...2 { sheet.rows[0][column] = "mine" }
        try office.load("nua", ["key,b", "A1,theirs"])
        let result = try imported(sheet.csv, "nua", "-o", "json")
        #expect(result.status == 65)
        for text in [#""written": 0"#, #""rejected": 1"#, #""partly_written": 1"#, "b: the value was changed"] {
            #expect(result.text.contains(text), "\(result.text)")
        }
        #expect(try await stored("nua") == ["A1": ["mine", "theirs"]])
    }

    @Test func oneChoiceSettlesMoreConflictsThanThePageShows() async throws {
        let fields = ["a", "b"].map { "{name: \($0), kind: string, sensitivity: public}" }.joined(separator: ", ")
        try office.apply("{kind: dataset, code: dem, owner: owner, class: open, fields: [\(fields)]}")
        func load(_ header: String, _ cells: String) throws {
            try office.load("dem", [header] + (100..<350).map { "K\($0),\(cells)" })
        }
        try load("key,a,b", "a,b")
        var sheet = try await EditedSheet(of: "dem", by: clerk)
        for index in sheet.rows.indices { sheet.rows[index][1] = "mine" }
        try load("key,a", "theirs")
        let check = try await clerk.upload(sheet.csv, to: "dem")
        // A night job on another column, between the check and its button.
        try load("key,b", "night")
        let result = try await check.commit(["all": ["mine"]])
        #expect(result.fact("Written") == "250" && result.page.html.contains("/dem/records.xlsx"))
        #expect(Set(try await stored("dem").values) == [["mine", "night"]])
    }

    @Test func oneChoiceLeavesOutRowsWithoutVersions() async throws {
        let field = "{name: a, kind: string, sensitivity: public}"
        try office.apply("{kind: dataset, code: them, owner: owner, class: open, fields: [\(field)]}")
        try office.load("them", ["key,a", "K1,a", "K2,a"])
        var sheet = try await EditedSheet(of: "them", by: clerk)
        for index in sheet.rows.indices { sheet.rows[index][1] = "mine" }
        sheet.rows += [["K3", "added", ""], ["K4", "added", ""]]
        try office.load("them", ["key,a"] + (1...4).map { "K\($0),theirs" })
        try await clerk.upload(sheet.csv, to: "them").commit(["all": ["mine"], "mine": ["5"]])
        #expect(try await stored("them") == ["K1": ["mine"], "K2": ["mine"], "K3": ["theirs"], "K4": ["added"]])
    }

    @Test func aColumnIsNotWrittenToAFieldThatHasTakenItsName() async throws {
        let (head, kind) = ("kind: dataset, code: doi, owner: owner, class: open", "kind: string, sensitivity: public")
        try office.apply("{\(head), fields: [{name: a, \(kind)}]}")
        try office.load("doi", ["key,a", "K1,old"])
        let sheet = try await EditedSheet(of: "doi", by: clerk)
        try office.apply("{\(head), fields: [{name: b, renamedFrom: a, \(kind)}]}")
        try office.apply("{\(head), fields: [{name: b, \(kind)}, {name: a, \(kind)}]}")
        #expect(try imported(sheet.csv, "doi").text.contains("the column a was not in the download"))
        #expect(try await clerk.upload(sheet.csv, to: "doi").text.contains("column a was not in the download"))
        #expect(try await stored("doi") == ["K1": ["old", ""]])
    }

    @Test func theTextNullIsNoEditInASheetThatIsSavedAsCSV() async throws {
        let field = "{name: a, kind: string, sensitivity: public}"
        try office.apply("{kind: dataset, code: chu, owner: owner, class: open, fields: [\(field)]}")
        try office.load("chu", ["key,a", #"K1,"NULL""#, "K2,b"])
        let sheet = try await EditedSheet(of: "chu", by: clerk)
        #expect(try imported(sheet.csv.filter { $0 != UInt8(ascii: "\"") }, "chu").status == 0)
        #expect(try await stored("chu") == ["K1": ["NULL"], "K2": ["b"]])
    }

    @Test func oneCorrectionTakesOneRecordOfTheDailyLimit() async throws {
        try office.apply(
            """
            - {kind: dataset, code: mot, owner: owner, class: sharedOnRequest,
               fields: [{name: a, kind: string, sensitivity: personal}]}
            - {kind: agreement, code: mot, dataset: mot, consumer: health/health, actions: [get, scan, write],
               fields: '*', purpose: p, recordsADay: 12}
            """)
        try office.load("mot", ["key,a"] + (0..<10).map { "A\($0),a" })
        let commune = Person(port: clerk.port, token: try office.token("health"))
        var sheet = try await EditedSheet(of: "mot", by: commune)
        sheet.set("A3", "a", "mine")
        #expect(try await commune.upload(sheet.csv, to: "mot").commit().fact("Written") == "1")
    }

    @Test func aPauseBeforeTheButtonIsNamed() async throws {
        let terms = "dataset: ho, consumer: tax/tax, fields: [name], purpose: p"
        try office.apply(
            "{kind: principal, agency: tax, code: tax, clerk: true}",
            "{kind: agreement, code: nghi, actions: [get, scan, write], \(terms)}")
        let commune = Person(port: clerk.port, token: try office.token("tax"))
        let check = try await commune.upload(Array("cccd,name\n024000000002,Sửa\n".utf8), to: "ho")
        try office.cluster.command(["agreement", "pause", "nghi", "--urgent", "--until", "2099-01-01", "--reason", "r"])
        let page = try await check.press("commit")
        #expect(page.status == 403 && page.text.contains("Sharing is paused"), "\(page.text)")
        try office.cluster.command(["agreement", "suspend", "nghi"])
        let later = try await check.press("commit")
        #expect(later.status == 403 && later.text.contains("dataset is suspended"), "\(later.text)")
    }

    @Test func aWholeListCountsItsScanAgainstTheLimitBeforehand() async throws {
        try office.apply(
            """
            - {kind: dataset, code: ba, owner: owner, class: sharedOnRequest, keySensitivity: personal,
               fields: [{name: a, kind: string, sensitivity: public}]}
            - {kind: agreement, code: ba, dataset: ba, consumer: health/health, actions: [get, scan, count, write],
               fields: '*', purpose: p, recordsADay: 4}
            """)
        try office.load("ba", ["key,a", "A1,a", "A2,a", "A3,a"])
        let commune = Person(port: clerk.port, token: try office.token("health"))
        let page = try await commune.upload(Array("key,a\nA1,b\n".utf8), to: "ba", others: "delete")
        #expect(page.text.contains("takes 5 records of the daily limit, and 4"), "\(page.text)")
    }

    @Test func aFormCorrectsAddsAndDeletesAndLeadsBackToTheSearch() async throws {
        let key = "024000000011"
        let path = "/en/datasets/ho/records"
        let found = OpenForm(
            person: clerk, path: path, page: try await clerk.post(path, [("purpose", "Sửa"), ("q", "ho 11")]))
        let record = try await found.follow(key)
        #expect(try await record.follow("Back to the records").rows() == found.rows())
        let form = try await record.follow("Change this record")
        #expect(try await form.press("check", ["f2": ["sai"], "f4": ["nhiều"]]).faults == ["f2", "f4"])
        try office.load("ho", ["cccd,capital", "\(key),7"])
        let check = try await form.check(["f2": ["việt yên"]])
        #expect(check.fact("Xã") == "Yên Thế (yen-the) → Việt Yên (viet-yen)" && !check.text.contains("meanwhile"))
        #expect(try await check.commit().follow("Back to the records").rows().map { $0[0] } == [key])
        #expect(try await stored("ho")[key] == ["Chủ hộ 11", "viet-yen", "2020-01-11", "7"])

        try await form.check(step: "delete").commit()
        #expect(try await stored("ho")[key] == nil)
        let empty = try await found.follow("Add a record")
        #expect(try await empty.press("check", ["key": ["24000000011"]]).faults == ["key"])
        try await empty.check(["key": [key], "f1": ["Mới"]]).commit()
        #expect(try await empty.check(["key": [key], "f1": ["Trùng"]]).text.contains("has this key already"))
        #expect(try await stored("ho")[key]?.first == "Mới")

        // A waiting check forgets whom it has shown.
        let waiting = try await form.check(["f1": ["Khác"]])
        #expect(waiting.text.contains("Mới →"))
        try office.cluster.command(["delete", "ho", key, "--erase", "--yes"], as: "owner")
        let page = try await clerk.get(waiting.path).html
        #expect(!page.contains("Mới") && page.contains("deleted meanwhile, or is outside your rights"))
        try await empty.check(["key": [key], "f1": ["Mới"]]).commit()
    }

    @Test func aCheckBeyondTheDailyLimitSpendsNoneOfIt() async throws {
        try office.apply(
            """
            {kind: agreement, code: few, dataset: ho, consumer: health/health, actions: [get, scan, write],
             fields: [name], purpose: p, recordsADay: 3}
            """)
        let commune = Person(port: clerk.port, token: try office.token("health"))
        func rows(_ count: Int) -> [UInt8] {
            Array(("cccd,name\n" + (1...count).map { "02400000000\($0),Sửa\n" }.joined()).utf8)
        }
        #expect(
            try await commune.upload(Array("cccd,name\n24000000001,Sửa\n".utf8), to: "ho").text.contains(
                "dropped zeros"))
        #expect(try await commune.upload(rows(3), to: "ho").text.contains("takes 4 records of the daily limit, and 3"))
        let check = try await commune.upload(rows(2), to: "ho").press("language").press("language")
        #expect(try await check.commit().fact("Written") == "2")
        let log = try office.cluster.run(["disclosure", "search", "--agreement", "few", "-o", "csv"]).output
        #expect(log.contains("MULTIGET") && log.contains("BATCH") && !log.contains("SCAN"), "\(log)")
        #expect(try await commune.upload(rows(1), to: "ho").text.contains("and 0 records are left"))
    }

    @Test(arguments: [false, true]) func aCommunesOwnExportImports(readsMore: Bool) async throws {
        let terms = "kind: agreement, dataset: ho, consumer: tax/system, purpose: p"
        try office.apply(
            "{\(terms), code: own, actions: [get, scan, write], fields: [name], where: \"commune = 'tan-yen'\"}")
        if readsMore { try office.apply("{\(terms), code: all, actions: [get, scan], fields: [capital]}") }
        try office.load("ho", ["cccd,name,commune", "024000000006,Trước,Tân Yên"])
        var expected = try await stored("ho")
        let export = try office.cluster.run(["export", "ho", "--format", "csv"], as: "tax").output
        #expect(try imported(Array(export.replacing("Trước", with: "Sau").utf8), "ho", as: "tax").status == 0)
        expected["024000000006"]?[0] = "Sau"
        if readsMore {
            let refusal = try imported(Array(export.replacing(",6000", with: ",1").utf8), "ho", as: "tax")
            #expect(refusal.status == 77 && refusal.text.contains("line 7 changes the field capital"), "\(refusal)")
        }
        #expect(try await stored("ho") == expected)
    }

    @Test func aDatasetRemembersTheColumnsOfItsKey() async throws {
        let fields = ["xa", "cay", "dien_tich"].map { "{name: \($0), kind: string, sensitivity: public}" }
        let list = fields.joined(separator: ", ")
        try office.apply("{kind: dataset, code: cay, owner: owner, class: open, keyFrom: [xa, cay], fields: [\(list)]}")
        try await clerk.upload(Array("xa,cay,dien_tich\nA,Lúa,1\n".utf8), to: "cay").commit()
        let renamed = list.replacing("name: xa", with: "name: noi, renamedFrom: xa")
        try office.apply("{kind: dataset, code: cay, fields: [\(renamed)]}")
        #expect(try imported(Array(#"{"noi": "A", "cay": "Ngô"}"#.utf8), "cay").status == 0)
        try await clerk.open("/en/datasets/cay/edit").check(["f1": ["B"], "f2": ["Vải"]]).commit()
        #expect(try await clerk.upload(EditedSheet(of: "cay", by: clerk).csv, to: "cay").fact("Unchanged") == "3")
        #expect(try await stored("cay").keys.sorted() == ["A~Lúa", "A~Ngô", "B~Vải"])
    }

    @Test func aNewKeyMatchesItsColumnsAndKeepsTheirZeros() async throws {
        let list = ["xa", "nam"].map { "{name: \($0), kind: string, sensitivity: public}" }.joined(separator: ", ")
        try office.apply("{kind: dataset, code: dan, owner: owner, class: open, keyFrom: [xa, nam], fields: [\(list)]}")
        try office.load("dan", ["xa,nam", "07680,2025", "07681,2025"])
        var sheet = try await EditedSheet(of: "dan", by: clerk)
        sheet.rows += [["07680~2027", "07681", "2028", ""], ["07682~2028", "07682", "2028", ""]]
        let check = try await clerk.upload(sheet.csv, to: "dan")
        #expect(check.fact("New") == "1" && check.text.contains("it must be 07681~2028"))

        let form = try await clerk.open("/en/datasets/dan/edit")
        let doubted = try await form.press("check", ["f1": ["7680"], "f2": ["2025"]])
        #expect(doubted.text.contains("have 5 digits"))
        #expect(try await doubted.check().text.contains("7680~2025"))
    }
}
