import Glibc

/// How many files and connections the process may have open, and what of that clients may use.
package enum DescriptorLimit {
    /// Raises the soft limit to the hard limit, and returns it.
    package static func raised() -> Int {
        let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        var limit = rlimit()
        guard getrlimit(resource, &limit) == 0 else { return Int(sysconf(Int32(_SC_OPEN_MAX))) }
        var most = rlimit(rlim_cur: limit.rlim_max, rlim_max: limit.rlim_max)
        if limit.rlim_cur < limit.rlim_max, setrlimit(resource, &most) == 0 { limit = most }
        return Int(clamping: limit.rlim_cur)
    }

    /// Returns the number of client connections that a limit allows.
    ///
    /// The node keeps 256 descriptors for its log, its state, other nodes and administrators: without one for its next
    /// checkpoint it would have to end. An event loop takes four, which counts on machines with many processors.
    package static func clientConnections(within limit: Int, eventLoops: Int) -> Int {
        max(limit - max(256, 192 + 4 * eventLoops), limit / 4)
    }
}
