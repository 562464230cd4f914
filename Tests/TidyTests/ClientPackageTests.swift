import Foundation
import Testing

/// Other packages depend on `KhoClient` by a git URL and a version, and no test run builds one of them.
@Suite struct ClientPackageTests {
    private let package = Checkout.shared

    /// The client and all modules that it uses.
    private var modules: [Checkout.Target] {
        package.modules.reduce(into: []) { found, module in
            if module.name == "KhoClient" || found.contains(where: { $0.uses.contains(module.name) }) {
                found.append(module)
            }
        }
    }

    /// SwiftPM refuses unsafe flags in a dependency, and each system library is one more that a user must install.
    @Test func theClientsModulesHaveNoUnsafeFlagsAndNoSystemLibraries() throws {
        let manifest = try package.text("Package.swift")
        #expect(manifest.contains(#".library(name: "KhoClient", targets: ["KhoClient"])"#))
        #expect(Set(modules.map(\.name)).isSuperset(of: ["Wire", "Transport", "Records", "Core", "CKhoPlatform"]))
        for line in manifest.split(separator: "\n") where line.contains(/unsafeFlags|linkedLibrary/) {
            #expect(line.hasPrefix("let unoptimized") || line.contains(".unsafeFlags(fuzzer"))
        }
        for module in modules { #expect(!module.text.contains(/unoptimized|pkgConfig/), "\(module.name)") }
    }

    @Test func theClientCompilesNoAdministrationAndNoServer() {
        #expect(modules.map(\.name) == ["KhoClient", "Wire", "Transport", "Records", "Core", "CKhoPlatform"])
    }

    /// Users take any later version of the libraries, which may change an SPI, a C module or an underscored name.
    @Test func theClientUsesOnlyPublicInterfacesOfItsLibraries() throws {
        let allowed = Set(modules.map(\.name)).union([
            "NIOCore", "NIOPosix", "NIOSSL", "NIOTLS", "Logging", "Swift", "Dispatch", "Glibc", "Synchronization",
        ])
        // These belong to the compiler and its standard library.
        let ofTheToolchain: Set<Substring> = ["_nfc", "_nfd", "_unsafeBytes", "_bytes", "__always", "_rawHashValue"]
        for module in modules where !module.isSwift { #expect(!module.text.contains("uses:"), "\(module.name)") }
        for file in try modules.filter(\.isSwift).flatMap({ try package.swiftFiles(below: $0.path) }) {
            for (line, imported) in file.imports { #expect(allowed.contains(imported), "\(file.path):\(line)") }
            for line in String(decoding: file.bytes, as: UTF8.self).split(separator: "\n") {
                guard line.utf8.contains(UInt8(ascii: "_")), line != "@_spi(_Unicode) import Swift" else { continue }
                let names: [Substring] = line.matches(of: #/[^@"\w](_+[A-Za-z]\w*)/#).map(\.1)
                #expect(!line.contains("@_spi"), "\(file.path)")
                #expect(ofTheToolchain.isSuperset(of: names), "\(file.path): \(line)")
            }
        }
    }

    /// SwiftPM refuses a version of a package that depends on a path, a branch or a revision.
    @Test func everyDependencyHasAVersion() throws {
        let calls = try package.text("Package.swift").matches(of: /\.package\(([^)]*)\)/).map(\.1)
        #expect(calls == ["url: url, exact: version", "url: url, from: version"])
    }
}
