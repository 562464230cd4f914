import Core

/// Reports an error of certificate files only after it has lasted 30 s, since three files are never copied at once.
package struct ErrorDebouncer: Sendable {
    private static let milliseconds = 30_000.0

    private var since: MonotonicTime?
    /// The error that was reported and persists.
    package private(set) var told: String?

    /// Starts without an error.
    package init() {}

    /// Notes the current error, or nil for none. Returns an error that has lasted, once.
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
