import Catalogue
import Core

/// A verified token. It names a principal until it expires or the catalogue no longer accepts it.
package struct VerifiedToken: Equatable, Sendable {
    /// The principal, as of the catalogue that the token was checked with.
    package var principal: PrincipalID
    /// What to ask `Catalogue.principal(of:at:)` after each change of the catalogue.
    package var bearer: Bearer
    /// When the token expires, in milliseconds since 1970: its `exp`, 60 s and the grace, or the end of the key that
    /// signed it.
    package var endsAt: Int64
    /// For whom and why the request is made, where the issuer's tokens say so; at most `Limits.disclosureTextBytes`
    /// each.
    package var endUser: String?
    package var purpose: String?
    package var caseNumber: String?
}

/// A token was refused: for the audit file and the alarm. The caller learns nothing of it.
package struct TokenRefusal: Error, Equatable, Sendable {
    /// The issuer that the token claims; nil if no such issuer is registered.
    package var issuer: IssuerID?
    /// The first rule that it breaks.
    package var rule: TokenRule
}
