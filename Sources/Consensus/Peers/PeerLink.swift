import Core
import Logging
import NIOCore
import NIOPosix
import Synchronization
import Transport

/// This node's way to one lane of one peer: dials, dials again when the connection is lost, until it is retired.
final class PeerLink: Sendable {
    let node: NodeID
    let lane: PeerLane
    let queue: OutgoingQueue
    private let shared: PeerShared
    private let loop: any EventLoop

    private struct State {
        var handler: NIOLoopBound<PeerHandler>?
        var channel: (any Channel)?
        var isRetired = false
        /// The next connection goes on behind the last one, which lost nothing.
        var isRenewing = false
        var failures = 0
        /// Where the node may be, and which of these is dialled: the next one after an attempt that failed.
        var endpoints: [Endpoint]
        var place = 0
        var isOpen = false
        /// What was logged last, so that the same failure is news only once.
        var lastFailure = ""
    }
    private let state: Mutex<State>

    /// - Parameter endpoints: where the node may be, one at least, the likeliest first.
    init(_ shared: PeerShared, node: NodeID, lane: PeerLane, endpoints: [Endpoint], loop: any EventLoop) {
        invariant(!endpoints.isEmpty, "a link leads somewhere")
        self.shared = shared
        self.node = node
        self.lane = lane
        state = Mutex(State(endpoints: endpoints))
        self.loop = loop
        queue = OutgoingQueue(bytesMax: shared.limits.queueBytes)
    }

    // MARK: From any thread

    /// Where the node is, or is looked for at this moment.
    var endpoint: Endpoint { state.withLock { $0.endpoints[$0.place] } }

    /// Where the node is; nil while it is looked for.
    var openEndpoint: Endpoint? { state.withLock { $0.isOpen ? $0.endpoints[$0.place] : nil } }

    /// The node may be at these addresses from now on. False if that speaks against the connection that stands or is begun:
    /// then the link is to be retired.
    func take(_ endpoints: [Endpoint]) -> Bool {
        state.withLock { state in
            guard let place = endpoints.firstIndex(of: state.endpoints[state.place]) else { return false }
            (state.endpoints, state.place) = (endpoints, place)
            return true
        }
    }

    func start() {
        // The lanes of many loops do not all begin at once: whoever is called has room for so many handshakes.
        let pause = lane.isTwoWay ? Int.random(in: 0...shared.limits.redialMillisecondsMax) : 0
        loop.scheduleTask(in: .milliseconds(Int64(pause))) { self.dial() }
    }

    /// Queues the message, or says no.
    func send(_ bytes: [UInt8]) -> Bool {
        let outcome = bytes.count <= shared.limits.frameBytes ? queue.append(.message, bytes) : .dropped
        switch outcome {
        case .dropped:
            if !lane.isTwoWay { shared.meters.countDropped() }
            return false
        // What a loop asks for itself leaves at once, and not behind what the loop does next.
        case .queuedFirst where lane.isTwoWay && loop.inEventLoop: state.withLock { $0.handler }?.value.drain()
        case .queuedFirst: loop.execute { self.state.withLock { $0.handler }?.value.drain() }
        case .queued: break
        }
        shared.meters.countSent(bytes: bytes.count)
        return true
    }

    /// Ends the connection and dials no more. Gives the channel, if one is left to close.
    @discardableResult
    func retire() -> (any Channel)? {
        let (handler, channel) = state.withLock { state in
            state.isRetired = true
            return (state.handler, state.channel)
        }
        if let handler { loop.execute { handler.value.end(.dismissed) } }
        return channel
    }

    func recheck() {
        if let handler = state.withLock({ $0.handler }) { loop.execute { handler.value.recheck() } }
    }

    // MARK: On the event loop

