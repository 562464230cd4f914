import Catalogue
import Core

/// What a token says that was checked: who asks, for as long as the catalogue lets it and the time has not come.
package struct VerifiedToken: Equatable, Sendable {
    /// Who asks, as of the catalogue that the token was checked with.
    package var principal: PrincipalID
    /// What to ask `Catalogue.principal(of:at:)` after each change of the catalogue.
    package var bearer: Bearer
    /// Milliseconds since 1970 at which it is none any longer: its `exp`, 60 s and the grace, or the end of the key that signed it.
    package var endsAt: Int64
    /// For whom and why the request is made, where the issuer's tokens say so; at most `Limits.disclosureTextBytes` each.
    package var endUser: String?
    package var purpose: String?
    package var caseNumber: String?
}

/// A token was refused: for the audit file and the alarm. Who asked learns nothing of it.
package struct TokenRefusal: Error, Equatable, Sendable {
    /// Whose token it claims to be; nil if nobody is registered who signs such tokens.
    package var issuer: IssuerID?
    /// The first rule that it breaks.
    package var rule: TokenRule
}
