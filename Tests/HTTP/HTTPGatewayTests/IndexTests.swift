import Core
import Harness
import JSON
import Testing

/// Orders, groups, `fold` and unique values through `kho-http` and `kho`, on a real cluster.
@Suite(.serialized, ServedCluster.Scope()) struct IndexTests {
    /// An open dataset of five shops, whose `secret` only the owner sees.
    struct Shops {
        let served: ServedCluster
        let code: String
        let owner: String

        init(_ code: String) async throws {
            (served, self.code) = (try #require(ServedCluster.current), code)
            try served.apply(
                """
                {kind: codeList, code: units, name: U, owner: owner, class: open,
                 fields: [{name: name, kind: string, sensitivity: public}]}
                """,
                """
                kind: dataset
                code: \(code)
                name: A
                owner: owner
                class: open
                fields:
                  - {name: name, kind: string, sensitivity: public}
                  - {name: unit, kind: string, codeList: units, sensitivity: public}
                  - {name: active, kind: bool, sensitivity: public}
                  - {name: licence, kind: int64, sensitivity: public}
                  - {name: secret, kind: bool, sensitivity: internal}
                  - {name: tags, kind: list, sensitivity: public}
                  - {name: opened, kind: date, sensitivity: public}
                indexes:
                  - {fields: [fold(name)]}
                  - {fields: [licence], unique: [licence]}
                  - {fields: [secret]}
                """)
            owner = try served.token(of: "owner")
            let shops = [
                #""name":"Đào","unit":"02","active":true,"licence":30"#, #""name":"an","unit":"01","licence":50"#,
                #""name":"Ý","unit":"02","active":false,"opened":"1969-12-31""#,
                #""name":"Ánh","active":true,"licence":10"#,
                #""name":"Em","unit":"02","active":true,"licence":40"#,
            ]
            let units = [("01", "Việt Yên"), ("02", "Tân Yên")].map {
                #"{"put":"\#($0)","dataset":"units","fields":{"name":"\#($1)"}}"#
            }
            let records = zip(1..., shops).map { #"{"put":"\#($0)","dataset":"\#(code)","fields":{\#($1)}}"# }
            for operations in [units, records] {
                let answer = try await post("/v1/batch", #"{"operations":[\#(operations.joined(separator: ","))]}"#)
                try #require(answer.status == 200, "\(answer.text)")
            }
        }

        var path: String { "/v1/datasets/\(code)" }

        func post(_ target: String, _ body: String, method: String = "POST") async throws -> ServedAnswer {
            try await served.send(target, as: owner, method: method, body: body).answer()
        }

        func get(_ rest: String, isPublic: Bool = false) async throws -> ServedAnswer {
            try await served.get(path + rest, as: isPublic ? nil : owner)
        }

        /// The keys of each page.
        func pages(_ query: String, isPublic: Bool = false) async throws -> [String] {
            var (pages, next) = ([String](), Optional("?" + query))
            while let query = next, pages.count < 9 {
                let page = try await get("/records" + query, isPublic: isPublic)
                try #require(page.status == 200, "\(page.text)")
                pages.append(page.pageKeys)
                next = page["next"]?.string
            }
            return pages
        }
    }

    @Test func orderedPagesGoOnByTheirTokenAndEndWithTheLastRecord() async throws {
        let shops = try await Shops("ordered")
        #expect(try await shops.pages("order=licence%20DESC&limit=2") == ["25", "14", "3"])
        #expect(try await shops.pages("order=fold(name)&limit=1&fields=") == ["2", "4", "1", "5", "3"])
        #expect(try await shops.pages("order=licence&limit=2&where=active%3DTRUE") == ["41", "5"])
        let first = try await shops.post(shops.path + "/query", #"{"order":"licence","limit":3}"#)
        let token = try #require(first["after"]?.string)
        let second = try await shops.post(shops.path + "/query", #"{"order":"licence","after":"\#(token)"}"#)
        #expect(first.pageKeys == "341" && second.pageKeys == "52" && second["after"] == nil)

        // A token under another order, a key in its place, and a token in the place of a key.
        for after in ["order=licence%20DESC&after=\(token)", "order=licence&after=2", "order=licence&after=2400"] {
            try await shops.get("/records?" + after).expectRefusal(400, 3004, naming: "begin again")
        }
        try await shops.get("/records?after=\(token)").expectRefusal(400, 3005, naming: "after")
        #expect(try await shops.pages("order=active&limit=1") == ["2", "3", "1", "4", "5"])
        #expect(try await shops.pages("order=key%20DESC&limit=3") == ["543", "21"])
        #expect(try await shops.pages("order=key&limit=1") == ["1", "2", "3", "4", "5"])
        try await shops.get("/records?order=tags").expectRefusal(
            400, 3009, naming: "no order; order by another field")
        try await shops.get("/records?order=fold(licence)").expectRefusal(400, 3003, naming: "fold(field) of a string")
        try await shops.get("/records.csv?order=tags").expectRefusal(400, 3009, naming: "no order")
        #expect(try await shops.pages("order=vi(name)%20DESC&limit=2") == ["35", "14", "2"])
        let file = try await shops.get("/records.csv?order=licence&fields=name").text
        let rows = file.split(whereSeparator: \.isNewline).filter { $0.contains(",") }.dropFirst()
        #expect(rows.map { $0.prefix(1) }.joined() == "34152")
    }

    @Test func thePublicOrdersAndGroupsByAHiddenFieldAsByAnUnknownOne() async throws {
        let shops = try await Shops("public")
        let end = MonotonicTime.now().adding(milliseconds: 15_000)
        while try await shops.get("/count", isPublic: true)["count"] != 5 {
            try #require(MonotonicTime.now() < end, "the public does not see the shops")
        }
        #expect(try await shops.pages("order=licence&limit=4", isPublic: true) == ["3415", "2"])
        let orders = try await shops.get("", isPublic: true)["orders"]?.array?.compactMap(\.string)
        #expect(orders?.sorted() == ["fold(name)", "licence"])
        for question in ["/records?order=", "/count?by="] {
            let hidden = try await shops.get(question + "secret", isPublic: true)
            hidden.expectRefusal(400, 3003, naming: "unknown field")
            let unknown = try await shops.get(question + "nobody", isPublic: true)
            #expect(hidden.text.replacing("secret", with: "nobody") == unknown.text)
        }
    }

    @Test func countsHaveGroupsAndFiltersFold() async throws {
        let shops = try await Shops("counted")
        let units = try await shops.get("/count?by=unit")
        let groups: Document = [
            ["value": .null, "count": 1], ["value": "01", "count": 1], ["value": "02", "count": 3],
        ]
        #expect(units["count"] == 5 && units["groups"] == groups)
        let body = #"{"by":"active","where":"fold(name) IN ('DAO', 'y', 'Ành')"}"#
        let truths: Document = [["value": false, "count": 1], ["value": true, "count": 2]]
        #expect(try await shops.post(shops.path + "/count", body)["groups"] == truths)
        #expect(try await shops.get("/count?by=unit&prefix=9")["groups"] == [])
        #expect(try await shops.get("/count")["groups"] == nil)
        #expect(try await shops.get("/count?by=licence&prefix=1")["groups"] == [["value": 30, "count": 1]])
        #expect(try await shops.get("/count?by=opened&prefix=3")["groups"] == [["value": "1969-12-31", "count": 1]])
        try await shops.get("/count?by=tags").expectRefusal(400, 3005, naming: "name, unit, active, licence, secret")
        let misspelt = try await shops.get("/count?where=fold(nam)%3D'a'")
        misspelt.expectRefusal(400, 3003, naming: "nam")
        #expect(misspelt["position"] == 5)
    }

    @Test func aTakenValueIs409WithItsOperationAndField() async throws {
        let shops = try await Shops("taken")
        let put = try await shops.post(shops.path + "/records/6", #"{"fields":{"licence":10}}"#, method: "PUT")
        put.expectRefusal(409, 3010, naming: "another value")
        #expect(put["field"] == "licence" && put["operation"] == nil)
        #expect(try await shops.served.get("/errors/3010", as: nil).text.contains("HTTP 409"))
        let operations = [(6, 60), (7, 10)].map { #"{"put":"\#($0)","dataset":"taken","fields":{"licence":\#($1)}}"# }
        let batch = try await shops.post("/v1/batch", #"{"operations":[\#(operations.joined(separator: ","))]}"#)
        #expect(batch.status == 409 && batch["operation"] == 1 && batch["field"] == "licence")

        let form = """
            --b\r
            Content-Disposition: form-data; name="file"; filename="a.csv"\r
            \r
            key,licence
            6,10
            7,70
            \r
            --b--\r

            """
        let upload = try await shops.served.send(
            shops.path + "/files", as: shops.owner, method: "POST", type: "multipart/form-data; boundary=b", body: form
        ).answer()
        #expect(upload.status == 422 && upload["written"] == 1 && upload["rejected"] == 1, "\(upload.text)")
        #expect(upload["rejects"]?.array?.first?["column"] == "licence")
    }

    @Test func theCommandsOrderGroupAndRejectOneRow() async throws {
        let cluster = try await Shops("typed").served.cluster
        try cluster.makeConsumer(agency: "owner", system: "owner", name: "owner")
        func kho(_ words: String...) throws -> CommandResult { try cluster.run(words, as: "owner") }
        let scan = try kho("scan", "typed", "--order", "licence desc", "--limit", "2", "--fields", "name", "-o", "csv")
        #expect(scan.output.split(whereSeparator: \.isNewline) == ["key,name", "2,an", "5,Em"], "\(scan.errors)")
        let unordered = try kho("scan", "typed", "--order", "tags")
        #expect(unordered.status == 65 && unordered.errors.contains("KHO-3009"))
        #expect(unordered.errors.contains("try: order by another field"))
        #expect(try kho("scan", "typed", "--order", "fold(nam) DESC").errors.contains("with field name"))

        let count = try kho("count", "typed", "--by", "unit", "--where", "fold(name) <> 'EM'", "-o", "csv").output
        let rows = count.split(whereSeparator: \.isNewline)
        #expect(rows == ["value,name,records", ",,1", "01,Việt Yên,1", "02,Tân Yên,2"])
        #expect(try kho("count", "typed", "--by", "opened", "-o", "csv").output.contains("1969-12-31,1"))
        #expect(try kho("count", "typed", "--by", "licence", "-o", "csv").output.contains("30,1"))
        #expect(try kho("count", "typed", "--by", "tags").errors.contains("kho count typed --by name"))

        let put = try kho("put", "typed", "6", "licence=10")
        #expect(put.status == 65 && put.errors.contains("KHO-3010") && put.errors.contains("field licence"))
        let file = cluster.folder + "/typed.csv"
        try Files.write("key,licence\n6,60\n7,10\n8,80\n9,80\n10,100\n", to: file)
        let imported = try kho("import", "typed", "-f", file, "-o", "json")
        let summary = try JSONReader.document(Array(imported.output.utf8), file: "summary")
        #expect(imported.status == 65 && summary["written"] == 3 && summary["rejected"] == 2, "\(imported.errors)")
    }
}

extension ServedAnswer {
    /// Of a page's records, joined.
    fileprivate var pageKeys: String { (self["records"]?.array ?? []).compactMap { $0["key"]?.string }.joined() }

    fileprivate func expectRefusal(
        _ status: Int, _ number: Int, naming word: String, sourceLocation: SourceLocation = #_sourceLocation
    ) {
        let isNamed = self["detail"]?.string?.contains(word) == true
        #expect(
            self.status == status && self["code"]?.string == "KHO-\(number)" && isNamed, "\(text)",
            sourceLocation: sourceLocation)
    }
}
