import Core
import NIOCore
import NodeFiles
import QueryService
import Synchronization

/// The audit file's lines about what the query service reports. What repeats is counted (`RepeatedEvents`).
final class QueryAudit: Sendable {
    private struct State {
        var repeated = RepeatedEvents()
        var refusedTokens = RefusedTokens()
        var isScheduled = false
    }

    private let audit: AuditFile
    private let loop: any EventLoop
    private let clock: @Sendable () -> MonotonicTime
    private let state = Mutex(State())

    /// - Parameter loop: runs the timer that writes the counts.
    init(
        _ audit: AuditFile, loop: any EventLoop,
        clock: @escaping @Sendable () -> MonotonicTime = { MonotonicTime.now() }
    ) {
        self.audit = audit
        self.loop = loop
        self.clock = clock
    }

    /// Writes or counts an event. Any thread may call it; it does not wait.
    func take(_ event: QueryEvent) { if count(event) { write(event, count: nil) } }

    /// Returns when the event is counted, or its line is on the disk. False if that is not sure. A change of the
    /// catalogue always gets a line of its own.
    func takeDurably(_ event: QueryEvent) async -> Bool {
        guard event.isChange || count(event) else { return true }
        for (name, members) in event.parts.map(\.line) {
            guard (try? await audit.writeDurably(name, members)) != nil else { return false }
        }
        return true
    }

    /// Whether the event is to be a line now.
    private func count(_ event: QueryEvent) -> Bool {
        let (isNew, schedules) = state.withLock { state in
            defer { state.isScheduled = true }
            let now = clock()
            state.refusedTokens.add(event, now: now)
            return (state.repeated.add(event, now: now), !state.isScheduled)
        }
        if schedules { schedule() }
        return isNew
    }

    /// Tokens that were refused lately.
    var refusedTokens: [RefusedTokens.Row] { state.withLock { $0.refusedTokens.rows(now: clock()) } }

    private func schedule() {
        loop.scheduleTask(in: .seconds(5)) { [self] in
            writeDue()
            let goesOn = state.withLock { state in
                state.isScheduled = !state.repeated.isEmpty
                return state.isScheduled
            }
            if goesOn { schedule() }
        }
    }

    /// Writes the counts of which a minute is over.
    func writeDue() { write(state.withLock { $0.repeated.due(now: clock()) }) }

    /// Writes every count: nobody is served any more.
    func end() { write(state.withLock { $0.repeated.due(now: clock(), isEnd: true) }) }

    private func write(_ lines: [RepeatedEvents.Line]) { for line in lines { write(line.event, count: line.count) } }

    private func write(_ event: QueryEvent, count: Int?) {
        let (name, members) = event.line
        audit.write(name, members + (count.map { [("count", .int(Int64($0)))] } ?? []))
    }
}

extension QueryEvent {
    private static func member(_ name: String, _ text: String?) -> [(String, Document)] {
        text.flatMap { $0.isEmpty ? nil : [(name, .string($0))] } ?? []
    }

    fileprivate var isChange: Bool { if case .stewardship(let line) = self { line.index != nil } else { false } }

    /// The event in pieces that each fit into a line.
    fileprivate var parts: [QueryEvent] {
        guard case .stewardship(var line) = self else { return [self] }
        return AuditFile.parts(of: line.terms).map { terms in
            line.terms = terms
            return .stewardship(line)
        }
    }

    /// The line's members. They are those of an `administration` line, so that `AuditAct` reads both.
    private static func members(of line: StewardLine) -> [(String, Document)] {
        var members: [(String, Document)] = [("principal", .string(line.principal))]
        members += member("gateway", line.gateway) + member("endUser", line.endUser)
        members += [("method", .string(line.method)), ("target", .string(line.target))]
        if !line.terms.isEmpty { members.append(("terms", .array(line.terms))) }
        members.append(("outcome", .string(line.error.map { "KHO-\($0)" } ?? "done")))
        members.append(("index", line.index.map { .int($0) } ?? .null))
        return members + [("remote", .string(line.remote)), ("clusterID", .string(line.clusterID))]
    }

    /// The line's event and members.
    fileprivate var line: (String, [(String, Document)]) {
        switch self {
        case let .denied(principal, gateway, operation, dataset, context, remote):
            (
                "denied",
                [("principal", .string(principal))] + Self.member("gateway", gateway) + [
                    ("operation", .string(operation)), ("dataset", .int(Int64(dataset.rawValue))),
                ] + Self.member("purpose", context.purpose) + Self.member("case", context.caseNumber)
                    + Self.member("endUser", context.endUser) + [("outcome", "denied"), ("remote", .string(remote))]
            )
        case let .unauthenticated(certificate, principal, remote):
            (
                "unauthenticated",
                [("certificate", .string(certificate))] + Self.member("principal", principal) + [
                    ("remote", .string(remote))
                ]
            )
        case let .refusedToken(gateway, issuer, rule, remote):
            (
                "refusedToken",
                [("gateway", .string(gateway))] + Self.member("issuer", issuer) + [
                    ("rule", .int(Int64(rule))), ("remote", .string(remote)),
                ]
            )
        case let .misbehaved(certificate, code, remote):
            (
                "protocolError",
                [("certificate", .string(certificate)), ("error", .string("KHO-\(code)")), ("remote", .string(remote))]
            )
        case let .stewardship(line): ("stewardship", Self.members(of: line))
        case let .damagedRecord(dataset): ("damagedRecord", [("dataset", .int(Int64(dataset.rawValue)))])
        }
    }
}
