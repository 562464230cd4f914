import Console
import Core
import Glibc
import LocalCluster
import Testing

@Suite struct ChildProcessesTests {
    @Test func aChildIsKilledAndTheNumberOfAnotherProcessIsLeftAlone() throws {
        let child = try ChildProcess("/bin/sleep", ["600"])
        // The shell ends and leaves `sleep` to the system. It stands for whoever got the number of an ended child.
        let shell = try ChildProcess.run("/bin/sh", ["-c", "sleep 600 & printf $!"])
        let stranger = try #require(pid_t(shell.output))
        defer { kill(stranger, SIGKILL) }

        ChildProcesses.destroy([stranger, child.pid, child.pid])

        #expect(kill(child.pid, 0) == -1 && errno == ESRCH)
        // A signal shows here from the moment it is sent until the process has been waited for.
        let status = try FileAccess.text("/proc/\(stranger)/status")
        #expect(status.contains("ShdPnd:\t0000000000000000\n"))
    }
}
