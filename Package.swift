// swift-tools-version: 6.2
import PackageDescription

// These variables change a build. A package that depends on `KhoClient` needs none.
//
//   KHO_PINNED=0            allows later versions of the libraries in a checkout too
//   KHO_STRICT=1            makes warnings errors
//   KHO_PROGRAMS=kho,khod   builds only these programs,
//   KHO_TESTS=CoreTests     only these tests, or both, with what they use

/// SwiftPM reads a dependency's manifest first from its repository, as "/", and then from its folder `checkouts`.
let isDependency: Bool =
    Context.packageDirectory == "/" || Context.packageDirectory.split(separator: "/").dropLast().last == "checkouts"
/// Whether exactly the library versions below are taken; docs/internals/dependencies.md says why.
let isPinned: Bool = Context.environment["KHO_PINNED"].map { $0 == "1" } ?? !isDependency
let isStrict: Bool = Context.environment["KHO_STRICT"] == "1"
let chosen: [String] = ["KHO_PROGRAMS", "KHO_TESTS"].flatMap {
    (Context.environment[$0] ?? "").split(separator: ",").map(String.init)
}

let libraries: [Package.Dependency] = [
    library("https://github.com/apple/swift-nio", "2.101.2"),
    library("https://github.com/apple/swift-nio-ssl", "2.37.6"),
    library("https://github.com/apple/swift-log", "1.16.2"),
    library("https://github.com/apple/swift-argument-parser", "1.8.2"),
    library("https://github.com/jpsim/Yams", "6.2.2"),
    library("https://github.com/HdrHistogram/hdrhistogram-swift", "0.2.0"),
]
let nio: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let nioEmbedded: Target.Dependency = .product(name: "NIOEmbedded", package: "swift-nio")
let http1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let tls: Target.Dependency = .product(name: "NIOSSL", package: "swift-nio-ssl")
let log: Target.Dependency = .product(name: "Logging", package: "swift-log")
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")
let histogram: Target.Dependency = .product(name: "Histogram", package: "hdrhistogram-swift")

/// The settings of every Swift target.
let common: [SwiftSetting] =
    [.swiftLanguageMode(.v6), .enableExperimentalFeature("Lifetimes")]
    + (isStrict ? [.treatAllWarnings(as: .error)] : [])
/// For modules that parse bytes from a disk or a network: every unsafe expression is marked.
let strict: [SwiftSetting] = [.strictMemorySafety()]
/// For code that serves no record, and only waits for nodes and people. It compiles in a third of the time.
let unoptimized: [SwiftSetting] = [.unsafeFlags(["-Xfrontend", "-Onone"])]
/// For code whose speed saves the tests less time than it costs the compiler.
/// `Tests/build --optimized` optimizes what has neither setting.
let unoptimizedInTests: [SwiftSetting] = [.unsafeFlags(["-Xfrontend", "-Onone"], .when(configuration: .debug))]

