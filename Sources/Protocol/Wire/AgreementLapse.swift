/// Why a principal that had a right to a dataset has none now: the state of its agreement, never the owner's reason.
package enum AgreementLapse: UInt8, Sendable, CaseIterable {
    /// Its term is over.
    case expired = 1
    case suspended = 2
    case revoked = 3
    /// An administrator has given it the state `ended`.
    case ended = 4
}
