import BenchMeasure
import BenchTargets

/// Which runs a comparison makes in each round, and what it aims at.
struct ComparisonPlan: Sendable {
    /// One run of a round.
    struct Line: Hashable, Sendable {
        var target: String
        var workload: String
        var shape: LoadShape
    }

    /// What should be reached, computed from the runs.
    struct Goal: Sendable {
        var name: String
        var atLeast: Double
        var unit: String
        /// What is reached is so near to it that a few rounds do not decide whether it is met.
        var isNear = false
        /// The peer's runs, one for each of its settings. The aim is held against the strongest.
        var peers: [Line] = []
        /// Whether the strongest is the one with the least processor time, and not the one with the highest rate.
        var isOfProcessorTime = false
        /// Whether it is judged under a placement of processors. If not, it is reported.
        var isJudged: @Sendable (Placement?) -> Bool = { _ in true }
        /// All runs that it needs.
        var lines: [Line] = []
        /// What each round reached; none if a run that it needs was not made.
        var reached: @Sendable (Medians) -> [Double]
    }

    var lines: [Line]
    var goals: [Goal] = []
    /// Nil if generator and servers share the processors.
    var placement: Placement?
    /// Records of which the access path is measured in one process, before anything else.
    var engines: [Int] = []

    var targets: [String] {
        var all: [String] = []
        for line in lines where !all.contains(line.target) { all.append(line.target) }
        return all
    }

    /// Workloads that are measured before all rounds, each with a target that was started for it and runs alone: how quickly records are first written depends on what was written before.
    private var alone: Set<String> = []
    var linesAlone: [Line] { lines.filter { alone.contains($0.workload) } }
    var linesInTurns: [Line] { lines.filter { !alone.contains($0.workload) && !ProvinceAims.workloads.contains($0.workload) } }
    /// These come first, in turns on targets of their own. Each build is loaded only once, since that takes minutes.
    var linesOfProvince: [Line] { lines.filter { ProvinceAims.workloads.contains($0.workload) } }

    /// How many times as long as the others a line is measured. An open load is there for its p99, which a single pause of 20 ms decides within two seconds.
    func length(of line: Line) -> Double { line.shape.ratePerSecond == nil ? 1 : lengthOfOpenLoads }
    private var lengthOfOpenLoads = 1.0

    /// What is needed to judge aims that are near: measured in twice as many rounds and one.
    private var near: Set<Line> = []

    /// Gives the earlier build each run of `kho`, next to it. Near aims then get no more rounds, since each build is to
    /// be the first one started for half of them.
    mutating func addEarlierBuild() {
        lines = lines.flatMap { line in
            line.target == "kho"
                ? [line, Line(target: Self.earlier, workload: line.workload, shape: line.shape)] : [line]
        }
        near = []
    }

    /// Keeps the aims that need one of the workloads, which commas separate, with the runs on both sides of their ratios.
    mutating func keepAims(of workloads: String) {
        let names = workloads.split(separator: ",").map(String.init)
        goals.removeAll { !$0.lines.contains { names.contains($0.workload) } }
        let needed = Set(goals.flatMap(\.lines))
        lines.removeAll { !needed.contains($0) }
        near = Set(goals.filter(\.isNear).flatMap(\.lines))
        engines = []
    }

    /// Rounds in which anything is measured, where everything is in so many.
    func roundsInAll(of rounds: Int) -> Int { near.isEmpty ? rounds : 2 * rounds + 1 }

    /// The lines in the order of a round. It begins elsewhere in each, and goes backwards in every other, so that no run always follows the same one. What makes the
    /// data grow comes last. After `rounds` only aims that are near are left.
    func lines(inRound round: Int, of rounds: Int) -> [Line] {
        Self.order(round > rounds && !near.isEmpty ? linesInTurns.filter(near.contains) : linesInTurns, inRound: round, of: rounds)
    }

    static func order(_ lines: [Line], inRound round: Int, of rounds: Int) -> [Line] {
        let growing = lines.filter { $0.workload.hasPrefix("bulk") }, others = lines.filter { !$0.workload.hasPrefix("bulk") }
        guard !others.isEmpty else { return growing }
        let first = (round - 1) * others.count / max(1, rounds) % others.count
        let turned = Array(others[first...] + others[..<first])
        return (round.isMultiple(of: 2) ? turned.reversed() : turned) + growing
    }

    /// Rounds for which targets are started once, in this order.
    struct Stretch: Equatable {
        var rounds: ClosedRange<Int>
        var targets: [String]
    }

