import Harness
import TestSupport
import Testing

/// The attempts under "The pages for stewards" of docs/concepts/security.md.
@Suite(.serialized, StewardOffice.Scope()) struct AbuseTests {
    private typealias Fields = [(String, String)]

    private let office: StewardOffice
    private let owner: Person

    init() throws {
        office = try StewardOffice.shared()
        owner = try office.person("owner")
    }

    /// What the check page of an approval sends.
    private func approval(of code: String, adding more: Fields = []) async throws -> Fields {
        let path: String = "/en/agreements/\(code)/approve"
        let check: ShownPage = try await owner.post(path, try await owner.get(path).inputs + more + [("step", "check")])
        try #require(check.status == 200, "\(check.text)")
        return check.inputs + [("step", "commit")]
    }

    private func isWaiting(_ code: String) async throws -> Bool {
        try await owner.get("/en/agreements/\(code)").title == "Request \(code): waiting for an answer"
    }

    @Test func aValueThatHoldsSQLSelectsNoRecord() async throws {
        try office.agreement("sql")
        let condition: Fields = [("c0", "name"), ("c0-begins", "x%' OR name LIKE '"), ("reason", "r")]
        let fields: Fields = try await approval(of: "sql", adding: condition)
        #expect(try await owner.post("/agreements/sql/approve", fields).status == 303)
        #expect(try !office.cluster.command(["scan", "ho"], as: "tax").contains("Chủ hộ"))
    }

    @Test func anotherSiteOrPortCannotPostAForm() async throws {
        try office.agreement("forged")
        let (path, fields): (String, Fields) = ("/en/agreements/forged/approve", try await approval(of: "forged"))
        let origin: String = "Origin: " + StewardOffice.url
        let refused: [[String]] = [
            [], ["Sec-Fetch-Site: cross-site"], ["Sec-Fetch-Site: same-site", origin], ["Sec-Fetch-Site: none"],
            ["Sec-Fetch-Site: same-origin", "Sec-Fetch-Site: cross-site"], ["Origin: null"], [origin + ":8443"],
            [origin + ".example.org"], ["Origin: http://dau-moi.example.vn"], ["Referer: \(StewardOffice.url)/"],
        ]
        for headers in refused {
            let page: ShownPage = try await owner.post(path, fields, headers: headers)
            #expect(page.status == 403 && page.title == "This form came from another site", "\(headers)")
        }
        #expect(try await isWaiting("forged"))
        #expect(try await owner.post(path, fields, headers: [origin]).status == 303)
        try office.cluster.command(["agreement", "revoke", "forged"])
    }

    @Test func aLinkFillsInNothingAndChangesNothing() async throws {
        try office.agreement("linked")
        let path: String = "/agreements/linked/approve"
        let terms: String = try await approval(of: "linked").map { "\($0.0)=\($0.1)" }.joined(separator: "&")
        let form: String = try await owner.get(path).html
        #expect(try await owner.get("\(path)?\(terms)&reason=x&action=write").html == form)
        #expect(try await owner.send("GET", path, body: terms).html == form)
        #expect(try await isWaiting("linked"))
    }

    @Test func noAnswerMayBeFramedOrKept() async throws {
        let pages: [ShownPage] = try await [
            owner.get("/"), owner.get("/style.css"), owner.get("/catalogue/ho"), owner.get("/%zz"),
            Person(port: owner.port, token: nil).get("/"), owner.post("/datasets/ho/review", [], headers: []),
            owner.get("/nothing"), owner.send("OPTIONS", "/"),
            owner.post("/datasets/ho/review", [("reason", String(repeating: "x", count: 256 << 10))]),
        ]
        #expect(pages.map(\.status) == [200, 200, 303, 400, 401, 403, 404, 405, 413])
        let policy: String = "default-src 'none'; style-src 'self'; base-uri 'none'; frame-ancestors 'none'"
        for page in pages {
            #expect(page.header("Cache-Control") == "no-store" && page.header("Content-Security-Policy") == policy)
            #expect(page.header("Referrer-Policy") == "same-origin")
            #expect(page.header("Access-Control-Allow-Origin") == nil && page.header("Set-Cookie") == nil)
        }
    }

    @Test func aPurposeStaysTextBelowTheFacts() async throws {
        let purpose: String = #"</blockquote><h1>Nothing is given</h1><a href="https://x.example">go</a>"#
        try office.agreement("markup", purpose: purpose)
        let page: ShownPage = try await owner.get("/en/agreements/markup")
        #expect(page.text.contains("Xã public Purpose " + purpose))
        let form: ShownPage = try await owner.get("/en/agreements/markup/approve")
        let check: ShownPage = try await owner.post("/en/agreements/markup/approve", form.inputs + [("step", "check")])
        for shown in [page, form, check] {
            #expect(shown.html.ranges(of: "<h1").count == 1 && !shown.links.contains("https://x.example"))
        }
    }

    @Test func anAddressCannotAddMarkupOrALinkToAnotherHost() async throws {
        for target in ["/en//x.example", "/en/%2Fx.example", "/en/%5Cx.example", "/catalogue?q=%22%3E%3Cscript%3E"] {
            let page: ShownPage = try await owner.get(target)
            #expect(!page.html.contains("<script") && !page.links.contains { $0.hasPrefix("//") || $0.contains("\\") })
        }
    }

    @Test func editedHiddenFieldsWidenNothing() async throws {
        try office.agreement("edited", more: "until: 2090-12-31, recordsADay: 5")
        let fields: Fields = try await approval(of: "edited").filter { $0.0 != "reason" } + [("reason", "r")]
        for edit in [("until", "31/12/2099"), ("limit", "6"), ("field", "capital"), ("action", "write")] {
            let kept: Fields = fields.filter { $0.0 != edit.0 || ["field", "action"].contains($0.0) }
            _ = try await owner.post("/agreements/edited/approve", kept + [edit])
            let text: String = try await owner.get("/en/agreements/edited").text
            #expect(text.contains("list and download Which records All records Last day 31/12/2090 Daily limit 5 "))
            #expect(!text.contains("Vốn"))
        }
        try office.cluster.command(["agreement", "revoke", "edited"])
    }

    @Test func anotherAgencysCodeGivesThePageOfAMissingOne() async throws {
        try office.agreement("foreign")
        let (stranger, fields): (Person, Fields) = (try office.person("health"), try await approval(of: "foreign"))
        let paths: [(String, String)] = [
            ("/agreements/@", "foreign"), ("/agreements/@/approve", "foreign"), ("/agreements/@/withdraw", "foreign"),
            ("/catalogue/@", "kin"), ("/catalogue/@/propose", "kin"), ("/datasets/@", "kin"),
            ("/datasets/@/pause", "kin"),
        ]
        for (path, code) in paths {
            let hidden: ShownPage = try await stranger.get(path.replacing("@", with: code))
            let missing: ShownPage = try await stranger.get(path.replacing("@", with: "absent"))
            #expect(hidden.status == 404 && hidden.html == missing.html.replacing("absent", with: code), "\(path)")
        }
        for person in [stranger, try office.person("tax")] {
            #expect(try await person.post("/agreements/foreign/approve", fields).status == 404)
        }
        #expect(try await isWaiting("foreign"))
    }

    @Test func aForgedOrExpiredTokenOrAnotherServicesIsRefused() async throws {
        try office.apply(
            "{kind: principal, agency: owner, code: bus, role: gateway}",
            try office.issuer("bus", gateways: "owner/bus"),
            "{kind: principal, agency: owner, code: by-bus, steward: true, identities: {bus: owner}}")
        let tokens: [String?] = try [
            nil, "owner", office.token("owner", key: "bus"), office.token("owner", audience: "mail"),
            office.token("owner", issuer: "bus"), office.token("owner", seconds: -600), office.token("unknown"),
        ]
        for token in tokens {
            let page: ShownPage = try await Person(port: owner.port, token: token).get("/en/")
            #expect(page.status == 401 && page.title == "You are not signed in" && page.links.contains("/sign-out"))
        }
        #expect(try await office.person("clerk").get("/en/catalogue").title == "These pages are for stewards")
    }

    @Test func aForgedHeaderNamesNobody() async throws {
        let headers: [String] = ["Kho-End-User: Other", "Sec-Fetch-Site: same-origin"]
        let nameless = Person(port: owner.port, token: try office.token("owner", hasName: false))
        let refusal: ShownPage = try await nameless.get("/en/", headers: headers)
        #expect(refusal.status == 403 && refusal.title == "The sign-in does not say who you are")
        let fields: Fields = try await owner.get("/datasets/ho/review").inputs + [("step", "commit")]
        #expect(try await owner.post("/datasets/ho/review", fields, headers: headers).status == 303)
        #expect(try await owner.get("/en/datasets/ho").text.contains("reviewed Confirmed by Cán bộ owner on"))
    }

    @Test func aStolenSessionReachesNoRecordAndEndsWithItsPrincipal() async throws {
        let thief: Person = try office.person("colleague")
        let record: String = "/v1/datasets/ho/records/024000000001"
        let headers: [String] = ["Sec-Fetch-Site: same-origin", "Content-Type: application/json"]
        #expect(try await thief.get(record).status == 404)
        for (method, path) in [("PUT", record), ("DELETE", record), ("POST", "/v1/batch")] {
            #expect(try await thief.send(method, path, headers: headers, body: "{}").status == 405)
        }
        #expect(try await thief.get("/").status == 200)
        try office.cluster.command(["principal", "deactivate", "owner/colleague"])
        #expect(try await thief.get("/").status == 401)
    }

    @Test func anIssuerThatListsAnotherGatewayClosesThePages() async throws {
        try office.apply(
            "{kind: principal, agency: owner, code: lgsp, role: gateway}",
            "{kind: issuer, code: sso, gateways: [owner/pages, owner/lgsp]}")
        let page: ShownPage = try await owner.get("/en/")
        #expect(page.status == 403 && page.text.contains("change records, through the gateway owner/lgsp"))
        try office.apply("{kind: issuer, code: sso, gateways: [owner/pages]}")
        #expect(try await owner.get("/en/").status == 200)
    }

    @Test func aTokenInThePathIsInEveryLinkAndInNoLog() async throws {
        let port: Int = try await office.serve(url: "http://127.0.0.1/kho", tables: "[tokens]\npath = true\n[steward]")
        let token: String = try office.token("owner")
        #expect(try await Person(port: port, token: token).get("/kho/en/").title == "You are not signed in")
        #expect(try await Person(port: owner.port, token: nil).get("/\(token)/").status == 401)
        let page: ShownPage = try await Person(port: port, token: nil).get("/kho/\(token)/en/datasets/ho")
        #expect(page.status == 200)
        #expect(page.links.filter { !$0.hasPrefix("/kho/\(token)/") } == ["/kho/style.css", "#main"])
        let log: String = "\(office.cluster.folder)/pages-\(port).out"
        try await until("the request is logged") { try Files.text(log).contains(" 200 - consumer/owner/owner ") }
        #expect(try !Files.text(log).contains(token.suffix(20)))
    }
}
