import Core
import Harness
import NIOEmbedded
import Synchronization
import TestSupport
import Testing

@testable import Node

/// What a service manager hears, and when it hears that the process lives.
@Suite struct ServiceManagerTests {
    /// What comes within a bound, until the last message begins so.
    private func hear(_ socket: NotifySocket, until last: String) async throws -> [String] {
        var heard: [String] = []
        try await until("\(last) is heard", saying: { "\(heard)" }) {
            heard += socket.hear()
            return heard.last?.hasPrefix(last) == true
        }
        return heard
    }

    @Test(arguments: [true, false]) func messagesArriveInOrder(isAbstract: Bool) async throws {
        let name = "kho-notify-\(SystemRandom.uint64())"
        let address = (isAbstract ? "@" : "/tmp/") + name
        defer { FileAccess.removeTree("/tmp/" + name) }
        let socket = try NotifySocket(address)
        let manager = ServiceManager { $0 == "NOTIFY_SOCKET" ? address : nil }
        #expect(manager.isThere && manager.watchdog == nil)
        // The answer to a reload would end the start.
        manager.reloading()
        manager.reloaded()
        manager.starting()
        #expect(try await hear(socket, until: "EXTEND_TIMEOUT_USEC=").first == "EXTEND_TIMEOUT_USEC=30000000")
        manager.ready("storage node n1")
        manager.reloading()
        manager.reloaded()
        manager.stopping()
        manager.reloading()
        // A busy machine takes its time until here, and more is asked for.
        let heard = try await hear(socket, until: "STOPPING=1").filter { !$0.hasPrefix("EXTEND_") }
        #expect(heard.first == "READY=1\nSTATUS=storage node n1")
        #expect(
            heard.count == 4 && heard[1].hasPrefix("RELOADING=1\nMONOTONIC_USEC=") && heard[2] == "READY=1", "\(heard)")
    }

    @Test func nobodyIsToldWithoutAnAddress() {
        for address in [nil, "", "/", "relative", "vsock:2:1234", "/" + String(repeating: "x", count: 107)] {
            let manager = ServiceManager { $0 == "NOTIFY_SOCKET" ? address : $0 == "WATCHDOG_USEC" ? "60000000" : nil }
            #expect(!manager.isThere && manager.watchdog == nil, "\(address ?? "nil")")
            manager.ready("")
        }
    }

    @Test(
        arguments: [("1", nil, nil), (nil, "0", nil), (nil, "x", nil), (nil, "60000000", 60_000_000)]
            as [(String?, String?, UInt64?)])
    func theWatchdogIsThatOfThisProcess(_ pid: String?, _ time: String?, _ expected: UInt64?) {
        let manager = ServiceManager {
            ["NOTIFY_SOCKET": "@kho", "WATCHDOG_PID": pid, "WATCHDOG_USEC": time ?? "1"][$0] ?? nil
        }
        #expect(manager.watchdog == expected)
    }

    @Test func aProcessLivesAsLongAsEveryEventLoopAnswers() {
        let loops = [EmbeddedEventLoop(), EmbeddedEventLoop()]
        let count = Mutex(0)
        let watchdog = Watchdog(loops) { count.withLock { $0 += 1 } }
        func looks(_ expected: Int, _ comment: Comment) {
            watchdog.poll()
            #expect(count.withLock { $0 } == expected, comment)
        }
        looks(1, "nobody was asked before")
        looks(1, "nobody has answered")
        loops[0].run()
        looks(1, "one is silent")
        loops[1].run()
        looks(2, "all have answered")
        for loop in loops { loop.run() }
        looks(3, "and again")
    }
}