/// The product, layer by layer from the top. A module imports only modules below it; Tests/TidyTests checks this.
let product: [Target] = [
    // Tool: the command line.
    program(
        "Sources/Tool/kho",
        uses: [
            "Demo", "Standalone", "Deploy", "Inquiries", "Undo", "Transfer", "Recovery", "ClusterAdmin", "Authority",
            "Console", "OpenAPI", "Databases",
            "Imports", "Inference", "Reports", "Localization", "Tabular", "NodeFiles", "Replay", "Archive", "Backup",
            "Disclosures", "Store", "AdminClient", "AdminWire", "KhoClient", "Wire", "Tokens", "Catalogue", "Records",
            "Configuration", "Cryptography", "JSON", "Threads", "Core", arguments,
        ], settings: unoptimized),
    module(
        "Sources/Tool/Demo",
        uses: [
            "Standalone", "Undo", "Transfer", "ClusterAdmin", "Authority", "LocalCluster", "Console", "DemoData",
            "Imports", "Inference", "Localization", "Tabular", "Replay", "Backup", "AdminWire", "KhoClient", "Tokens",
            "Configuration", "Cryptography", "Core",
        ], settings: unoptimized),
    module(
        "Sources/Tool/Standalone",
        uses: [
            "ClusterAdmin", "Authority", "LocalCluster", "Console", "Localization", "Tabular", "NodeFiles", "Archive",
            "Backup", "Store", "AdminWire", "KhoClient", "Tokens", "Catalogue", "Records", "Configuration",
            "Cryptography", "Core",
        ], settings: unoptimized),
    module(
        "Sources/Tool/Deploy",
        uses: [
            "Recovery", "ClusterAdmin", "Authority", "LocalCluster", "Console", "Localization", "NodeFiles",
            "Admission", "Replay", "Backup", "AdminWire", "Records", "Configuration", "Cryptography", "JSON", "Core",
            "Resources",
        ], settings: unoptimized),
    module(
        "Sources/Tool/Inquiries",
        uses: [
            "ClusterAdmin", "Console", "Reports", "Localization", "Disclosures", "AdminWire", "KhoClient", "Records",
            "Core",
        ], settings: unoptimized),
    module(
        "Sources/Tool/Undo",
        uses: [
            "Transfer", "Recovery", "ClusterAdmin", "Console", "Imports", "Inference", "Localization", "Tabular",
            "Replay",
            "Archive", "Store", "AdminWire", "KhoClient", "Wire", "Access", "Catalogue", "Records", "Core",
        ], settings: unoptimizedInTests),
    module(
        "Sources/Tool/Transfer",
        uses: [
            "ClusterAdmin", "Console", "Imports", "Inference", "Localization", "Tabular", "Backup", "KhoClient", "Wire",
            "Records", "Cryptography", "JSON", "Core", "CKhoPlatform",
        ], settings: unoptimized),
    module(
        "Sources/Tool/Recovery",
        uses: [
            "ClusterAdmin", "LocalCluster", "Console", "Localization", "NodeFiles", "Replay", "Archive", "Backup",
            "Disclosures",
            "Store", "AdminClient", "AdminWire", "KhoClient", "Access", "Catalogue", "Records", "Volumes",
            "Cryptography", "JSON", "Threads", "Core", "CKhoPlatform",
        ], settings: unoptimized),
    module(
        "Sources/Tool/ClusterAdmin",
        uses: [
            "Authority", "Console", "Inference", "Reports", "Localization", "Tabular", "NodeFiles", "Admission",
            "Disclosures", "Store", "AdminClient", "AdminWire", "KhoClient", "Wire", "Transport", "Access", "Catalogue",
            "Records", "Volumes", "Configuration", "Cryptography", "JSON", "Core",
        ], settings: unoptimized),
    module(
        "Sources/Tool/Authority",
        uses: ["Console", "Localization", "Backup", "AdminWire", "Cryptography", "Core"], settings: unoptimized),
    module("Sources/Tool/LocalCluster", uses: ["Core", "CSpawn"], settings: unoptimized),
    module(
        "Sources/Tool/Console",
        uses: [
            "Inference", "Reports", "Localization", "Tabular", "Wire", "Catalogue", "Records", "Configuration", "JSON",
            "Core", yams,
        ], settings: unoptimizedInTests),
    module("Sources/Tool/DemoData", uses: ["Core", "Resources"]),

    // HTTP: the gateway.
    program("Sources/HTTP/kho-http", uses: ["StewardPages", "HTTPGateway", "Configuration", "Core", arguments]),
    module(
        "Sources/HTTP/StewardPages",
        uses: [
            "HTTPGateway", "Imports", "Inference", "Reports", "Localization", "Tabular", "AdminWire", "KhoClient",
            "Wire", "Records", "Cryptography", "JSON", "Core", http1,
        ], settings: unoptimized),
    module(
        "Sources/HTTP/HTTPGateway",
        uses: [
            "OpenAPI", "Imports", "Inference", "Reports", "Localization", "Tabular", "AdminWire", "KhoClient", "Wire",
            "ServerSockets", "Transport", "Records", "Volumes", "Configuration", "Prometheus", "JSON", "Core", http1,
            nio, tls,
        ], settings: unoptimizedInTests),

    // Formats: files, reports and languages.
    module("Sources/Formats/OpenAPI", uses: ["Tabular", "Records", "Core"], settings: unoptimized),
    module(
        "Sources/Formats/Imports", uses: ["Inference", "Tabular", "KhoClient", "Wire", "Core"],
        settings: unoptimizedInTests),
    module("Sources/Formats/Databases", uses: ["Tabular", "Records", "Threads", "Core"], settings: unoptimizedInTests),
    module("Sources/Formats/Inference", uses: ["Tabular", "Catalogue", "Records", "JSON", "Core"]),
    module(
        "Sources/Formats/Reports", uses: ["Localization", "Tabular", "AdminWire", "Records", "Core"],
        settings: unoptimizedInTests),
    module("Sources/Formats/Localization", uses: ["Core", "Resources"]),
    module(
        "Sources/Formats/Tabular",
        uses: ["Wire", "Records", "Compression", "Cryptography", "JSON", "Core", "CXLSConverter", "CExpat", "CSpawn"]),

    // Server: a node and its services.
    program("Sources/Server/khod", uses: ["Node", "NodeFiles", "Configuration", "Core", arguments]),
    module(
        "Sources/Server/Node",
        uses: [
            "AdminService", "NodeFiles", "QueryService", "Stewardship", "Reads", "Peers", "Admission", "Replica",
            "Raft", "Archive", "Backup", "Disclosures", "SegmentLog", "Store", "AdminWire", "Wire", "ServerSockets",
            "Transport", "Tokens", "Catalogue", "Records", "Volumes", "Configuration", "Prometheus", "Threads", "Core",
            "CKhoPlatform", http1, log, nio,
        ], settings: unoptimizedInTests),
    module(
        "Sources/Server/AdminService",
        uses: [
            "NodeFiles", "QueryService", "Stewardship", "Admission", "Replica", "Backup", "Disclosures", "Store",
            "AdminWire", "Wire", "ServerSockets", "Transport", "Tokens", "Access", "Catalogue", "Records",
            "Cryptography", "Threads", "Core", "CKhoPlatform", log, nio, tls,
        ], settings: unoptimized),
    module(
        "Sources/Server/NodeFiles",
        uses: [
            "Peers", "Admission", "Replay", "Replica", "Archive", "Backup", "Disclosures", "SegmentLog", "Store",
            "AdminWire", "Wire", "Transport", "Access", "Catalogue", "Records", "Volumes", "Configuration",
            "Cryptography", "Compression", "JSON", "Core", "CKhoPlatform", "CStatx", log, nio,
        ], settings: unoptimizedInTests),
    module(
        "Sources/Server/QueryService",
        uses: [
            "Stewardship", "Gate", "Reads", "Replica", "Disclosures", "Store", "Wire", "TLSServer", "ServerSockets",
            "Transport", "Tokens", "Access", "Catalogue", "Records", "Cryptography", "Core", nio,
        ], settings: unoptimizedInTests),
    module(
        "Sources/Server/Stewardship",
        uses: [
            "Replica", "Disclosures", "Store", "AdminWire", "Wire", "Access", "Catalogue", "Records", "Cryptography",
            "Core",
        ], settings: unoptimizedInTests),
    module(
        "Sources/Server/Gate",
        uses: [
            "Reads", "Replica", "Disclosures", "Store", "Wire", "Access", "Catalogue", "Records", "Cryptography",
            "JSON",
            "Core",
        ]),
    module("Sources/Server/Reads", uses: ["Store", "Wire", "Access", "Records", "Core"]),

    // Consensus: replication.
    module("Sources/Consensus/Peers", uses: ["Admission", "Transport", "Core", log, nio, tls]),
    module("Sources/Consensus/Admission", uses: ["Core"]),
    module(
        "Sources/Consensus/Replica",
        uses: ["Raft", "Archive", "SegmentLog", "Store", "Cryptography", "Threads", "Core", "CKhoPlatform"]),
    module("Sources/Consensus/Raft", uses: ["Core"]),

    // Storage: what is on disk.
    module(
        "Sources/Storage/Replay", uses: ["Archive", "Backup", "Store", "Catalogue", "Records", "Cryptography", "Core"]),
    module("Sources/Storage/Archive", uses: ["Backup", "Store", "Records", "Cryptography", "Core"]),
    module("Sources/Storage/Backup", uses: ["Cryptography", "Compression", "Core"]),
    module(
        "Sources/Storage/Disclosures",
        uses: ["Records", "Cryptography", "Compression", "JSON", "Threads", "Core", "CStatx"]),
    module("Sources/Storage/SegmentLog", uses: ["Core"], settings: strict),
    module("Sources/Storage/Store", uses: ["LMDB", "Access", "Catalogue", "Records", "Cryptography", "Core"]),
    module(
        "Sources/Storage/LMDB",
        uses: ["Core", "CKhoPlatform", "CLMDB"], exclude: ["Pages/README.md"], settings: strict),

    // Protocol: KHO/1 and its client.
    module("Sources/Protocol/AdminClient", uses: ["AdminWire", "KhoClient", "Wire", "Core"], settings: unoptimized),
    module("Sources/Protocol/AdminWire", uses: ["Wire", "Records", "Core"], settings: strict + unoptimized),
    module("Sources/Protocol/KhoClient", uses: ["Wire", "Transport", "Records", "Core", nio, tls, log]),
    module("Sources/Protocol/Wire", uses: ["Records", "Core"], settings: strict),
    module("Sources/Protocol/TLSServer", uses: ["CTLSServer", "ServerSockets", "Transport", "Core", nio]),
    cModule("Sources/Protocol/CTLSServer", uses: [tls]),
    module("Sources/Protocol/ServerSockets", uses: ["Core", "CKhoPlatform", "CEpoll", nio, tls]),
    module("Sources/Protocol/Transport", uses: ["Core", nio, tls]),

    // Model: records, the catalogue and rights.
    module("Sources/Model/Tokens", uses: ["Catalogue", "Records", "Cryptography", "JSON", "Core"]),
    module("Sources/Model/Access", uses: ["Catalogue", "Records", "Cryptography", "Core"]),
    module("Sources/Model/Catalogue", uses: ["Records", "Core"]),
    module("Sources/Model/Records", uses: ["Core"]),

    // Base: the vocabulary and the system libraries.
    module("Sources/Base/Volumes", uses: ["Core", "CKhoPlatform", "CStatx"]),
    module("Sources/Base/Configuration", uses: ["Core"]),
    module("Sources/Base/Cryptography", uses: ["Core", "COpenSSL"]),
    module("Sources/Base/Compression", uses: ["Core", "CISAL", "CZlib"]),
    module("Sources/Base/Prometheus", uses: ["Core"]),
    module("Sources/Base/JSON", uses: ["Core"]),
    module("Sources/Base/Threads", uses: ["Core", "CKhoPlatform"]),
    module("Sources/Base/Core", uses: ["CKhoPlatform"]),
    cModule("Sources/Base/Resources", exclude: ["administrative-units.csv", "ATTRIBUTION.md", "machine.sh", "vi.po"]),
    cModule("Sources/Base/CXLSConverter", exclude: ["convert.py"]),
    cModule("Sources/Base/CKhoPlatform"),
    systemLibrary("Sources/Base/CEpoll"),
    systemLibrary("Sources/Base/CSpawn"),
    systemLibrary("Sources/Base/CStatx"),
    systemLibrary("Sources/Base/CLMDB", pkgConfig: "lmdb", apt: "liblmdb-dev"),
    systemLibrary("Sources/Base/COpenSSL", pkgConfig: "libcrypto", apt: "libssl-dev"),
    systemLibrary("Sources/Base/CExpat", pkgConfig: "expat", apt: "libexpat1-dev"),
    systemLibrary("Sources/Base/CISAL", pkgConfig: "libisal", apt: "libisal-dev"),
    systemLibrary("Sources/Base/CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"),
]

