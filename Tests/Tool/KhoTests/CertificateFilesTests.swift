import Console
import Core
import Foundation
import Testing

@testable import Authority
@testable import kho

/// `kho cert` destroys no file that it was not asked to replace, and one that fails changes none.
@Suite struct CertificateFilesTests {
    private let tool = CertificateTests()

    /// An authority and the nodes n1 and n2.
    private func withCertificates(_ body: (CertificateFolder) async throws -> Void) async throws {
        try await tool.withFolder { folder in
            try await tool.kho("cert", "ca", "--cluster", "c", "--dir", folder.path)
            for name in ["n1", "n2"] {
                try await tool.kho("cert", "node", "--name", name, "--host", "h", "--dir", folder.path)
            }
            try await body(folder)
        }
    }

    /// Every regular file, by its name.
    private func files(_ folder: CertificateFolder) throws -> [String: [UInt8]] {
        try FileManager.default.contentsOfDirectory(atPath: folder.path).reduce(into: [:]) {
            $0[$1] = try? FileAccess.bytes(folder.path + "/" + $1)
        }
    }

    /// A directory in the place of its part keeps the last file of each command from being written.
    @Test func aFileThatCannotBeWrittenLeavesAllAsTheyWere() async throws {
        try await withCertificates { folder in
            let before = try files(folder), dir = folder.path
            let blocked = ["n2.crt", "n3.crt", "ca.key"].map { FileReplacement.part(of: dir + "/" + $0) }
            for path in blocked { try FileAccess.makeFolders(path) }
            let commands: [() async throws -> Void] = [
                { try await tool.kho("cert", "node", "--name", "n3", "--host", "h", "--dir", dir) },
                { try await tool.kho("cert", "node", "--name", "n2", "--host", "h", "--force", "--dir", dir) },
                { try await tool.kho("cert", "renew", "n1", "n2", "--dir", dir) },
                { try await tool.kho("cert", "ca", "--cluster", "c", "--force", "--dir", dir) },
                { try await tool.kho("cert", "ca", "--next", "--dir", dir) },
            ]
            for command in commands {
                await #expect(throws: CommandError.self) { try await command() }
                #expect(try files(folder) == before)
            }
            for path in blocked { FileAccess.removeTree(path) }
            for command in commands { try await command() }
        }
    }

    @Test func ofCommandsAtTheSameTimeOneMakesTheNextAuthority() async throws {
        try await withCertificates { folder in
            let dir = folder.path
            let made = await withTaskGroup(of: Bool.self) { group in
                for _ in 0..<4 {
                    group.addTask { (try? await CertificateTests().kho("cert", "ca", "--next", "--dir", dir)) != nil }
                }
                return await group.reduce(0) { $0 + ($1 ? 1 : 0) }
            }
            #expect(made == 1)
            let authority = try folder.authority()
            #expect(!authority.isSuperseded)
        }
    }

