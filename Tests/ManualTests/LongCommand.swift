/// A command of a document that no test runs as it stands: what is run in its place, and why.
struct LongCommand {
    /// As the document has it, without comments.
    let command: String
    /// What is run in its place, in bash; nil where only its program and its flags are checked.
    let short: String?
    let reason: String

    /// A command that is run with fewer seeds, points, records or seconds.
    private static func shortened(_ command: String, to short: String, since reason: String) -> LongCommand {
        LongCommand(command: command, short: short, reason: reason)
    }

    /// A command that runs tests. They have their own stage, so it is enough that the pattern matches one.
    private static func choosing(_ pattern: String, after variables: String = "") -> LongCommand {
        LongCommand(
            command: "\(variables)Tests/run --filter \(pattern)",
            short: "\(runner) --list-tests --filter \(pattern) | grep -E \(pattern)", reason: "no test runs twice")
    }

    /// A command that is not run.
    private static func read(_ command: String, since reason: String) -> LongCommand {
        LongCommand(command: command, short: nil, reason: reason)
    }

    /// Every such command. One that is in no page any more fails the test, too.
    static let all: [LongCommand] = building + verifying + measuring

    private static let release = "builds a release, which takes minutes"

    private static let building: [LongCommand] = [
        .read("Cluster/Packages/build", since: release),
        .read("Cluster/Packages/test", since: "installs a Debian, which takes minutes"),
        .read(
            "Cluster/Packages/test --old ../last-release/.build-release/release adopt upgrade",
            since: "needs the programs of another checkout"),
        .read("Tests/run", since: "it runs this test"),
        .read("Tests/run --all", since: "it runs this test"),
        .read("Tests/build", since: "it has built this test"),
        .read("Cluster/build kho-sim", since: release),
        .read("Cluster/build kho-counts", since: release),
        .read(
            "Cluster/build kho khod kho-http kho-steps kho-sim kho-search kho-crash kho-scenario kho-check",
            since: release),
        .choosing("ShortenedTests"),
        .choosing("'aClockThatIsBehind|anUnknownKeyIsAnAlarm'", after: "KHO_SLOW_ALARMS=1 "),
        .read("Cluster/build kho khod", since: release),
        .choosing(
            "importsFill",
            after: "KHO_FULL_MIB=2048 KHO_TESTED_BIN=$PWD/.build-release/release "),
        .choosing("RandomApprovalTests", after: "KHO_APPROVALS=1000 "),
        .choosing("ReferenceTests"),
        .choosing("NonInterferenceTests"),
        .choosing("DecisionTests"),
        .shortened(
            "KHO_FUZZ_WRITE_SEEDS=1 Tests/run --filter FuzzTests",
            to: "KHO_FUZZ_WRITE_SEEDS=1 \(runner) --filter FuzzTests", since: "the tests are built"),
        .read("Tests/Released/make COMMIT", since: "builds a release"),
    ]

    private static let runner: String = "khoPackageTests.xctest --testing-library swift-testing"

