import Localization

/// The reasons why a result may not be whole and true. Without any, it is complete.
///
/// The exit status, `complete` in JSON, the HTTP status and the line in a printed report all come from this value. So a
/// doubt cannot be shown without changing them.
package struct Completeness: Equatable, Sendable {
    /// In the order in which they arose, each once.
    package private(set) var reasons: [Message] = []

    package init() {}

    /// Whether nothing casts doubt on the result.
    package var isComplete: Bool { reasons.isEmpty }

    /// Makes the result incomplete.
    package mutating func doubt(_ reason: Message) {
        if !reasons.contains(reason) { reasons.append(reason) }
    }
}
