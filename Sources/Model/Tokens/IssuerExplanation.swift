import Catalogue
import Core
import Records

/// The findings of rules 2 to 6 for one issuer.
struct IssuerExplanation {
    let issuer: Issuer
    let catalogue: Catalogue
    let claims: ClaimSet
    let milliseconds: Int64

    /// A claim as the token has it, shortened for display.
    private func said(_ claim: String) -> String {
        guard claims.has(claim) else { return "is missing" }
        return claims.text(claim).map { "is \(quoted($0))" } ?? "is a list or an object"
    }

    private func quoted(_ text: String) -> String { "\"\(text.shortened(toBytes: Limits.disclosureTextBytes))\"" }

    private func time(_ milliseconds: Int64) -> String { TimestampText.write(milliseconds) }

    // MARK: 2

    func issuer(from gateway: PrincipalID?) -> TokenCheck.Finding {
        let apply = "kho issuer apply"
        guard claims.equals("iss", issuer.issuer) else {
            let others = catalogue.issuers.filter { claims.equals("iss", $0.issuer) }.map(\.code)
            return .refused(
                .issuer, "iss \(said("iss")), and that of \(issuer.code) is \(quoted(issuer.issuer))",
                others.isEmpty ? "register its issuer with \(apply)" : "--issuer \(others.joined(separator: " or "))")
        }
        let listed = issuer.gateways.first { issuer.fault(ofGateway: $0, in: catalogue) == nil }
        let id = gateway ?? listed ?? issuer.gateways.first ?? PrincipalID(0)
        let name = catalogue.path(of: id)
        return switch issuer.fault(ofGateway: id, in: catalogue) {
        case nil: .passed(.issuer, "\(issuer.code), over the gateway \(name)")
        case .issuerInactive: .refused(.issuer, "\(issuer.code) is not active", "kho issuer activate \(issuer.code)")
        case .gatewayUnknown:
            .refused(
                .issuer, "\(name) is no gateway",
                "--gateway with a principal of the role gateway; kho principal list shows them")
        case .gatewayInactive: .refused(.issuer, "the gateway \(name) is not active", "kho principal activate \(name)")
        case .gatewayNotListed:
            .refused(
                .issuer, "\(issuer.code) does not list the gateway \(name)",
                "add it to \"gateways\" of \(issuer.code) with \(apply)")
        }
    }

    // MARK: 3

    var time: TokenCheck.Finding {
        let now = time(milliseconds)
        func claimed(_ claim: String) -> String { claims.seconds(claim).map { time($0 * 1_000) } ?? "" }
        let lifetime = "\(issuer.maxLifetimeSeconds) s"
        return switch issuer.end(of: claims, at: milliseconds) {
        case let .success(end): .passed(.time, "good until \(time(end)), \(Limits.tokenLeewaySeconds) s after exp")
        case .failure(.noEnd):
            .refused(
                .time, "exp \(said("exp")), but must be a time in seconds since 1970",
                "have the issuer give tokens an expiry time")
        case .failure(.ended):
            .refused(
                .time, "it ended at \(claimed("exp")), and it is \(now)",
                "get a new token; if this one is new, compare the clocks of issuer and nodes")
        case .failure(.tooLong):
            .refused(
                .time, "it ends at \(claimed("exp")), and \(issuer.code) allows \(lifetime) from now",
                "have the issuer make tokens for a shorter time, or raise \"maxLifetime\" of \(issuer.code)")
        case .failure(.notYet):
            .refused(
                .time, "it begins at \(claimed("nbf")), and it is \(now)", "compare the clocks of issuer and nodes")
        case .failure(.noBeginning):
            .refused(
                .time, "nbf \(said("nbf")), but must be a time in seconds since 1970",
                "have the issuer write a time or leave nbf out")
        }
    }

    // MARK: 4

    var requirements: TokenCheck.Finding {
        if let claim = issuer.refusedSandbox(claims) {
            return .refused(
                .require, "it is the token of a sandbox key: \(claim) is SANDBOX",
                "use the application's production key; a cluster for trials may list SANDBOX in \"require\"")
        }
        let unmet = issuer.unmet(by: claims)
        guard !unmet.isEmpty else {
            let met = issuer.require.filter { claims.meets($0.claim, $0.value) }
            return .passed(.require, met.map { "\($0.claim) has \(quoted($0.value))" }.joined(separator: "; "))
        }
        func any(_ values: [String]) -> String { values.map(quoted).joined(separator: " / ") }
        return .refused(
            .require,
            unmet.map { "\($0.claim) \(said($0.claim)), and must be or hold \(any($0.values))" }.joined(
                separator: "; "),
            "a token for another service is not valid here; if it is for this one, correct \"require\" of \(issuer.code)"
        )
    }

    // MARK: 5

    func signature(_ signer: Issuer.Key?, _ parts: SignedToken) -> TokenCheck.Finding {
        func name(_ key: Issuer.Key) -> String {
            let label = issuer.keys.firstIndex(of: key).map { "keys[\($0)]" } ?? "a key"
            return "\(label) (\(key.algorithm.rawValue), until \(time(key.until.milliseconds)))"
        }
        if let signer { return .passed(.signature, "signed by \(name(signer))") }
        let past = issuer.keys.filter { $0.until.milliseconds <= milliseconds }.map(name)
        let algorithm = parts.header.text("alg").map { "; its header says alg \(quoted($0))" } ?? ""
        let text =
            parts.signature.isEmpty
            ? "it is not signed" : "none of the \(issuer.keys.count) keys of \(issuer.code) that are in force signed it"
        return .refused(
            .signature, text + algorithm + (past.isEmpty ? "" : "; past: \(past.joined(separator: ", "))"),
            "if the issuer signs with a new key, add its certificate to \"keys\" of \(issuer.code); tokens are taken if signed with RS256 or ES256"
        )
    }

    // MARK: 6

    /// The finding, and the principal that the token names.
    var consumer: (TokenCheck.Finding, PrincipalID?) {
        let named: Principal?
        let origin: String
        switch issuer.consumer {
        case let .principal(id):
            named = catalogue.principal(id)
            origin = "all tokens of \(issuer.code) are of"
        case let .claim(claim):
            guard let identity = claims.text(claim) else {
                return (
                    .refused(
                        .consumer, "\(claim) \(said(claim))",
                        "correct \"consumer\" of \(issuer.code), or have the issuer send the claim"), nil
                )
            }
            named = catalogue.principal(issuer: issuer.id, identity: identity)
            origin = "\(claim) is \(quoted(identity)):"
            guard named != nil else {
                return (
                    .refused(
                        .consumer, "\(claim) is \(quoted(identity)), and no principal has this identity",
                        "give it to the system's principal with kho principal apply: \"identities: {\(issuer.code): …}\""
                    ), nil
                )
            }
        }
        guard let named else {
            return (
                .refused(
                    .consumer, "\(origin) an unknown principal", "correct \"principal\" of \(issuer.code)"),
                nil
            )
        }
        let name = catalogue.path(of: named.id)
        guard named.active else {
            return (
                .refused(.consumer, "\(origin) \(name), which is not active", "kho principal activate \(name)"), nil
            )
        }
        guard named.role == .consumer else {
            return (
                .refused(.consumer, "\(origin) \(name), which is no consumer", "name a principal of the role consumer"),
                nil
            )
        }
        return (.passed(.consumer, "\(origin) \(name)"), named.id)
    }
}
