import Admission
import Core
import NIOCore
import Synchronization

/// The open connections of a network in both directions, by which it finds out whether another process lives now.
///
/// Only the answer to a numbered ping shows that. Any other frame may have waited in a buffer since before the process
/// ended.
///
///     1 for a question, 2 for its answer u8 | number u64
final class OpenConnections: Sendable {
    private struct Connection {
        let peer: PeerIdentity
        let handler: NIOLoopBound<PeerHandler>
    }

    private struct Question {
        /// The connections that have neither answered nor ended.
        var asked: Set<ObjectIdentifier>
        let answer: EventLoopPromise<Bool>
    }

    private struct State {
        var connections: [ObjectIdentifier: Connection] = [:]
        var questions: [UInt64: Question] = [:]
        var lastNumber: UInt64 = 0
    }

    private static let questionByte: UInt8 = 1
    private static let answerByte: UInt8 = 2

    private let state: Mutex<State> = Mutex(State())

    /// On the handler's event loop.
    func add(_ handler: PeerHandler, to peer: PeerIdentity, on loop: any EventLoop) {
        let id = ObjectIdentifier(handler)
        let connection = Connection(peer: peer, handler: NIOLoopBound(handler, eventLoop: loop))
        state.withLock { $0.connections[id] = connection }
    }

    /// A question fails with the last connection on which it was asked.
    func remove(_ handler: PeerHandler) {
        let id = ObjectIdentifier(handler)
        let unanswered = state.withLock { state in
            state.connections[id] = nil
            for number in state.questions.keys { state.questions[number]?.asked.remove(id) }
            defer { state.questions = state.questions.filter { !$0.value.asked.isEmpty } }
            return state.questions.values.filter(\.asked.isEmpty)
        }
        for question in unanswered { question.answer.succeed(false) }
    }

    /// Pings a process on all its connections; nil if it has none. The future says whether it has answered before they
    /// ended, as silent ones soon do.
    func ping(_ peer: PeerIdentity, on loop: any EventLoop) -> EventLoopFuture<Bool>? {
        state.withLock { state in
            let own = state.connections.filter { $0.value.peer == peer }
            guard !own.isEmpty else { return nil }
            state.lastNumber += 1
            let question = Question(asked: Set(own.keys), answer: loop.makePromise())
            state.questions[state.lastNumber] = question
            var out = ByteWriter()
            out.write(Self.questionByte)
            out.write(state.lastNumber)
            for handler in own.values.map(\.handler) {
                handler.eventLoop.execute { [body = out.bytes] in handler.value.ping(body) }
            }
            return question.answer.futureResult
        }
    }

    /// Takes the body of a ping, on the handler's event loop.
    func take(_ body: [UInt8], from handler: PeerHandler) {
        guard body.count == 9 else { return }
        if body[0] == Self.questionByte { return handler.ping([Self.answerByte] + body.dropFirst()) }
        let number = body.dropFirst().reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        let id = ObjectIdentifier(handler)
        let question = state.withLock {
            $0.questions[number]?.asked.contains(id) == true ? $0.questions.removeValue(forKey: number) : nil
        }
        question?.answer.succeed(true)
    }
}