    /// One for all rounds; two between builds of one program. Whichever is started first has other memory, with which the same program did a tenth fewer writes throughout.
    func stretches(of rounds: Int, areBuilds: Bool) -> [Stretch] {
        let targets = targets.filter { target in linesInTurns.contains { $0.target == target } }
        guard !targets.isEmpty else { return [] }
        guard areBuilds, rounds > 1 else { return [Stretch(rounds: 1...roundsInAll(of: rounds), targets: targets)] }
        return [Stretch(rounds: 1...rounds / 2, targets: targets), Stretch(rounds: rounds / 2 + 1...rounds, targets: targets.reversed())]
    }

    /// Every target, every workload, every shape.
    init(targets: [String], workloads: [String], shapes: [LoadShape]) {
        lines = workloads.flatMap { workload in shapes.flatMap { shape in targets.map { Line(target: $0, workload: workload, shape: shape) } } }
    }

    /// Medians of the rounds, by line.
    struct Medians: Sendable {
        /// Each line's rates, one of each round in their order.
        var rates: [Line: [Double]] = [:]
        var perSecond: [Line: Double] { rates.compactMapValues { Statistics.median($0) } }
        /// The same of p99, in nanoseconds; not a number in a round with too few samples.
        var p99s: [Line: [Double]] = [:]
        /// The same of the servers' processor time for a request; not a number where it is unknown.
        var processorTimes: [Line: [Double]] = [:]
        var processorNanoseconds: [Line: Double] { processorTimes.compactMapValues { Statistics.median($0.filter(\.isFinite)) } }
        /// Anonymous resident bytes of Kho's query node, the most that any run of a workload saw.
        var queryNodeBytes: [String: Double] = [:]

        /// The ratio in each round: runs of one round are minutes apart at the most, and a machine has better and worse minutes.
        func ratios(_ a: Line, _ b: Line, of figure: KeyPath<Medians, [Line: [Double]]> = \.rates) -> [Double] {
            zip(self[keyPath: figure][a] ?? [], self[keyPath: figure][b] ?? []).map { $0 / $1 }.filter(\.isFinite)
        }
    }
}

extension ComparisonPlan {
    private static let s1x1 = LoadShape(connections: 1, depth: 1), s16x16 = LoadShape(connections: 16, depth: 16), s64x1 = LoadShape(connections: 64, depth: 1)
    private static let s64x64 = LoadShape(connections: 64, depth: 64), s64x16 = LoadShape(connections: 64, depth: 16)
    private static let s4x16 = LoadShape(connections: 4, depth: 16), s4x32 = LoadShape(connections: 4, depth: 32)

    /// Valkey or Redis with one thread and with I/O threads.
    private static let single = ["redis-tls", "redis-tls-io"], replicated = ["redis-repl", "redis-repl-io"]

    private init(alone: Set<String>, engines: [Int], goals: [(Goal, [Line])]) {
        (self.alone, self.engines, lengthOfOpenLoads) = (alone, engines, 3)
        self.goals = goals.map { goal, lines in
            var goal = goal
            goal.lines = lines
            return goal
        }
        lines = []
        for line in goals.flatMap(\.1) where !lines.contains(line) { lines.append(line) }
        near = Set(goals.filter(\.0.isNear).flatMap(\.1))
    }

