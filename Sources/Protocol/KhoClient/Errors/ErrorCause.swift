import Wire

/// A cause of failure that has no error number of its own.
///
/// Released nodes tell these causes only by the wording of `WireError.detail`, and the public `KhoError.unreachable`
/// holds only texts. This type reads that wording, so that no caller branches on English.
package enum ErrorCause: Equatable, Sendable {
    /// The caller's certificate was revoked.
    case certificateRevoked
    /// Every node that was reached has refused the caller's certificate in the TLS handshake.
    case certificateRefused
    /// The node cannot write its disclosure log, and shows no personal data.
    case disclosureLogUnwritable
    /// A steward's change took effect, but its audit line is not durable.
    case changeNotAudited
    /// A key breaks the rule for keys.
    case invalidKey
    /// A steward's verb was meant for an earlier state of its agreement or dataset.
    case changedSinceSeen

    /// How the detail of `certificateRefused` begins.
    static let refusedHandshake: String = "no node takes this certificate: "

    /// The cause of a node's error; nil if its number says all that is known.
    package init?(code: ErrorCode?, detail: String) {
        // The client port answers a revoked certificate with UNAUTHENTICATED, the administration port with DENIED.
        let isOfCaller: Bool = code?.errorClass == .unauthenticated || code?.errorClass == .denied
        switch code {
        case _ where isOfCaller && detail.hasPrefix("this certificate of ") && detail.contains(" was revoked"):
            self = .certificateRevoked
        case .unauthenticated? where detail.hasPrefix(Self.refusedHandshake): self = .certificateRefused
        case .unavailable? where detail.contains("disclosure log"): self = .disclosureLogUnwritable
        case .internal? where detail.hasPrefix("the change was made"): self = .changeNotAudited
        case .invalidRequest? where detail.hasPrefix("a key is "): self = .invalidKey
        case .refused? where detail == WireError.changedSinceSeen.detail: self = .changedSinceSeen
        default: return nil
        }
    }

    /// Why a TLS handshake failed.
    package enum Handshake: Equatable, Sendable {
        /// The node does not trust the authority of the client's certificate.
        case clientUntrusted
        /// The node rejects the client's certificate for another reason, such as its expiry.
        case clientRejected
        /// The client does not trust the authority of the node's certificate.
        case nodeUntrusted
        /// Any other fault of TLS or of a certificate.
        case other

        /// Reads one reason of `KhoError.unreachable`, with or without its endpoint. Nil if TLS is not the cause.
        package init?(reason: String) {
            func says(_ phrases: String...) -> Bool { phrases.contains { reason.contains($0) } }
            if says("does not trust this certificate") {
                self = .clientUntrusted
            } else if says("this side's certificate", "ALERT_CERTIFICATE", "ALERT_BAD_CERTIFICATE") {
                self = .clientRejected
            } else if says("the authority that is trusted here") {
                self = .nodeUntrusted
            } else if says("certificate", ": TLS: ") || reason.hasPrefix("TLS") {
                self = .other
            } else {
                return nil
            }
        }
    }
}

extension WireError {
    /// The cause that `detail` names; nil if the error's number says all that is known.
    package var cause: ErrorCause? { ErrorCause(code: code, detail: detail) }
}

extension KhoError {
    /// Whether a node has refused the call, or its connection, because the cluster is below `Level.oldestServed`.
    package var awaitsUpgrade: Bool {
        switch self {
        case .node(let error): error == .awaitsUpgrade
        case .unreachable(let reasons): reasons.contains { $0.contains(WireError.awaitsUpgrade.detail) }
        default: false
        }
    }
}
