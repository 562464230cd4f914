import AdminWire
import Core
import KhoClient

/// The writers and the administrator. The index of everything that takes effect goes into the notes.
extension CopyRun {
    /// Writes until the load ends. All writers rest in the same 300 ms of each second, so that a scan can be answered
    /// at the index of the answer before it.
    func write(as number: Int, seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let client = try stage.client(startingAt: number, deadline: .seconds(Self.patienceSeconds))
        defer { client.close() }
        var batches = 0
        while isLoading {
            var keys = Households.keys
            let writes = (0..<random.pick([1, 1, 1, 2, 6])).map { _ in
                Self.write(keys.remove(at: Int(random.next() % UInt64(keys.count))), &random)
            }
            if writes.count > 1 {
                batches += 1
                try await send(writes, receipt: "\(number)-\(batches)", by: client)
            } else {
                try await send(writes[0], by: client)
            }
            let pause = random.next() % UInt64(2 * stage.scenario.workload.pauseMilliseconds + 1)
            let phase = MonotonicTime.now().nanoseconds / 1_000_000 % 1_000
            try await Task.sleep(for: .milliseconds(pause + (phase < 300 ? 300 - phase : 0)))
        }
    }

    /// Values come from small sets: records move to another district and back, and some writes change nothing.
    private static func write(_ key: String, _ random: inout SeededRandom) -> CopyNotes.Write {
        let values = [
            "district": random.pick(Households.districts), "holder": "holder \(random.next() % 8)",
            "revenue": "\(random.next() % 8)",
        ]
        switch random.next() % 6 {
        case 0: return .init(.delete, key)
        case 1...2:
            let field = random.pick(Households.fields)
            return .init(.update, key, values.filter { $0.key == field })
        default: return .init(.put, key, values)
        }
    }

    /// The client's session repeats the write until its outcome is known.
    private func send(_ write: CopyNotes.Write, by client: KhoClient) async throws {
        do throws(KhoError) {
            notes.writes[try await client.send([households.operation(write)], WriteOptions()).value.rawValue] = [write]
        } catch {
            if case .node(let refusal) = error, refusal.code == .notFound { return }
            throw ScenarioFailure("a write of \(write.key) did not come through: \(error)")
        }
    }

    /// A batch has a short deadline, and writes a receipt if that is absent. If its outcome is unknown, the writer puts
    /// another receipt under the key: then the batch has taken effect at its receipt's index, or never will.
    private func send(_ writes: [CopyNotes.Write], receipt key: String, by client: KhoClient) async throws {
        let operations = writes.map(households.operation) + [households.receipt(key, text: "done")]
        do throws(KhoError) {
            let reply = try await client.batch(operations, WriteOptions(deadline: .milliseconds(300)))
            notes.writes[reply.value.rawValue] = writes
            return
        } catch {
            guard error == .outcomeUnknown else { return note(error, of: "a batch", expecting: .notFound) }
        }
        _ = try? await client.batch([households.receipt(key, text: "void")])
        guard let receipt = try await client.get(Array(key.utf8), from: households.receipts).value,
            let index = receipt.modifiedAt
        else { throw ScenarioFailure("the outcome of batch \(key) cannot be settled") }
        if receipt[FieldID(1)] == .string("done") { notes.writes[index.rawValue] = writes }
        settled += 1
    }

    /// Changes the partner's right until the load ends. A suspension is always taken back, another change often.
    func changeRights(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        var right = CopyRight()
        while isLoading {
            try await Task.sleep(for: .milliseconds(300 + random.next() % 1_200))
            let changed = right.changed(&random)
            try await grant(changed)
            guard !changed.isApproved || random.next() % 2 == 0 else {
                right = changed
                continue
            }
            try await Task.sleep(for: .milliseconds(random.next() % 400))
            try await grant(right)
        }
    }

    /// Asks until it is acknowledged. Nobody else changes the catalogue, so the policy index is then that of its entry.
    func grant(_ right: CopyRight) async throws {
        let administrator = try stage.administrator()
        defer { administrator.close() }
        try await stage.wait(for: "a change of rights", seconds: Self.patienceSeconds) {
            (try? await administrator.call(.catalogueChange, right.request)) != nil
        }
        let index = try await owner.get(Array("none".utf8), from: households.receipts).info.policyIndex
        notes.rights.append((index.rawValue, right))
    }

    /// Notes an error unless a fault explains it, or it is the expected refusal.
    func note(_ error: KhoError, of what: String, expecting expected: ErrorCode?) {
        switch error {
        case .unreachable, .timedOut, .cancelled: break
        case .node(let refusal) where expected != nil && refusal.code == expected: break
        case .node(let refusal) where [.unavailable, .throttled, .sessionEnded].contains(refusal.errorClass): break
        default: oddities.append("\(what): \(error)")
        }
    }
}
