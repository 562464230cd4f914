import Core
import DemoData
import Harness
import Testing

@testable import Demo
@testable import kho

/// The catalogue from files, as an administrator keeps them in git.
extension ProcessTests {
    /// Files of one test, whose objects nobody else has.
    @Processes private final class Repository {
        let world: World
        let mark = Hex.encode(SystemRandom.bytes(4))
        var agency: String { "agency-\(mark)" }
        var dataset: String { "dataset-\(mark)" }
        var agreement: String { "agreement-\(mark)" }

        init() async throws { world = try await World.ready() }

        func file(_ name: String, _ text: String) throws -> String {
            let path = "\(world.folder)/\(name)-\(mark).yaml"
            try Files.write(text, to: path)
            return path
        }

        func agencies() throws -> String {
            try file(
                "agencies", "{kind: agency, code: \(agency)}\n---\n{kind: principal, agency: \(agency), code: s}\n")
        }

        /// Owned by the publisher, whose certificate is there.
        func dataset(_ members: String = "", fields: [String]) throws -> String {
            let list = fields.map { "- {name: \($0), kind: string, sensitivity: internal}\n" }.joined()
            let owner = DemoCatalogue.publisher.agency
            return try file(
                "dataset",
                "kind: data\ncode: \(dataset)\nowner: \(owner)\nclass: sharedOnRequest\n\(members)fields:\n\(list)")
        }

        func agreements(fields: String) throws -> String {
            try file(
                "agreements",
                """
                {kind: agreement, code: \(agreement), dataset: \(dataset), consumer: \(agency)/s, actions: [get, scan],
                 fields: [\(fields)], purpose: p, state: approved}

                """)
        }

        func run(_ arguments: String...) async throws -> CommandResult { try await world.run(arguments) }

        func asOwner(_ arguments: String...) async throws -> CommandResult {
            try await world.run(arguments, as: DemoCatalogue.publisher.identity)
        }
    }

    @Test func filesAreComparedBeforeTheyAreApplied() async throws {
        let git = try await Repository()
        // In the order of their names, which is not the one in which they can be applied.
        let files = [try git.agencies(), try git.agreements(fields: "a"), try git.dataset(fields: ["a", "b"])]
        var result = try await git.world.run(["diff", "-f"] + files)
        #expect(result.status == 2 && result.errors.isEmpty, "\(result.errors)")
        #expect(result.output.contains("SHOWS MORE"), "\(result.output)")
        result = try await git.world.run(["apply", "--dry-run", "-o", "json", "-f"] + files)
        #expect(
            result.status == 0 && result.output.contains("\"planned\": \"created\""), "\(result.output)\(result.errors)"
        )
        #expect(try await git.run("dataset", "show", git.dataset).status == 1)

