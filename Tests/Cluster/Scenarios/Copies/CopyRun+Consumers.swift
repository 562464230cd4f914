import Core
import KhoClient

extension CopyRun {
    /// How a consumer asks. The partner's take any query node for each request, the owner's always `laggard`.
    struct Habit {
        let consumer: CopyNotes.Consumer
        var waitMilliseconds = 0
        /// The most rows of an answer; 0 leaves it to the node.
        var rows = 0
        /// The longest pause after a whole answer.
        var pauseMilliseconds: UInt64 = 0

        static let all = [
            Habit(consumer: .init("the consumer of small answers"), rows: 3, pauseMilliseconds: 60),
            Habit(consumer: .init("the waiting consumer"), waitMilliseconds: 150),
            Habit(consumer: .init("the consumer of a prefix", prefix: "h2"), pauseMilliseconds: 400),
            Habit(consumer: .init("the owner", isOwner: true), waitMilliseconds: 150, rows: 8),
        ]
    }

    /// Asks until the load has ended and its copy is whole, with a scan at the same index.
    func consume(as number: Int, _ habit: Habit, seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let (name, isOwner) = (habit.consumer.name, habit.consumer.isOwner)
        let clients = try (isOwner ? [laggard] : stage.queryNames).map {
            try stage.client(of: $0, deadline: .seconds(2), as: isOwner ? "client" : "partner")
        }
        defer { for client in clients { client.close() } }
        var position: [UInt8] = []
        var end: MonotonicTime?
        var client = random.pick(clients)
        while end.map({ MonotonicTime.now() < $0 }) ?? true {
            if isAtRest, end == nil {
                end = MonotonicTime.now().adding(milliseconds: UInt64(Self.patienceSeconds) * 1_000)
            }
            // A node that is down costs a whole deadline.
            let running = zip(stage.queryNames, clients).filter { stage.cluster.isRunning($0.0) }
            if !running.isEmpty { client = random.pick(running).1 }
            var pause: UInt64 = 50
            do throws(KhoError) {
                let answer = try await ask(client, habit, &position)
                notes.consumers[number].answers.append(answer)
                if end != nil, answer.hasScan { return }
                pause = answer.isWhole ? random.next() % (habit.pauseMilliseconds + 1) : 0
            } catch { note(error, of: name, expecting: isOwner ? nil : .denied) }
            try await Task.sleep(for: .milliseconds(pause))
        }
        oddities.append("\(name) has no whole copy in the end")
    }

    private func ask(
        _ client: KhoClient, _ habit: Habit, _ position: inout [UInt8]
    ) async throws(KhoError) -> CopyNotes.Answer {
        requests += 1
        let prefix = Array(habit.consumer.prefix.utf8)
        let changes = try await client.changeBytes(
            of: households.dataset, since: position, waitMilliseconds: habit.waitMilliseconds, prefix: prefix,
            rows: habit.rows)
        var rows: [(key: String, values: CopyNotes.Values?)] = []
        for row in changes.rows {
            var values: CopyNotes.Values?
            do throws(RecordError) {
                if let bytes = row.record { values = Households.values(of: try Record(decoding: bytes, key: row.key)) }
            } catch { throw .brokenAnswer("\(error)") }
            rows.append((String(decoding: row.key, as: UTF8.self), values))
        }
        position = changes.position
        var answer = CopyNotes.Answer(
            index: changes.info.appliedIndex.rawValue, policyIndex: changes.info.policyIndex.rawValue,
            begins: changes.begins, rows: rows, isWhole: changes.isWhole)
        if answer.isWhole { answer.scan = try? await scan(client, prefix: prefix) }
        return answer
    }

    /// Scans the records; nil if its batches are of different moments.
    private func scan(_ client: KhoClient, prefix: [UInt8]) async throws -> (index: UInt64, records: CopyNotes.Copy)? {
        var batches = client.scan(households.dataset, Selection(prefix: prefix)).batches.makeAsyncIterator()
        var (records, indexes) = (CopyNotes.Copy(), Set<UInt64>())
        while let rows = try await batches.next(isolation: #isolation) {
            indexes.insert(batches.info?.appliedIndex.rawValue ?? 0)
            for row in rows {
                let record = try Record(decoding: row.record, key: row.key)
                records[String(decoding: row.key, as: UTF8.self)] = Households.values(of: record)
            }
        }
        return indexes.count == 1 ? indexes.first.map { ($0, records) } : nil
    }
}
