import Core
import Replay
import TestArchive
import Testing

@testable import Undo

/// Archives in which no running node says whether pieces are pending.
@Suite struct LiveArchiveTests {
    enum Copy: CaseIterable { case growing, stalled, aheadOfThisClock }

    @Test(arguments: Copy.allCases) func onlyALaterEntryShowsThatNothingIsPending(_ copy: Copy) async throws {
        let archive: TestArchive = try TestArchive(), later: Int64 = WallClock.now() + 3_600_000
        defer { withExtendedLifetime(archive) {} }
        if copy == .aheadOfThisClock { archive.now = later }
        try archive.put("a", "stored")
        try archive.flush()
        let listed: ArchivedCluster = try archive.archived()
        archive.now = max(archive.now, later)
        try archive.put("a", "pending")
        if copy == .growing { try archive.flush() }
        let period: WritePeriod = .init(since: .index(listed.end.index))
        let (cluster, isBehind): (ArchivedCluster, Bool) = try await LiveArchive.settled(
            listed, in: archive.folder, for: period, farWait: .zero)
        let search: WriteSearch = try .init(
            cluster, dataset: "houses", period: period, in: archive.scratch, isBehind: isBehind)
        #expect(search.omissions.isEmpty == (copy == .growing))
    }
}
