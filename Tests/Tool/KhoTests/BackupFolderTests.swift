import Console
import Core
import Glibc
import Testing

@testable import ClusterAdmin
@testable import Recovery
@testable import kho

@Suite struct BackupFolderTests {
    private static let hour: Int64 = 3_600_000, day = 24 * hour
    /// Noon of a day in Vietnam.
    private static let now: Int64 = 20_000 * day + 5 * hour
    private let folder = BackupFolder(path: "/backups", node: "n-2")

    @Test func oneRunAtATimeHasTheFolder() throws {
        let temporary = try TemporaryFolder(prefix: "kho-backups")
        let folder = BackupFolder(path: temporary.path, node: "n1")
        let lock = try folder.lock()
        defer { close(lock) }
        #expect(throws: CommandError.usage("another backup to \(temporary.path) is in progress")) { try folder.lock() }
    }

    @Test func theRunOfAnOlderReleaseIsSeen() throws {
        let temporary = try TemporaryFolder(prefix: "kho-backups")
        let folder = BackupFolder(path: temporary.path, node: "n1")
        let older = try FileLock(temporary.path + "/.lock"), lock = try folder.lock()
        defer { close(lock) }
        #expect(throws: CommandError.usage("another backup to \(temporary.path) is in progress")) {
            try folder.lockFile(in: lock)
        }
        withExtendedLifetime((older, temporary)) {}
    }

    @Test func namesSayWhenAndWhether() {
        for isVerified in [true, false] {
            let name = folder.name(at: Self.now, isVerified: isVerified)
            #expect(folder.entry(name) == .init(name: name, time: Self.now, isVerified: isVerified), "\(name)")
            #expect(BackupFolder(path: "", node: "n").entry(name) == nil && folder.entry(name + ".part-0") == nil)
        }
        #expect(folder.entry("n-2-yesterday.kho") == nil)
    }

    /// Hourly backups of forty days, the first of each day verified.
    @Test func ofEachPastDayOneStays() {
        let entries = (0..<40 * 24).reversed().map { hours in
            let time = Self.now - Int64(hours) * Self.hour
            let isFirst = BackupFolder.day(time) != BackupFolder.day(time - Self.hour)
            return BackupFolder.Entry(name: "\(time)", time: time, isVerified: isFirst)
        }
        let gone = BackupFolder.surplus(entries, keep: DayCount(days: 30), now: Self.now)
        let kept = entries.filter { !gone.contains($0) }
        #expect(kept.filter { Self.now - $0.time <= Self.day }.count == 25)
        let older = kept.filter { Self.now - $0.time > Self.day }
        #expect(older.count == 29 && older.allSatisfy(\.isVerified) && Set(older.map(\.day)).count == older.count)
    }

    @Test func theLastThatWasVerifiedStays() {
        let old = BackupFolder.Entry(name: "a", time: Self.now - 400 * Self.day, isVerified: true)
        let others = (1...3).map {
            BackupFolder.Entry(name: "b\($0)", time: Self.now - (10 - Int64($0)) * Self.day, isVerified: false)
        }
        #expect(BackupFolder.surplus([old] + others, keep: DayCount(days: 2), now: Self.now) == [others[0]])
    }

    @Test func aStaleBackupTakesNobodysPlace() throws {
        let name = folder.name(staleAt: Self.now - 3 * Self.day, index: 7)
        let stale = try #require(folder.entry(name))
        #expect(stale == .init(name: name, time: Self.now - 3 * Self.day, isVerified: false, isStale: true))
        let old = (0..<2).map { BackupFolder.Entry(name: "\($0)", time: Int64($0) * Self.day, isVerified: true) }
        #expect(BackupFolder.surplus(old + [stale], keep: DayCount(days: 2), now: Self.now).isEmpty)
        let new = BackupFolder.Entry(name: "new", time: Self.now, isVerified: true)
        #expect(BackupFolder.surplus(old + [stale, new], keep: DayCount(days: 3), now: Self.now).isEmpty)
        #expect(BackupFolder.surplus([stale, new], keep: DayCount(days: 2), now: Self.now).isEmpty)
        #expect(BackupFolder.surplus([stale, new], keep: DayCount(days: 1), now: Self.now) == [stale])
    }

    @Test func roomIsNeverMadeOfTheNewestOrTheNewestVerified() {
        let all = (0..<4).map { BackupFolder.Entry(name: "\($0)", time: Int64($0) * Self.day, isVerified: $0 < 2) }
        func gone(_ days: Int) -> [String] {
            BackupFolder.surplus(all, keep: DayCount(days: days), now: Self.now, countingToday: true).map(\.name)
        }
        #expect(gone(5) == [] && gone(4) == ["0"] && gone(1) == ["0", "2"])
    }

    /// The folder's verified backups of these days, and those of them that a drill has found.
    private func verified(
        on days: [Int64], found: [Int64], in root: TemporaryFolder
    ) throws -> (local: [BackupFolder.Entry], found: FoundBackups) {
        let folder = BackupFolder(path: root.path, node: "n1")
        func entry(_ day: Int64) -> BackupFolder.Entry {
            let time = Self.now + day * Self.day
            return BackupFolder.Entry(name: folder.name(at: time, isVerified: true), time: time, isVerified: true)
        }
        try FileAccess.makeFolders(root.path + "/nodes/n1")
        for day in found { FoundBackups(in: folder).add(entry(day)) }
        return (days.map(entry), FoundBackups(in: folder))
    }

    @Test func onlyFoundBackupsAreDroppedAndNeverTheLastOfThem() throws {
        let root = try TemporaryFolder(prefix: "kho-backups")
        defer { root.remove() }
        let (local, early) = try verified(on: [-4, -3, -2, -1, 0], found: [-3, -2], in: root)
        #expect(early.spare(among: local, now: Self.now) == [local[1]])
        let all = try verified(on: [], found: [-1, 0], in: root).found
        #expect(all.spare(among: local, now: Self.now) == [local[1], local[2]])
    }

    /// Otherwise a backup that the store never had would stay for ever.
    @Test func theDaysOfDroppedBackupsCountForKeep() throws {
        let root = try TemporaryFolder(prefix: "kho-backups")
        defer { root.remove() }
        let (local, found) = try verified(on: [-4, -1, 0], found: [-3, -2, -1], in: root)
        let surplus = BackupFolder.surplus(found.withDropped(local), keep: DayCount(days: 4), now: Self.now)
        #expect(surplus == [local[0]])
    }

    /// After months without a backup, or with a clock that is months ahead, the old ones are all there is.
    @Test func timeAloneDeletesNothing() {
        let old = (0..<20).map { BackupFolder.Entry(name: "\($0)", time: Int64($0) * Self.day, isVerified: true) }
        let new = BackupFolder.Entry(name: "new", time: Self.now, isVerified: true)
        #expect(BackupFolder.surplus(old + [new], keep: DayCount(days: 30), now: Self.now).isEmpty)
    }
}
