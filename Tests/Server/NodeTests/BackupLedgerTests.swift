import Core
import Testing

@testable import AdminService

@Suite struct BackupLedgerTests {
    private let cluster = ClusterID(high: 1, low: 2)

    @Test func aBackupCountsOnceItIsSentAndStoredAndIsRemembered() throws {
        let folder = try TemporaryFolder(prefix: "kho-ledger")
        defer { folder.remove() }
        let ledger = BackupLedger(directory: folder.path, cluster: cluster)
        ledger.begin(1, moment: 1_000)
        ledger.begin(2, moment: 2_000)
        #expect(try !ledger.count(1) && !ledger.count(3))
        for number: UInt64 in 1...3 { ledger.sent(number) }
        #expect(try !ledger.count(3) && ledger.newest() == nil)
        // The one that was verified for long does not make the newer one forgotten.
        #expect(try ledger.count(2) && ledger.count(1))
        #expect(BackupLedger(directory: folder.path, cluster: cluster).newest() == 2_000)
        #expect(BackupLedger(directory: folder.path, cluster: ClusterID(high: 1, low: 3)).newest() == nil)
    }

    @Test func theFileHasAChecksumAndIsReadWithoutOne() throws {
        let folder = try TemporaryFolder(prefix: "kho-ledger")
        defer { folder.remove() }
        let ledger = BackupLedger(directory: folder.path, cluster: cluster), path: String = folder.path + "/backup-time"
        ledger.begin(1, moment: 2_000)
        ledger.sent(1)
        #expect(try ledger.count(1))
        try FileAccess.exchange(path, Array(FileAccess.text(path).replacing(" 2000", with: " 3000").utf8))
        #expect(BackupLedger(directory: folder.path, cluster: cluster).newest() == nil)
        try FileAccess.exchange(path, Array("\(cluster) 3000\n".utf8))
        #expect(BackupLedger(directory: folder.path, cluster: cluster).newest() == 3_000)
    }

    @Test func aClockThatWasAheadDoesNotHideLaterBackups() throws {
        let folder = try TemporaryFolder(prefix: "kho-ledger")
        defer { folder.remove() }
        let ledger = BackupLedger(directory: folder.path, cluster: cluster), ahead: Int64 = 86_400_000
        for (number, time) in [(UInt64(1), ahead), (2, 5_000)] {
            #expect(ledger.newest(now: time) == nil)
            ledger.begin(number, moment: time)
            ledger.sent(number)
            #expect(try ledger.count(number, now: time))
            #expect(ledger.newest(now: time) == time)
        }
    }

    @Test func aStateThatNoLeaderHasConfirmedForLongIsStale() {
        let now: Int64 = 1_000_000
        // The log's time is behind after an outage.
        #expect(BackupLedger.moment(logTime: 0, staleness: 200, now: now) == now - 200)
        #expect(BackupLedger.moment(logTime: now, staleness: 31_000, now: now) == nil)
        #expect(BackupLedger.moment(logTime: now - 9_000, staleness: nil, now: now) == now - 9_000)
        for time in [now - 31_000, now + 31_000] {
            #expect(BackupLedger.moment(logTime: time, staleness: nil, now: now) == nil)
        }
    }
}
