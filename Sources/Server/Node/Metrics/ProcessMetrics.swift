import Core
import Glibc

/// What the system says of this process. Read from `/proc/self`.
struct ProcessMetrics {
    var cpuSeconds = 0.0
    /// Processor time of the threads that serve requests, by name. The event loops for clients are summed.
    var threadSeconds: [String: Double] = [:]
    var majorFaults = 0
    var residentBytes = 0
    var virtualBytes = 0
    var openDescriptors = 0
    var descriptorsMax = 0
    /// When the process started, in seconds since 1970.
    var startSeconds = 0.0

    /// When the machine started, since 1970. By the clocks, since khod.service hides `/proc/stat`. Taken once, since
    /// monitoring takes another start time for a restart.
    private static let bootSeconds = Double(
        (WallClock.now() - Int64(MonotonicTime.now().nanoseconds / 1_000_000)) / 1_000)

    /// Reads the metrics. Blocks for some microseconds, longer with thousands of connections.
    static func now() -> ProcessMetrics {
        var metrics = ProcessMetrics()
        let ticks = Double(max(1, sysconf(Int32(_SC_CLK_TCK)))), page = sysconf(Int32(_SC_PAGESIZE))
        // The program's name may hold anything; the fields after it are numbered from 3 on in proc(5).
        let stat = (try? FileAccess.text("/proc/self/stat")) ?? ""
        let fields = stat[(stat.lastIndex(of: ")") ?? stat.startIndex)...].split(separator: " ").dropFirst()
        func field(_ number: Int) -> Int { fields.dropFirst(number - 3).first.flatMap { Int($0) } ?? 0 }
        metrics.cpuSeconds = Double(field(14) + field(15)) / ticks
        metrics.threadSeconds = threadTicks().mapValues { $0 / ticks }
        metrics.majorFaults = field(12)
        metrics.virtualBytes = field(23)
        metrics.residentBytes = field(24) * page
        metrics.startSeconds = bootSeconds + Double(field(22)) / ticks
        metrics.openDescriptors = descriptors()
        var limit = rlimit()
        if getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 {
            metrics.descriptorsMax = Int(clamping: limit.rlim_cur)
        }
        return metrics
    }

    private static let threadNames: [String] = ["kho-clients", "kho-peers", "kho-log", "kho-apply", "kho-disclosures"]

    private static func threadTicks() -> [String: Double] {
        guard let folder = opendir("/proc/self/task") else { return [:] }
        defer { closedir(folder) }
        var sums: [String: Double] = [:]
        var seen: Set<Substring> = []
        while let entry = readdir(folder) {
            let id = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 > 0 }, as: UTF8.self) }
            let fields = ((try? FileAccess.text("/proc/self/task/\(id)/stat")) ?? "").split(separator: " ")
            // A thread starts with its creator's name. The oldest of a name is listed first, and is the real one.
            guard fields.count > 14, seen.insert(fields[1]).inserted else { continue }
            let name = fields[1].hasPrefix("(kho-clients-") ? "kho-clients" : String(fields[1].dropFirst().dropLast())
            guard threadNames.contains(name) else { continue }
            sums[name, default: 0] += (Double(fields[13]) ?? 0) + (Double(fields[14]) ?? 0)
        }
        return sums
    }

    private static func descriptors() -> Int {
        guard let folder = opendir("/proc/self/fd") else { return 0 }
        defer { closedir(folder) }
        var count = 0
        while readdir(folder) != nil { count += 1 }
        // The folder, its parent and the descriptor that it is read by.
        return max(0, count - 3)
    }
}