    /// The table of the documentation: what Kho is held to beside others.
    static let table = ComparisonPlan(
        alone: ["first-import", large], engines: [1_000_000, 10_000_000],
        goals: ProvinceAims.goals + [
            defaultRate(s1x1, 0.3), defaultRate(s64x1, 0.8), defaultRate(s16x16, 0.8), defaultRate(s64x64, 0), defaultPuts,
            near(sharedRate(s1x1, 1.0)), near(sharedRate(s64x1, 1.0)), sharedRate(s16x16, 1.25), sharedRate(s64x64, 1.6),
            processorTime(s64x1), processorTime(s16x16), processorTime(s64x64),
            reported("redis", "GET by field mask, read lease, in the clear for redis", s1x1), reported("redis", "GET by field mask, read lease, in the clear for redis", s64x1),
            reported("redis", "GET by field mask, read lease, in the clear for redis", s16x16), reported("redis", "GET by field mask, read lease, in the clear for redis", s64x64),
            // How near each is to what this machine can do at all.
            reported("null", "GET by field mask, read lease, of what a server that does nothing gives", s1x1),
            reported("null", "GET by field mask, read lease, of what a server that does nothing gives", s64x1),
            reported("null", "GET by field mask, read lease, of what a server that does nothing gives", s16x16),
            reported("null", "GET by field mask, read lease, of what a server that does nothing gives", s64x64),
            mapped, reported("GET by ReadIndex, of that by lease", "lgsp-lookup-read-index", "lgsp-lookup", s1x1),
            reported("GET by ReadIndex, of that by lease", "lgsp-lookup-read-index", "lgsp-lookup", s64x1),
            near(within("GET by ReadIndex, of that by lease", "lgsp-lookup-read-index", "lgsp-lookup", s16x16, 0.6)),
            within("GET by ReadIndex, of that by lease", "lgsp-lookup-read-index", "lgsp-lookup", s64x64, 0.6),
            near(within("GET with a row condition, of that without", "filtered-read-both", "filtered-read-field", s1x1, 0.9)),
            near(within("GET with a row condition, of that without", "filtered-read-both", "filtered-read-field", s64x1, 0.9)),
            near(within("GET with a row condition, of that without", "filtered-read-both", "filtered-read-field", s16x16, 0.9)),
            near(within("GET with a row condition, of that without", "filtered-read-both", "filtered-read-field", s64x64, 0.9)),
            against("postgres", "GET by field mask and row condition", "filtered-read-both", s64x1, 5),
            near(against("postgres", "GET by field mask and row condition", "filtered-read-both", s64x16, 10)),
            against("postgres-batch", "GET by field mask and row condition", "filtered-read-both", s64x16, 0),
            within("logged GET, of that without personal data", logged, "lgsp-lookup", s64x1, 0.5),
            within("logged GET, of that without personal data", logged, "lgsp-lookup", s16x16, 0),
            within("logged GET, of that without personal data", logged, "lgsp-lookup", s64x64, 0),
            against("postgres", "logged GET, beside a statement log that is not synced", logged, s64x1, 0),
            against("postgres", "logged GET, beside a statement log that is not synced", logged, s16x16, 0),
            against("etcd", "linearizable GET", "lgsp-lookup", s64x1, 6), against("etcd", "linearizable GET", "lgsp-lookup", s64x16, 12),
            near(against("etcd", "PUT, three durable nodes", "put", s64x1, 3.5)), near(against("etcd", "PUT, three durable nodes", "put", s64x16, 3.5)),
            against(strongestOf: replicated, "PUT, durable on two of three nodes", "put", s64x16, 0.5),
            against("redis-tls", "PUT, beside one server that replicates to nobody", "put", s64x16, 0),
            near(underImport), rate("bulk import in key order into a cluster that knows nothing else", "first-import", s4x16, 100_000),
            // Into the pages that puts and scattered imports have let go of, all over the file.
            rate("the same behind other writes", "bulk-import", s4x16, 0),
            // More under way are applied together, and then more of them change the same page.
            rate("bulk import in scattered order", "bulk-import-scattered", s4x32, 30_000), memory, largeMemory,
        ])

    private static func near(_ judged: (Goal, [Line])) -> (Goal, [Line]) {
        var judged = judged
        judged.0.isNear = true
        return judged
    }

    private static func against(_ target: String, _ name: String, _ workload: String, _ shape: LoadShape, _ atLeast: Double) -> (Goal, [Line]) {
        against(strongestOf: [target], name, workload, shape, atLeast)
    }

    private static func against(
        strongestOf targets: [String], _ name: String, _ workload: String, _ shape: LoadShape, _ atLeast: Double
    ) -> (Goal, [Line]) {
        let own = Line(target: "kho", workload: workload, shape: shape)
        let peers = targets.map { Line(target: $0, workload: workload, shape: shape) }
        let goal = Goal(name: "\(name), \(shape)", atLeast: atLeast, unit: "×", peers: peers) { medians in
            medians.strongest(of: peers).map { medians.ratios(own, $0) } ?? []
        }
        return (goal, [own] + peers)
    }

    /// The rate of GETs against Valkey's, which is judged where generator and servers share the processors.
    private static func sharedRate(_ shape: LoadShape, _ atLeast: Double) -> (Goal, [Line]) {
        var (goal, lines) = against(strongestOf: single, "GET by field mask, read lease", "lgsp-lookup", shape, atLeast)
        goal.isJudged = { $0 == nil }
        return (goal, lines)
    }

    /// The same in the default read mode. Valkey has one way to read, so its runs serve both.
    private static func defaultRate(_ shape: LoadShape, _ atLeast: Double) -> (Goal, [Line]) {
        let own = Line(target: "kho", workload: "lgsp-lookup-read-index", shape: shape)
        let peers = single.map { Line(target: $0, workload: "lgsp-lookup", shape: shape) }
        var goal = Goal(name: "GET by field mask, ReadIndex, \(shape)", atLeast: atLeast, unit: "×", peers: peers) { medians in
            medians.strongest(of: peers).map { medians.ratios(own, $0) } ?? []
        }
        goal.isJudged = { $0 == nil }
        return (goal, [own] + peers)
    }

