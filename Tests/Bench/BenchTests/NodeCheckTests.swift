import BenchLoad
import BenchMeasure
import BenchTargets
import Core
import TestTLS
import Testing
import Wire

/// On somebody's cluster the generator checks a node's certificate as Kho's clients do.
@Suite(.timeLimit(.minutes(2))) struct NodeCheckTests {
    private static let shape = DataShape()

    /// `refusal` is a part of the error, or nil if the server is accepted.
    @Test(
        arguments: [
            ("URI:kho://bench/node/-/q1,DNS:q1.example", "q1.example", nil),
            ("URI:kho://bench/node/-/q1,IP:fd00::1", "fd00::1", nil),
            ("URI:kho://bench/node/-/q1,DNS:q1.example,IP:127.0.0.1", "q2.example", "is not for q2.example"),
            ("URI:kho://bench/node/-/q1,IP:10.0.0.1", "127.0.0.1", "is not for 127.0.0.1"),
            ("URI:kho://bench/consumer/a/b,DNS:q1.example", "q1.example", "a node of cluster bench"),
            ("URI:kho://other/node/-/q1,DNS:q1.example", "q1.example", "a node of cluster bench"),
        ] as [(String, String, String?)])
    func onlyTheNamedNodeIsAccepted(names: String, host: String, refusal: String?) async throws {
        let certificates = try TestCertificates()
        try certificates.issue("server", names)
        try certificates.issue("load", "URI:kho://bench/consumer/bench/load")
        let (own, load) = (certificates.files("server"), certificates.files("load"))
        let server = try NullServer(port: 0, certificate: own.certificate, key: own.key, authority: own.authority)
        let serving = Task { try await server.serve() }

        let address = Endpoint(host: "127.0.0.1", port: server.port)
        let speech = LoadJob.Speech.kho(
            KhoSpeech(shape: Self.shape, dataset: DatasetID(1), deniedDataset: DatasetID(2), writes: false))
        let tls = try ClientTLS(
            certificate: load.certificate, key: load.key, authority: load.authority,
            protocols: speech.applicationProtocols, nodes: NodeCheck(cluster: "bench", hosts: [address: host]))
        let job = LoadJob(
            endpoints: [address], tls: tls,
            load: LoadDescription(
                model: .closed, connections: 1, depth: 1, threads: 1, ratePerSecond: nil, arrivals: nil),
            source: .list([Operation(.get, record: 1)]), shared: .init(records: 10), warmUpSeconds: 0, seconds: nil)
        do {
            let answers = try await job.run(speech)[.get]?.answers
            #expect(refusal == nil && answers == 1)
        } catch {
            #expect(refusal.map("\(error)".contains) == true, "\(error)")
        }
        server.stop()
        try await serving.value
    }
}
