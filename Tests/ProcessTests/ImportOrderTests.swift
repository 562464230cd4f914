import Core
import Glibc
import Harness
import JSON
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

/// Files that are right are imported, wherever they lie and whatever the order of their lines.
extension ProcessTests {
    /// A code list of units that name their parent unit in the same list; its code.
    private func units(_ world: World) async throws -> String {
        let code = "don-vi-\(SystemRandom.uint64())"
        func list(_ parent: Document) -> Document {
            [
                "code": .string(code), "name": "Đơn vị", "owner": .string(DemoCatalogue.home.agency), "class": "open",
                "kind": "codeList", "key": "code",
                "fields": [["name": "name", "kind": "string", "sensitivity": "public"], parent],
            ]
        }
        try await world.apply("dataset", list(["name": "parent", "kind": "string", "sensitivity": "public"]))
        try await world.apply(
            "dataset",
            list(["name": "parent", "kind": "string", "sensitivity": "public", "codeList": .string(code)]))
        return code
    }

    @Test(arguments: [
        // The province first, its communes first, a chain against the file's order; and two that name each other.
        (["24,Tỉnh,", "1,Xã,24", "2,Xã,24", "3,Thôn,2", "4,Thôn,1"], [Int]()),
        (["4,Thôn,1", "3,Thôn,2", "2,Xã,24", "1,Xã,24", "24,Tỉnh,"], []),
        (["6,Thôn,5", "5,Thôn,4", "4,Thôn,3", "3,Thôn,2", "2,Xã,1", "1,Tỉnh,"], []),
        // By the names of other rows, of which one stands for two codes.
        (["4,Thôn,xã nam", "3,Xã Nam,Tỉnh", "1,Tỉnh,", "5,Thôn,Tỉnh", "6,Xóm,Thôn"], [6]),
        (
            ["1,Tỉnh,", "2,Xã,9", "3,Xã,1", "many,cells,here,1", "4,Thôn,2", "5,Xã,6", "6,Xã,5", "7,Xã,1"],
            [3, 5, 6, 7, 8]
        ),
    ])
    func aListOfItsOwnCodesIsTakenInAnyOrder(_ lines: [String], _ refused: [Int]) async throws {
        let world = try await World.ready()
        let code = try await units(world)
        let file = "\(world.folder)/\(code).csv", rejects = file + ".rejects"
        try Files.write((["code,name,parent"] + lines).map { $0 + "\n" }.joined(), to: file)
        let result = try await world.run(
            ["import", code, "-f", file, "--rejects", rejects, "--batch", "2", "--concurrency", "2", "-o", "json"],
            as: DemoCatalogue.home.identity)
        #expect(result.status == (refused.isEmpty ? 0 : 65), "\(result.errors)")
        #expect(result.output.contains("\"written\": \(lines.count - refused.count),"), "\(result.output)")
        let named =
            refused.isEmpty
            ? []
            : try Files.text(rejects).split(separator: "\r\n").dropFirst().compactMap { Int($0.prefix { $0 != "," }) }
        #expect(named == refused)
    }

    @Test func aNameOfAnotherRowIsNeverGuessed() async throws {
        let world = try await World.ready()
        let code = try await units(world)
        func counts(_ lines: String, _ options: String...) async throws -> [Int64?] {
            let file = "\(world.folder)/\(code).csv"
            try Files.write("code,name,parent\n" + lines, to: file)
            let result = try await world.run(
                ["import", code, "-f", file, "-o", "json"] + options, as: DemoCatalogue.home.identity)
            var reader = JSONReader(Array(result.output.utf8), file: "")
            let summary = try reader.whole()
            return [summary[options.isEmpty ? "written" : "new"]?.int, summary["rejected"]?.int]
        }
        #expect(try await counts("2,Xã,Tỉnh\n1,Tỉnh,\n", "--diff") == [2, 0])
        // The rejected row has the same name as the first.
        #expect(try await counts("1,Tân Yên,\n2,Tân Yên,,more\n3,Thôn,Tân Yên\n4,Xóm,\n") == [2, 2])
        // A stored code and a new one have it.
        #expect(try await counts("5,Xóm,\n6,Ấp,Xóm\n") == [1, 1])
    }

    /// More rows than wait for a last try.
    @Test func aLongListOfItsOwnCodesIsTakenAgainstItsOrder() async throws {
        let world = try await World.ready()
        let code = try await units(world)
        let file = "\(world.folder)/\(code).csv"
        let lines = (2...6_000).reversed().map { "\($0),Xã,\($0 / 20 + 1)\n" }
        try Files.write("code,name,parent\n" + lines.joined() + "1,Tỉnh,\n", to: file)
        let result = try await world.run(
            ["import", code, "-f", file, "-o", "json"], as: DemoCatalogue.home.identity, seconds: 60)
        #expect(result.status == 0 && result.output.contains("\"written\": 6000,"), "\(result.errors)")
        let client = try world.client(DemoCatalogue.home.identity)
        #expect(try await client.count(try await client.dataset(named: code).id).value == 6_000)
    }

    @Test(.enabled(if: Mounting.isPossible, "no right to mount, so there is no file system that cannot be written"))
    func aFileOnAReadOnlyDiskIsImported() async throws {
        let world = try await World.ready()
        let code = try await units(world)
        let share = world.folder + "/share"
        try Files.makeFolder(share)
        try #require(world.mountMemory(at: share, "size=1m"), "errno \(errno)")
        defer { umount(share) }
        try Files.write("code,name,parent\n1,Tỉnh,\n", to: share + "/units.csv")
        try #require(mount("tmpfs", share, "tmpfs", UInt(MS_REMOUNT | MS_RDONLY), "size=1m") == 0, "errno \(errno)")
        let result = try await world.run(["import", code, "-f", share + "/units.csv"], as: DemoCatalogue.home.identity)
        #expect(result.status == 0, "\(result.errors)")
    }
}
