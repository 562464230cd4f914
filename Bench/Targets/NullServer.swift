import BenchLoad
import NIOCore
import NIOPosix

/// The null server (`NullAnswers`) on what the generator itself stands on, epoll and OpenSSL, with as little as possible between a socket and the answer. What
/// is measured against it is the generator, the sockets and TLS.
package final class NullServer: Sendable {
    private let listener: ListeningSocket
    private let loops: [NullLoop]

    /// On the loopback interface.
    package var port: Int { listener.port }

    /// Listens, with a loop for each processor; port 0 stands for any that is free.
    package init(port: Int, certificate: String, key: String, authority: String) throws {
        let tls = try ServerTLS(certificate: certificate, key: key, authority: authority)
        let listener = try ListeningSocket(port: port)
        self.listener = listener
        loops = try (0..<min(System.coreCount, Affinity.allowed.count)).map { _ in try NullLoop(tls, listener) }
    }

    /// Serves until `stop` is called. Once.
    package func serve() async throws {
        // One for new connections.
        try await NIOThreadPool.own(loops.count + 1) { try await serve(on: $0) }
    }

    package func stop() { listener.stop() }

    private func serve(on pool: NIOThreadPool) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for loop in loops { group.addTask { try await pool.runIfActive { loop.run() } } }
            group.addTask { try await pool.runIfActive { try self.accept() } }
            try await group.waitForAll()
        }
    }

    /// Gives connections to the loops in turns.
    private func accept() throws {
        defer {
            listener.stop()
            for loop in loops { loop.end() }
        }
        var turn = 0
        while let connection = try listener.accept() {
            loops[turn].take(connection)
            turn = (turn + 1) % loops.count
        }
    }
}

/// One thread's share of the connections.
///
/// `@unchecked Sendable` because one thread runs it, and all that another one does, in `take` and `end`, is to tell epoll of a socket, which any thread may.
private final class NullLoop: @unchecked Sendable {
    private let poller: Poller
    private let tls: ServerTLS
    private let listener: ListeningSocket
    /// Its own: references to one of all loops would be counted by all processors.
    private let answers = NullAnswers()
    /// By descriptor. A connection is made when its first bytes are there, and so by this thread.
    private var connections: [NullConnection?] = []
    private var isOver = false

    init(_ tls: ServerTLS, _ listener: ListeningSocket) throws(ProtocolFailure) {
        poller = try Poller()
        self.tls = tls
        self.listener = listener
    }

    /// The connection is this loop's from here on.
    func take(_ connection: Int32) { watch(connection) }

    /// Once nothing is listened to any more.
    func end() { watch(listener.descriptor) }

    private func watch(_ descriptor: Int32) { poller.add(descriptor, token: UInt64(descriptor), writing: false) }

    /// Answers until `end` is called, then closes the connections; one that never sent anything ends with the process.
    func run() {
        while !isOver { poller.wait(atMost: .max) { handle(Int32($0.token)) } }
        connections = []
    }

    private func handle(_ descriptor: Int32) {
        guard descriptor != listener.descriptor else {
            isOver = true
            return
        }
        // Whoever is gone, or says what is no KHO/1, is forgotten.
        do { try connection(descriptor).goOn() } catch { connections[Int(descriptor)] = nil }
    }

    private func connection(_ descriptor: Int32) throws(ProtocolFailure) -> NullConnection {
        let place = Int(descriptor)
        while connections.count <= place { connections.append(nil) }
        if let connection = connections[place] { return connection }
        let connection = NullConnection(try LoadSocket(accepted: descriptor, tls), answers, poller)
        connections[place] = connection
        return connection
    }
}
