import Core
import QueryService
import Tokens

/// Tokens that were refused lately, counted by issuer and rule. A pure value: the time is a parameter.
struct RefusedTokens {
    struct Row: Equatable {
        /// The issuer that the tokens name; nil if it is not registered.
        var issuer: String?
        var rule: TokenRule
        var count: Int

        /// Whether it is an alarm: no registered key has signed them, so the issuer uses another one or its own has
        /// ended.
        var isAlarm: Bool { rule == .signature }
    }

    private struct Key: Hashable {
        let issuer: String?
        let rule: TokenRule
    }

    /// How long a count outlives its last refusal, so that one false token is no lasting alarm.
    static let milliseconds = 600_000.0
    /// There are few issuers, and six rules.
    private var counts: [Key: (count: Int, last: MonotonicTime)] = [:]

    mutating func add(_ event: QueryEvent, now: MonotonicTime) {
        guard case let .refusedToken(_, issuer, rule, _) = event, let rule = TokenRule(rawValue: rule) else { return }
        forget(now)
        counts[Key(issuer: issuer, rule: rule), default: (0, now)].count += 1
        counts[Key(issuer: issuer, rule: rule)]?.last = now
    }

    private mutating func forget(_ now: MonotonicTime) {
        counts = counts.filter { now.milliseconds(since: $0.value.last) < Self.milliseconds }
    }

    /// Returns the counts, ordered by issuer and rule.
    mutating func rows(now: MonotonicTime) -> [Row] {
        forget(now)
        return counts.map { Row(issuer: $0.issuer, rule: $0.rule, count: $1.count) }
            .sorted { ($0.issuer ?? "", $0.rule.rawValue) < ($1.issuer ?? "", $1.rule.rawValue) }
    }
}
