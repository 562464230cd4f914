import Foundation
import Testing

/// Other packages depend on `KhoClient` by a git URL and a version, and no test run builds one of them.
@Suite struct ClientPackageTests {
    private let package = Checkout.shared

    /// The client and all rooms below it.
    private var rooms: [String] {
        var rooms = ["KhoClient"]
        var place = 0
        while place < rooms.count {
            let declared = package.dependencies(of: rooms[place])
            rooms += package.rooms.filter { declared.contains($0) && !rooms.contains($0) }
            place += 1
        }
        return rooms
    }

    /// SwiftPM refuses unsafe flags in a dependency, and each system library is one more that a user must install.
    @Test func theClientsRoomsHaveNoUnsafeFlagsAndNoSystemLibraries() throws {
        let manifest = try package.text("Package.swift")
        #expect(manifest.contains(#".library(name: "KhoClient", targets: ["KhoClient"])"#))
        #expect(Set(rooms).isSuperset(of: ["Wire", "Transport", "Records", "Core", "CKhoPlatform"]))
        // The first part has the settings that all targets share.
        let parts = manifest.split(separator: #/(?:[tT]arget|systemLibrary)\(\s*name:\s/#)
        let own = rooms.compactMap { room in parts.first { $0.hasPrefix("\"\(room)\"") } }
        #expect(own.count == rooms.count)
        for part in parts.prefix(1) + own {
            for word in ["unsafeFlags", "pkgConfig", "linkedLibrary"] {
                #expect(!part.contains(word), "\(word) in \(part.prefix(30))")
            }
        }
    }

    /// SwiftPM refuses a version of a package that depends on a path, a branch or a revision.
    @Test func everyDependencyHasAVersion() throws {
        let lines = try package.text("Package.swift").split(separator: "\n").filter { $0.contains(".package(") }
        #expect(!lines.isEmpty)
        let versioned = #/url: "https:[^"]+", (from|exact):/#
        for line in lines { #expect(line.contains(versioned), "\(line)") }
    }
}
