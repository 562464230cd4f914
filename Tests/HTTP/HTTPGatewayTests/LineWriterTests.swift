import Glibc
import TestSupport
import Testing

@testable import HTTPGateway

@Suite struct LineWriterTests {
    /// Each line comes whole and in its order, or is counted.
    @Test(arguments: [0, O_NONBLOCK]) func aReaderThatHangsHoldsNobodyUp(_ flags: Int32) async throws {
        var ends: [Int32] = [0, 0]
        let status = pipe(&ends)
        try #require(status == 0)
        defer { for end in ends { close(end) } }
        try #require(fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0 && fcntl(ends[1], F_SETFL, flags) == 0)
        let writer = LineWriter(descriptor: ends[1], bytesMax: 64 << 10), count = 100_000
        for number in 0..<count { writer.add("\(1_000_000 + number)\n") }
        writer.flush()
        let kept = count - writer.droppedLines
        #expect(kept > 0 && kept < count / 2)

        var bytes: [UInt8] = [], buffer = [UInt8](repeating: 0, count: 1 << 16)
        try await until("the lines that were kept have come") {
            let taken = read(ends[0], &buffer, buffer.count)
            bytes += buffer[..<max(0, taken)]
            return bytes.count >= 8 * kept
        }
        let numbers = bytes.split(separator: 10).compactMap { Int(String(decoding: $0, as: UTF8.self)) }
        #expect(numbers.count == kept && zip(numbers, numbers.dropFirst()).allSatisfy { $0 < $1 })
    }

    @Test func linesThatCannotBeWrittenAreCounted() async throws {
        let writer = LineWriter(descriptor: -1)
        writer.add("a\n")
        writer.add("b\n")
        try await until("both are counted") { writer.droppedLines == 2 }
    }
}
