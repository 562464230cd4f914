import LocalCluster

extension ChildProcess {
    /// Whether the process blocks this signal in order to wait for it, as `khod` does with SIGTERM once it has started.
    ///
    /// Any thread counts, because the one that waits for the signal does not block it meanwhile.
    package func blocks(_ number: Int32) -> Bool {
        guard isRunning else { return false }
        return Files.names(in: "/proc/\(pid)/task").contains { thread in
            guard let status = try? Files.text("/proc/\(pid)/task/\(thread)/status"),
                let line = status.split(separator: "\n").first(where: { $0.hasPrefix("SigBlk:") }),
                let mask = UInt64(line.dropFirst(7).drop { $0 == "\t" || $0 == " " }, radix: 16)
            else { return false }
            return mask >> UInt64(number - 1) & 1 == 1
        }
    }
}
