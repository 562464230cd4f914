import Core
import QueryService
import Wire

/// Which events of the query service become a line of the audit file at once, and which are only counted: the same
/// refusal of the same caller, over and over. A pure value: the time is a parameter.
///
/// The first is a line. Those that follow are counted, and become one line a minute, as long as there are any.
struct RepeatedEvents {
    /// A line that says how often an event was repeated.
    struct Line: Equatable {
        /// The latest occurrence of the event.
        var event: QueryEvent
        var count: Int
    }

    private struct Run {
        var since: MonotonicTime
        var last: QueryEvent
        var count = 0
    }

    private static let milliseconds: UInt64 = 60_000
    /// Different events of one caller that are told apart at a time. A caller may ask for any number of datasets.
    static let runsMax = 100

    /// The counts by caller, and then by the event's essence. The key nil is for what goes beyond `runsMax`.
    private var runs: [String: [QueryEvent?: Run]] = [:]

    /// Nothing is counted that may become a line later.
    var isEmpty: Bool { runs.isEmpty }

    /// Whether the event is to be a line now; otherwise it is counted.
    mutating func add(_ event: QueryEvent, now: MonotonicTime) -> Bool {
        var ofCaller = runs[event.caller] ?? [:]
        defer { runs[event.caller] = ofCaller }
        var key: QueryEvent? = event.essence
        if ofCaller[key] == nil, ofCaller.count >= Self.runsMax { key = nil }
        guard ofCaller[key] != nil else {
            ofCaller[key] = Run(since: now, last: event)
            return true
        }
        ofCaller[key]?.count += 1
        ofCaller[key]?.last = event
        return false
    }

    /// The lines that are due: of what was repeated for a minute, or, at the end, of everything. What was not repeated
    /// in its minute is forgotten, so the next one is a line again.
    mutating func due(now: MonotonicTime, isEnd: Bool = false) -> [Line] {
        var lines: [Line] = []
        for (caller, ofCaller) in runs {
            var kept = ofCaller
            for (key, run) in ofCaller where isEnd || now.milliseconds(since: run.since) >= Double(Self.milliseconds) {
                if run.count > 0 { lines.append(Line(event: run.last, count: run.count)) }
                kept[key] = run.count > 0 && !isEnd ? Run(since: now, last: run.last) : nil
            }
            runs[caller] = kept.isEmpty ? nil : kept
        }
        return lines
    }
}

extension QueryEvent {
    /// Who is counted for it: a principal, or a certificate.
    fileprivate var caller: String {
        switch self {
        case let .denied(principal, _, _, _, _, _): principal
        case let .unauthenticated(certificate, _, _), let .misbehaved(certificate, _, _): certificate
        case let .refusedToken(gateway, _, _, _): gateway
        case let .stewardship(line): line.principal
        case .damagedRecord: ""
        }
    }

    /// The event without its origin, purpose and case, which may differ each time.
    fileprivate var essence: QueryEvent {
        switch self {
        case let .denied(principal, gateway, operation, dataset, context, _):
            .denied(
                principal: principal, gateway: gateway, operation: operation, dataset: dataset,
                context: RequestContext(endUser: context.endUser), remote: "")
        case let .unauthenticated(certificate, principal, _):
            .unauthenticated(certificate: certificate, principal: principal, remote: "")
        case let .refusedToken(gateway, issuer, rule, _):
            .refusedToken(gateway: gateway, issuer: issuer, rule: rule, remote: "")
        case let .misbehaved(certificate, code, _): .misbehaved(certificate: certificate, code: code, remote: "")
        case let .stewardship(line): .stewardship(line.withoutRemote)
        case .damagedRecord: self
        }
    }
}

extension StewardLine {
    fileprivate var withoutRemote: StewardLine {
        var line = self
        line.remote = ""
        return line
    }
}
