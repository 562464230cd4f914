import Catalogue
import Core
import Glibc
import Replay
import Store
import TestArchive
import TestSeed
import Testing

/// What followed the data of a new cluster is repeated in it.
@Suite struct RestoreGateTests {
    private static let agreement: Document = [
        "code": "tt-1", "dataset": "houses", "consumer": "b/sys", "actions": ["get"], "fields": ["name"],
        "purpose": "tests",
    ]

    private func gate(
        after index: LogIndex, of archive: TestArchive, among clusters: [ArchivedCluster]? = nil
    ) throws -> RestoreGate {
        let all = try clusters ?? ArchiveInventory(folder: archive.folder, key: archive.key).clusters
        let point = ArchivePoint(index: index, time: archive.log.first { $0.index == index }?.time ?? .zero)
        return try RestoreGate(
            GateAccount(after: Branch.Source(point, of: archive.cluster), among: all), in: archive.scratch)
    }

    /// As the commands do, it passes the gate only if that can change something.
    private func violations(in state: ScratchState, of history: RandomHistory, seeing clusters: [ArchivedCluster]?)
        throws -> [String]
    {
        let moment = state.store.applied.position.index
        let gate = try gate(after: moment, of: history.archive, among: clusters)
        if gate.changesState { _ = try gate.pass(state) }
        return try history.violations(in: state.store, from: moment)
    }

    /// A replay, a backup, and a node's state with the entries that follow it.
    private func violations(seed: UInt64, seeing clusters: [ArchivedCluster]? = nil) throws -> [String] {
        let history = try RandomHistory(seed: seed)
        let archive = history.archive
        var all = try violations(in: archive.replay(to: .index(history.moment())).state, of: history, seeing: clusters)
        let first = try ScratchState(backup: history.backups[0].path, key: archive.key, in: archive.scratch)
        let last = history.moment()
        let tail = archive.log.filter { $0.index > history.backups[0].index && $0.index <= last }
        let survivor = try ScratchState(copying: first.store, then: tail, in: archive.scratch)
        for state in [first, survivor] { all += try violations(in: state, of: history, seeing: clusters) }
        return all
    }

    @Test(arguments: 0..<8) func noRightIsWiderAndNoErasedRecordIsBack(round: Int) throws {
        #expect(try violations(seed: TestSeed.value(round: round)) == [])
    }

    /// On one line of history, repeating each withdrawal must take as much as comparing the ends.
    @Test(arguments: 0..<6) func withdrawalsOneByOneLeaveNoRightWider(round: Int) throws {
        let history = try RandomHistory(seed: TestSeed.value(round: round))
        let moment = history.moment()
        let walk = try history.archive.replay(to: .index(moment))
        var versions = CatalogueHistory(try walk.read { $0.catalogue })
        while walk.position.index < history.archive.last {
            try walk.advance(through: walk.position.index.next)
            versions.append(try walk.read { $0.catalogue })
        }
        let restored = try history.archive.replay(to: .index(moment))
        _ = try restored.store.narrowOutsideLog(to: history.archive.catalogue, along: versions)
        try restored.store.commit()
        let wider = try history.violations(in: restored.store, from: moment).filter { $0.hasPrefix("wider") }
        #expect(wider.isEmpty)
    }

    @Test(arguments: 0..<6) func inATreeOfClustersExactlyWhatWasWithdrawnIsRepeated(round: Int) throws {
        let tree = try RandomFamily(seed: TestSeed.value(round: round))
        for _ in 0..<5 {
            let faults = try tree.restore()
            #expect(faults.isEmpty)
        }
    }

    @Test(arguments: 0..<40) func nothingIsPassedOverInSilence(round: Int) throws {
        let world = try ImperfectArchive(seed: TestSeed.value(round: round))
        for _ in 0..<3 {
            let faults = try world.restore()
            #expect(faults == [], "\(world.story)")
        }
    }

