import Core
import Testing

@testable import Replica

/// The bytes of forwarded commands and of the leader's answers.
@Suite struct GroupMessageTests {
    private let placed = Placement.success(LogPosition(index: LogIndex(5), term: Term(2)))

    private func u64(_ number: UInt8) -> [UInt8] { [0, 0, 0, 0, 0, 0, 0, number] }

    private func expect(_ message: ReplicaMessage, is parts: [UInt8]...) throws {
        let bytes = Array(parts.joined())
        #expect(message.encoded() == bytes)
        #expect(try ReplicaMessage(decoding: bytes) == message)
    }

    private func isRefused(_ parts: [UInt8]...) -> Bool {
        (try? ReplicaMessage(decoding: Array(parts.joined()))) == nil
    }

    @Test func oneCommandHasTheBytesOfTheReleases() throws {
        try expect(.forward(id: 7, payloads: [[8, 9]]), is: [2], u64(7), [8, 9])
        try expect(.placed(id: 7, [placed]), is: [3], u64(7), u64(5), u64(2))
        try expect(.placed(id: 7, [.failure(.diskFull)]), is: [4], u64(7), [5])
    }

    @Test func severalHaveKindsOfTheirOwn() throws {
        try expect(.forward(id: 7, payloads: [[8, 9], []]), is: [14], u64(7), [0, 0, 0, 2, 8, 9], [0, 0, 0, 0])
        try expect(.placed(id: 7, [.failure(.busy), placed]), is: [15], u64(7), [4, 2], [3], u64(5), u64(2))
    }

    @Test(arguments: [2, Limits.groupedCommands, Limits.groupedCommands + 1])
    func aGroupIsBounded(count: Int) {
        let messages: [ReplicaMessage] = [
            .forward(id: 1, payloads: Array(repeating: [9], count: count)),
            .placed(id: 1, Array(repeating: placed, count: count)),
        ]
        for message in messages {
            let decoded = try? ReplicaMessage(decoding: message.encoded())
            #expect(decoded == (count <= Limits.groupedCommands ? message : nil))
        }
    }

    @Test func malformedGroupsAreRefused() {
        #expect(isRefused([14], u64(7)) && isRefused([15], u64(7)))
        #expect(isRefused([14], u64(7), [0, 0, 0, 1, 9]) && isRefused([15], u64(7), [4, 2]))
        #expect(isRefused([14], u64(7), [0, 0, 0, 1, 9], [255, 255, 255, 255, 9]))
        #expect(isRefused([15], u64(7), [4, 2], [5, 2]) && isRefused([15], u64(7), [4, 2], [4, 0]))
    }
}
