import Core
import NIOCore
import NIOHTTP1

/// The response to a request.
struct MetricsAnswer: Sendable {
    var status = HTTPResponseStatus.ok
    var contentType = "text/plain; charset=utf-8"
    var body: String
}

/// A connection for metrics and probes: one request, its answer, and the end, all within five seconds. Used on its
/// event loop only.
final class MetricsConnection: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    /// Returns the response for a path, or nil if the path is unknown.
    typealias Source = @Sendable (_ path: String) async -> MetricsAnswer?

    private enum Phase {
        /// No request is there, or not its whole head.
        case idle
        /// The response is being prepared.
        case answering
        /// The response is being sent. Further input is ignored.
        case closing
    }

    private let answer: Source
    private var phase = Phase.idle
    private var context: ChannelHandlerContext?
    /// False for HEAD.
    private var sendsBody = true
    /// The connection ends when the caller sends no more and the answer is written, in either order.
    private var isInputClosed = false, isWritten = false

    init(answer: @escaping Source) { self.answer = answer }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        let own = NIOLoopBound(self, eventLoop: context.eventLoop)
        let loop = context.eventLoop
        loop.scheduleTask(in: .milliseconds(Limits.metricsAnswerMilliseconds)) { own.value.giveUp() }
        loop.scheduleTask(in: .milliseconds(Limits.metricsMilliseconds)) { own.value.context?.close(promise: nil) }
    }

    func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard phase == .idle, case let .head(head) = unwrapInboundIn(data) else { return }
        phase = .answering
        sendsBody = head.method != .HEAD
        guard [.GET, .HEAD, .OPTIONS].contains(head.method) else {
            return write(MetricsAnswer(status: .methodNotAllowed, body: "use GET\n"))
        }
        let path = Self.path(of: head)
        let own = NIOLoopBound(self, eventLoop: context.eventLoop)
        Task { [answer] in
            let found = await answer(path)
            own.eventLoop.execute {
                own.value.write(
                    found ?? MetricsAnswer(status: .notFound, body: "there are /livez, /readyz and /metrics\n"))
            }
        }
    }

    /// Returns the path without the query, and without the scheme and host of a target in absolute form (RFC 9112,
    /// 3.2.2).
    private static func path(of head: HTTPRequestHead) -> String {
        var path = head.uri.prefix { $0 != "?" }
        if path.hasPrefix("http://") { path = path.dropFirst("http://".count).drop { $0 != "/" } }
        // HAProxy's `option httpchk` asks so where it is given no path.
        return head.method == .OPTIONS && (path == "/" || path == "*") ? "/readyz" : String(path)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard case .inputClosed? = event as? ChannelEvent else { return }
        isInputClosed = true
        if phase == .idle || isWritten { context.close(promise: nil) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard phase == .idle else { return }
        phase = .answering
        switch error {
        case is RequestSizeLimit.Exceeded:
            let most = "a request may have \(Limits.metricsRequestBytes) bytes\n"
            write(MetricsAnswer(status: .requestHeaderFieldsTooLarge, body: most))
        case is HTTPParserError: write(MetricsAnswer(status: .badRequest, body: "this is not HTTP\n"))
        default: context.close(promise: nil)
        }
    }

    private func giveUp() {
        guard phase == .answering else { return }
        write(MetricsAnswer(status: .serviceUnavailable, body: "the node does not answer\n"))
    }

    private func write(_ answer: MetricsAnswer) {
        guard phase == .answering, let context else { return }
        phase = .closing
        var head = HTTPResponseHead(version: .http1_1, status: answer.status)
        head.headers = [
            "Content-Type": answer.contentType, "Content-Length": "\(answer.body.utf8.count)",
            "Cache-Control": "no-store",
            "Connection": "close",
        ]
        if answer.status == .methodNotAllowed { head.headers.add(name: "Allow", value: "GET, HEAD, OPTIONS") }
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        if sendsBody {
            context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: answer.body)))), promise: nil)
        }
        let own = NIOLoopBound(self, eventLoop: context.eventLoop)
        context.writeAndFlush(wrapOutboundOut(.end(nil))).whenComplete { _ in own.value.written() }
    }

    /// The caller ends the connection when it has read the answer, or the time does.
    private func written() {
        isWritten = true
        context?.close(mode: isInputClosed ? .all : .output, promise: nil)
    }
}

/// Limits a request's size ahead of the decoder, whose own limits are larger.
final class RequestSizeLimit: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    struct Exceeded: Error {}

    private var bytes = 0

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        bytes += unwrapInboundIn(data).readableBytes
        if bytes <= Limits.metricsRequestBytes {
            context.fireChannelRead(data)
        } else {
            context.fireErrorCaught(Exceeded())
        }
    }
}
