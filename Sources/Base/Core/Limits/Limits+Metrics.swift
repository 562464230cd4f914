/// The port for metrics and probes. Whoever reaches it needs no certificate, so little is kept for each.
extension Limits {
    /// Bytes of a request, its header and whatever follows.
    package static let metricsRequestBytes = 8 << 10
    /// Connections at a time: a Prometheus or two, load balancers, and somebody with curl.
    package static let metricsConnections = 16
    /// Milliseconds of a connection, from its beginning to its end; and before, when it is told that the node does not answer.
    package static let metricsMilliseconds: Int64 = 5_000
    package static let metricsAnswerMilliseconds: Int64 = 4_000
}
