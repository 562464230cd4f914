import Core
import Transport

/// Who is at the other end of an administrator's connection.
struct AdminCaller: Sendable, CustomStringConvertible {
    let name: CertificateName
    /// Seconds since 1970 at which the certificate begins.
    let issuedAt: Int64
    /// Whether an answer can still reach the caller.
    var isConnected: @Sendable () -> Bool = { true }

    var agency: String { name.agency }
    var system: String { name.system }
    var description: String { name.description }
}
