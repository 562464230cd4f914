import Core
import Localization
import Records

/// The reasons why a result may not be whole and true. Without any, it is complete.
///
/// The exit status, `complete` in JSON, the HTTP status and the line in a printed report all come from this value. So a
/// doubt cannot be shown without changing them.
package struct Completeness: Equatable, Sendable {
    /// In the order in which they arose, each once.
    package private(set) var reasons: [Message] = []
    /// What only the person who runs a command is told in place of the reasons, such as names of nodes.
    package private(set) var causes: [Message] = []
    /// What that person can do about them.
    package private(set) var remedy: Message?

    /// Without reasons, causes and remedy mean nothing.
    package init(_ reasons: [Message] = [], causes: [Message]? = nil, remedy: Message? = nil) {
        for reason in reasons where !self.reasons.contains(reason) { self.reasons.append(reason) }
        guard !isComplete else { return }
        self.causes = causes ?? self.reasons
        self.remedy = remedy
    }

    /// Of statistics that may lack reads for these causes.
    package init(uncounted gaps: [Message]) { self.init(gaps.map { "Reads may be missing: \($0)." }, causes: gaps) }

    /// Whether nothing casts doubt on the result.
    package var isComplete: Bool { reasons.isEmpty }

    /// Makes the result incomplete.
    package mutating func doubt(_ reason: Message) { add(Completeness([reason])) }

    /// Takes over the doubts of a part of the result.
    package mutating func add(_ part: Completeness) {
        reasons += part.reasons.filter { !reasons.contains($0) }
        causes += part.causes.filter { !causes.contains($0) }
        remedy = remedy ?? part.remedy
    }

    /// `complete` and `reasons` of a document for programs.
    package var members: [Document.Member] {
        [.init("complete", .bool(isComplete)), .init("reasons", .array(reasons.map { .string($0.description) }))]
    }

    /// Why a steward's statistics of this period may lack reads. A steward cannot have the nodes report their counts.
    package static func uncounted(in period: String, gaps: [String]?, at now: Int64) -> [Message] {
        let times: Range<LogTime>? = CalendarMonth.period(period)?.times
        let isOpen: Bool = times?.overlaps(LogTime(milliseconds: now - 600_000)..<LogTime(milliseconds: now)) == true
        let latest: Message = "reads of the last ten minutes may not be counted yet"
        return (gaps ?? []).map(Message.relayed) + (isOpen ? [latest] : [])
    }
}
