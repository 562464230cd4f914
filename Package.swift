// swift-tools-version: 6.2
import PackageDescription

// The order of the targets is the reading order, from the programs at the top down to the vocabulary at the bottom.
// A room imports only rooms that stand below it; Tests/TidyTests checks this.

/// What every room of Kho is compiled with.
let common: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .treatAllWarnings(as: .error),
    .enableExperimentalFeature("Lifetimes"),
]
/// For the rooms where bytes from a disk or a network are taken apart: every unsafe expression is marked.
let strict: [SwiftSetting] = common + [.strictMemorySafety()]

let nio: [Target.Dependency] = [
    .product(name: "NIOCore", package: "swift-nio"),
    .product(name: "NIOPosix", package: "swift-nio"),
    .product(name: "NIOConcurrencyHelpers", package: "swift-nio"),
    .product(name: "NIOTLS", package: "swift-nio"),
    .product(name: "NIOSSL", package: "swift-nio-ssl"),
]
let log: Target.Dependency = .product(name: "Logging", package: "swift-log")
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let http1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")

let package = Package(
    name: "kho",
    products: [
        .executable(name: "kho", targets: ["kho"]),
        .executable(name: "khod", targets: ["khod"]),
        .executable(name: "kho-http", targets: ["kho-http"]),
        .library(name: "KhoClient", targets: ["KhoClient"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        .package(url: "https://github.com/HdrHistogram/hdrhistogram-swift", from: "0.2.0"),
    ],
    targets: [
        // Programs.
        .executableTarget(
            name: "kho",
            dependencies: [
                "Console", "Reports", "Messages", "OpenAPI", "Imports", "Files", "Harness", "Node", "Backup", "Configuration", "KhoClient", "Tokens", "Disclosures", "Wire", "Access", "Catalogue", "Records", "DemoData", "Cryptography", "JSON", "Core", "CKhoPlatform", arguments,
            ],
            // Commands wait for nodes and people; their loops over records are in lower rooms. Optimising them would take a tenth of a first build.
            swiftSettings: common + [.unsafeFlags(["-Onone"], .when(configuration: .release))]),
        .executableTarget(name: "kho-http", dependencies: ["Web", "Configuration", "Core", arguments, log], swiftSettings: common),
        // The repository over HTTP: records for programs, open data for everybody.
        .target(
            name: "Web",
            dependencies: ["Reports", "Messages", "OpenAPI", "Imports", "Files", "Configuration", "KhoClient", "Wire", "Transport", "Records", "Prometheus", "JSON", "Core", http1] + nio,
            swiftSettings: common),
        // A dataset's HTTP interface as a document.
        .target(name: "OpenAPI", dependencies: ["Files", "Records", "Core"], swiftSettings: common),
        // The records of a file, sent to a dataset.
        .target(name: "Imports", dependencies: ["Files", "KhoClient", "Core"], swiftSettings: common),
        .target(
            name: "Console", dependencies: ["Reports", "Messages", "Files", "Configuration", "Wire", "Catalogue", "Records", "JSON", "Core", "CKhoPlatform", yams], swiftSettings: common),
        // Reports as pages and workbooks.
        .target(name: "Reports", dependencies: ["Messages", "Files", "Wire", "Records", "Core"], swiftSettings: common),
        // What people are told, in English and Vietnamese.
        .target(name: "Messages", dependencies: ["Core", "CTranslations"], swiftSettings: common),
        // Records as files of other programs.
        .target(name: "Files", dependencies: ["Wire", "Catalogue", "Records", "JSON", "Core", "CExpat", "CZlib"], swiftSettings: common),
        .executableTarget(name: "khod", dependencies: ["Node", "Configuration", "Core", arguments], swiftSettings: common),

        // Whole clusters of processes on one machine, for the demonstration, the tests and the benchmark; and what can go wrong with them.
        .executableTarget(
            name: "kho-scenario", dependencies: ["Scenarios", "Harness", "Console", "Configuration", "KhoClient", "JSON", "Core", arguments],
            path: "Cluster/Runner", swiftSettings: common),
        .target(
            name: "Scenarios", dependencies: ["Faults", "Harness", "Console", "Configuration", "KhoClient", "Records", "JSON", "Core"], path: "Cluster/Scenarios",
            exclude: ["Files"], swiftSettings: common),
        .target(name: "Faults", dependencies: ["Harness", "Core"], path: "Cluster/Faults", swiftSettings: common),
        .target(name: "Harness", dependencies: ["Core"], path: "Cluster/Harness", swiftSettings: common),

        // Judging what clients of a cluster were told.
        .executableTarget(name: "kho-check", dependencies: ["Checks"], path: "Cluster/CheckTool", swiftSettings: common),
        .target(name: "Checks", dependencies: ["JSON", "Core"], path: "Cluster/Checks", swiftSettings: common),

        // The composition root: configuration, services, life cycle.
        .target(
            name: "Node",
            dependencies: [
                "Backup", "Configuration", "QueryService", "Stewardship", "Tokens", "Reads", "Disclosures", "Wire", "Peers", "Admission", "Transport", "Replica", "SegmentLog", "Raft", "Store", "Access",
                "Catalogue", "Records", "Cryptography", "Prometheus", "JSON", "Core", "CKhoPlatform", "CZlib", log, http1,
            ] + nio,
            swiftSettings: common),
        // A state in a sealed file.
        .target(name: "Backup", dependencies: ["Cryptography", "Core", "CZlib"], swiftSettings: common),
        .target(name: "Configuration", dependencies: ["Core"], swiftSettings: common),

        // The edge: KHO/1 seen from the client and from the query node.
        .target(
            name: "KhoClient", dependencies: ["Wire", "Transport", "Records", "Core"] + nio, swiftSettings: common),
        .target(
            name: "QueryService",
            dependencies: ["Stewardship", "Tokens", "Reads", "Disclosures", "Wire", "TLSServer", "Transport", "Replica", "Store", "Access", "Catalogue", "Records", "Cryptography", "Core"] + nio,
            swiftSettings: common),
        // Listed datasets, agreements and their verbs, for both ports.
        .target(name: "Stewardship", dependencies: ["Disclosures", "Wire", "Replica", "Store", "Access", "Catalogue", "Records", "Cryptography", "Core"], swiftSettings: common),
        // Tokens that say who asks.
        .target(name: "Tokens", dependencies: ["Catalogue", "Records", "Cryptography", "Core"], swiftSettings: common),
        .target(name: "Reads", dependencies: ["Wire", "Store", "Access", "Records", "Core"], swiftSettings: common),
        // Who was shown what: the files of the disclosure log.
        .target(name: "Disclosures", dependencies: ["Records", "Cryptography", "JSON", "Core", "CKhoPlatform", "CZlib"], swiftSettings: common),
        .target(name: "Wire", dependencies: ["Records", "Core", "CKhoPlatform"], swiftSettings: strict),
        .target(name: "TLSServer", dependencies: ["Transport", "Core", "CTLSServer"] + nio, swiftSettings: common),

        // Nodes talk to each other.
        .target(name: "Peers", dependencies: ["Admission", "Transport", "Core", log] + nio, swiftSettings: common),
        .target(name: "Admission", dependencies: ["Core"], swiftSettings: common),
        .target(name: "Transport", dependencies: ["Core", "CEpoll", "CKhoPlatform"] + nio, swiftSettings: common),

        // Replication.
        .target(name: "Replica", dependencies: ["Raft", "SegmentLog", "Store", "Cryptography", "Core", "CKhoPlatform"], swiftSettings: common),
        .target(name: "Raft", dependencies: ["Core"], swiftSettings: common),
        .target(name: "SegmentLog", dependencies: ["Core", "CKhoPlatform"], swiftSettings: strict),

        // The replicated state machine.
        .target(
            name: "Store",
            dependencies: ["Access", "Catalogue", "Records", "LMDB", "Cryptography", "Core", "CKhoPlatform"],
            swiftSettings: common),
        .target(name: "Access", dependencies: ["Catalogue", "Records", "Core"], swiftSettings: common),
        .target(name: "Catalogue", dependencies: ["Records", "Core"], swiftSettings: common),
        .target(name: "Records", dependencies: ["Core", "CKhoPlatform"], swiftSettings: common),

        // What the demonstration, the tests and the benchmark load.
        .target(name: "DemoData", dependencies: ["Core", "CDemoData"], swiftSettings: common),

        // The ground.
        .target(name: "LMDB", dependencies: ["Core", "CKhoPlatform", "CLMDB"], exclude: ["Pages/README.md"], swiftSettings: strict),
        .target(name: "Cryptography", dependencies: ["Core", "COpenSSL"], swiftSettings: common),
        .target(name: "Prometheus", dependencies: ["Core"], swiftSettings: common),
        .target(name: "JSON", dependencies: ["Core"], swiftSettings: common),
        .target(name: "Core", dependencies: ["CKhoPlatform"], swiftSettings: common),
        .target(
            name: "CDemoData", exclude: ["administrative-units.csv", "ATTRIBUTION.md"],
            cSettings: [.enableWarning("all"), .disableWarning("c23-extensions"), .treatAllWarnings(as: .error)]),
        .target(
            name: "CTranslations", exclude: ["vi.po"],
            cSettings: [.enableWarning("all"), .disableWarning("c23-extensions"), .treatAllWarnings(as: .error)]),
        .target(
            name: "CTLSServer", dependencies: [.product(name: "NIOSSL", package: "swift-nio-ssl")],
            cSettings: [.enableWarning("all"), .treatAllWarnings(as: .error)]),
        .target(name: "CKhoPlatform", cSettings: [.enableWarning("all"), .treatAllWarnings(as: .error)]),
        .systemLibrary(name: "CEpoll"),
        .systemLibrary(name: "CLMDB", pkgConfig: "lmdb", providers: [.apt(["liblmdb-dev"])]),
        .systemLibrary(name: "COpenSSL", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CExpat", pkgConfig: "expat", providers: [.apt(["libexpat1-dev"])]),
        .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),

        // Measuring.
        .executableTarget(
            name: "kho-bench", dependencies: ["BenchReport", "BenchProfile", "BenchEngine", "BenchTargets", "BenchLoad", "BenchMeasure", "Configuration", "Harness", "Cryptography", "Records", "Core", arguments],
            path: "Bench/KhoBench", swiftSettings: common),
        .executableTarget(name: "kho-counts", dependencies: ["BenchEngine", "Harness", "CKhoCounters"], path: "Bench/Counts", swiftSettings: common),
        .target(name: "CKhoCounters", path: "Bench/CKhoCounters", cSettings: [.enableWarning("all"), .treatAllWarnings(as: .error)]),
        .target(
            name: "BenchEngine", dependencies: ["Reads", "Wire", "Store", "LMDB", "Access", "Catalogue", "Records", "Core"], path: "Bench/Engine",
            swiftSettings: common),
        .target(
            name: "BenchTargets", dependencies: ["BenchLoad", "BenchMeasure", "Harness", "KhoClient", "TLSServer", "Transport", "Wire", "Records", "LMDB", "Core"] + nio,
            path: "Bench/Targets", swiftSettings: common),
        .target(
            name: "BenchLoad",
            dependencies: ["BenchMeasure", "Configuration", "Wire", "Records", "Core", "CKhoPlatform", "CLoadSockets", .product(name: "NIOPosix", package: "swift-nio")],
            path: "Bench/Load", swiftSettings: common),
        .systemLibrary(name: "CLoadSockets", path: "Bench/CLoadSockets", pkgConfig: "libssl", providers: [.apt(["libssl-dev"])]),
        .target(name: "BenchProfile", dependencies: ["BenchMeasure", "Harness", "Core"], path: "Bench/Profile", swiftSettings: common),
        .target(name: "BenchReport", dependencies: ["BenchMeasure", "Core"], path: "Bench/Report", swiftSettings: common),
        .target(
            name: "BenchMeasure", dependencies: [.product(name: "Histogram", package: "hdrhistogram-swift")], path: "Bench/Measure", swiftSettings: common),

        // Weapons against the consensus core.
        .executableTarget(name: "kho-search", dependencies: ["Search", "Core"], path: "Tests/Simulator/kho-search", swiftSettings: common),
        .target(name: "Search", dependencies: ["Raft", "Core"], path: "Tests/Simulator/Search", swiftSettings: common),
        // The deterministic simulator.
        .executableTarget(name: "kho-sim", dependencies: ["Simulation", "Core"], path: "Tests/Simulator/kho-sim", swiftSettings: common),
        .target(
            name: "Simulation",
            dependencies: ["SimulatedDisk", "Admission", "Reads", "Replica", "Raft", "SegmentLog", "Store", "Access", "Catalogue", "Records", "Cryptography", "Core"],
            path: "Tests/Simulator/Simulation", swiftSettings: common),

        // What tests and the simulator put in the place of the world, and what tests of several rooms use.
        .target(name: "TestSupport", dependencies: ["Wire", "Transport", "Core", "CZlib"] + nio, path: "Tests/Support/TestSupport", swiftSettings: common),
        .target(name: "TestSeed", dependencies: ["Core"], path: "Tests/Support/TestSeed", swiftSettings: common),
        .target(name: "SimulatedDisk", dependencies: ["Core"], path: "Tests/Support/SimulatedDisk", swiftSettings: common),
        .target(
            name: "CrashRig", dependencies: ["Disclosures", "SegmentLog", "Store", "Catalogue", "Records", "Cryptography", "SimulatedDisk", "Core"], path: "Tests/Support/CrashRig", swiftSettings: common),
        .executableTarget(
            name: "kho-crash", dependencies: ["CrashRig", "Core"], path: "Tests/Support/kho-crash", swiftSettings: common),

        // Tests: a folder for each room.
        .testTarget(name: "SearchTests", dependencies: ["Search"], path: "Tests/SearchTests", swiftSettings: common),
        .testTarget(name: "TidyTests", path: "Tests/TidyTests", swiftSettings: common),
        .testTarget(
            name: "ManualTests", dependencies: ["kho", "khod", "kho-http", "kho-steps", "Harness", "Core"], path: "Tests/ManualTests",
            exclude: ["apart", "session", "systemctl"], swiftSettings: common),
        .testTarget(
            name: "ReleasedTests", dependencies: ["kho", "khod", "kho-http", "Console", "Files", "Harness", "KhoClient", "Wire", "Records", "JSON", "Core"],
            path: "Tests/ReleasedTests", exclude: ["Clients"], swiftSettings: common),
        // Programs that were written against releases of KhoClient see what their authors saw.
        .testTarget(
            name: "ClientReleasedTests", dependencies: ["KhoClient", "Wire", "Records", "Core"],
            path: "Tests/ReleasedTests/Clients", packageAccess: false, swiftSettings: common),
        .testTarget(
            name: "FuzzTests",
            dependencies: [
                "Checks", "Web", "Stewardship", "Files", "Backup", "Configuration", "QueryService", "Tokens", "Wire", "Peers", "Admission", "Replica", "SegmentLog", "Raft", "Store", "Catalogue", "Records",
                "LMDB", "Cryptography", "JSON", "Core",
            ] + nio, path: "Tests/Fuzz", exclude: ["README.md", "run", "Driver", "Cases"], swiftSettings: common),
        .testTarget(
            name: "BenchTests", dependencies: ["TestSupport", "kho-bench", "BenchProfile", "BenchTargets", "BenchLoad", "BenchMeasure", "Configuration", "Wire", "Records", "Core"] + nio,
            path: "Tests/BenchTests", swiftSettings: common),
        .testTarget(name: "BenchReportTests", dependencies: ["BenchReport", "BenchMeasure", "Core"], path: "Tests/BenchReportTests", swiftSettings: common),
        .testTarget(name: "ChecksTests", dependencies: ["Checks", "Core"], path: "Tests/ChecksTests", swiftSettings: common),
        .testTarget(
            name: "KhoClientTests", dependencies: ["TestSeed", "TestSupport", "KhoClient", "Wire", "Transport", "Records", "Core"] + nio, path: "Tests/KhoClientTests",
            swiftSettings: common),
        .testTarget(name: "WireTests", dependencies: ["TestSeed", "Wire", "Records", "Core"], path: "Tests/WireTests", swiftSettings: common),

        .testTarget(name: "AdmissionTests", dependencies: ["Admission", "Core"], path: "Tests/AdmissionTests", swiftSettings: common),
        .testTarget(
            name: "PeersTests", dependencies: ["TestSeed", "TestSupport", "Harness", "Peers", "Admission", "Transport", "Core", log] + nio, path: "Tests/PeersTests", swiftSettings: common),
        .testTarget(
            name: "ProcessTests",
            dependencies: ["TestSeed", "TestSupport", "kho", "Console", "Messages", "Imports", "Files", "Harness", "Faults", "KhoClient", "Wire", "Transport", "DemoData", "JSON", "Core"], path: "Tests/ProcessTests",
            swiftSettings: common),
        .testTarget(
            name: "ScenarioTests", dependencies: ["TestSeed", "kho", "khod", "kho-http", "kho-steps", "kho-check", "Scenarios", "Faults", "Harness", "Core"], path: "Tests/ScenarioTests", swiftSettings: common),
        .testTarget(
            name: "FaultTests", dependencies: ["Scenarios", "Faults", "Harness", "Checks", "Configuration", "KhoClient", "Core"], path: "Tests/FaultTests", swiftSettings: common),
        // Clients of every language are given the same steps; this is the Swift one's program.
        .executableTarget(
            name: "kho-steps", dependencies: ["KhoClient", "JSON", "Core"], path: "Tests/ConformanceTests/kho-steps", swiftSettings: common),
        .testTarget(
            name: "ConformanceTests", dependencies: ["kho", "khod", "kho-steps", "Files", "Harness", "KhoClient", "DemoData", "JSON", "Core"],
            path: "Tests/ConformanceTests", exclude: ["kho-steps"], swiftSettings: common),
        .testTarget(name: "KhoTests", dependencies: ["kho", "Console", "Reports", "Messages", "Files", "KhoClient", "Records", "JSON", "Core", arguments], path: "Tests/KhoTests", swiftSettings: common),
        .testTarget(
            name: "ConsoleTests", dependencies: ["TestSeed", "Console", "Reports", "Wire", "Messages", "Files", "Configuration", "Catalogue", "Records", "JSON", "Core"], path: "Tests/ConsoleTests",
            swiftSettings: common),
        .testTarget(
            name: "ReportsTests", dependencies: ["TestSupport", "Reports", "Messages", "Files", "Wire", "Records", "Core"], path: "Tests/ReportsTests", swiftSettings: common),
        .testTarget(name: "MessagesTests", dependencies: ["Messages", "Files", "Records", "Core"], path: "Tests/MessagesTests", swiftSettings: common),
        .testTarget(
            name: "NodeTests",
            dependencies: [
                "TestSupport", "Node", "Backup", "Reads", "Disclosures", "Replica", "Raft", "Harness", "Wire", "Transport", "Store", "Catalogue", "Records", "Cryptography", "Configuration", "Core", .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "NIOEmbedded", package: "swift-nio"),
            ], path: "Tests/NodeTests",
            swiftSettings: common),
        .testTarget(
            name: "WebTests", dependencies: ["TestSeed", "kho-http", "Web", "Reports", "Messages", "OpenAPI", "Imports", "Files", "Harness", "TestSupport", "KhoClient", "Wire", "Records", "JSON", "Core", http1] + nio,
            path: "Tests/WebTests", swiftSettings: common),
        .testTarget(name: "ImportsTests", dependencies: ["Imports", "Files", "KhoClient", "Core"], path: "Tests/ImportsTests", swiftSettings: common),
        .testTarget(
            name: "FilesTests", dependencies: ["TestSeed", "TestSupport", "Files", "Configuration", "Wire", "Records", "JSON", "Core"], path: "Tests/FilesTests", exclude: ["Samples"],
            swiftSettings: common),
        .testTarget(
            name: "StewardshipTests", dependencies: ["Stewardship", "Wire", "Store", "Catalogue", "Records", "Cryptography", "Core"], path: "Tests/StewardshipTests", swiftSettings: common),
        .testTarget(name: "TokensTests", dependencies: ["TestSupport", "Tokens", "Catalogue", "Cryptography", "Core"], path: "Tests/TokensTests", swiftSettings: common),
        .testTarget(
            name: "DisclosuresTests", dependencies: ["CrashRig", "Disclosures", "SimulatedDisk", "Cryptography", "Core"], path: "Tests/DisclosuresTests", swiftSettings: common),
        .testTarget(name: "BackupTests", dependencies: ["Backup", "Core"], path: "Tests/BackupTests", swiftSettings: common),
        .testTarget(name: "ConfigurationTests", dependencies: ["Configuration", "Core"], path: "Tests/ConfigurationTests", swiftSettings: common),
        .testTarget(
            name: "QueryServiceTests",
            dependencies: [
                "TestSupport", "QueryService", "Tokens", "KhoClient", "Reads", "Disclosures", "Wire", "TLSServer", "Transport", "Replica", "SegmentLog", "Store", "Catalogue", "Records", "Cryptography", "Core",
            ] + nio, path: "Tests/QueryServiceTests", swiftSettings: common),
        .testTarget(
            name: "SimulatorTests", dependencies: ["TestSeed", "Simulation", "kho-sim", "Replica", "Store", "Core"], path: "Tests/SimulatorTests", swiftSettings: common),
        .testTarget(
            name: "ReplicaTests",
            dependencies: ["Simulation", "Replica", "Raft", "SegmentLog", "Store", "Catalogue", "Records", "Cryptography", "Core", "CKhoPlatform"],
            path: "Tests/ReplicaTests", swiftSettings: common),
        .testTarget(
            name: "RaftTests", dependencies: ["Raft", "Core"], path: "Tests/RaftTests", exclude: ["Transcripts"], swiftSettings: common),
        .testTarget(name: "SegmentLogTests", dependencies: ["TestSeed", "SegmentLog", "CrashRig", "SimulatedDisk", "Core"], path: "Tests/SegmentLogTests", swiftSettings: common),
        .testTarget(
            name: "StoreTests", dependencies: ["TestSeed", "kho-crash", "Store", "CrashRig", "Harness", "Access", "Catalogue", "Records", "LMDB", "Core"], path: "Tests/StoreTests", swiftSettings: common),
        .testTarget(name: "AccessTests", dependencies: ["Access", "Catalogue", "Records", "Core"], path: "Tests/AccessTests", swiftSettings: common),
        .testTarget(name: "CatalogueTests", dependencies: ["Catalogue", "Records", "Core"], path: "Tests/CatalogueTests", swiftSettings: common),
        .testTarget(name: "RecordsTests", dependencies: ["TestSeed", "Records", "Core"], path: "Tests/RecordsTests", swiftSettings: common),
        .testTarget(name: "DemoDataTests", dependencies: ["DemoData", "Records"], path: "Tests/DemoDataTests", swiftSettings: common),
        .testTarget(name: "LMDBTests", dependencies: ["LMDB", "Core"], path: "Tests/LMDBTests", swiftSettings: common),
        .testTarget(name: "CryptographyTests", dependencies: ["TestSupport", "Cryptography", "Core"], path: "Tests/CryptographyTests", swiftSettings: common),
        .testTarget(name: "PrometheusTests", dependencies: ["Prometheus", "Core"], path: "Tests/PrometheusTests", swiftSettings: common),
        .testTarget(name: "JSONTests", dependencies: ["TestSeed", "JSON", "Core"], path: "Tests/JSONTests", swiftSettings: common),
        .testTarget(name: "CoreTests", dependencies: ["Core"], path: "Tests/CoreTests", swiftSettings: common),
    ]
)

// Each room has a design note at its head.
for target in package.targets where target.type != .system && !target.isTest && target.cSettings == nil {
    target.exclude.append("README.md")
}

// `KHO_TESTS=CoreTests,StoreTests` in the environment leaves out all other test targets, so that few are built.
if let wanted = Context.environment["KHO_TESTS"]?.split(separator: ",").map(String.init) {
    package.targets.removeAll { $0.isTest && !wanted.contains($0.name) }
}

// `KHO_PROGRAMS=kho,khod` leaves out all that these programs do not need, so that one `swift build` makes them side by
// side; `--product` names only one. Cluster/build sets it.
if let programs = Context.environment["KHO_PROGRAMS"]?.split(separator: ",").map(String.init) {
    var needed: Set<String> = []
    var waiting = programs
    while let name = waiting.popLast() {
        guard needed.insert(name).inserted, let target = package.targets.first(where: { $0.name == name }) else { continue }
        for case .byNameItem(let name, _) in target.dependencies { waiting.append(name) }
    }
    package.targets.removeAll { !needed.contains($0.name) }
    package.products.removeAll { !needed.contains($0.name) }
}
