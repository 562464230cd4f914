import Core
import Store
import TestArchive
import Testing

@testable import Replay

/// Clusters that release 0.6.0 has founded note no descent, and the gate does not guess it from their indexes.
@Suite struct UnknownDescentTests {
    private let root: TestArchive

    init() throws {
        root = try TestArchive()
        try root.fill(through: 30)
        try root.piece(1...30)
    }

    private func restore(_ parent: TestArchive, at index: LogIndex) throws -> TestArchive {
        let replay = try parent.replay(to: .index(index))
        let child = try TestArchive(restoring: replay.store, seen: [], beside: parent)
        try child.apply(nil)
        try child.backUp { $0.replacing(Array("ancestry".utf8), with: Array("anything".utf8)) }
        try child.fill(through: child.last.rawValue + 5)
        try child.piece(child.log[0].index.rawValue...child.last.rawValue)
        return child
    }

    @Test(arguments: [20, 30] as [UInt64]) func theParentIsAStrangerOfWhichEverythingCounts(index: UInt64) throws {
        let child = try restore(root, at: LogIndex(index))
        let account = try child.account(after: child.last)
        #expect(account.histories.map(\.branch?.isStranger) == [true])
        #expect(account.histories.map(\.start) == [LogIndex(0)])
        #expect(account.gaps.isEmpty)
    }

    @Test func whatAStrangerLacksIsAGapThoughItEndedEarlier() throws {
        let child = try restore(root, at: root.last)
        try root.fill(through: 35)
        try root.piece(33...35)
        #expect(try child.account(after: child.last).gaps.map(\.indexes) == [LogIndex(31)...LogIndex(32)])
    }

    @Test func anIgnoredStrangerIsSettledForTheNextRestoration() throws {
        let child = try restore(root, at: root.last)
        let all = try ArchiveInventory(folder: root.folder, key: root.key).clusters
        let account = GateAccount(
            after: try child.archived().source(at: child.last), among: all, ignoring: [root.cluster])
        #expect(account.histories.isEmpty && account.gaps.isEmpty)
        let next = try TestArchive(restoring: child.store, seen: account.seen, beside: root)
        try next.apply(nil)
        try next.backUp()
        #expect(try next.account(after: next.last).histories.isEmpty)
    }
}