    private func dial() {
        guard !state.withLock({ $0.isRetired }) else { return }
        let timeout = TimeAmount.milliseconds(Int64(min(shared.limits.handshakeMilliseconds, 2_000)))
        ConnectionRace<Void>.run([endpoint], names: shared.names, on: loop, timeout: timeout) { channel, _ in
            try channel.syncOptions?.setOption(.writeBufferWaterMark, value: .init(low: 256 << 10, high: 1 << 20))
            try self.shared.configure(channel, PeerHandler(self.shared, side: .dialled(self)), isServer: false)
        } done: { outcome in
            guard outcome.winner == nil, let (endpoint, reason, _) = outcome.losers.first else { return }
            self.ended(.lost("cannot connect to \(endpoint): \(reason)"), wasOpen: false)
        }
    }

    /// A connection stands, without TLS yet. False: it is not wanted, as the link is retired or has one already.
    func began(_ handler: NIOLoopBound<PeerHandler>, _ channel: any Channel) -> Bool {
        state.withLock { state in
            guard !state.isRetired, state.handler == nil else { return false }
            state.handler = handler
            state.channel = channel
            return true
        }
    }

    func opened() {
        let isNew = state.withLock { state in
            state.failures = 0
            state.lastFailure = ""
            state.isOpen = true
            defer { state.isRenewing = false }
            return !state.isRenewing
        }
        queue.open()
        shared.logger.debug("peer connected", metadata: ["node": "\(shared.delegate.name(of: node))", "lane": "\(lane)"])
        if isNew, lane == .consensus { shared.delegate.connected(node) }
    }

    /// The connection has ended since its keys were used for enough, and everything that was sent has arrived.
    func renewed() {
        let isRetired = state.withLock { state in
            state.handler = nil
            state.isRenewing = true
            return state.isRetired
        }
        guard !isRetired else { return ended(.dismissed, wasOpen: true) }
        shared.meters.countRenewed()
        dial()
    }

    /// The attempt failed, or its connection is gone. Once for each `dial`.
    func ended(_ ending: PeerEnding, wasOpen: Bool) {
        let lost = queue.close()
        if lost > 0 { shared.meters.countLost(bytes: lost) }
        let text = ending.text
        let (isRetired, failures, isNews, wasRenewing) = state.withLock { state in
            defer { state.isRenewing = false }
            state.handler = nil
            state.isOpen = false
            state.failures += 1
            if !wasOpen { state.place = (state.place + 1) % state.endpoints.count }
            let isNews = state.lastFailure != text
            state.lastFailure = text
            return (state.isRetired, state.failures, isNews, state.isRenewing)
        }
        if (wasOpen || wasRenewing) && lane == .consensus { shared.delegate.disconnected(node) }
        if !wasOpen, lane == .consensus { shared.delegate.missed(node) }
        guard !isRetired else { return }
        // A refusal needs an administrator; an absent node is the delegate's to report.
        let isRefused = if case .refused = ending { true } else { false }
        let level: Logger.Level = isRefused && isNews && !lane.isTwoWay ? .notice : .debug
        shared.logger.log(level: level, "peer not connected: \(text)", metadata: ["node": "\(shared.delegate.name(of: node))", "lane": "\(lane)"])
        loop.scheduleTask(in: .milliseconds(Int64(delay(failures, isRefused: isRefused)))) { self.dial() }
    }

    /// Milliseconds to the next attempt: doubled from attempt to attempt up to a bound, and the later half of it left to chance, so
    /// that nodes which lost each other at the same moment do not dial in step. A loop's own lane, which can be done without, begins with that bound, and goes on doubling as long as it is refused.
    private func delay(_ failures: Int, isRefused: Bool) -> Int {
        let longest = shared.limits.redialMillisecondsMax
        let first = lane.isTwoWay ? longest : shared.limits.redialMilliseconds
        let full = min(first << min(failures - 1, 10), lane.isTwoWay && isRefused ? 32 * longest : longest)
        return full / 2 + Int.random(in: 0...max(1, full / 2))
    }
}
