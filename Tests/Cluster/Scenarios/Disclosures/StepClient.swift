import Core
import Glibc
import Harness
import JSON

/// A client in a process of its own, which takes the steps of Sources/Clients/Conformance/README.md.
@Director final class StepClient {
    let way: String
    let process: ChildProcess
    /// Steps in which every read was answered.
    private(set) var answeredSteps = 0
    private let socket: Int32
    private let messages: String
    private var random: SeededRandom

    /// Reads that are in flight together.
    private static let readsInStep = 4
    private static let answerMilliseconds: UInt64 = 120_000

    /// - Parameter messages: the file for its standard error.
    init(_ way: String, program: String, settings: String, messages: String, seed: UInt64) throws {
        (self.way, self.messages, random) = (way, messages, SeededRandom(seed: seed))
        var ends: [Int32] = [0, 0]
        guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
            throw ScenarioFailure("socketpair: errno \(errno)")
        }
        defer { close(ends[1]) }
        socket = ends[0]
        process = try ChildProcess(program, [settings], errors: messages, descriptors: [(ends[1], 0), (ends[1], 1)])
    }

    deinit { close(socket) }

    /// Makes some random reads at the same time.
    func step() async throws -> [PersonalRead] {
        let caller = PersonalRegisters.callers[Int(random.next() % UInt64(PersonalRegisters.callers.count))]
        var reads = (0..<Self.readsInStep).map { _ in PersonalRead(way: way, caller: caller, &random) }
        let step: Document = ["as": .string(caller), "do": "together", "steps": .array(reads.map(\.step))]
        let answers = try await answer(to: step)["answers"]?.array ?? []
        for (index, answer) in zip(reads.indices, answers) { reads[index].receive(answer) }
        if reads.allSatisfy({ $0.records != nil }) { answeredSteps += 1 }
        return reads
    }

    private func answer(to step: Document) async throws -> Document {
        // A step is far smaller than the socket's buffer.
        let line = Array((JSONWriter.compact(step) + "\n").utf8)
        let isSent = send(socket, line, line.count, Int32(MSG_NOSIGNAL)) == line.count
        let end = MonotonicTime.now().adding(milliseconds: Self.answerMilliseconds)
        var received: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while received.last != UInt8(ascii: "\n") {
            let count = recv(socket, &buffer, buffer.count, Int32(MSG_DONTWAIT))
            if count > 0 {
                received += buffer[..<count]
            } else if isSent, process.isRunning, MonotonicTime.now() < end {
                try await Task.sleep(nanoseconds: 5_000_000)
            } else {
                throw ScenarioFailure("the \(way) client did not answer:\n\(try Files.text(messages).suffix(2_000))")
            }
        }
        return try JSONReader.document(received, file: way)
    }
}
