import BenchLoad
import BenchMeasure
import BenchTargets
import Core
import TestSupport
import TestTLS
import Testing
import Wire

/// The server that the generator's ceiling is measured against must lose no answer, whatever becomes of the bytes on the way.
@Suite(.timeLimit(.minutes(2))) struct NullServerTests {
    private let certificates: TestCertificates

    init() throws {
        certificates = try TestCertificates()
        try certificates.issue("server", "URI:kho://bench/node/-/server")
        try certificates.issue("load", "URI:kho://bench/consumer/bench/load")
    }

    /// A server as long as `body` runs, which gets its port.
    private func serving(_ body: (Int) async throws -> Void) async throws {
        let files = certificates.files("server")
        let server = try NullServer(port: 0, certificate: files.certificate, key: files.key, authority: files.authority)
        let end = Task { try await server.serve() }
        defer { server.stop() }
        try await body(server.port)
        server.stop()
        try await end.value
    }

    private func load(_ port: Int, _ operations: [Operation]) async throws -> LoadOutcome {
        let files = certificates.files("load")
        let speech = LoadJob.Speech.kho(KhoSpeech(shape: DataShape(), dataset: DatasetID(1), deniedDataset: DatasetID(2), writes: true))
        let tls = try ClientTLS(certificate: files.certificate, key: files.key, authority: files.authority, protocols: speech.applicationProtocols)
        var job = LoadJob(
            endpoints: [Endpoint(host: "127.0.0.1", port: port)], tls: tls,
            load: LoadDescription(model: .closed, connections: 5, depth: 4, threads: 2, ratePerSecond: nil, arrivals: nil), source: .list(operations),
            shared: .init(records: 10_000), warmUpSeconds: 0, seconds: nil)
        job.captures = true
        return try await job.run(speech)
    }

    /// The batch is a frame of 2 MB, of which no read takes more than a piece.
    @Test func eachRequestOfSeveralConnectionsIsAnswered() async throws {
        try await serving { port in
            var operations = (0..<2_000).map { Operation(.get, record: $0) }
            operations.insert(Operation(.importBatch, record: 0, count: 4_096), at: 1_000)
            let outcome = try await load(port, operations)
            #expect(outcome.errors == 0 && outcome.lostConnections == 0)
            #expect(outcome[.importBatch]?.records == 4_096)
            let values = outcome.captured.filter { $0.operation.kind == .get }.map(\.value)
            #expect(values.count == 2_000 && Set(values) == [DataShape().value(of: 1, stamp: 0)])
        }
    }

    private func get(_ stream: Int) throws -> [UInt8] {
        try RawClient.frame(Get(preamble: RequestPreamble(handle: 1, dataset: DatasetID(1)), key: DataShape.key(UInt64(stream))), UInt32(stream))
    }

    /// Cut at each of its bytes. That the request before it was answered shows that the server has taken its beginning.
    @Test func aRequestIsAnsweredWhereverItIsCut() async throws {
        try await serving { port in
            let client = try await RawClient(port: port, identity: certificates.identity("load"))
            _ = try await client.greet()
            var sent = 0
            for stream in try 1..<get(1).count {
                client.send(try Array(get(stream)[sent...] + get(stream + 1)[..<stream]))
                sent = stream
                #expect(try await client.answer(UInt32(stream)).opcode == Opcode.record.rawValue)
            }
            client.close()
        }
    }

    /// 13 MB of answers, more than the kernel keeps for a client that does not read.
    @Test func answersWaitForAClientThatDoesNotRead() async throws {
        try await serving { port in
            let client = try await RawClient(port: port, identity: certificates.identity("load"))
            _ = try await client.greet()
            let greeted = client.frames.count
            try await client.setReading(false)
            let streams = 1...30_000
            client.send(try streams.flatMap { try get($0) })
            // Nobody else waits for it.
            #expect(try await load(port, (0..<200).map { Operation(.get, record: $0) }).errors == 0)
            try await client.setReading(true)
            try await until("all answers have come", saying: { "\(client.frames.count)" }) { client.frames.count >= greeted + streams.count }
            #expect(client.frames[greeted...].map(\.stream) == streams.map { UInt32($0) })
            client.close()
        }
    }
}
