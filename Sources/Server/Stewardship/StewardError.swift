import Store
import Wire

/// Why a steward method has no answer.
package enum StewardError: Error {
    /// What the caller is told.
    case refused(WireError)
    /// The state could not be read. The port decides what the caller is told.
    case store(StoreError)

    /// `DENIED`, which is the same whether the right or the object is missing.
    package static var denied: StewardError { .refused(WireError(.denied)) }

    static var unauthenticated: StewardError { .refused(WireError(.unauthenticated)) }

    /// `INVALID_REQUEST` for this member of the request.
    package static func invalid(_ path: String, _ detail: String) -> StewardError {
        .refused(WireError(.invalidRequest, path: path, detail: detail))
    }
}
