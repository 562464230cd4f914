import Core
import Glibc
import Harness
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

/// An import changes what its file speaks of, and nothing else.
extension ProcessTests {
    private static let owner = DemoCatalogue.home.identity

    /// A dataset with the fields `name`, `area` and `secret`; its code.
    private func places(_ world: World) async throws -> String {
        let code = "noi-\(SystemRandom.uint64())"
        let fields: [Document] = ["name", "area", "secret"].map { name in
            ["name": .string(name), "kind": "string", "sensitivity": "personal"]
        }
        try await world.apply(
            "dataset",
            [
                "code": .string(code), "owner": .string(DemoCatalogue.home.agency), "class": "sharedOnRequest",
                "keySensitivity": "personal", "fields": .array(fields),
            ])
        return code
    }

    private func keys(_ code: String, _ world: World) async throws -> Int {
        let client = try world.client(Self.owner)
        return Int(try await client.count(try await client.dataset(named: code).id).value)
    }

    @Test func aFieldThatTheFileDoesNotNameStays() async throws {
        let world = try await World.ready()
        let code = try await places(world)
        let file = "\(world.folder)/\(code).csv"
        _ = try await world.succeed(["put", code, "1", "name=a", "area=x"], as: Self.owner)
        try Files.write("key,name\n1,b\n2,c\n", to: file)
        _ = try await world.succeed(["import", code, "-f", file], as: Self.owner)
        let kept = try await world.succeed(["get", code, "1", "-o", "json"], as: Self.owner)
        #expect(kept.contains("\"b\"") && kept.contains("\"x\""), "\(kept)")
        _ = try await world.succeed(["import", code, "-f", file, "--whole"], as: Self.owner)
        let cleared = try await world.succeed(["get", code, "1", "-o", "json"], as: Self.owner)
        #expect(cleared.contains("\"b\"") && !cleared.contains("\"x\""), "\(cleared)")
        #expect(try await keys(code, world) == 2)
    }

    @Test func whatAnImportLeavesOutIsSaidInASentence() async throws {
        let world = try await World.ready()
        let code = try await places(world)
        let file = "\(world.folder)/\(code).csv"
        try Files.write("STT,key,name\n1,A,a\n2,B,b\n", to: file)
        let said = try await world.run(["import", code, "-f", file], as: Self.owner).errors
        #expect(said.contains("the file is read as follows: without column STT (--ignore)\n"), "\(said)")
    }

    @Test func aKeyIsJoinedOrFoundByItsTitleAndADryRunShowsIt() async throws {
        let world = try await World.ready()
        let code = try await places(world)
        let file = "\(world.folder)/\(code).csv"
        func run(_ options: String...) async throws -> String {
            try await world.succeed(["import", code, "-f", file] + options, as: Self.owner)
        }
        try Files.write("area,name\n" + (1...7).map { "x,a\($0)\n" }.joined(), to: file)
        let table = try await run("--key-from", "area,name", "--dry-run")
        #expect(table.contains("x~a5") && !table.contains("x~a6") && !table.contains("secret"), "\(table)")
        #expect(try await run("--key-from", "area,name", "--dry-run", "-o", "json").contains("\"key\": \"x~a1\""))
        #expect(try await !run("--key-from", "area,name", "--dry-run", "-o", "csv").contains("sample"))
        _ = try await run("--key-from", "area,name")
        try Files.write("area,name\nx,a1\nx,a2\n", to: file)
        _ = try await run("--key-from", "area,name", "--mirror", "--remove-at-most", "5")
        #expect(try await keys(code, world) == 2)

        try await world.apply("dataset", ["code": .string(code), "keyTitle": "Số hiệu"])
        try Files.write("Số hiệu,name\nx~a1,b\u{1B}[2J\n", to: file)
        let titled = try await run("--dry-run")
        #expect(titled.contains("x~a1") && !titled.utf8.contains(0x1B), "\(titled)")
    }

