import Archive
import Core
import Testing

@testable import Undo

@Suite struct OpenPieceWaitTests {
    private let temporary: TemporaryFolder
    private var wait: OpenPieceWait

    init() throws {
        temporary = try TemporaryFolder(prefix: "kho-wait")
        try FileAccess.makeFolders(temporary.path + "/nodes/n1")
        try FileAccess.replace(temporary.path + "/nodes/n1/note", [])
        wait = try #require(OpenPieceWait(in: temporary.path))
    }

    private mutating func expect(isOver: Bool, second: Int, at place: SourceLocation = #_sourceLocation) {
        let found: Bool = wait.isOver(after: .seconds(second))
        #expect(found == isOver, sourceLocation: place)
    }

    private func node() throws -> PendingRounds {
        let node: PendingRounds = try #require(PendingRounds(of: "n1", in: ArchiveFolder(temporary.path)))
        node.begin()
        node.note(isAtEnd: true, isWritten: true)
        return node
    }

    @Test mutating func itOutlastsAStallAndEndsBesideSteadyWrites() throws {
        let node: PendingRounds = try node()
        defer { withExtendedLifetime(node) {} }
        expect(isOver: false, second: 10)
        for isAtEnd in [false, true] {
            node.begin()
            node.note(isAtEnd: isAtEnd, isWritten: !isAtEnd)
            expect(isOver: false, second: 11)
        }
        node.begin()
        node.note(isAtEnd: false, isWritten: true)
        expect(isOver: true, second: 12)
        #expect(!wait.isBehind)
    }

    @Test mutating func aNodeThatHangsIsBehind() throws {
        withExtendedLifetime(try node()) { expect(isOver: true, second: 30) }
        #expect(wait.isBehind)
    }

    @Test mutating func aStoppedNodeIsAwaitedForAFixedTime() throws {
        _ = try node()
        expect(isOver: false, second: 6)
        expect(isOver: true, second: 7)
        #expect(!wait.hasRunningNode)
        #expect(!wait.isBehind)
    }
}
