import Core
import Glibc
import NIOPosix
import QueryService
import Testing
import Tokens
import Wire

@testable import Node
@testable import NodeFiles

/// What the audit file says of refusals that repeat.
@Suite struct QueryAuditTests {
    private func at(_ seconds: UInt64) -> MonotonicTime { MonotonicTime(nanoseconds: seconds * 1_000_000_000) }

    private func denied(_ dataset: UInt32, by principal: String = "consumer/a/s", from remote: String = "1")
        -> QueryEvent
    {
        .denied(principal: principal, operation: "get", dataset: DatasetID(dataset), remote: remote)
    }

    /// So that what is expected may change them.
    private final class Events {
        private var value = RepeatedEvents()
        var isEmpty: Bool { value.isEmpty }
        func add(_ event: QueryEvent, now: MonotonicTime) -> Bool { value.add(event, now: now) }
        func due(now: MonotonicTime, isEnd: Bool = false) -> [RepeatedEvents.Line] { value.due(now: now, isEnd: isEnd) }
    }

    @Test func theFirstIsALineAndTheOthersAreCountedByTheMinute() {
        let events = Events()
        #expect(events.add(denied(1), now: at(0)))
        #expect(events.add(denied(2), now: at(0)) && events.add(denied(1, by: "consumer/b/s"), now: at(0)))
        for second in UInt64(1)...50 { #expect(!events.add(denied(1, from: "\(second)"), now: at(second))) }
        #expect(events.due(now: at(59)) == [])
        #expect(events.due(now: at(60)) == [.init(event: denied(1, from: "50"), count: 50)])
        // It goes on, and ends: what comes after a quiet minute is a line again.
        #expect(!events.add(denied(1), now: at(61)) && events.add(denied(2), now: at(61)))
        #expect(events.due(now: at(120)) == [.init(event: denied(1), count: 1)])
        #expect(events.due(now: at(180)) == [] && events.isEmpty)
        #expect(events.add(denied(1), now: at(181)) && !events.add(denied(1), now: at(182)))
        #expect(events.due(now: at(183), isEnd: true) == [.init(event: denied(1), count: 1)] && events.isEmpty)
    }

    /// Whoever asks for one dataset after the other is one caller.
    @Test func theLinesOfOneCallerAreBounded() {
        let events = Events()
        let lines = (0..<20_000).count { events.add(denied(UInt32($0)), now: at(1)) }
        #expect(lines == RepeatedEvents.runsMax + 1)
        #expect(events.due(now: at(61)).map(\.count) == [20_000 - lines])
    }

    /// End users are told apart; purposes and cases may be others each time.
    @Test func aLineSaysForWhomAndWhyARequestWasMade() async throws {
        func denied(_ purpose: String, _ caseNumber: String, _ endUser: String) -> QueryEvent {
            .denied(
                principal: "consumer/a/s", gateway: "gateway/b/bus", operation: "get", dataset: DatasetID(7),
                context: RequestContext(purpose: purpose, caseNumber: caseNumber, endUser: endUser), remote: "1")
        }
        let lines = try await written([
            denied("thanh tra", "1", "lan"), denied("thanh tra", "2", "lan"), denied("", "", "\"minh\n"),
        ])
        let head =
            #""event":"denied","principal":"consumer/a/s","gateway":"gateway/b/bus","operation":"get","dataset":7,"#
        #expect(
            lines == [
                head + #""purpose":"thanh tra","case":"1","endUser":"lan","outcome":"denied","remote":"1"}"#,
                head + #""endUser":"\"minh\u000a","outcome":"denied","remote":"1"}"#,
                head + #""purpose":"thanh tra","case":"2","endUser":"lan","outcome":"denied","remote":"1","count":1}"#,
            ])
    }

    /// What the file has after these, each line from its event on.
    private func written(_ events: [QueryEvent]) async throws -> [String] {
        let path = "/tmp/kho-audit-\(SystemRandom.uint64())"
        defer { unlink(path) }
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let file = try AuditFile(path: path, node: "n1")
        let audit = QueryAudit(file, loop: group.next())
        for event in events { audit.take(event) }
        audit.end()
        file.flush()
        let lines = try FileAccess.text(path).split(separator: "\n")
        try await group.shutdownGracefully()
        return lines.map { line in
            line.firstRange(of: #""event""#).map { String(line[$0.lowerBound...]) } ?? String(line)
        }
    }

    @Test func twentyThousandRefusalsAreTwoLines() async throws {
        let lines = try await written([QueryEvent](repeating: denied(7), count: 20_000))
        #expect(lines.count == 2)
        #expect(lines.first?.hasSuffix(#""dataset":7,"outcome":"denied","remote":"1"}"#) == true)
        #expect(lines.last?.hasSuffix(#""dataset":7,"outcome":"denied","remote":"1","count":19999}"#) == true)
    }

    // MARK: Refused tokens

    private func refused(_ issuer: String?, _ rule: TokenRule) -> QueryEvent {
        .refusedToken(gateway: "gateway/b/bus", issuer: issuer, rule: rule.rawValue, remote: "1")
    }

    @Test func tokensThatNoRegisteredKeySignedAreAnAlarmThatEndsByItself() {
        var tokens = RefusedTokens()
        for second in UInt64(0)..<5 { tokens.add(refused("bus", .signature), now: at(second)) }
        tokens.add(refused("bus", .time), now: at(300))
        tokens.add(refused(nil, .issuer), now: at(300))
        tokens.add(denied(1), now: at(300))
        #expect(
            tokens.rows(now: at(603)) == [
                .init(issuer: nil, rule: .issuer, count: 1), .init(issuer: "bus", rule: .time, count: 1),
                .init(issuer: "bus", rule: .signature, count: 5),
            ])
        #expect(tokens.rows(now: at(603)).map(\.isAlarm) == [false, false, true])
        #expect(tokens.rows(now: at(604)).map(\.isAlarm) == [false, false])
        #expect(tokens.rows(now: at(900)) == [])
    }
}