    /// The old cluster runs on for a moment, so only the fence tells its successor from a trial.
    @Test func aClusterThatHasFencedItsParentIsNoTrial() throws {
        let parent = try TestArchive.forty()
        let child = try TestArchive(restoring: parent.store, seen: [], beside: parent)
        parent.now += 60_000
        try parent.apply(nil)
        try parent.piece(11...41)
        func mayBeTrial(after command: Command?) throws -> Bool {
            try child.apply(command)
            try child.piece(child.last.rawValue...child.last.rawValue)
            let gate = try gate(after: LogIndex(20), of: parent)
            #expect(gate.erasures.concurrent.isEmpty == (gate.continuations.last?.branch?.isConcurrent == false))
            return !gate.erasures.concurrent.isEmpty
        }
        try child.erase("k15")
        try child.piece(child.last.rawValue...child.last.rawValue)
        try child.backUp()
        #expect(try mayBeTrial(after: .fence(LoggedFence(on: ClusterID(high: 1, low: 2), time: 5))))
        #expect(try !mayBeTrial(after: .fence(LoggedFence(on: parent.cluster, time: 5))))
        #expect(try mayBeTrial(after: .fence(LoggedFence(on: parent.cluster, time: 5, isLifted: true))))
        #expect(try mayBeTrial(after: .fence(LoggedFence(on: parent.cluster, time: 5))))
        #expect(try !mayBeTrial(after: .fence(LoggedFence(on: parent.cluster, time: 6))))
    }

    /// Without its first piece, the second history meets a piece of the first, and the third hides that one is missing.
    @Test func piecesOfTwoHistoriesThatMeetAreNotJoined() throws {
        let first = try TestArchive.forty()
        try first.piece(11...40)
        let second = try TestArchive(rewinding: first, to: first.last)
        try first.erase("k15")
        try first.piece(41...41)
        second.now += 3_600_000
        try second.erase("k16")
        try second.fill(through: 45)
        try second.piece(42...45)
        let third = try TestArchive(rewinding: second, to: LogIndex(43))
        try third.fill(through: 47)
        try third.piece(44...47)

        let gate = try RestoreGate(first.account(after: LogIndex(10)), in: first.scratch)
        #expect(gate.account.gaps.contains { $0.after == nil && $0.until == second.log[41].time })
        let state = try ScratchState(copying: third.store, then: [], in: first.scratch)
        let later = try RestoreGate(third.account(after: third.last), in: first.scratch)
        #expect(try later.pass(state).removals.map(\.records) == [1])
    }

    /// No piece connects the last backup with the others, so it may or may not have inherited their erasures.
    @Test func aRecordThatMayHaveBeenMadeAgainIsNamedAndKept() throws {
        let lost = try TestArchive.forty()
        try lost.erase("k15")
        try lost.put("k15", "again")
        let present = try TestArchive(rewinding: lost, to: lost.last)
        try lost.piece(11...42)
        try lost.erase("k16")
        try lost.piece(43...43)
        present.now += 3_600_000
        try present.fill(through: 48)
        try present.piece(43...45)
        let state = try ScratchState(backup: present.backUp(), key: lost.key, in: lost.scratch)
        let gate = try RestoreGate(present.account(after: present.last), in: lost.scratch)
        #expect(try gate.pass(state).removals.flatMap(\.kept) == [Array("k15".utf8)])
        #expect(try RandomHistory.keys(in: state.store).intersection(["k15", "k16"]) == ["k15"])
    }

    /// The gap has made its actor an administrator.
    @Test(arguments: [false, true]) func aWithdrawalAfterAGapIsRepeated(isActorKnown: Bool) throws {
        let archive = try TestArchive()
        try archive.change(.agreement, Self.agreement)
        if isActorKnown {
            try archive.change(.principal, ["agency": "ops", "code": "new", "role": "administrator"])
            try archive.change(.principal, ["agency": "ops", "code": "new"], verb: .deactivate)
        }
        let backup = try archive.backUp()
        let moment = archive.last
        try archive.change(.principal, ["agency": "ops", "code": "new", "role": "administrator", "active": true])
        let actor = try #require(try archive.catalogue.principal(path: "ops/new")).id
        let change = CatalogueChange(verb: .revoke, kind: .agreement, document: ["code": "tt-1"])
        try archive.apply(.catalogue(.init(actor: actor, change: change)))
        try archive.piece(archive.last.rawValue...archive.last.rawValue)
        let gate = try gate(after: moment, of: archive)
        let passage = try gate.pass(ScratchState(backup: backup, key: archive.key, in: archive.scratch))
        #expect(gate.changesState && !gate.account.gaps.isEmpty)
        #expect(passage.before.agreement(code: "tt-1")?.state == .approved)
        #expect(passage.after.agreement(code: "tt-1")?.state == .suspended)
    }

