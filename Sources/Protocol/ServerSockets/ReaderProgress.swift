import NIOCore

/// How far the reader of a connection has come. It differs from an earlier value if the reader has taken something.
package struct ReaderProgress: Equatable {
    /// Bytes in the channel's own queue. They alone do not show a slow reader: Linux takes more of them only when a
    /// third of a send buffer of up to 4 MiB is free.
    package private(set) var waitingBytes: Int = 0
    /// Bytes that the other side has acknowledged.
    package private(set) var acknowledgedBytes: UInt64 = 0

    /// The progress of a reader for which nothing waits.
    package init() {}

    /// Called on the channel's event loop, where options are read at once.
    package init(of channel: any Channel) {
        waitingBytes = (try? channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
        guard waitingBytes > 0, let socket = channel as? any SocketOptionProvider else { return }
        // `tcpi_bytes_acked` is at byte 120 of `struct tcp_info` (linux/tcp.h); glibc's declaration ends before it.
        let info: EventLoopFuture<SIMD16<UInt64>> = socket.unsafeGetSocketOption(level: .tcp, name: .tcp_info)
        var acknowledged: UInt64 = 0
        info.assumeIsolated().whenSuccess { acknowledged = $0[15] }
        acknowledgedBytes = acknowledged
    }
}