    /// Lone PUTs of many clients in the default read mode.
    private static let defaultPuts: (Goal, [Line]) = {
        let own = Line(target: "kho", workload: "put-read-index", shape: s64x1)
        let peers = replicated.map { Line(target: $0, workload: "put", shape: s64x1) }
        let goal = Goal(name: "PUT, durable on two of three nodes, ReadIndex, \(s64x1)", atLeast: 0.72, unit: "×", peers: peers) { medians in
            medians.strongest(of: peers).map { medians.ratios(own, $0) } ?? []
        }
        return (goal, [own] + peers)
    }()

    /// A GET takes at most Valkey's processor time, with the servers on one processor. The ratio is turned round: more is better, as everywhere.
    private static func processorTime(_ shape: LoadShape) -> (Goal, [Line]) {
        let own = Line(target: "kho", workload: "lgsp-lookup", shape: shape)
        let peers = single.map { Line(target: $0, workload: own.workload, shape: shape) }
        var goal = Goal(name: "GETs by field mask for a second of processor time, \(shape)", atLeast: 1, unit: "×", peers: peers, reached: { medians in
            medians.cheapest(of: peers).map { medians.ratios($0, own, of: \.processorTimes) } ?? []
        })
        goal.isOfProcessorTime = true
        goal.isJudged = { $0?.targets.count == 1 }
        return (goal, [own] + peers)
    }

    /// A ratio without an aim.
    private static func reported(_ target: String, _ name: String, _ shape: LoadShape) -> (Goal, [Line]) { against(target, name, "lgsp-lookup", shape, 0) }

    private static func within(_ name: String, _ workload: String, _ of: String, _ shape: LoadShape, _ atLeast: Double) -> (Goal, [Line]) {
        let own = Line(target: "kho", workload: workload, shape: shape), other = Line(target: "kho", workload: of, shape: shape)
        return (Goal(name: "\(name), \(shape)", atLeast: atLeast, unit: "×") { $0.ratios(own, other) }, [own, other])
    }

    /// A figure without an aim.
    private static func reported(_ name: String, _ workload: String, _ of: String, _ shape: LoadShape) -> (Goal, [Line]) {
        within(name, workload, of, shape, 0)
    }

    private static func rate(_ name: String, _ workload: String, _ shape: LoadShape, _ atLeast: Double) -> (Goal, [Line]) {
        let line = Line(target: "kho", workload: workload, shape: shape)
        return (Goal(name: "\(name), 400 B, \(shape) batches of 256", atLeast: atLeast, unit: "records/s") { $0.rates[line] ?? [] }, [line])
    }

    /// What LMDB gives without sockets and rights: what is possible at the most.
    private static let mapped: (Goal, [Line]) = {
        let line = Line(target: "lmdb", workload: "lgsp-lookup", shape: LoadShape(connections: 2, depth: 64))
        return (Goal(name: "mdb_get and a copy in one process, two threads", atLeast: 0, unit: "GET/s") { $0.rates[line] ?? [] }, [line])
    }()

    /// A ratio of times, turned round: more is better, as everywhere.
    private static let underImport: (Goal, [Line]) = {
        // Open, and at one rate: what stands still is waited for by all that is due meanwhile.
        let shape = LoadShape(connections: LoadShape.openConnections, depth: LoadShape.openDepth, ratePerSecond: 10_000)
        let idle = Line(target: "kho", workload: "lgsp-lookup", shape: shape), busy = Line(target: "kho", workload: "lookup-under-import", shape: shape)
        let goal = Goal(name: "linearizable GET, \(shape): p99 idle, of p99 while an import runs", atLeast: 1 / 3.0, unit: "×") { $0.ratios(idle, busy, of: \.p99s) }
        return (goal, [idle, busy])
    }()

    /// `lgsp-lookup` where one of its fields is personal.
    private static let logged = "logged-lookup"

    /// With ten times as many records.
    private static let large = "large-lookup"

    private static let memory: (Goal, [Line]) = (
        Goal(name: "300 MB, of the query node's anonymous memory", atLeast: 1, unit: "×") { medians in
            medians.queryNodeBytes.filter { $0.key != large && !ProvinceAims.workloads.contains($0.key) }.values.max().map { [300e6 / max(1, $0)] } ?? []
        }, []
    )

    private static let largeMemory: (Goal, [Line]) = (
        Goal(name: "300 MB, of the query node's anonymous memory, \(large)", atLeast: 1, unit: "×") { medians in medians.queryNodeBytes[large].map { [300e6 / max(1, $0)] } ?? [] },
        [Line(target: "kho", workload: large, shape: s64x16)]
    )
}
