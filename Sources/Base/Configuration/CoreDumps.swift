import Glibc

/// A core dump would hold records and keys, in a place that no erasure reaches.
package enum CoreDumps {
    /// Switches them off for this process and its children. With `KHO_CORE_DUMPS=1` it allows them up to the hard limit.
    package static func configure() {
        let resource = __rlimit_resource_t(RLIMIT_CORE.rawValue)
        var limit = rlimit()
        getrlimit(resource, &limit)
        let isAsked = getenv("KHO_CORE_DUMPS").map { String(cString: $0) } == "1"
        // Linux ignores a limit of 0 when it pipes dumps to a collector. A limit of 1 stops both files and pipes.
        limit.rlim_cur = isAsked ? limit.rlim_max : min(1, limit.rlim_max)
        setrlimit(resource, &limit)
    }
}
