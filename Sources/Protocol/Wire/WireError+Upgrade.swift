import Core

extension WireError {
    /// What a client is told below `Level.oldestServed`. It may try again, since the upgrade can be in progress.
    package static let awaitsUpgrade: WireError = WireError(
        .unavailable, retryAfterMilliseconds: 200,
        detail: "the cluster is below level \(Level.oldestServed): an administrator must run kho cluster upgrade")
}
