import Core
import Harness
import JSON
import Records
import Testing

extension ProcessTests {
    @Test func aCounterAsksAndTheOwnerSeesWhoHasRead() async throws {
        let office = try await Province()
        defer { office.end() }
        try await office.register(communes: 2, households: 4)
        try office.apply(
            """
            - {kind: principal, agency: thue, code: quay}
            - {kind: agreement, code: hoi, dataset: ho, consumer: thue/quay, actions: [match], fields: [ten, sinh],
               where: "xa = 'X000'", purpose: Xác minh, recordsADay: 100}
            - {kind: agreement, code: xem, dataset: ho, consumer: thue/quay, actions: [get], fields: [xa], purpose: Thuế}
            """)
        func ask(_ key: String, _ name: String, at node: String) throws -> CommandResult {
            try office.kho(
                "match", "ho", key, "ten=\(name)", "sinh=1990-04-30", "--end-user", "Lan", as: "quay", at: node)
        }
        #expect(try ask("H0", " lê thị  HÒA", at: "n2").output == "yes\n")
        #expect(try ask("H1", "Lê Thị Hoà", at: "n2").output == "no\n", "another commune's")
        for node in ["n2", "n3", "n2", "n3", "n2"] { #expect(try ask("H0", "Lê Thị Hoa", at: node).output == "no\n") }
        #expect(office.cluster.stop("n3") == 0)

        // The steward is told that a node's reads are missing, and gets the others.
        let partial = try office.kho("report", "readers", "-o", "json", as: "chu", at: "n2")
        #expect(partial.status == 2 && partial.output.contains("thue/quay"), "\(partial.errors)")
        try office.cluster.start("n3")
        try await wait(for: "the stop to outlast a restart", seconds: 40) {
            try ask("H0", "Lê Thị Hoà", at: "n3").errors.contains("KHO-4004")
        }

        for (node, key) in [("n2", "H2"), ("n3", "H2"), ("n3", "H3")] {
            let read = try office.kho("get", "ho", key, "--purpose", "Tò mò", as: "quay", at: node)
            #expect(read.status == 0, "\(read.errors)")
        }
        let report = try await office.succeed(["report", "readers", "-o", "json"], as: "chu")
        let rows = try JSONReader.document(Array(report.utf8), file: "kho")["details"]?.array ?? []
        let sums = rows.filter { $0["system"] == "thue/quay" }.map { row in
            ["officer", "purpose", "persons", "questions"].map { row[$0] ?? .null }
        }
        #expect(sums == [["Lan", .null, 0, 7], [.null, "Tò mò", 3, 0]])

        let search = ["disclosure", "search", "--dataset", "ho", "--key", "H2", "-o", "json"]
        let lines = try JSONReader.document(Array(try await office.succeed(search, as: "chu").utf8), file: "kho")
        #expect(lines["lines"]?.array?.filter { $0["stated"] == true }.map { $0["node"] } == ["n2", "n3"])
        let looks = try await office.succeed(search)
        #expect(looks.contains(#""event":"searched""#) && looks.contains("consumer/so/chu"), "\(looks)")
        let table = try await office.succeed(["disclosure", "search", "--dataset", "ho", "--key", "H0"], as: "chu")
        #expect(table.contains(": yes") && table.contains(": no"), "\(table)")
        #expect(try office.kho("report", "readers", "--dataset", "hoo").errors.contains("no such dataset"))
        // Neither the steward of another agency nor a system of the owner may look.
        for caller in ["xa", "nap"] {
            #expect(try office.kho(search, as: caller).status == 77)
        }
        let foreign = try await office.succeed(["report", "readers", "-o", "json"], as: "xa")
        #expect(!foreign.contains("quay") && !foreign.contains("Lan"))
    }

    @Test func communesAreMergedByOneFile() async throws {
        let office = try await Province()
        defer { office.end() }
        try await office.register(communes: 313, households: 939)
        let before = try office.kho("get", "ho", "H99", "-o", "json", as: "nap").output
        let copy = ["watch", "ho", "--position", office.folder + "/position"]
        #expect(try office.kho("count", "ho", "-o", "csv", as: "xa").output.contains("3"))
        #expect(try office.kho(copy, as: "xa").status == 0)

        // Each of the first 99 codes stays, and takes over every 99th.
        let merged = try office.list(communes: 99)
        let mirror = ["import", "xa", "-f", merged, "--mirror", "--remove-at-most", "214"]
        let refused = try office.kho(mirror, as: "nap")
        #expect(refused.status != 0 && refused.errors.contains("ho: X099") && refused.errors.contains("successors"))
        let pairs = (0..<313).map { "\(Province.code($0)): \(Province.code($0 % 99))" }.joined(separator: ", ")
        let file = try office.file("merger.yaml", "{kind: codeList, code: xa, successors: {\(pairs)}}")
        let unasked = try office.kho("apply", "-f", file)
        #expect(unasked.status != 0 && (unasked.output + unasked.errors).contains("cua-xa"), "\(unasked.errors)")
        #expect(try office.kho("apply", "--yes", "-f", file).status == 0)
        let loaded = try office.kho(mirror, as: "nap")
        #expect(loaded.status == 0, "\(loaded.errors)")

        // A typing error, and a second merger without the pairs of the first, would each hide households.
        for (pairs, code) in [(pairs.replacing("X005: X005", with: "X005: X55"), "X005, X104"), ("X001: X002", "X099")]
        {
            let wrong = try office.file("wrong.yaml", "{kind: codeList, code: xa, successors: {\(pairs)}}")
            let result = try office.kho("apply", "--yes", "-f", wrong)
            #expect(result.status != 0 && result.errors.contains("none of the list: \(code)"), "\(result.errors)")
        }

        let groups = try JSONReader.document(
            Array(try office.kho("count", "ho", "--by", "xa", "-o", "json", as: "nap").output.utf8), file: "kho")
        #expect(groups["groups"]?.array?.map { $0["records"] } == (0..<99).map { $0 < 16 ? 12 : 9 })
        let own = (0..<939).filter { $0 % 313 % 99 == 0 }.map { "H\($0)" }
        let scanned = try office.kho("scan", "ho", "-o", "csv", as: "xa").output
        #expect(
            Set(scanned.split(whereSeparator: \.isNewline).dropFirst().map { String($0.prefix { $0 != "," }) })
                == Set(own))
        let copied = try office.kho(copy, as: "xa").output
        #expect(own.allSatisfy(copied.contains), "\(copied)")
        let plan = try office.kho("index", "explain", "ho", "--as", "xa-0/cua").output
        #expect(plan.contains(#/\nxa +yes +4 /#), "one range for each of four codes: \(plan)")

        let nightly = try office.kho("import", "ho", "-f", office.folder + "/ho.csv", "--mirror", as: "nap")
        #expect(nightly.status == 0, "\(nightly.errors)")
        #expect(try office.kho("get", "ho", "H99", "-o", "json", as: "nap").output.contains(#""X099""#))
        let modified = try [before, office.kho("get", "ho", "H99", "-o", "json", as: "nap").output].map { text in
            text.split(whereSeparator: \.isNewline).first { $0.contains("modifiedAt") }
        }
        #expect(modified[0] != nil && modified[0] == modified[1])
        #expect(try office.kho("update", "ho", "H0", "xa=X099", as: "nap").status == 65, "a new value must be current")
    }
}

