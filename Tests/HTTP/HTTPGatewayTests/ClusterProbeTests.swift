import KhoClient
import Testing

@testable import HTTPGateway

@Suite struct ClusterProbeTests {
    @Test(arguments: [
        ("connection refused", "kho cluster health"),
        ("the node does not trust this certificate: another authority issued it", "copy the current certificate"),
        ("the other side says that this side's certificate has expired", "copy the current certificate"),
    ])
    func theRemedyFitsTheReason(reason: String, remedy: String) {
        let text = ClusterProbe.explanation(.unreachable(["q1:7400: " + reason]), certificate: "web.crt")
        #expect(text.contains("try: " + remedy), "\(text)")
    }

    @Test(arguments: [.node(.awaitsUpgrade), .unreachable(["q1:7400: \(WireError.awaitsUpgrade)"])] as [KhoError])
    func aClusterThatAwaitsItsUpgradeIsNamedToOperatorsAndCallers(_ error: KhoError) {
        #expect(ClusterProbe.explanation(error, certificate: "web.crt").hasSuffix("try: kho cluster upgrade"))
        let problem = Problem(error, hasToken: true)
        #expect(problem.status == .serviceUnavailable)
        #expect(problem.detail?.contains("kho cluster upgrade") == true)
    }
}
