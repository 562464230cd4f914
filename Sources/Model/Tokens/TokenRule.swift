/// The rules that a token has to pass, in the order in which they are asked: what is cheap comes first.
package enum TokenRule: UInt8, Sendable, CaseIterable {
    /// The token has at most 8,192 bytes and three parts of base64, no name twice, no `crit`.
    case form = 1
    /// An active issuer has its `iss`, and the gateway that presents it.
    case issuer
    /// The token is valid now, and for no longer than the issuer allows.
    case time
    /// The token is meant for this service, and not of a sandbox key.
    case require
    /// A key of the issuer signed it.
    case signature
    /// The token names an active principal of the role `consumer`.
    case consumer
}
