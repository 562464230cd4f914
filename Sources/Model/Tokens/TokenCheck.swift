import Catalogue
import Core
import Cryptography
import JSON
import Records

/// Explains to an administrator what each rule makes of a token. Unlike `TokenVerifier` it continues after a refusal,
/// so one run shows all that must be fixed. It omits the signature's bytes, and the claims that no rule reads.
package struct TokenCheck: Equatable, Sendable {
    package enum Outcome: String, Sendable {
        case passed, refused
        /// The rule depends on something that another rule refused.
        case notChecked
    }

    package struct Finding: Equatable, Sendable {
        package var rule: TokenRule
        package var outcome: Outcome
        package var text: String
        /// What to do, where the rule refuses.
        package var remedy: String?

        static func passed(_ rule: TokenRule, _ text: String) -> Finding {
            Finding(rule: rule, outcome: .passed, text: text)
        }
        static func refused(_ rule: TokenRule, _ text: String, _ remedy: String) -> Finding {
            Finding(rule: rule, outcome: .refused, text: text, remedy: remedy)
        }
    }

    /// One finding for each rule, in their order.
    package private(set) var findings: [Finding] = []
    /// The principal that the token names; nil if a rule refuses it.
    package private(set) var principal: PrincipalID?

    /// - Parameter gateway: who would present the token; nil: the issuer's first active gateway.
    package init(
        _ token: [UInt8], of issuer: Issuer, from gateway: PrincipalID?, in catalogue: Catalogue, at milliseconds: Int64
    ) {
        let parts: SignedToken
        do throws(SignedToken.Fault) { parts = try SignedToken(token) } catch {
            findings = [Self.form(error)]
            findings += TokenRule.allCases.dropFirst().map {
                Finding(rule: $0, outcome: .notChecked, text: "the text is not a token")
            }
            return
        }
        let explanation = IssuerExplanation(
            issuer: issuer, catalogue: catalogue, claims: issuer.claims(of: parts),
            milliseconds: milliseconds)
        var keys = IssuerKeys()
        let signer = keys.signer(
            of: parts.signature, digest: parts.digest(of: token, by: SHA256()), issuer: issuer, at: milliseconds)
        let (consumer, principal) = explanation.consumer
        findings = [
            .passed(.form, "a token of \(token.count) bytes"), explanation.issuer(from: gateway), explanation.time,
            explanation.requirements,
            explanation.signature(signer, parts), consumer,
        ]
        if findings.allSatisfy({ $0.outcome == .passed }) { self.principal = principal }
    }

    private static func form(_ fault: SignedToken.Fault) -> Finding {
        let alone =
            "the file must hold the token alone, as it is in the header: no \"Bearer\", no quotation marks, no second line"
        return switch fault {
        case let .tooLong(bytes):
            .refused(
                .form, "it has \(bytes) bytes, and \(Limits.bindTokenBytes) are the most",
                "have the issuer leave out claims that nobody here needs, such as roles")
        case .parts(1):
            .refused(
                .form, "it has no dots between header, claims and signature",
                "have the issuer send signed tokens (JWT) rather than opaque ones; \(alone)")
        case .parts(5):
            .refused(
                .form, "it has five parts, as an encrypted token", "have the issuer sign tokens and not encrypt them")
        case let .parts(count): .refused(.form, "it has \(count) parts, and a signed token has 3", alone)
        case let .base64(part): .refused(.form, "its \(part.rawValue) is not base64", alone)
        case let .json(part, fault):
            .refused(
                .form, "its \(part.rawValue) cannot be read: \(fault.message)",
                "the issuer makes tokens that no receiver should take; look for a newer version of it")
        case .critical:
            .refused(
                .form, "its header has \"crit\": conditions that this cluster does not know",
                "have the issuer leave out the extension that \"crit\" names")
        }
    }
}