/// What tests and measures the product. No module of the product imports these.
let tools: [Target] = [
    // Benchmarks.
    program(
        "Bench/KhoBench", named: "kho-bench",
        uses: [
            "Records", "Configuration", "Cryptography", "Core", "BenchEngine", "BenchTargets", "BenchLoad",
            "BenchProfile", "BenchReport", "BenchMeasure", "CWorkloads", "Harness", arguments,
        ], settings: unoptimizedInTests),
    program("Bench/Counts", named: "kho-counts", uses: ["Core", "BenchEngine", "CKhoCounters", "Harness"]),
    program("Bench/Ways/Swift", named: "kho-calls", uses: ["KhoClient"]),
    module(
        "Bench/Engine", named: "BenchEngine",
        uses: [
            "Gate", "Reads", "Disclosures", "Store", "LMDB", "Wire", "Access", "Catalogue", "Records", "Threads",
            "Core",
        ]),
    module(
        "Bench/Targets", named: "BenchTargets",
        uses: [
            "Inference", "Tabular", "LMDB", "AdminClient", "AdminWire", "KhoClient", "Wire", "TLSServer", "Transport",
            "Records", "JSON", "Cryptography", "Core", "BenchLoad", "BenchMeasure", "Harness", nio,
        ], settings: unoptimizedInTests),
    module(
        "Bench/Load", named: "BenchLoad",
        uses: [
            "Wire", "Tokens", "Records", "Configuration", "Cryptography", "Core", "CKhoPlatform", "BenchMeasure",
            "CLoadSockets", nio,
        ]),
    module("Bench/Profile", named: "BenchProfile", uses: ["Core", "BenchMeasure", "Harness"], settings: unoptimized),
    module("Bench/Report", named: "BenchReport", uses: ["Reports", "Core", "BenchMeasure"], settings: unoptimized),
    module("Bench/Measure", named: "BenchMeasure", uses: [histogram]),
    cModule("Bench/CKhoCounters"),
    cModule("Bench/CWorkloads"),
    systemLibrary("Bench/CLoadSockets", pkgConfig: "libssl", apt: "libssl-dev"),

    // Clusters of real processes under faults, and the checks of what their clients were told.
    program(
        "Tests/Cluster/Runner", named: "kho-scenario",
        uses: ["Console", "KhoClient", "Configuration", "JSON", "Core", "Scenarios", "Harness", arguments],
        settings: unoptimized),
    program("Tests/Cluster/CheckTool", named: "kho-check", uses: ["Checks"]),
    module(
        "Tests/Cluster/Scenarios",
        uses: [
            "Console", "AdminClient", "AdminWire", "KhoClient", "Records", "Configuration", "Cryptography", "JSON",
            "Core", "BenchLoad", "Faults", "Harness",
        ], exclude: ["Files"], settings: unoptimizedInTests),
    module("Tests/Cluster/Faults", uses: ["Core", "Harness"], exclude: ["Preload"], settings: unoptimizedInTests),
    module("Tests/Cluster/Checks", uses: ["Core"]),
    module("Tests/Cluster/Harness", uses: ["LocalCluster"], settings: unoptimized),

    // The simulator, the exhaustive search and the crash rig.
    program("Tests/Simulator/kho-sim", uses: ["Core", "Simulation"]),
    program("Tests/Simulator/kho-search", uses: ["Core", "Search"]),
    program("Tests/Support/kho-crash", uses: ["Core", "CrashRig"]),
    module(
        "Tests/Simulator/Simulation",
        uses: [
            "Reads", "Admission", "Replay", "Replica", "Raft", "Archive", "Backup", "SegmentLog", "Store", "Access",
            "Catalogue", "Records", "Cryptography", "Core", "SimulatedDisk",
        ]),
    module("Tests/Simulator/Search", uses: ["Raft", "Core"]),
    module(
        "Tests/Support/CrashRig",
        uses: [
            "Archive", "Backup", "Disclosures", "SegmentLog", "Store", "Catalogue", "Records", "Cryptography", "Core",
            "SimulatedDisk",
        ]),
    module("Tests/Support/SimulatedDisk", uses: ["Archive", "Core"]),

    // Shared by tests.
    program("Tests/ConformanceTests/kho-steps", uses: ["KhoClient", "JSON", "Core"]),
    module(
        "Tests/Support/TestArchive",
        uses: ["Replay", "Archive", "Backup", "Store", "Access", "Catalogue", "Records", "Cryptography", "Core"]),
    module(
        "Tests/Support/TestTLS", uses: ["Wire", "Transport", "Core", "TestSupport", nio, tls], settings: unoptimized),
    module("Tests/Support/TestSupport", uses: ["Core", "CZlib"]),
    module("Tests/Support/TestSeed", uses: ["Core"]),
    module("Tests/Support/TestTraits"),
]

