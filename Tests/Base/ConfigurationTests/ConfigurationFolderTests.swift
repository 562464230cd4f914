import Core
import Glibc
import Testing

@testable import Configuration

@Suite struct ConfigurationFolderTests {
    /// A folder with these files, gone at the end; and its path from the working directory.
    func withFiles(_ files: [String], _ body: (_ folder: String, _ relative: String) throws -> Void) throws {
        var template = Array("/tmp/kho-paths-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        let folder = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        defer { FileAccess.removeTree(folder) }
        for file in files {
            try FileAccess.makeFolders(folder + "/" + file.split(separator: "/").dropLast().joined(separator: "/"))
            try FileAccess.create(folder + "/" + file, [], mode: 0o600)
        }
        let working = try #require(getcwd(nil, 0))
        defer { free(working) }
        let ups = String(cString: working).split(separator: "/").map { _ in ".." }
        try body(folder, (ups + [String(folder.dropFirst())]).joined(separator: "/"))
    }

    @Test func aPathBeginsAtTheFile() throws {
        try withFiles(["etc/khod.toml", "etc/data/identity"]) { folder, relative in
            for file in [folder + "/etc/khod.toml", relative + "/etc/khod.toml"] {
                var paths = ConfigurationFolder(of: file)
                let start = file.dropLast(9)
                #expect(paths.path("data", of: "data") == start + "data")
                #expect(paths.path("../none", of: "data") == start + "../none")
                #expect(paths.path("/data", of: "data") == "/data")
                #expect(paths.warnings.isEmpty)
            }
        }
    }

    /// The first release looked there.
    @Test func whatIsInTheWorkingDirectoryAloneIsTakenWithAWarning() throws {
        // So deep that the path, which climbs to the root, leads nowhere from there.
        let deep = "1/2/3/4/5/6/7/8/9/10"
        try withFiles([deep + "/khod.toml", "old/data/identity"]) { folder, relative in
            var paths = ConfigurationFolder(of: "\(folder)/\(deep)/khod.toml")
            #expect(paths.path(relative + "/old/data", of: "data") == relative + "/old/data")
            #expect(paths.path(relative + "/old/none", of: "data") == "\(folder)/\(deep)/\(relative)/old/none")
            #expect(paths.warnings.count == 1)
            #expect(
                paths.warnings.first?.hasPrefix("\(folder)/\(deep)/khod.toml: data was found in the working directory")
                    == true)
        }
    }

    @Test func whatIsNoFileHasNoFolder() {
        var paths = ConfigurationFolder(of: "/dev/null")
        #expect(paths.path("data", of: "data") == "data" && paths.warnings.isEmpty)
    }

    /// Below a folder that may not be entered nobody can tell.
    @Test func missingIsNotTheOppositeOfThere() throws {
        try withFiles(["a/f"]) { folder, _ in
            #expect(!FileAccess.isMissing(folder + "/a/f") && FileAccess.obstacle(toReading: folder + "/a/f") == nil)
            #expect(FileAccess.isMissing(folder + "/a/g") && FileAccess.isMissing(folder + "/a/f/g"))
            #expect(FileAccess.obstacle(toReading: folder + "/a/g")?.code == ENOENT)
        }
    }
}