/// One storage node and the query nodes n2 and n3. `chu` is the steward of the register's owner and `nap` its loader.
/// `xa` is the steward of the first commune, and `quay` a counter of the tax office.
@Processes private final class Province: OwnCluster {
    init() async throws {
        try super.init(name: "questions")
        try makeNodes(storage: 1, query: 2, configuration: "\n[consensus]\ntick_milliseconds = 20\n")
        for node in cluster.nodes { try cluster.start(node.name) }
        try await succeed(["init", "--nodes", address("n1"), "--query", address("n2") + "," + address("n3")])
        for (agency, system, name) in [
            ("so", "chu", "chu"), ("so", "nap", "nap"), ("thue", "quay", "quay"), ("xa-0", "cua", "xa"),
        ] {
            try cluster.makeConsumer(agency: agency, system: system, name: name)
        }
    }

    static func code(_ commune: Int) -> String { "X" + String(String(1_000 + commune).dropFirst()) }

    func kho(_ words: String..., as identity: String = "admin", at node: String? = nil) throws -> CommandResult {
        try kho(words, as: identity, at: node)
    }

    func kho(_ words: [String], as identity: String = "admin", at node: String? = nil) throws -> CommandResult {
        var environment = cluster.environment(as: identity)
        if let node { environment["KHO_ENDPOINTS"] = cluster.node(node)?.clientAddress }
        return try ChildProcess.run(cluster.kho, words, environment: environment)
    }

    func file(_ name: String, _ text: String) throws -> String {
        try Files.write(text + "\n", to: folder + "/" + name)
        return folder + "/" + name
    }

    func apply(_ text: String) throws {
        let result = try kho("apply", "--yes", "-f", file("catalogue.yaml", text))
        try #require(result.status == 0, "\(result.errors)")
    }

    func list(communes: Int) throws -> String {
        try file("xa.csv", (["ma,ten"] + (0..<communes).map { "\(Self.code($0)),Xã \($0)" }).joined(separator: "\n"))
    }

    func register(communes: Int, households: Int) async throws {
        try apply(
            """
            - {kind: agency, code: so}
            - {kind: agency, code: thue}
            - {kind: agency, code: xa-0}
            - {kind: principal, agency: so, code: chu, steward: true}
            - {kind: principal, agency: so, code: nap}
            - {kind: principal, agency: xa-0, code: cua, steward: true, attributes: {xa: X000}}
            - {kind: codeList, code: xa, owner: so, class: open, key: ma, fields: [{name: ten, kind: string, sensitivity: public}]}
            - {kind: data, code: ho, owner: so, class: sharedOnRequest, key: so, keySensitivity: personal, person: so,
               changes: true, indexes: [{fields: [xa]}], fields: [{name: ten, kind: string, sensitivity: personal},
               {name: sinh, kind: date, sensitivity: personal}, {name: xa, kind: string, sensitivity: internal, codeList: xa}]}
            - {kind: agreement, code: cua-xa, dataset: ho, consumer: xa-0/cua, actions: [get, scan, count, watch],
               fields: "*", where: "xa = $principal.xa", purpose: Quản lý}
            """)
        try await succeed(["import", "xa", "-f", list(communes: communes)], as: "nap")
        let rows = (0..<households).map { "H\($0),Lê Thị Hoà,1990-04-30,\(Self.code($0 % communes))" }
        try await succeed(
            ["import", "ho", "-f", file("ho.csv", (["so,ten,sinh,xa"] + rows).joined(separator: "\n"))], as: "nap")
    }
}