    /// - Parameter unarchived: the last entries of the present history that are in no piece.
    @Test(arguments: [0, 2]) func aLostHistoryIsRepeatedOnceAndRestoredByItsTime(unarchived: UInt64) throws {
        let lost = try TestArchive.forty()
        try lost.piece(11...40)
        let present = try TestArchive(rewinding: lost, to: lost.last)
        try lost.erase("k15")
        try lost.fill(through: 50)
        try lost.piece(41...50)
        present.now += 3_600_000
        try present.fill(through: 45)
        try present.piece(41...45)
        let histories = Histories(of: try lost.archived())
        #expect(histories.find(.end).cluster.end.index == LogIndex(45))
        for (moment, index) in [
            (lost.time(of: 48), 48), (lost.time(of: 50, plus: 60_000), 50), (present.time(of: 42), 42),
        ] {
            let found = histories.find(moment)
            #expect(try found.cluster.index(at: found.moment) == LogIndex(UInt64(index)))
            #expect(found.cluster.end.index == LogIndex(index == 42 ? 45 : 50))
        }

        try present.fill(through: 45 + unarchived)
        let last = ArchivePoint(index: present.last, time: present.store.applied.time)
        let source = Branch.Source(last, of: present.cluster, log: present.log.suffix(5))
        let gate = try RestoreGate(GateAccount(after: source, among: [lost.archived()]), in: lost.scratch)
        let state = try ScratchState(copying: present.store, then: [], in: lost.scratch)
        #expect(try gate.pass(state).removals.map(\.records) == [1])
        // Whether a later restoration repeats it depends on what the founding has read, and not on the indexes.
        for (seen, repeats) in [
            (gate.account.seen, false), (gate.account.seen.filter { $0.seen != LogIndex(50) }, true),
        ] {
            let child = try TestArchive(restoring: present.store, seen: seen, beside: lost)
            try child.apply(nil)
            let path = try child.backUp()
            let account = try child.account(after: child.last)
            #expect(account.histories.map(\.cluster.end.index) == (repeats ? [LogIndex(50)] : []))
            #expect(account.gaps == [])
            unlink(path)
        }
        // The successor stays restorable while the parent's pieces expire before its backup.
        try lost.noteFork()
        let child = try TestArchive(restoring: present.store, seen: gate.account.seen, beside: lost)
        try child.apply(nil)
        try child.backUp()
        for piece in try lost.archived().pieces.sorted(by: { ($0.first, $1.last) < ($1.first, $0.last) }) {
            unlink(piece.path)
            #expect(try child.account(after: child.last).gaps == [])
        }
    }

    @Test func withTheArchiveOutOfReachBothHappen() throws {
        let found = try violations(seed: 1, seeing: []) + violations(seed: 2, seeing: [])
        #expect(found.contains { $0.hasPrefix("wider") })
        #expect(found.contains { $0.hasPrefix("back") })
        #expect(!found.contains { $0.hasPrefix("lost") })
    }

    @Test func theEndItselfPassesUnchanged() throws {
        var catalogue = try RandomHistory(seed: TestSeed.value).archive.catalogue
        let end = catalogue
        let results = catalogue.narrow(to: end, at: end.policyIndex.next)
        #expect(results.isEmpty)
    }

    @Test func aNarrowingOfAHigherLevelRaisesTheLevel() throws {
        let archive = try TestArchive(level: .completedDocuments)
        try archive.change(.agreement, Self.agreement)
        let moment = archive.last
        try archive.raise(to: .newest)
        try archive.change(.agreement, ["code": "tt-1", "recordsADay": .int(5)])
        try archive.piece(1...archive.last.rawValue)
        let passage = try gate(after: moment, of: archive).pass(archive.replay(to: .index(moment)).state)
        #expect(passage.after.level == .three)
        #expect(passage.after.agreement(code: "tt-1")?.recordsADay == 5)
    }

