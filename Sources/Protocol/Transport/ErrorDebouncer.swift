import Core

/// When a fault of certificate files is told: not before it has lasted, since nobody copies three files at once. A pure
/// value.
package struct ErrorDebouncer: Sendable {
    private static let milliseconds = 30_000.0

    private var since: MonotonicTime?
    /// The fault that was told and is still there.
    package private(set) var told: String?

    /// Without a fault.
    package init() {}

    /// Notes what was found now, nil for nothing. Returns what is to be told: a fault that has lasted, once.
    package mutating func found(_ fault: String?, now: MonotonicTime) -> String? {
        guard let fault else {
            self = ErrorDebouncer()
            return nil
        }
        let begun = since ?? now
        since = begun
        guard now.milliseconds(since: begun) >= Self.milliseconds, fault != told else { return nil }
        told = fault
        return fault
    }
}