    @Test func aRenameThatFailsUndoesTheOneBefore() async throws {
        try await withCertificates { folder in
            FileAccess.removeTree(folder.certificate("n1"))
            for name in ["n1", "n3"] { try FileAccess.makeFolders(folder.certificate(name)) }
            let before = try files(folder)
            for name in ["n1", "n3"] {
                await #expect(throws: CommandError.self) {
                    try await tool.kho("cert", "node", "--name", name, "--host", "h", "--force", "--dir", folder.path)
                }
            }
            #expect(try files(folder) == before)
        }
    }

    @Test func keysThatCannotBeMadeAgainAreKept() async throws {
        try await withCertificates { folder in
            try FileAccess.replace(folder.key("n1"), try FileAccess.bytes(folder.key("n2")))
            for name in ["ca.key.old", "ca.crt.new"] {
                try FileAccess.create(folder.path + "/" + name, [1], mode: 0o600)
            }
            let before = try files(folder)
            try await tool.kho("cert", "ca", "--next", "--dir", folder.path)
            try await tool.kho("cert", "renew", "--dir", folder.path)
            let after = try files(folder)
            #expect(Set(after.keys).subtracting(before.keys) == ["ca.key.old-2", "n1.key.old"])
            #expect(after["ca.key.old-2"] == before["ca.key"] && after["n1.key.old"] == before["n1.key"])
            #expect(after["ca.key.old"] == [1] && after["ca.crt.new"] == [1])
            let attributes = try FileManager.default.attributesOfItem(atPath: folder.path + "/ca.key.old-2")
            #expect(attributes[.posixPermissions] as? Int == 0o600)
        }
    }

    @Test func theNextAuthorityIsRefusedTwiceAndWithAnotherKey() async throws {
        try await withCertificates { folder in
            let old = try FileAccess.bytes(folder.certificate("ca"))
            try await tool.kho("cert", "ca", "--next", "--dir", folder.path)
            let starts = try folder.authorities().map(\.notBefore)
            #expect(starts[0] > starts[1])
            for text in [try FileAccess.bytes(folder.certificate("ca")), old] {
                try FileAccess.replace(folder.certificate("ca"), text)
                let before = try files(folder)
                await #expect(throws: CommandError.self) {
                    try await tool.kho("cert", "ca", "--next", "--dir", folder.path)
                }
                #expect(try files(folder) == before)
            }
            // The key is lost.
            FileAccess.removeTree(folder.key("ca"))
            try await tool.kho("cert", "ca", "--next", "--dir", folder.path)
            let authority = try folder.authority()
            #expect(!authority.isSuperseded)
        }
    }

    @Test func theNextAuthorityIsFinishedAfterADeathBetweenItsFiles() async throws {
        try await withCertificates { folder in
            try await tool.kho("cert", "ca", "--next", "--dir", folder.path)
            let whole = try files(folder), key = folder.key("ca")
            try FileManager.default.moveItem(atPath: key, toPath: FileReplacement.part(of: key))
            try FileManager.default.copyItem(atPath: key + ".old", toPath: key)
            let error = await #expect(throws: CommandError.self) {
                try await tool.kho("cert", "renew", "--dir", folder.path)
            }
            #expect(error?.remedy?.description == "kho cert ca --next --dir \(folder.path)")
            try await tool.kho("cert", "ca", "--next", "--dir", folder.path)
            #expect(try files(folder) == whole)
        }
    }

    @Test func noRemedyOverwritesAFile() async throws {
        try await withCertificates { folder in
            let dir = folder.path, name = try #require(CertificateName(uri: "kho://c/node/-/n1"))
            let errors = [
                await #expect(throws: CommandError.self) {
                    try await tool.kho("cert", "ca", "--cluster", "c", "--dir", dir)
                },
                await #expect(throws: CommandError.self) { try await tool.kho("cert", "renew", "ca", "--dir", dir) },
                #expect(throws: CommandError.self) { try folder.authority().issue(name, days: 1, now: 1 << 50) },
            ]
            #expect(errors.allSatisfy { $0?.remedy?.description.contains("kho cert ca --next") == true })
            let taken = await #expect(throws: CommandError.self) {
                try await tool.kho("cert", "node", "--name", "n1", "--host", "h", "--dir", dir)
            }
            #expect(taken?.remedy?.description.contains("--force") == false)
        }
    }

    @Test(arguments: [
        ("x.key", String(repeating: "0a", count: 32) + "\n"), ("x.key", "notes"), ("x.crt", "notes"),
        ("n1.key", String(repeating: "0a", count: 32) + "\n"),
    ])
    func aFileOfAnotherKindIsNeverReplaced(_ file: String, _ text: String) async throws {
        try await withCertificates { folder in
            try FileAccess.replace(folder.path + "/" + file, Array(text.utf8))
            let before = try files(folder), name = String(file.dropLast(4)), dir = folder.path
            let errors = [
                await #expect(throws: CommandError.self) {
                    try await tool.kho("cert", "node", "--name", name, "--host", "h", "--dir", dir)
                },
                await #expect(throws: CommandError.self) {
                    try await tool.kho("cert", "node", "--name", name, "--host", "h", "--force", "--dir", dir)
                },
            ]
            #expect(errors.allSatisfy { $0?.remedy?.description.contains("another --name") == true })
            await #expect(throws: CommandError.self) { try await tool.kho("cert", "renew", name, "--dir", dir) }
            #expect(try files(folder) == before)
        }
    }

    @Test func aKeyWithoutItsCertificateIsKept() async throws {
        try await withCertificates { folder in
            let key = try FileAccess.bytes(folder.key("n1"))
            FileAccess.removeTree(folder.certificate("n1"))
            for name in ["n1", "n2"] {
                try await tool.kho("cert", "node", "--name", name, "--host", "h", "--force", "--dir", folder.path)
            }
            let after = try files(folder)
            #expect(after["n1.key.old"] == key && after["n2.key.old"] == nil)
        }
    }

    @Test func aRenewalWritesThroughLinks() async throws {
        try await withCertificates { folder in
            let manager = FileManager.default, dir = folder.path, vault = CertificateFolder(dir + "/vault")
            try FileAccess.makeFolders(vault.path)
            for suffix in [".key", ".crt"] {
                try manager.moveItem(atPath: dir + "/n1" + suffix, toPath: vault.path + "/n1" + suffix)
                for (name, target) in [("n1", "vault/n1"), ("alias", "n1"), ("root", "ca")] {
                    try manager.createSymbolicLink(
                        atPath: "\(dir)/\(name)\(suffix)", withDestinationPath: target + suffix)
                }
            }
            let earlier = try files(vault)
            try await tool.kho("cert", "renew", "n1", "alias", "--dir", dir)
            let renewed = try files(vault)
            #expect(renewed.count == 2 && renewed.allSatisfy { earlier[$0.key] != $0.value })
            #expect(try manager.destinationOfSymbolicLink(atPath: folder.key("n1")) == "vault/n1.key")
            #expect(!vault.hasStrayKey("n1"))

            // Neither the authority nor half of another pair changes through a link.
            FileAccess.removeTree(folder.key("n2"))
            try manager.createSymbolicLink(atPath: folder.key("n2"), withDestinationPath: "n1.key")
            let before = try files(folder)
            for name in ["root", "n2"] {
                await #expect(throws: CommandError.self) {
                    try await tool.kho("cert", "node", "--name", name, "--host", "h", "--force", "--dir", dir)
                }
            }
            #expect(try files(folder) == before)
        }
    }

    @Test func certificatesOfOneNameBeginOneAfterTheOther() async throws {
        try await withCertificates { folder in
            func start() throws -> Int64 { try #require(folder.all().first { $0.name == "n1" }).info.notBefore }
            var starts = [try start()]
            for _ in 0..<3 {
                try await tool.kho("cert", "renew", "n1", "--dir", folder.path)
                starts.append(try start())
                try await tool.kho("cert", "node", "--name", "n1", "--host", "h", "--force", "--dir", folder.path)
                starts.append(try start())
            }
            #expect(zip(starts, starts.dropFirst()).allSatisfy { $0 < $1 }, "\(starts)")
        }
    }

    @Test func aKilledChangeLeavesNoHiddenKey() async throws {
        try await withCertificates { folder in
            try await tool.kho("cert", "ca", "--next", "--dir", folder.path)
            let whole = try files(folder), key = folder.key("ca")
            try FileManager.default.moveItem(atPath: key, toPath: FileReplacement.part(of: key))
            for copy in [key, key + ".kho-earlier"] {
                try FileManager.default.copyItem(atPath: key + ".old", toPath: copy)
            }
            try await tool.kho("cert", "ca", "--next", "--dir", folder.path)
            #expect(try files(folder) == whole)
        }
    }
}
