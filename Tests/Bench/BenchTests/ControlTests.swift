import ArgumentParser
import BenchMeasure
import Core
import Testing

@testable import BenchLoad
@testable import kho_bench

/// `--start-at` and `--stop-at`: their values, the brake in virtual time, and loads over real sockets.
@Suite(.timeLimit(.minutes(1))) struct ControlTests {
    private static let second: UInt64 = 1_000_000_000
    private static let shape = DataShape()
    /// 2027-03-01T07:00:00Z
    private static let now: Int64 = 1_803_884_400_000

    private func start(_ text: String) throws -> Int64? {
        var options = StartOptions()
        options.startAt = text
        return try options.milliseconds(now: Self.now)
    }

    @Test(arguments: [
        ("2027-03-01T07:00:30Z", 30_000), ("2027-03-01T14:00:30+07:00", 30_000), ("2027-03-01T07:00:00.25Z", 250),
        ("1803884430", 30_000), ("1803884400.5", 500),
    ])
    func aTimeIsTheSameInEveryZone(text: String, ahead: Int64) throws { #expect(try start(text) == Self.now + ahead) }

    @Test(arguments: [
        ("2027-03-01T06:59:48Z", "passed 12 s ago"), ("1803884430000", "more than a week"), ("14:30", "is neither"),
        ("2027-03-01T07:00:30", "is neither"), ("2027-13-01T07:00:30Z", "is neither"), ("nan", "is neither"),
    ])
    func anotherTimeIsRefused(text: String, cause: String) throws {
        let error = try #require(throws: ValidationError.self) { try start(text) }
        #expect(error.message.contains(cause) && error.message.hasSuffix("--start-at 2027-03-01T07:02:00Z"))
    }

    private func brake(limit: UInt64 = 50_000_000) -> Brake {
        Brake(name: "p99", shareAbove: 0.01, limitNanoseconds: limit)
    }

    @Test func theBrakeJudgesTheLastSecondOfAllThreads() {
        let brake = brake()
        brake.begin(threads: 2, at: 0)
        brake.take(.init(answered: 10, slow: 10), of: 0, at: Self.second / 10)
        brake.take(.init(answered: 990), of: 1, at: Self.second)
        brake.take(.init(answered: 1_000_000), of: 1, at: 2 * Self.second)
        #expect(brake.verdict == nil)
        // The good second before does not make up for this one.
        brake.take(.init(answered: 995, slow: 6), of: 1, at: 3 * Self.second)
        #expect(brake.verdict == nil)
        brake.take(.init(overdue: 5), of: 0, at: 3 * Self.second)
        #expect(brake.verdict?.reason.contains("3.0 s of load: 11 of the last second's 1000 requests") == true)
        brake.begin(threads: 1, at: 4 * Self.second)
        brake.take(.init(answered: 10, slow: 1), of: 0, at: 4 * Self.second + 1)
        #expect(brake.verdict == nil)
        brake.finish(at: 4 * Self.second + 2)
        #expect(brake.verdict != nil)
    }

    private func run(
        _ server: RedisLike, _ control: LoadControl, rate: Double? = nil, seconds: Double
    ) async throws -> LoadOutcome {
        let load = LoadShape(connections: 2, depth: 2, ratePerSecond: rate).load(threads: 2, arrivals: .constant)
        var job = LoadJob(
            endpoints: [server.endpoint], tls: nil, load: load,
            source: .mix(shares: [(.get, 100)], .uniform, onlyVisible: false, scan: .fixed(1)),
            shared: .init(records: 1_000), warmUpSeconds: 0, seconds: seconds)
        job.control = control
        return try await job.run(.resp(RESPSpeech(shape: Self.shape)))
    }

    /// Without the brake these loads would outlast the suite's limit.
    @Test(arguments: [nil, 1_000.0]) func aTargetThatFallsSilentStopsTheLoad(rate: Double?) async throws {
        let server = try await RedisLike(.init(commandsUntilSilent: 20))
        let outcome = try await run(server, LoadControl(brake: brake()), rate: rate, seconds: 120)
        #expect(outcome.stopped?.hasSuffix("4 requests in flight were abandoned") == true)
        #expect(outcome[.get]?.answers == 40 && server.commands == 44)
        #expect(outcome.seconds < 60 && outcome.series?.points().count == Int(outcome.seconds.rounded(.up)))
        // Only what was due before the stop.
        #expect(Double(outcome.skipped) <= outcome.seconds * 1_000)
        try await server.stop()
    }

    @Test func lostConnectionsStopTheLoad() async throws {
        let server = try await RedisLike(.init(commandsUntilClosed: 1_000))
        let outcome = try await run(server, LoadControl(brake: brake(limit: 60 * Self.second)), seconds: 120)
        #expect(outcome.stopped?.contains("lost all its connections") == true)
        try await server.stop()
    }

    @Test func aLoadBesideOnlyObeys() async throws {
        let server = try await RedisLike(.init(refuses: true))
        let control = LoadControl(brake: brake())
        #expect(try await run(server, control.beside, seconds: 0.1).stopped == nil)
        async let beside = run(server, control.beside, rate: 100, seconds: 120)
        #expect(try await run(server, control, seconds: 0.1).stopped != nil)
        #expect(try await beside.stopped != nil)
        try await server.stop()
    }

    @Test func aLoadBeginsAtItsTimeOrNotAtAll() async throws {
        let server = try await RedisLike()
        let past = LoadControl(startAt: WallClock.now() - 1)
        let error = await #expect(throws: ProtocolFailure.self) { try await run(server, past, seconds: 0.1) }
        #expect(error?.description.contains("passed while the run was prepared") == true && server.commands == 0)

        let time = WallClock.now() + 4_000
        async let late = #expect(throws: ProtocolFailure.self) {
            try await LoadControl(startAt: time).start { try await Task.sleep(for: .milliseconds(4_010)) }
        }
        let outcome = try await run(
            server, LoadControl(startAt: time, brake: brake(limit: 60 * Self.second)), seconds: 0.1)
        #expect(outcome.beganAtMilliseconds == time && WallClock.now() >= time + 100 && outcome.stopped == nil)
        #expect(await late?.description.contains("passed while connecting") == true)
        try await server.stop()
    }
}
