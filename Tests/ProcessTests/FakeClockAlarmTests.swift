import Core
import Faults
import Harness
import Testing

extension ProcessTests {
    @Test(.enabled(if: FakeClock.library != nil, "libfaketime is not installed (apt-get install libfaketime)"))
    func aNodeLogsItsAlarmUnderLibfaketime() async throws {
        let folder = try TemporaryFolder(prefix: "kho-clock")
        defer { folder.remove() }
        let clock = try FakeClock(file: folder.path + "/clock")
        let small = try SmallCluster { $0 == "n1" ? clock.environment : [:] }
        defer { small.end() }
        try await small.form()
        // The library shifts timers only by the offset that a process starts with.
        small.cluster.killAll()
        // Further than a single voter jumps.
        try clock.set(milliseconds: 40 * 86_400_000)
        try small.cluster.startAll()
        let log: String = try small.storage.logFile
        try await wait(for: "the alarm", seconds: 60) { try Files.text(log).contains("alarm=CLOCK") }
    }
}