let testTargets: [Target] = [
    // The product as a whole.
    tests("Tests/TidyTests"),
    tests(
        "Tests/ProcessTests",
        uses: [
            "kho", "Demo", "Standalone", "Inquiries", "ClusterAdmin", "Authority", "Console", "DemoData", "kho-http",
            "Imports", "Inference", "Localization", "Tabular", "khod", "NodeFiles", "Admission", "Replay",
            "Archive", "SegmentLog", "Store",
            "AdminClient", "AdminWire", "KhoClient", "Wire", "Transport", "Catalogue", "Records", "Cryptography",
            "JSON", "Core", "Faults", "Harness", "TestArchive", "TestTLS", "TestSupport", "TestSeed",
        ]),
    tests(
        "Tests/ManualTests",
        uses: ["kho", "kho-http", "khod", "Core", "kho-bench", "Harness", "kho-steps"],
        exclude: ["apart", "HelpSessions", "README.md", "run-pages", "Runner", "session", "Sessions", "systemctl"]),
    tests(
        "Tests/ConformanceTests",
        uses: [
            "kho", "Demo", "DemoData", "khod", "AdminClient", "AdminWire", "KhoClient", "JSON", "Core", "Harness",
            "kho-steps",
        ], exclude: ["kho-steps"]),
    tests(
        "Tests/ReleasedTests",
        uses: [
            "kho", "Console", "kho-http", "Tabular", "khod", "JSON", "Core", "kho-bench", "Harness",
        ], exclude: ["Clients"]),
    tests(
        "Tests/ReleasedTests/Clients", named: "ClientReleasedTests",
        uses: ["KhoClient", "Wire", "Records", "Core", log], packageAccess: false),
    tests(
        "Tests/Fuzz", named: "FuzzTests",
        uses: [
            "Deploy", "NodeFiles", "Imports",
            "StewardPages", "HTTPGateway", "Inference", "Tabular", "Stewardship", "Gate", "Reads", "Peers", "Admission",
            "Replica", "Raft", "Archive", "Backup", "Disclosures", "SegmentLog", "Store", "LMDB", "AdminWire", "Wire",
            "Tokens", "Access", "Catalogue", "Records", "Configuration", "Cryptography", "JSON", "Compression", "Core",
            "Checks",
        ], exclude: ["README.md", "run", "Driver", "Cases"]),

    // Tool.
    tests(
        "Tests/Tool/KhoTests",
        uses: [
            "kho", "Inquiries", "Transfer", "Recovery", "ClusterAdmin", "Authority", "Console", "Imports", "Inference",
            "Localization", "NodeFiles", "Replay", "Archive", "Backup", "Disclosures", "Store", "AdminClient",
            "AdminWire", "KhoClient", "Catalogue", "Records", "Volumes", "Cryptography", "JSON", "Threads", "Core",
            "TestArchive", "SimulatedDisk", "TestSeed", arguments,
        ]),
    tests(
        "Tests/Tool/ConsoleTests",
        uses: [
            "LocalCluster", "Console", "Inference", "Reports", "Localization", "Tabular", "Wire", "Catalogue",
            "Records", "JSON", "Core", "TestSeed",
        ]),
    tests(
        "Tests/Tool/UndoTests",
        uses: [
            "Standalone", "Undo", "Console", "Replay", "Archive", "Store", "Wire", "Catalogue", "Records", "Core",
            "TestArchive",
        ]),
    tests(
        "Tests/Tool/DeployTests",
        uses: ["Deploy", "Authority", "Console", "Localization", "NodeFiles", "Configuration", "Core", "TestSeed"]),
    tests("Tests/Tool/DemoDataTests", uses: ["DemoData"]),

    // HTTP.
    tests(
        "Tests/HTTP/StewardPagesTests",
        uses: [
            "kho", "kho-http", "StewardPages", "HTTPGateway", "Tabular", "khod", "KhoClient", "Records",
            "Configuration", "JSON",
            "Core", "Harness", "TestSupport", nio,
        ]),
    tests(
        "Tests/HTTP/HTTPGatewayTests",
        uses: [
            "kho", "kho-http", "HTTPGateway", "OpenAPI", "Imports", "Inference", "Reports", "Localization", "khod",
            "AdminWire", "KhoClient", "Wire", "Transport", "Records", "Configuration", "JSON", "Core", "Harness",
            "TestTLS", "TestSupport", "TestSeed", http1, nio, tls,
        ]),

    // Formats.
    tests(
        "Tests/Formats/DatabasesTests", uses: ["kho", "khod", "Databases", "JSON", "Core", "Harness", "TestSupport"]),
    tests("Tests/Formats/ImportsTests", uses: ["Imports", "Inference", "Tabular", "KhoClient", "Core"]),
    tests(
        "Tests/Formats/ReportsTests",
        uses: ["Reports", "Localization", "Tabular", "AdminWire", "Records", "Core", "TestSupport"]),
    tests("Tests/Formats/LocalizationTests", uses: ["Localization", "Tabular", "Records", "Core"]),
    tests(
        "Tests/Formats/TabularTests",
        uses: [
            "Imports", "Inference", "Localization", "Tabular", "Wire", "Catalogue", "Records", "Configuration", "JSON",
            "Core", "TestSupport", "TestSeed",
        ], exclude: ["Samples"]),

    // Server.
    tests(
        "Tests/Server/NodeTests",
        uses: [
            "HTTPGateway", "Node", "AdminService", "NodeFiles", "QueryService", "Reads", "Admission", "Replica", "Raft",
            "Archive", "Backup", "Disclosures", "SegmentLog", "Store", "AdminWire", "Wire", "Transport", "Tokens",
            "Catalogue", "Records", "Volumes", "Configuration", "Cryptography", "Threads", "Core", "Harness", "TestTLS",
            "TestSupport", log, nio, nioEmbedded,
        ]),
    tests(
        "Tests/Server/QueryServiceTests",
        uses: [
            "QueryService", "Stewardship", "Gate", "Reads", "Replica", "Disclosures", "SegmentLog", "Store",
            "AdminWire", "KhoClient", "Wire", "TLSServer", "Transport", "Tokens", "Access", "Catalogue", "Records",
            "Cryptography", "Core", "LocalCluster", "TestTLS", "TestSupport", "TestSeed", nio,
        ]),
    tests("Tests/Server/GateTests", uses: ["Gate", "Core", "TestSeed"]),
    tests(
        "Tests/Server/StewardshipTests",
        uses: [
            "Stewardship", "Disclosures", "Store", "AdminWire", "Wire", "Catalogue", "Records", "Cryptography", "Core",
            "TestSeed",
        ]),

    // Consensus.
    tests(
        "Tests/Consensus/PeersTests",
        uses: [
            "Peers", "Admission", "ServerSockets", "Transport", "Core", "Harness", "TestTLS", "TestSupport", "TestSeed",
            log, nio, tls,
        ]),
    tests("Tests/Consensus/AdmissionTests", uses: ["Admission", "Core"]),
    tests(
        "Tests/Consensus/ReplicaTests",
        uses: [
            "Replica", "Raft", "Archive", "SegmentLog", "Store", "Catalogue", "Records", "Cryptography", "Threads",
            "Core", "CKhoPlatform", "Simulation", "SimulatedDisk",
        ]),
    tests("Tests/Consensus/RaftTests", uses: ["Raft", "Core"], exclude: ["Transcripts"]),

    // Storage.
    tests(
        "Tests/Storage/ReplayTests",
        uses: [
            "Replay", "Archive", "Backup", "Store", "Catalogue", "Records", "Cryptography", "Core", "Harness",
            "TestArchive", "TestSeed",
        ]),
    tests(
        "Tests/Storage/ArchiveTests",
        uses: ["Archive", "Backup", "Store", "Records", "Cryptography", "Core", "CrashRig", "SimulatedDisk"]),
    tests("Tests/Storage/BackupTests", uses: ["Backup", "Core"]),
    tests(
        "Tests/Storage/DisclosuresTests",
        uses: [
            "Disclosures", "Records", "Cryptography", "JSON", "Core", "CZlib", "CrashRig", "SimulatedDisk", "TestSeed",
        ]),
    tests("Tests/Storage/SegmentLogTests", uses: ["SegmentLog", "Core", "CrashRig", "SimulatedDisk", "TestSeed"]),
    tests(
        "Tests/Storage/StoreTests",
        uses: [
            "Reads", "Store", "LMDB", "Access", "Catalogue", "Records", "Cryptography", "Core", "Harness", "kho-crash",
            "CrashRig", "TestSeed",
        ]),
    tests("Tests/Storage/LMDBTests", uses: ["LMDB", "Core", "CLMDB"]),

    // Protocol.
    tests(
        "Tests/Protocol/KhoClientTests",
        uses: [
            "AdminClient", "AdminWire", "KhoClient", "Wire", "Transport", "Records", "Core", "TestTLS", "TestSupport",
            "TestSeed", nio, tls,
        ]),
    tests("Tests/Protocol/WireTests", uses: ["AdminWire", "Wire", "Records", "Core", "TestSeed"]),

    // Model.
    tests("Tests/Model/TokensTests", uses: ["Tokens", "Catalogue", "Cryptography", "Core", "TestTLS", "TestSupport"]),
    tests("Tests/Model/AccessTests", uses: ["Access", "Catalogue", "Records", "Core"]),
    tests("Tests/Model/CatalogueTests", uses: ["Catalogue", "Records", "Core"]),
    tests("Tests/Model/RecordsTests", uses: ["Records", "Core", "TestSeed"]),

    // Base.
    tests("Tests/Base/VolumesTests", uses: ["Volumes", "Core"]),
    tests("Tests/Base/ConfigurationTests", uses: ["Configuration", "Core"]),
    tests("Tests/Base/CryptographyTests", uses: ["Cryptography", "Core", "TestTLS"]),
    tests("Tests/Base/CompressionTests", uses: ["Compression"]),
    tests("Tests/Base/PrometheusTests", uses: ["Prometheus", "Core"]),
    tests("Tests/Base/JSONTests", uses: ["JSON", "Core", "TestSeed"]),
    tests("Tests/Base/CoreTests", uses: ["Core"]),

    // The tools.
    tests(
        "Tests/Bench/BenchTests",
        uses: [
            "Wire", "Records", "Configuration", "Core", "kho-bench", "BenchTargets", "BenchLoad", "BenchProfile",
            "BenchReport", "BenchMeasure", "Harness", "TestTLS", "TestSupport", arguments, nio, tls,
        ]),
    tests("Tests/Bench/BenchReportTests", uses: ["Reports", "Core", "BenchReport", "BenchMeasure"]),
    tests(
        "Tests/Cluster/ScenarioTests",
        uses: [
            "kho", "kho-http", "khod", "Core", "kho-check", "Scenarios", "Faults", "Harness", "kho-steps", "TestSeed",
        ]),
    tests(
        "Tests/Cluster/FaultTests",
        uses: ["AdminWire", "KhoClient", "Configuration", "Core", "Scenarios", "Faults", "Checks", "Harness"]),
    tests("Tests/Cluster/ChecksTests", uses: ["Core", "Checks"]),
    tests(
        "Tests/Simulator/SimulatorTests",
        uses: ["Admission", "Replica", "Core", "kho-sim", "Simulation", "TestSeed"]),
    tests("Tests/Simulator/SearchTests", uses: ["Search"]),
]

