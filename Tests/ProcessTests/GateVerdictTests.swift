import Core
import Glibc
import Harness
import Replay
import Store
import TestArchive
import Testing

/// The verdicts of `kho node restore` that the design note of `Replay` describes, each for one history.
extension ProcessTests {
    /// What has happened to a cluster A whose pieces end at 50.
    enum GateHistory: CaseIterable {
        case aPieceBeforeTheDataIsLost, anotherNodeHasTheDamagedPiece, anotherNodeHasAPart, aNotedPieceIsMissing
        case aSuccessorKnowsALaterEnd, theSuccessorIsRestored, aSiblingHasSeenTheEnd, aSiblingRanBeside
        case anOlderClusterIsAStranger, theDisksWerePutBack, theLostHistoryIsMissing
    }

    @Test(arguments: GateHistory.allCases) func theGateGivesTheVerdictOfItsNote(history: GateHistory) throws {
        let site = try LostSite()
        defer { site.small.end() }
        let (own, pieces) = (site.archive, site.pieces)
        func restore(_ index: UInt64, _ status: Int32, _ more: [String] = [], says text: String) throws {
            let words = site.restore + ["--at", "\(index)", "--cluster-id", "\(own.cluster)"] + more
            try site.expect(status, words, says: text)
            FileAccess.removeTree(site.data)
        }
        let (open, erased) = ("repeat any erasure or revocation that followed", "are left out: 1")
        switch history {
        case .aPieceBeforeTheDataIsLost:
            _ = try own.backUp()
            unlink(pieces[0])
            try own.erase("k21")
            try own.piece(51...51)
            try restore(50, 0, says: erased)
        case .anotherNodeHasTheDamagedPiece:
            truncate(pieces[2], 200)
            try own.piece(31...40, of: "n2")
            try restore(25, 0, says: open)
        case .anotherNodeHasAPart:
            unlink(pieces[2])
            try own.piece(31...36, of: "n2")
            try restore(25, 2, says: "no piece from log index 37 to log index 40")
            try restore(25, 0, ["--force"], says: "the cluster is closed")
        case .aNotedPieceIsMissing:
            try own.fill(through: 55)
            let last = try own.piece(51...55)
            try own.noteEnds()
            unlink(last)
            try restore(45, 2, says: "no piece from log index 51 to log index 55")
        case .aSuccessorKnowsALaterEnd:
            _ = try Self.successor(of: own, at: 50)
            unlink(pieces[3])
            try restore(25, 2, says: "no piece from log index 41 to log index 50")
        case .theSuccessorIsRestored:
            let next = try Self.successor(of: own, at: 50)
            unlink(pieces[3])
            try site.expect(0, site.restore + ["--cluster-id", "\(next.cluster)"], says: open)
        case .aSiblingHasSeenTheEnd:
            _ = try Self.successor(of: own, at: 30)
            try restore(45, 0, says: erased)
        case .aSiblingRanBeside:
            let next = try Self.successor(of: own, at: 30)
            own.now = next.now
            try own.fill(through: 51)
            try own.piece(51...51)
            try restore(45, 2, says: "may be a trial")
            try restore(45, 0, ["--ignore-erasures-of", "\(next.cluster)"], says: open)
        case .anOlderClusterIsAStranger:
            let other = try TestArchive(name: own.name, beside: own)
            try other.erase("k21")
            try other.piece(1...other.last.rawValue)
            try restore(45, 2, says: "does not show how it is related")
        case .theDisksWerePutBack, .theLostHistoryIsMissing:
            let present = try TestArchive(rewinding: own, to: own.last)
            try own.erase("k21")
            let lost = try own.piece(51...51)
            try own.noteFork()
            present.now += 3_600_000
            try present.fill(through: 53)
            try present.piece(51...53)
            guard history == .theLostHistoryIsMissing else { return try restore(53, 0, says: erased) }
            unlink(lost)
            try restore(53, 2, says: "only one of them is in reach")
        }
    }

    /// A cluster that was restored from that index when the archive was whole, and has erased `k21`.
    private static func successor(of parent: TestArchive, at index: UInt64) throws -> TestArchive {
        let replay = try ArchiveReplay(parent.archived(), toward: LogIndex(index), in: parent.scratch)
        try replay.advance(through: LogIndex(index))
        let seen = [Descent.Relative(parent.cluster, seen: parent.last, at: parent.store.applied.time)]
        let next = try TestArchive(restoring: replay.state.store, seen: seen, beside: parent)
        try next.apply(nil)
        try next.backUp()
        try next.erase("k21")
        try next.piece(next.log[0].index.rawValue...next.last.rawValue)
        return next
    }
}
