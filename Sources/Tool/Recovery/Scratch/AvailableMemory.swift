import Core

/// The memory that this process can take before the kernel ends one. A tmpfs reports free space whatever is left.
struct AvailableMemory {
    /// The folder above `proc` and `sys`.
    var root: String = ""

    /// The least of what the machine and each control group above the process have left; 0 if that is unknown.
    var bytes: Int {
        var least: Int = sum(of: ["MemAvailable:"], in: "/proc/meminfo") << 10
        for line in lines("/proc/self/cgroup") {
            let parts: [Substring] = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard parts.count == 3, parts[1].isEmpty || parts[1] == "memory" else { continue }
            // Version 2 names no controller. The page cache does not count as used, since the kernel can drop it.
            let (limitFile, used): (String, [Substring]) =
                parts[1].isEmpty
                ? ("memory.max", ["anon", "shmem"]) : ("memory.limit_in_bytes", ["total_rss", "total_shmem"])
            var group: String = "/sys/fs/cgroup"
            for name in [parts[1]] + parts[2].split(separator: "/") {
                group += "/" + name
                guard let limit = lines(group + "/" + limitFile).first.flatMap({ Int($0) }) else { continue }
                least = min(least, limit - sum(of: used, in: group + "/memory.stat"))
            }
        }
        return max(0, least)
    }

    private func lines(_ path: String) -> [Substring] {
        ((try? FileAccess.text(root + path)) ?? "").split(separator: "\n")
    }

    /// Adds the numbers that follow these names.
    private func sum(of names: [Substring], in path: String) -> Int {
        lines(path).reduce(0) { (sum: Int, line: Substring) -> Int in
            let words: [Substring] = line.split(separator: " ")
            guard words.count > 1, names.contains(words[0]), let number = Int(words[1]) else { return sum }
            return sum + number
        }
    }
}
