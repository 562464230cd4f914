import Foundation
import Testing

/// Which module may import which, and that the map of docs/internals/architecture.md shows it.
@Suite struct LayerTests {
    private let package = Checkout.shared

    /// The other rules would pass on a manifest that was misread.
    @Test func everySourceBelongsToAModuleOfTheManifest() throws {
        let folders = package.modules.map { $0.path + "/" }
        #expect(folders.count == 73)
        let paths = try package.swiftFiles(below: "Sources").map(\.path)
        #expect(paths.filter { path in !folders.contains { path.hasPrefix($0) } } == [])
    }

    /// With the next rule, no import goes from a lower layer to a higher one.
    @Test func theManifestListsTheModulesLayerByLayer() throws {
        let layers = ["Tool", "HTTP", "Formats", "Server", "Consensus", "Storage", "Protocol", "Model", "Base"]
        let ranks = try package.modules.map { module in
            try #require(layers.firstIndex { module.path == "Sources/\($0)/\(module.name)" }, "\(module.path)")
        }
        #expect(ranks == ranks.sorted())
    }

    @Test func modulesImportOnlyModulesBelowThem() throws {
        let names = package.modules.map(\.name)
        try forEachImport { module, imported, location in
            // Tools and tests are above every module.
            guard package.targets.contains(where: { $0.name == imported }) else { return }
            let isBelow = names.drop { $0 != module.name }.contains(imported)
            #expect(isBelow, "\(location): \(module.name) imports \(imported), which is not below it")
        }
    }

    @Test func modulesImportOnlyWhatTheyDeclare() throws {
        let names = Set(package.targets.map(\.name))
        try forEachImport { module, imported, location in
            guard names.contains(imported) else { return }
            #expect(module.uses.contains(imported), "\(location): \(module.name) does not declare \(imported)")
        }
    }

    /// For each library, the modules that may import it.
    static let allowed: [String: Set<String>] = [
        "Foundation": [],
        "FoundationEssentials": [],
        "CLMDB": ["LMDB"],
        "CXLSConverter": ["Tabular"],
        "CZlib": ["Compression"],
        "CISAL": ["Compression"],
        "CEpoll": ["ServerSockets"],
        "CSpawn": ["LocalCluster", "Tabular"],
        "COpenSSL": ["Cryptography"],
        "Resources": ["DemoData", "Deploy", "Localization"],
        "Yams": ["Console"],
        "ArgumentParser": ["kho", "khod", "kho-http"],
        "NIOHTTP1": ["StewardPages", "HTTPGateway", "Node"],
        "CTLSServer": ["TLSServer"],
        "NIOCore": [
            "KhoClient", "QueryService", "TLSServer", "ServerSockets", "Peers", "Transport", "Node", "AdminService",
            "NodeFiles", "HTTPGateway",
        ],
        "NIOPosix": [
            "KhoClient", "QueryService", "Peers", "Transport", "Node", "AdminService", "NodeFiles", "HTTPGateway",
        ],
        "NIOSSL": ["KhoClient", "ServerSockets", "Peers", "Transport", "AdminService", "HTTPGateway"],
        "NIOTLS": ["KhoClient", "ServerSockets", "Peers", "Transport", "AdminService", "HTTPGateway"],
    ]

    @Test func librariesStayInTheirModules() throws {
        try forEachImport { module, imported, location in
            guard let allowed = Self.allowed[imported] else { return }
            #expect(allowed.contains(module.name), "\(location): \(module.name) may not import \(imported)")
        }
    }

    @Test func theMapListsTheModulesInTheOrderOfTheManifest() throws {
        let names = package.modules.filter(\.isSwift).map(\.name)
        let rows = try package.text("docs/internals/architecture.md").split(separator: "\n").filter {
            $0.hasPrefix("|")
        }
        let listed = rows.compactMap {
            $0.firstMatch(of: #/\| \[?`([\w-]+)`(?:\]\([^)]+\))? \| /#).map { String($0.1) }
        }
        #expect(Array(listed.filter(names.contains).prefix(names.count)) == names)
    }

    @Test func everyModuleHasADesignNote() {
        #expect(package.modules.filter { $0.isSwift && !package.exists("\($0.path)/README.md") }.map(\.name) == [])
    }

    private func forEachImport(_ body: (Checkout.Target, _ imported: String, _ location: String) -> Void) throws {
        for module in package.modules where module.isSwift {
            for file in try package.swiftFiles(below: module.path) {
                for (line, imported) in file.imports { body(module, imported, "\(file.path):\(line)") }
            }
        }
    }
}