        result = try await git.world.run(["apply", "-f"] + files)
        #expect(result.status == 0, "\(result.errors)")
        result = try await git.world.run(["diff", "-f"] + files)
        #expect(
            result.status == 0 && result.output.isEmpty && result.errors.isEmpty, "\(result.output)\(result.errors)")

        // What was done by hand stays, and is named.
        #expect(try await git.run("agreement", "suspend", git.agreement).status == 0)
        result = try await git.world.run(["diff", "-f"] + files)
        #expect(result.status == 2 && result.output.contains("= state suspended"), "\(result.output)")
        result = try await git.world.run(["apply", "-f"] + files)
        #expect(result.status == 0 && result.output.contains("4 objects unchanged"), "\(result.output)")
        #expect(result.errors.contains("kho agreement approve \(git.agreement)"), "\(result.errors)")
    }

    @Test func aFieldGoesByNameAlone() async throws {
        let git = try await Repository()
        #expect(try await git.run("apply", "-f", git.dataset(fields: ["a", "b"])).status == 0)
        #expect(try await git.asOwner("put", git.dataset, "k", "a=1", "b=2").status == 0)
        // Half a file is worth nothing: the new agency is not made either.
        var result = try await git.run("apply", "-f", git.agencies(), git.dataset(fields: ["a"]))
        #expect(
            result.status == 65 && result.errors.contains("yaml:1: dataset \(git.dataset): fields: "),
            "\(result.errors)")
        #expect(result.errors.contains("nothing was applied"), "\(result.errors)")
        #expect(try await git.run("agency", "show", git.agency).status == 1)

        let file = try git.dataset("removed: [b]\n", fields: ["a"])
        result = try await git.run("apply", "-f", git.agencies(), file)
        #expect(result.status == 64 && result.errors.contains("values of the field b are deleted"), "\(result.errors)")
        #expect(try await git.run("agency", "show", git.agency).status == 1)
        for command in [["diff"], ["apply", "--dry-run"], ["apply", "--yes"]] {
            result = try await git.world.run(command + ["-f", file])
            #expect(result.status == (command == ["diff"] ? 2 : 0), "\(result.errors)")
            #expect(result.output.contains("- field b"), "\(result.output)")
            #expect(result.output.contains("LOSES DATA  1 record has a value"), "\(result.output)")
        }
        #expect(try await git.run("diff", "-f", file).status == 0)
    }

    @Test func objectsAreSwitchedOffAndDeleted() async throws {
        let git = try await Repository()
        let files = [try git.agencies(), try git.dataset(fields: ["a"]), try git.agreements(fields: "a")]
        #expect(try await git.world.run(["apply", "-f"] + files).status == 0)
        let principal = "\(git.agency)/s"
        #expect(try await git.run("principal", "deactivate", principal).status == 0)
        #expect(try await git.run("principal", "show", principal, "-o", "json").output.contains("\"active\": false"))
        #expect(try await git.run("principal", "activate", principal).status == 0)
        #expect(try await git.run("principal", "show", principal, "-o", "json").output.contains("\"active\": true"))

        // Nothing goes that is needed, or unasked.
        #expect(try await git.run("agreement", "delete", git.agreement).status == 1)
        var result = try await git.run("agency", "delete", git.agency, "--yes")
        #expect(result.status == 1 && result.errors.contains("agency \(git.agency): "), "\(result.errors)")
        result = try await git.run("agreement", "delete", git.agreement, "--yes")
        #expect(result.status == 1 && result.errors.contains("kho agreement revoke"), "\(result.errors)")
        #expect(try await git.run("agreement", "revoke", git.agreement, "--dry-run").status == 0)
        #expect(try await git.world.run(["diff", "-f"] + files).status == 0)
        #expect(try await git.run("agreement", "revoke", git.agreement).status == 0)
        result = try await git.run("agreement", "approve", git.agreement)
        let dryRun = try await git.run("agreement", "approve", git.agreement, "--dry-run")
        #expect(result.status == 65 && dryRun.status == 65 && dryRun.errors == result.errors, "\(dryRun.errors)")
        #expect(try await git.run("agreement", "delete", git.agreement, "--dry-run").status == 0)
        #expect(try await git.run("agreement", "delete", git.agreement).status == 64)
        for (kind, code) in [("agreement", git.agreement), ("principal", principal), ("agency", git.agency)] {
            result = try await git.run(kind, "delete", code, "--yes")
            #expect(result.status == 0 && result.output.contains("deleted"), "\(result.errors)")
        }

        // The files are still there, and give nothing back.
        result = try await git.world.run(["apply", "-f"] + files)
        #expect(result.status == 0 && result.errors.contains("kho principal activate \(principal)"), "\(result.errors)")
        #expect(!result.output.contains("SHOWS MORE"), "\(result.output)")
        result = try await git.run("agreement", "show", git.agreement, "-o", "json")
        #expect(result.output.contains("\"state\": \"revoked\"") && result.output.contains("\"inForce\": false"))
        result = try await git.run("diff", "--all", "-f", files[0], files[1])
        let lines = result.output.split(separator: "\n").filter { $0.contains("no file names it") }
        #expect(result.status == 2 && lines.filter { $0.contains(git.mark) }.count == 1, "\(result.output)")
    }

    /// More than a batch holds.
    @Test func aDatasetIsEmptiedByItsOwnerAndDeleted() async throws {
        let git = try await Repository()
        #expect(try await git.run("apply", "-f", git.dataset(fields: ["a"])).status == 0)
        let records = "\(git.world.folder)/records-\(git.mark).csv"
        try Files.write("key,a\n" + (1...2_500).map { "\($0),x\n" }.joined(), to: records)
        #expect(try await git.asOwner("import", git.dataset, "-f", records).status == 0)
        for flag in ["--dry-run", "--yes"] {
            let result = try await git.run("dataset", "delete", git.dataset, flag)
            #expect(result.status == 1 && result.errors.contains("it has 2500 records"), "\(result.errors)")
        }

        #expect(try await git.asOwner("delete", git.dataset, "--all").status == 64)
        for (flag, count) in [("--dry-run", 2_500), ("--yes", 2_500), ("--yes", 0)] {
            let result = try await git.asOwner("delete", git.dataset, "--all", flag, "-o", "json")
            #expect(
                result.status == 0 && result.output.contains("\"records\": \(count)"),
                "\(result.output)\(result.errors)")
        }
        let result = try await git.run("dataset", "delete", git.dataset, "--yes")
        #expect(result.status == 0, "\(result.errors)")
        #expect(try await git.run("dataset", "show", git.dataset).status == 1)
    }
}