    @Test func changesThatNoReplayReachesAreReported() throws {
        let archive = try TestArchive.forty()
        try archive.piece(11...20)
        try archive.piece(31...40)
        let account = try gate(after: LogIndex(15), of: archive).account
        #expect(account.gaps.map(\.indexes) == [LogIndex(21)...LogIndex(30)])
        #expect(account.gaps.map { [$0.after, $0.until] } == [[archive.log[19].time, archive.log[30].time]])
        #expect(account.seen.map(\.seen).max() == LogIndex(20))
        try archive.change(.principal, ["agency": "b", "code": "sys"], verb: .deactivate)
        try archive.piece(41...41)
        #expect(
            try gate(after: LogIndex(15), of: archive).account.gaps.last?.history == .replay(line: 0, hasBackup: true))
    }

    @Test func aClusterWhosePiecesBeginLateDoesNotReachBack() throws {
        let first = try TestArchive.forty()
        let next = try TestArchive(continuing: first.backUp(), key: first.key)
        try next.fill(through: 50)
        try next.piece(45...50)
        #expect(try next.archived().beginning == nil)
        try next.piece(41...44)
        #expect(try next.archived().beginning == LogIndex(40))
    }

    /// The successor knows only an index of its parent, which either history may have reached.
    @Test func aClaimWithoutATimeHoldsForEveryHistory() throws {
        let lost = try TestArchive.forty()
        try lost.piece(11...40)
        let present = try TestArchive(rewinding: lost, to: lost.last)
        try lost.fill(through: 50)
        try lost.piece(41...50)
        present.now += 3_600_000
        try present.fill(through: 45)
        try present.piece(41...45)
        try present.erase("k15")
        let seen = [Descent.Relative(present.cluster, seen: present.last)]
        let child = try TestArchive(restoring: present.store, seen: seen, beside: lost)
        try child.apply(nil)
        try child.piece(child.log[0].index.rawValue...child.last.rawValue)
        try child.backUp()
        #expect(try lost.account(after: LogIndex(20)).gaps.map(\.indexes) == [LogIndex(46)...LogIndex(46)])
    }

    @Test(arguments: [false, true]) func aDamagedPieceBeyondAllHistoriesShowsAGap(isNoted: Bool) throws {
        let lost = try TestArchive.forty()
        try lost.piece(11...40)
        let present = try TestArchive(rewinding: lost, to: lost.last)
        try lost.erase("k15")
        try lost.piece(41...41)
        present.now += 3_600_000
        try present.fill(through: 55)
        try present.piece(41...43)
        let last = try present.piece(51...55)
        if isNoted { try present.noteEnds() }
        truncate(last, 200)
        #expect(try lost.account(after: LogIndex(20)).gaps.contains { $0.indexes == LogIndex(44)...LogIndex(55) })
    }

    /// The trial knows a higher index of its parent, but of the history that the parent has lost.
    @Test func aTrialOfALostHistoryHasNotSeenTheEnd() throws {
        let lost = try TestArchive.forty()
        try lost.piece(11...40)
        let present = try TestArchive(rewinding: lost, to: lost.last)
        try lost.fill(through: 50)
        try lost.piece(41...50)
        let seen = [Descent.Relative(lost.cluster, seen: lost.last, at: lost.store.applied.time)]
        let trial = try TestArchive(restoring: lost.store, seen: seen, beside: lost)
        try trial.erase("k15")
        try trial.piece(trial.last.rawValue...trial.last.rawValue)
        try trial.backUp()
        present.now += 3_600_000
        try present.fill(through: 43)
        try present.piece(41...43)
        let account = try present.account(after: present.last)
        #expect(try LaterErasures(account, in: lost.scratch).concurrent == [trial.cluster])
    }

    @Test func twoFoldersAreOneArchive() throws {
        let archive = try TestArchive.forty()
        let early = try archive.piece(11...30)
        var reach = ArchiveReach()
        reach.add(try ArchiveInventory(folder: archive.folder, key: archive.key))
        try archive.piece(31...40)
        rename(early, early + ".away")
        let late = try ArchiveInventory(folder: archive.folder, key: archive.key)
        rename(early + ".away", early)
        #expect(late.clusters.map(\.gaps.count) == [1])
        reach.add(late)
        #expect(reach.clusters.map(\.gaps.count) == [0])
        #expect(reach.clusters.map(\.end.index) == [LogIndex(40)])
    }

    @Test func theEntriesOfADeposedLeaderAreFound() throws {
        let archive = try TestArchive.forty()
        try archive.piece(11...40)
        var tail = archive.log[19..<25].map { LogPosition(index: $0.index, term: $0.term) }
        #expect(try archive.archived().firstReplaced(among: tail) == nil)
        tail[3] = LogPosition(index: tail[3].index, term: Term(0))
        #expect(try archive.archived().firstReplaced(among: tail) == LogIndex(23))
    }

    @Test func aNoteNamesTheLastPiece() throws {
        let archive = try TestArchive.forty()
        try archive.piece(11...30)
        let last = try archive.piece(31...40)
        try archive.noteEnds()
        unlink(last)
        #expect(NotedEnd.all(in: archive.folder).map(\.path) == [last])
        #expect(NotedEnd.all(in: archive.folder).map(\.last) == [LogIndex(40)])
    }
}
