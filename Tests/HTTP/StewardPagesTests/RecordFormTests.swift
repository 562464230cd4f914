import Core
import KhoClient
import Testing

/// The controls of one record's form, and the ways back to what was typed into it.
@Suite(.serialized, StewardOffice.Scope()) struct RecordFormTests {
    private let office: StewardOffice
    private let clerk: Person
    private let path = "/en/datasets/mau/edit"

    init() async throws {
        office = try StewardOffice.shared()
        try office.apply(
            """
            - {kind: principal, agency: owner, code: owner, clerk: true}
            - {kind: dataset, code: mau, owner: owner, class: sharedOnRequest, fields: [
                {name: ten, kind: string, sensitivity: internal, required: true},
                {name: xa, kind: string, sensitivity: internal, codeList: xa},
                {name: ngheo, kind: bool, sensitivity: internal}, {name: muc, kind: int64, sensitivity: internal},
                {name: dien_tich, kind: double, sensitivity: internal},
                {name: gia, kind: decimal, scale: 2, sensitivity: internal},
                {name: luc, kind: timestamp, sensitivity: internal}, {name: ngay, kind: date, sensitivity: internal}]}
            """)
        try office.load("mau", ["key,ten,xa,ngheo,muc", "A1,An,viet-yen,true,5"])
        clerk = try await office.clerk("owner", records: "write")
    }

    /// Presses **Back to the form**.
    private func back(from page: OpenForm) async throws -> OpenForm {
        try #require(page.has(button: "back"), "\(page.text)")
        return OpenForm(person: clerk, path: path, page: try await clerk.post(path, page.answers + [("step", "back")]))
    }

    @Test func eachKindHasItsControl() async throws {
        let form = try await clerk.open(path + "?key=A1")
        #expect(form.page.html.contains(#"<option value="viet-yen" selected>Việt Yên (viet-yen)</option>"#))
        #expect(form.page.html.contains(#"type="radio" name="f3" value="true" checked"#))
        #expect(form.text.contains("ten (required)") && !form.text.contains("muc (required)"))
        #expect(try await form.check().text.contains("would change nothing"))
        #expect(try await form.check(["f3": [""]]).fact("ngheo") == "yes → (empty)")
    }

    @Test(
        arguments: [
            ("f4", "500.000", "500000"), ("f4", "1,250,000", "1250000"), ("f4", "1 250 000 đ", "1250000"),
            ("f4", "1,5", nil), ("f5", "1.250,5", "1250.5"), ("f5", "1,250.5", "1250.5"), ("f5", "1,250", nil),
            ("f6", "12.345", nil), ("f6", "12,345", "12345.00"), ("f7", "2027-12-31 08:30", "2027-12-31T01:30:00"),
            ("f7", "2027-12-31T08:30:15Z", "2027-12-31T08:30:15"), ("f8", "31/12/2027", "2027-12-31"),
            ("f8", "03/04/2027", nil),
        ] as [(String, String, String?)])
    func numbersAndTimesAreTakenAsFilesHaveThem(_ input: String, _ text: String, _ number: String?) async throws {
        let form = try await clerk.open(path + "?key=A1")
        guard let number else { return #expect(try await form.press("check", [input: [text]]).faults == [input]) }
        try await form.check([input: [text]]).commit()
        #expect(try office.cluster.run(["get", "mau", "A1", "-o", "csv"], as: "owner").output.contains("," + number))
    }

    @Test func anEditedTextKeepsItsLineBreaks() async throws {
        try office.cluster.command(["update", "mau", "A1", "ten=one\ntwo"], as: "owner")
        let form = try await clerk.open(path + "?key=A1")
        try await form.check(["f1": form["f1"].map { $0 + " more" }]).commit()
        #expect(
            try office.cluster.run(["get", "mau", "A1", "-o", "json"], as: "owner").output.contains(#"one\ntwo more"#))
    }

    @Test func aCheckAConflictAndARefusalLeadBack() async throws {
        let form = try await clerk.open(path + "?key=A1")
        try office.load("mau", ["key,ten", "A1,Theirs"])
        let check = try await form.check(["f1": ["Hers"], "f2": ["tan-yen"]])
        #expect(check.text.contains("Written meanwhile ten: Theirs → Hers"))
        let partial = try await check.commit()
        #expect(partial.text.contains("written in part"))
        for page in [check, partial] {
            let again = try await back(from: page)
            #expect(again["f1"] == ["Hers"] && again["f2"] == ["tan-yen"] && again["f4"] == ["5"])
        }
        let second = try await back(from: partial).check()
        try office.load("mau", ["key,ten", "A1,Later"])
        let refused = try await second.commit(["mine": ["1"]])
        #expect(refused.text.contains("written meanwhile"))
        #expect(try await back(from: refused)["f1"] == ["Hers"])
    }

    @Test func anExpiredCheckOrSignInGivesHerTextsBack() async throws {
        let check = try await clerk.open(path).check(["key": ["B1"], "f1": ["<Bình>"]])
        let answers = check.answers + [("step", "commit")]
        let stranger = Person(port: clerk.port, token: try office.token("owner", seconds: -3_000))
        for (person, status) in [(clerk, 410), (stranger, 401)] {
            let page = try await person.post("/en/datasets/mau/update?file=00", answers)
            #expect(page.status == status && page.html.contains("&lt;Bình&gt;") && !page.html.contains("<Bình>"))
            let form = try await back(from: OpenForm(person: person, path: path, page: page))
            #expect(form["key"] == ["B1"] && form["f1"] == ["<Bình>"])
        }
    }

    @Test func afterAnErasureTheWayBackHasOnlyHerEdits() async throws {
        try office.load("mau", ["key,ten,muc", "E1,Erased,5"])
        let check = try await clerk.open(path + "?key=E1").check(["f4": ["6"]])
        try office.cluster.command(["delete", "mau", "E1", "--erase", "--yes"], as: "owner")
        let page = try await clerk.open(check.path)
        #expect(!page.page.html.contains("Erased"))
        #expect(try await back(from: page)["f4"] == ["6"])
    }
}
