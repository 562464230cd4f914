import Core
import NIOCore

/// The processors of this machine.
package enum Processors {
    /// The number of processors that this process may run on.
    ///
    /// `System.coreCount` knows the limits of a cgroup, but not the affinity that `taskset` or systemd sets.
    package static var usable: Int {
        let lines = ((try? FileAccess.text("/proc/self/status")) ?? "").split(separator: "\n")
        let mask = lines.first { $0.hasPrefix("Cpus_allowed:") }?.drop { $0 != ":" } ?? ""
        let allowed = mask.compactMap { $0.hexDigitValue?.nonzeroBitCount }.reduce(0, +)
        return allowed > 0 ? min(allowed, System.coreCount) : System.coreCount
    }
}