    private static let verifying: [LongCommand] = [
        .read("Tests/verify", since: release),
        .read("Tests/verify --only search", since: release),
        .read("Tests/verify --long", since: "takes days"),
        .shortened(
            #"Tests/Delays/run '^ReplicaTests\.' 5 200"#, to: "Tests/Delays/run LaneThreadTests 2 200",
            since: "a round of these tests takes minutes"),
        .read("Tests/Fuzz/run csv 60", since: fuzzing),
        .read("Tests/Fuzz/run all 60", since: fuzzing),
        .read("Tests/Simulator/bugs --only VOTE_FORGOTTEN", since: "builds the search with a bug"),
        .read("Tests/Simulator/bugs", since: "builds the simulator for every bug"),
        .read("kho-counts", since: "Tests/run runs it in release; a debug build allocates more"),
        .read("kho-counts --instructions", since: "Tests/run runs it in release; a debug build takes more"),
        .shortened("kho-sim --seeds 2000 --jobs 2", to: "kho-sim --seeds 4 --jobs 2", since: seeds),
        .shortened(
            "kho-sim --seeds 200 --first 5001 --store-permille 100",
            to: "kho-sim --seeds 4 --first 5001 --store-permille 1000 --events 2000", since: seeds),
        .shortened(
            "kho-sim --seeds 200 --faults crash,partition --haste 12",
            to: "kho-sim --seeds 4 --faults crash,partition --haste 12", since: seeds),
        .shortened("kho-search --depth 12", to: "kho-search --depth 6", since: states),
        .shortened(
            "kho-search --timeouts 2 --heartbeats 0 --requests 1 --crashes 0 --depth 20",
            to: "kho-search --timeouts 2 --heartbeats 0 --requests 1 --crashes 0 --depth 8", since: states),
        .shortened(
            "kho-search --voters 2 --learners 1 --timeouts 1 --heartbeats 0 --requests 1 --changes 1 --crashes 0 --depth 40",
            to:
                "kho-search --voters 2 --learners 1 --timeouts 1 --heartbeats 0 --requests 1 --changes 1 --crashes 0 --depth 12",
            since: states),
        .shortened(
            "kho-search --elected 1 --timeouts 1 --heartbeats 0 --requests 1 --reads 1 --crashes 0 --depth 20",
            to: "kho-search --elected 1 --timeouts 1 --heartbeats 0 --requests 1 --reads 1 --crashes 0 --depth 5",
            since: states),
        .shortened(
            "kho-crash --points 10000 --jobs 2", to: "kho-crash --points 1 --jobs 2 --quick --workload 'log votes'",
            since: "a debug build takes minutes for each seed"),
        .shortened(
            "kho-crash --points 10000 --quick --workload 'damaged state'",
            to: "kho-crash --points 1 --quick --workload 'damaged state'", since: "10,000 points take minutes"),
        .shortened(
            "kho-scenario mixed-3 --seconds 30 --seed 7 --keep",
            to: "kho-scenario mixed-3 --seconds 3 --seed 7 --keep", since: "ScenarioTests runs longer ones"),
        .read("kho-scenario disclosures-3 --seconds 60", since: "ScenarioTests runs its short form"),
        .read("kho-scenario copies-3 --seconds 60", since: "ScenarioTests runs its short form"),
        .read("kho-scenario index-3 --records 10000000", since: "ScenarioTests runs its short form"),
        .shortened("kho-sim --seeds 200 --consumers", to: "kho-sim --seeds 2 --consumers", since: seeds),
        .shortened("kho-sim --seeds 200 --stewards", to: "kho-sim --seeds 1 --stewards --events 2000", since: seeds),
        .shortened(
            "kho-sim --seeds 1000 --jobs 2 --archive", to: "kho-sim --seeds 1 --jobs 2 --archive --events 2000",
            since: seeds),
        .shortened("kho-sim --seeds 200 --groups", to: "kho-sim --seeds 2 --groups", since: seeds),
    ]

    private static let fuzzing = "builds the fuzz targets with libFuzzer; FuzzTests runs them on every case"
    private static let seeds = "each seed takes a second"
    private static let states = "the states of a debug build take minutes"

