import Core
import NIOCore
import Testing

@testable import HTTPGateway

@Suite struct JSONBodyTests {
    /// `{"a":[0,0,…]}` with so many values, the object and the list among them.
    private func zeros(_ values: Int) -> [UInt8] {
        Array(("{\"a\":[0" + String(repeating: ",0", count: values - 3) + "]}").utf8)
    }

    private func read(_ body: [UInt8]) throws(Problem) -> JSONBody {
        let target = try Problem.parsing { () throws(RequestFault) in try RequestTarget("/v1/batch") }
        return try JSONBody(
            WebRequest(
                method: .POST, target: target, headers: ["Content-Type": "application/json"],
                body: ByteBuffer(bytes: body)), known: ["a"])
    }

    /// Each takes some 30 times as much memory as its byte in the text.
    @Test func aBodyHasABoundedNumberOfValues() throws {
        let most = 262_144
        #expect(try read(zeros(most))["a"]?.array?.count == most - 2)
        for body in [zeros(most + 1), zeros(4_000_000)] {
            let problem = #expect(throws: Problem.self) { _ = try read(body) }
            #expect(problem?.status == .payloadTooLarge)
            #expect(problem?.detail == "the body has more than 262144 values")
        }
    }
}