let package = Package(
    name: "kho",
    products: [
        .executable(name: "kho", targets: ["kho"]),
        .executable(name: "khod", targets: ["khod"]),
        .executable(name: "kho-http", targets: ["kho-http"]),
        .library(name: "KhoClient", targets: ["KhoClient"]),
    ],
    dependencies: libraries,
    targets: product + tools + testTargets
)

// Tests/Fuzz/run builds the targets of FuzzTests with libFuzzer. Libraries are not instrumented.
if chosen == ["kho-fuzz"], let replay = package.targets.first(where: { $0.name == "FuzzTests" }) {
    let fuzzer = ["-sanitize=fuzzer,address"]
    package.targets.append(
        .executableTarget(
            name: "kho-fuzz", dependencies: replay.dependencies.dropLast(), path: replay.path,
            exclude: ["README.md", "run", "Cases", "ReplayTests.swift"], swiftSettings: common,
            linkerSettings: [.unsafeFlags(fuzzer)]))
    for target in package.targets {
        target.swiftSettings?.append(.unsafeFlags(fuzzer + ["-O", "-Xfrontend", "-gline-tables-only"]))
    }
}

// `swift build` takes one `--product` or builds all, and `--build-tests` builds every test. So the rest is left out here.
if !chosen.isEmpty {
    var needed: Set<String> = []
    var waiting: [String] = chosen
    while let name = waiting.popLast() {
        guard needed.insert(name).inserted else { continue }
        guard let target = package.targets.first(where: { $0.name == name }) else {
            fatalError("KHO_PROGRAMS or KHO_TESTS names \(name), which is no target of Package.swift")
        }
        for case .byNameItem(let name, _) in target.dependencies { waiting.append(name) }
    }
    package.targets.removeAll { !needed.contains($0.name) }
    package.products.removeAll { !needed.contains($0.name) }
}

