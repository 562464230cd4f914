import BenchLoad
import Core
import KhoClient
import Records
import Synchronization

/// Consumers that wait for the changes of one dataset, and the owner, who writes for them.
///
/// Each principal has one connection and as many consumers as may wait. It sees the records whose `f1` is its own
/// number or `everybody`; imported records have neither.
package final class Followers: Sendable {
    private static let perPrincipal = Limits.waitingWatchesPerPrincipal
    private static let everybody = 99, firstPrincipal = 100

    private let count: Int
    private let dataset: DatasetID
    private let clients: [KhoClient]
    private let owner: KhoClient
    private let state = Mutex((hearings: Hearings(), isOver: false))

    /// Principals that so many consumers need.
    static func principals(for count: Int) -> Int { (count + perPrincipal - 1) / perPrincipal }

    /// The row condition of a principal's agreement.
    static func condition(of principal: Int) -> String { "f1 IN (\(everybody), \(firstPrincipal + principal))" }

    /// Starts the consumers at the present end of the changes. They run until `finish` or `close`.
    ///
    /// - Parameters:
    ///   - clients: one for each principal.
    ///   - areDistinct: the consumers of a principal ask for different fields.
    init(_ count: Int, of dataset: DatasetID, clients: [KhoClient], owner: KhoClient, areDistinct: Bool) {
        (self.count, self.dataset, self.clients, self.owner) = (count, dataset, clients, owner)
        for consumer in 0..<count {
            // The consumer's four low bits choose among four further fields.
            var fields = [FieldID(1), FieldID(2)]
            for bit in 0..<4 where (consumer >> bit) & 1 == 1 { fields.append(FieldID(UInt16(bit + 3))) }
            let options = ReadOptions(fields: areDistinct ? fields : nil)
            Task { await follow(as: consumer, options) }
        }
    }

    private func follow(as consumer: Int, _ options: ReadOptions) async {
        var position: [UInt8] = []
        do {
            while true {
                let answer = try await clients[consumer / Self.perPrincipal].changeBytes(
                    of: dataset, since: position, waitMilliseconds: Limits.watchWaitMilliseconds, fromNow: true, options
                )
                let now = MonotonicTime.now()
                guard answer.begins == position.isEmpty else { throw BenchError("the copy began anew") }
                guard answer.rows.allSatisfy({ $0.record != nil }) else { throw BenchError("a key came alone") }
                state.withLock { $0.hearings.rows += answer.rows.map { (consumer, $0.key, now) } }
                position = answer.position
            }
        } catch {
            state.withLock { if !$0.isOver { $0.hearings.failures.append("\(error)") } }
        }
    }

    /// Writes one record that a principal's consumers must hear; nil for all consumers.
    package func write(for principal: Int?) async throws {
        let sent = MonotonicTime.now()
        // Before all keys of digits, so that an import stays at the dataset's end.
        let key = Array("-\(sent.nanoseconds)".utf8)
        let number = principal.map { Self.firstPrincipal + $0 } ?? Self.everybody
        let field = WriteOperation.Field(FieldID(UInt16(DataShape.numberField + 1)), .int64(Int64(number)))
        _ = try await owner.put(
            key, in: dataset, [.init(FieldID(1), .string(String(repeating: "x", count: 300))), field])
        let audience = principal.map { $0 * Self.perPrincipal..<min(count, ($0 + 1) * Self.perPrincipal) } ?? 0..<count
        let notice = Hearings.Notice(audience: audience, sent: sent, acknowledged: .now())
        state.withLock { $0.hearings.notices[key] = notice }
    }

    /// Writes until `end`, once at least: 5 times a second for all, or 20 times for one principal. The pauses are
    /// random, so that writes do not fall into step with the node's polls.
    package func keepWriting(forAll: Bool, until end: MonotonicTime, seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        repeat {
            try await write(for: forAll ? nil : Int.random(in: clients.indices, using: &random))
            try await Task.sleep(for: .microseconds(Int.random(in: 0...(forAll ? 400_000 : 100_000), using: &random)))
        } while MonotonicTime.now() < end
    }

    /// Waits up to 20 s for the rows that are missing, and ends the consumers.
    package func finish() async throws -> Hearings {
        defer { close() }
        let end = MonotonicTime.now().adding(milliseconds: 20_000)
        while MonotonicTime.now() < end,
            state.withLock({ $0.hearings.rows.count < $0.hearings.expected && $0.hearings.failures.isEmpty })
        {
            try await Task.sleep(for: .milliseconds(20))
        }
        return state.withLock { $0.hearings }
    }

    /// Ends the consumers.
    package func close() {
        state.withLock { $0.isOver = true }
        for client in clients + [owner] { client.close() }
    }
}
