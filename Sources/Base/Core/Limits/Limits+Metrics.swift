/// The port for metrics and probes. Its clients need no certificate, so each gets few resources.
extension Limits {
    /// Bytes of a request, its header and whatever follows.
    package static let metricsRequestBytes = 8 << 10
    /// Connections at a time: a Prometheus or two, load balancers, and an administrator with curl.
    package static let metricsConnections = 16
    /// The lifetime of a connection in milliseconds, and the shorter time after which it is told that the node does not
    /// answer.
    package static let metricsMilliseconds: Int64 = 5_000
    package static let metricsAnswerMilliseconds: Int64 = 4_000
}
