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
            #expect(line.hasPrefix("let unoptimized:"))
        }
        for module in modules { #expect(!module.text.contains(/unoptimized|pkgConfig/), "\(module.name)") }
    }

    /// SwiftPM refuses a version of a package that depends on a path, a branch or a revision.
    @Test func everyDependencyHasAVersion() throws {
        let calls = try package.text("Package.swift").matches(of: /\.package\(([^)]*)\)/).map(\.1)
        #expect(calls == ["url: url, exact: version", "url: url, from: version"])
    }
}