    /// Who writes every field and sees the records of one area replaces and removes none of another.
    @Test func aRecordThatTheWriterDoesNotSeeIsLeftAlone() async throws {
        let world = try await World.ready(), partner = DemoCatalogue.tax
        let code = try await places(world)
        for (actions, condition) in [(["get", "scan"], "area = 'a'"), (["write"], nil)] as [([Document], String?)] {
            var agreement: [Document.Member] = [
                .init("code", .string("\(code)-\(actions.count)")), .init("dataset", .string(code)),
                .init("consumer", .string(partner.path)), .init("actions", .array(actions)),
                .init("fields", ["name", "area", "secret"]), .init("purpose", "test"),
            ]
            if let condition { agreement.append(.init("where", .string(condition))) }
            try await world.apply("agreement", .object(agreement))
        }
        _ = try await world.succeed(["put", code, "2", "name=b", "area=b", "secret=kept"], as: Self.owner)
        let file = "\(world.folder)/\(code).csv"
        try Files.write("key,name\n2,x\n", to: file)
        let result = try await world.run(["import", code, "-f", file, "-o", "json"], as: partner.identity)
        #expect(result.status == 65 && result.output.contains("\"written\": 0,"), "\(result.output)\(result.errors)")
        #expect(result.errors.contains("name every field"), "\(result.errors)")
        try Files.write("key,name,area,secret\n3,x,a,y\n", to: file)
        let mirror = ["import", code, "-f", file, "--mirror", "--remove-at-most", "9"]
        _ = try await world.run(mirror, as: partner.identity)
        let record = try await world.succeed(["get", code, "2", "-o", "json"], as: Self.owner)
        #expect(record.contains("\"kept\"") && record.contains("\"b\""), "\(record)")

        // The refusal's remedy: empty cells clear the other fields.
        try Files.write("key,name,area,secret\n2,x,,\n", to: file)
        _ = try await world.succeed(["import", code, "-f", file], as: partner.identity)
        let replaced = try await world.succeed(["get", code, "2", "-o", "json"], as: Self.owner)
        #expect(replaced.contains("\"x\"") && !replaced.contains("\"kept\""), "\(replaced)")
    }

    @Test func aDryRunReplacesOnlyAListOfRejects() async throws {
        let world = try await World.ready()
        let code = try await places(world)
        let file = "\(world.folder)/\(code).csv", rejects = file + ".rejects"
        try Files.write("key,name\n1,a\n,b\n", to: file)
        let command = ["import", code, "-f", file, "--dry-run", "--rejects", rejects]
        for (earlier, status) in [("key,name\n", 64), ("", 65), ("line,column,rule,message\r\n", 65)] {
            try Files.write(earlier, to: rejects)
            #expect(try await world.run(command, as: Self.owner).status == status)
            #expect(try (Files.text(rejects) == earlier) == (status == 64))
        }
    }

    /// Half a file is the usual accident: nothing goes without a word, or beside a record that was rejected.
    @Test func aMirrorRemovesWhatItWasToldTo() async throws {
        let world = try await World.ready()
        let code = try await places(world)
        let file = "\(world.folder)/\(code).csv"
        func mirror(_ text: String, _ options: String...) async throws -> CommandResult {
            try Files.write(text, to: file)
            let command = ["import", code, "-f", file, "--mirror", "-o", "json"]
            return try await world.run(command + options, as: Self.owner)
        }
        try Files.write("key,name\n1,a\n2,b\n3,c\n", to: file)
        _ = try await world.succeed(["import", code, "-f", file], as: Self.owner)
        let half = "key,name\n1,a\n2,b\n"
        #expect(try await mirror(half).status == 64)
        #expect(try await mirror(half, "--remove-at-most", "0").status == 65)
        #expect(try await mirror("key,name\n", "--remove-at-most", "9").status == 65)
        #expect(try await mirror(half + ",d\n", "--remove-at-most", "1").status == 65)
        #expect(try await mirror(half, "--dry-run").output.contains("\"3\""))
        #expect(try await keys(code, world) == 3)
        let result = try await mirror(half, "--remove-at-most", "1")
        #expect(result.status == 0 && result.output.contains("\"removed\": 1"), "\(result.output)\(result.errors)")
        #expect(try await keys(code, world) == 2)
    }
}
