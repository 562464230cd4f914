/// The rules that a token has to pass, in the order in which they are asked: what is cheap comes first.
package enum TokenRule: UInt8, Sendable, CaseIterable {
    /// At most 8,192 bytes and three parts of base64, no name twice, no `crit`.
    case form = 1
    /// An active issuer has its `iss`, and the gateway that presents it.
    case issuer
    /// It is good now, and for no longer than the issuer allows.
    case time
    /// It is meant for this service, and not of a sandbox key.
    case require
    /// A key of the issuer signed it.
    case signature
    /// It names an active principal of the role `consumer`.
    case consumer
}