func library(_ url: String, _ version: Version) -> Package.Dependency {
    isPinned ? .package(url: url, exact: version) : .package(url: url, from: version)
}

/// A target has the name of its folder, unless it is `named` otherwise.
func folderName(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }

/// A Swift library. Its design note is the README.md in its folder.
func module(
    _ path: String, named name: String? = nil, uses: [Target.Dependency] = [], exclude: [String] = [],
    settings: [SwiftSetting] = []
) -> Target {
    .target(
        name: name ?? folderName(path), dependencies: uses, path: path, exclude: exclude + ["README.md"],
        swiftSettings: common + settings)
}

func program(
    _ path: String, named name: String? = nil, uses: [Target.Dependency], settings: [SwiftSetting] = []
) -> Target {
    .executableTarget(
        name: name ?? folderName(path), dependencies: uses, path: path, exclude: ["README.md"],
        swiftSettings: common + settings)
}

/// `uses` also names the programs that the tests start. Without `packageAccess` they see what other packages see.
func tests(
    _ path: String, named name: String? = nil, uses: [Target.Dependency] = [], exclude: [String] = [],
    packageAccess: Bool = true
) -> Target {
    .testTarget(
        name: name ?? folderName(path), dependencies: uses + ["TestTraits"], path: path, exclude: exclude,
        packageAccess: packageAccess, swiftSettings: common + unoptimized)
}

func cModule(_ path: String, uses: [Target.Dependency] = [], exclude: [String] = []) -> Target {
    let warnings: [CSetting] = [.enableWarning("all"), .disableWarning("c23-extensions")]
    return .target(
        name: folderName(path), dependencies: uses, path: path, exclude: exclude,
        cSettings: warnings + (isStrict ? [.treatAllWarnings(as: .error)] : []))
}

func systemLibrary(_ path: String, pkgConfig: String? = nil, apt: String? = nil) -> Target {
    .systemLibrary(name: folderName(path), path: path, pkgConfig: pkgConfig, providers: apt.map { [.apt([$0])] })
}
