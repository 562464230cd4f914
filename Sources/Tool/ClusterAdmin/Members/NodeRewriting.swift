import AdminWire
import Console
import Core
import KhoClient
import Localization
import Records

/// Orders rewrites, waits for them, and collects what became of them. Owned by one command.
package struct NodeRewriting {
    /// A rewrite that a node has accepted.
    private struct Order {
        var node: Administration
        var answer: RewriteAnswer
    }

    private static let pollPause: Duration = .milliseconds(250)
    /// The time between two lines of progress.
    private static let notePause: Duration = .seconds(5)

    private var orders: [Order] = []
    private var rows: [Document] = []

    package init() {}

    /// Orders a rewrite. The node carries it out even if the command ends.
    package mutating func order(_ name: String, at node: Administration) async throws(CommandError) {
        let answer: RewriteAnswer = try await node.call(.nodeRewrite, NoBody(), target: .verbatim(name))
        orders.append(Order(node: node, answer: answer))
    }

    /// Waits for all orders, without a limit unless `--timeout` gives one. Returns the failures.
    package mutating func wait() async -> [(node: String, error: CommandError)] {
        var failures: [(node: String, error: CommandError)] = []
        for order in orders {
            let name: String = order.answer.name
            do throws(CommandError) {
                let status: RewriteStatus = try await Self.wait(for: order)
                let time: String? = status.cleanBefore(by: WallClock.now()).map { TimestampText.write($0) }
                let head: [Document.Member] = [.init("name", .string(name)), .init("cleanUntil", time.document)]
                rows.append(.object(head + (status.last?.document.members ?? [])))
                if let folder = status.lostFolder {
                    StandardStreams.doubt("\(name) keeps records from before a recovery: remove \(folder)")
                }
            } catch {
                failures.append((name, error))
            }
        }
        return failures
    }

    /// The nodes that are rewritten; nil if there is none.
    package var report: Report? {
        guard !rows.isEmpty else { return nil }
        return Report(
            schema: "kho.node.rewrite/1", body: ["nodes": .array(rows)], rows: "nodes",
            columns: [
                .init("NAME", "name"), .init("DELETIONS UP TO", "cleanUntil", .time),
                .init("OLD SIZE", "bytesBefore", .bytes), .init("NEW SIZE", "bytesAfter", .bytes),
            ])
    }

    private static func wait(for order: Order) async throws(CommandError) -> RewriteStatus {
        let name: String = order.answer.name
        var noted: ContinuousClock.Instant = .now
        while true {
            let answer: NodeStatus = try await order.node.call(.nodeStatus, target: .verbatim(name))
            guard answer.identity.starts == order.answer.starts, let status = answer.replica?.rewrite else {
                throw .checkFailed("\(name) has restarted during its rewrite", remedy: "kho node rewrite \(name)")
            }
            if status.ended >= order.answer.number {
                guard let failure = status.failure else { return status }
                throw .checkFailed(
                    "the rewrite of \(name) failed: \(Message.relayed(failure))", remedy: "kho node rewrite \(name)")
            }
            guard !order.node.isLate else {
                throw .checkFailed(
                    "\(name) is not rewritten yet; the rewrite continues",
                    details: status.activity.map { [.relayed($0)] } ?? [], remedy: "kho node status \(name)")
            }
            if let activity = status.activity, .now - noted >= notePause {
                StandardStreams.note("\(name): \(Message.relayed(activity))")
                noted = .now
            }
            try? await Task.sleep(for: pollPause)
        }
    }
}