    private static let measuring: [LongCommand] = [
        .read("Cluster/build kho khod kho-http kho-calls", since: release),
        .read("Bench/Ways/measure", since: peers),
        .read("Bench/Ways/measure --only lookup --ways Python psycopg", since: peers),
        .read("Bench/compare --quick", since: peers),
        .read("Bench/compare", since: peers),
        .read("Bench/compare --only province", since: peers),
        .read("Bench/compare --only province --before DIR", since: peers),
        .read(
            "kho-bench run --workload province --shape 16x16 --records 300000 --profile",
            since: "its records take minutes to load; ProvinceTests sends its requests to a cluster"),
        .shortened(
            "kho-bench run --target kho --workload lgsp-lookup --shape 64x16",
            to: "kho-bench run --target kho --workload lgsp-lookup --shape open-100 \(few)", since: records),
        .shortened(
            "kho-bench run --shape 64x64 --profile",
            to: "! command -v perf || kho-bench run --shape 4x4 --profile --records 1000 --warm-up 0 --seconds 2",
            since: "\(records); perf is not on every machine"),
        .shortened(
            "kho-bench run --query-nodes 3 --shape 64x64",
            to: "kho-bench run --query-nodes 3 --shape open-100 \(few)", since: records),
        .shortened(
            "kho-bench compare --target kho,redis-tls --shapes 1x1,64x64",
            to: "kho-bench compare --target kho,null --shapes 1x1,4x4 --rounds 1 \(few)",
            since: "\(records); redis is not on every machine"),
        .shortened(
            "kho-bench compare --target kho --before DIR --rounds 20 --seconds 1",
            to: "kho-bench compare --target kho --before .build-tests/debug --shapes 1x1 --rounds 1 \(few)",
            since: records),
        .shortened(
            "kho-bench calibrate", to: "kho-bench calibrate --shapes 1x1,4x4 --rounds 1 \(few)",
            since: "its fifteen runs take nearly two minutes"),
        .read(
            "kho-bench search --slo p99=5ms --workload mixed-95-5",
            since: "its steps take a minute or two, however few records they have"),
        .shortened("kho-bench engine", to: engine, since: records),
        .shortened("kho-bench engine --records 1000000 --rounds 5 --seconds 2", to: engine, since: records),
        .shortened(
            "kho-bench report FOLDER",
            to: "kho-bench run --target null --shape open-100 --out FOLDER \(few) && kho-bench report FOLDER",
            since: "it needs a result"),
        .shortened(
            "kho-bench diff A B",
            to: "for side in A B; do kho-bench run --target null --shape 1x1 --out $side \(few); done; \(diff("A B"))",
            since: "it needs results"),
        .shortened(
            """
            for round in 1 2 3 4 5; do
                A/kho-bench compare --out .build-bench/A/$round
                B/kho-bench compare --out .build-bench/B/$round
            done
            """,
            to: """
                ln -s .build-tests/debug A && ln -s .build-tests/debug B
                for round in 1 2; do
                    A/kho-bench compare --target null --shapes 1x1 --rounds 1 --out .build-bench/A/$round \(few)
                    B/kho-bench compare --target null --shapes 1x1 --rounds 1 --out .build-bench/B/$round \(few)
                done
                \(diff(".build-bench/A .build-bench/B"))
                """, since: records),
        .read("kho-bench merge A B C", since: "needs the runs of several generators, which BenchTests make"),
        .read("kho-bench diff .build-bench/A .build-bench/B", since: "the loop before it ends with it"),
        .shortened(
            "kho-bench run --target kho --workload bulk-import --shape open-20 --seconds 70 &",
            to: "kho-bench run --target kho --workload bulk-import --shape open-20 \(few) &", since: records),
        .shortened(
            "kho-bench run --target null --workload lgsp-lookup --shape open-10000 --seconds 10",
            to: "kho-bench run --target null --workload lgsp-lookup --shape open-10000 \(few)", since: records),
    ]

    private static let peers = "installs Valkey, PostgreSQL and etcd, and builds a release"
    private static let records = "a million records take minutes to load, and 64 connections a debug build seconds"
    private static let few = "--records 1000 --warm-up 0 --seconds 0.5"
    private static let engine = "kho-bench engine --records 1000 --rounds 1 --seconds 0.1"

    /// Returns a command that compares two folders. So few rounds must be inconclusive, which is exit status 3.
    private static func diff(_ folders: String) -> String { "kho-bench diff \(folders); test $? = 3" }
}
