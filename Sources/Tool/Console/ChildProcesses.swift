import Glibc

/// Ends child processes of which only the numbers are known.
package enum ChildProcesses {
    /// Kills those that still run, and waits for them.
    ///
    /// The system hands out the number of an ended child again, so a number that names no child is left alone.
    package static func destroy(_ pids: [pid_t]) {
        let running = pids.filter { waitpid($0, nil, WNOHANG) == 0 }
        for pid in running { kill(pid, SIGKILL) }
        for pid in running { waitpid(pid, nil, 0) }
    }
}
