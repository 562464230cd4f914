import Core
import Glibc
import Harness
import JSON
import TestSupport
import Testing

@testable import Demo
@testable import kho

/// `kho report quality` and `kho dataset check`, on datasets of their own in the common cluster.
extension ProcessTests {
    private static let qualityCatalogue = """
        kind: codeList
        code: q-xa
        owner: OWNER
        class: sharedOnRequest
        fields: [{name: zone, kind: string, sensitivity: internal}]
        ---
        kind: dataset
        code: q-ho
        name: =1+2 <b>Hộ</b>
        owner: OWNER
        class: sharedOnRequest
        fields:
          - {name: name, kind: string, required: true, sensitivity: personal}
          - {name: commune, kind: string, codeList: q-xa, sensitivity: internal}
          - {name: phone, kind: string, sensitivity: personal}
        ---
        kind: agreement
        code: q-ho-partner
        dataset: q-ho
        consumer: PARTNER
        actions: [get, scan]
        fields: [commune]
        purpose: test
        ---
        kind: agreement
        code: q-xa-partner
        dataset: q-xa
        consumer: PARTNER
        actions: [get, scan]
        fields: [zone]
        where: zone = 'CANARY-0'
        purpose: test
        """

    @Test func qualityIsCountedForAdministratorsAndListedForTheOwner() async throws {
        let world = try await World.ready(), (owner, partner) = (DemoCatalogue.home, DemoCatalogue.tax)
        func path(_ name: String) -> String { "\(world.folder)/quality-\(name)" }
        func json(_ text: String) throws -> Document { try JSONReader.document(Array(text.utf8), file: "output") }
        let catalogue = Self.qualityCatalogue.replacing("OWNER", with: owner.agency)
        try Files.write(catalogue.replacing("PARTNER", with: partner.path), to: path("catalogue.yaml"))
        _ = try await world.succeed(["apply", "-f", path("catalogue.yaml")])
        let houses = 0..<60
        let files = [
            ("q-xa", "key,zone\n" + (0..<4).map { "CANARY-X\($0),CANARY-\($0)\n" }.joined()),
            ("q-ho", "key,name,commune,phone\n" + houses.map(Self.house).joined()),
        ]
        for (dataset, text) in files {
            try Files.write(text, to: path("\(dataset).csv"))
            _ = try await world.succeed(["import", dataset, "-f", path("\(dataset).csv")], as: owner.identity)
        }
        _ = try await world.succeed(["dataset", "check", "q-ho"], as: owner.identity)
        _ = try await world.succeed(["delete", "q-xa", "CANARY-X3", "--yes"], as: owner.identity)
        let lost = houses.filter { $0 % 5 != 0 && $0 % 4 == 3 }

        let data = try await world.succeed(["report", "quality", "q-ho", "-o", "json", "-f", path("report.html")])
        let quality = try #require(try json(data)["datasets"]?.array?.first)
        let fields = quality["fields"]?.array ?? []
        #expect(
            quality["records"] == 60 && quality["years"]?.array?.compactMap { $0["records"]?.int }.reduce(0, +) == 60)
        #expect(fields.map { $0["empty"]?.int } == [0, 12, 40])
        #expect(fields.map { $0["notInList"]?.int } == [nil, Int64(lost.count), nil])
        #expect(quality["lacks"]?.array?.contains("contact") == true)

        // Canaries in all values and keys are in no form of the report.
        let all = ["report", "quality", "--agency", owner.agency, "q-ho", "q-xa", "--language", "vi"]
        _ = try await world.succeed(all + ["-f", path("report.xlsx")])
        let parts = try WorkbookReader(try FileAccess.bytes(path("report.xlsx"))).parts.values
        let forms = [
            data, try Files.text(path("report.html")), try await world.succeed(all),
            try await world.succeed(all + ["-o", "csv"]), String(decoding: parts.joined(), as: UTF8.self),
        ]
        for form in forms { #expect(form.contains("q-ho") && !form.contains("CANARY"), "\(form.prefix(500))") }
        #expect(forms[1].contains("=1+2 &lt;b&gt;Hộ&lt;/b&gt;") && forms[2].contains("Báo cáo chất lượng dữ liệu"))
        #expect(try await world.run(["report", "quality", "q-ho"], as: owner.identity).status == 77)
        #expect(try await world.run(["dataset", "check", "q-ho"]).errors.contains("only a consumer's certificate"))

        // The owner gets keys and no values, in a private file.
        let check = ["dataset", "check", "q-ho", "-o", "json"]
        let listed = try await world.run(check + ["--empty", "commune", "-f", path("faults.xlsx")], as: owner.identity)
        let faults = try json(listed.output)["faults"]?.array ?? []
        func keys(_ fault: Document) -> [String] {
            faults.filter { $0["fault"] == fault }.compactMap { $0["key"]?.string }
        }
        #expect(listed.status == 2 && !listed.output.contains(/CANARY-[XN]/), "\(listed.errors)")
        #expect(keys("notInList") == lost.map { "CANARY-K\($0)" }.sorted() && keys("empty").count == 12)
        var status = stat()
        #expect(stat(path("faults.xlsx"), &status) == 0 && status.st_mode & 0o777 == 0o600)

        // A code is not called missing because the caller may not read it.
        let partial = try await world.run(check + ["--empty", "commune"], as: partner.identity)
        let seen = try json(partial.output)
        #expect(seen["count"] == 12 && seen["unchecked"] == ["commune"] && seen["seesAll"] == false)
        #expect(partial.errors.contains("The codes of these fields were not checked: commune."))
        #expect(seen["warnings"]?.array?.count == 2 && forms[1].contains("Only the chosen datasets"))
        // A list of which it sees nothing is not even named to it.
        _ = try await world.succeed(["agreement", "revoke", "q-xa-partner"])
        let blind: CommandResult = try await world.run(check + ["--empty", "commune"], as: partner.identity)
        #expect(try json(blind.output)["unchecked"] == [] && blind.errors.contains("Codes are checked only where"))

        // Mistakes leave an earlier file as it is.
        try Files.write("-----BEGIN CERTIFICATE-----\n", to: path("certificate.html"))
        for (words, said) in [
            (["q-ho", "-f", path("certificate.html")], "is not overwritten"),
            (["-f", path("a.pdf")], ".xlsx or .html"),
            (["q-hoo", "-f", path("report.html")], #"did you mean "q-ho""#), (["--agency", "nobody"], "no agency"),
            (["q-ho", "--agency", partner.agency], "does not belong"),
        ] {
            let refused = try await world.run(["report", "quality"] + words)
            #expect(refused.status != 0 && refused.errors.contains(said), "\(refused.errors)")
        }
        #expect(try Files.text(path("report.html")) == forms[1] && FileAccess.isMissing(path("report.html.kho-part")))
    }

    private static func house(_ number: Int) -> String {
        let commune = number % 5 == 0 ? "" : "CANARY-X\(number % 4)"
        return "CANARY-K\(number),CANARY-N,\(commune),\(number % 3 == 0 ? "CANARY-P" : "")\n"
    }
}
