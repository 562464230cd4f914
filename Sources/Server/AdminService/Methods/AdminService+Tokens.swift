import AdminWire
import Catalogue
import Core
import Records
import Store
import Tokens

extension AdminService {
    /// What each rule makes of a token. The token goes into no log and no answer.
    func checkToken(_ request: TokenCheckRequest, _ caller: AdminCaller) async throws(Failure) -> TokenCheckAnswer {
        let (token, code, gateway) = (Array(request.token.utf8), request.issuer, request.gateway)
        let stack = try stack()
        try await barrier(stack)
        let found: Result<TokenCheckAnswer, Failure> = try authorised(caller, stack) { view throws(StoreError) in
            let catalogue = view.catalogue
            guard let issuer = catalogue.issuer(code: code) else {
                return .failure(
                    Failure(
                        .notFound,
                        "there is no issuer \(code)\(NearestName.hint(code, among: catalogue.issuers.map(\.code)))"))
            }
            let presenter = gateway.flatMap { catalogue.principal(path: $0) }
            if let gateway, presenter == nil { return .failure(Failure(.notFound, "there is no principal \(gateway)")) }
            // As a query node takes the time.
            let now = max(stack.replica.correctedTime ?? WallClock.now(), view.state.time.milliseconds)
            let check = TokenCheck(token, of: issuer, from: presenter?.id, in: catalogue, at: now)
            return .success(
                TokenCheckAnswer(
                    issuer: code, time: TimestampText.write(now),
                    principal: check.principal.map { catalogue.path(of: $0) },
                    rules: check.findings.map(Self.finding)))
        }
        return try found.get()
    }

    /// Keys of active issuers that end within 30 days. If all have ended: the last, with days below 0.
    static func endingKeys(_ catalogue: Catalogue, at time: LogTime) -> [NodeStatus.EndingKey] {
        let day: Int64 = 86_400_000
        return catalogue.issuers.filter(\.active).flatMap { issuer -> [NodeStatus.EndingKey] in
            let left = issuer.keys.map { $0.until.milliseconds - time.milliseconds }.sorted()
            if let last = left.last, last <= 0 {
                return [NodeStatus.EndingKey(issuer: issuer.code, days: last / day - 1)]
            }
            return left.filter { (1...30 * day).contains($0) }.map {
                NodeStatus.EndingKey(issuer: issuer.code, days: $0 / day)
            }
        }
    }

    private static func finding(_ finding: TokenCheck.Finding) -> TokenCheckAnswer.Finding {
        .init(
            rule: Int64(finding.rule.rawValue), name: "\(finding.rule)", outcome: finding.outcome.rawValue,
            finding: finding.text, remedy: finding.remedy)
    }
}
