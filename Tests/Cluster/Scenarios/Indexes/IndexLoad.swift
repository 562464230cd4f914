import Core
import KhoClient

/// The clients of a scenario with `[index]`. Writers change records all over the dataset. Readers ask for the
/// records of a holder, and compare each answer with the acknowledged writes.
@Director final class IndexLoad {
    private(set) var licences: Licences
    /// Whether an index is not built yet.
    var isBuilding: Bool = true
    /// Wrong answers, and errors that no fault explains.
    private(set) var violations: [String] = []
    /// Operations that were acknowledged.
    private(set) var writes = 0
    private(set) var asked = 0, answered = 0
    /// The holders that writes have taken a record from or given one to, oldest first.
    private(set) var changedHolders: [Int] = []
    /// For each written slot, `writes` after its last write; `Int.max` while one is in flight.
    private var lastWrite: [Int: Int] = [:]
    private var nextSerial: Int
    private var random: SeededRandom
    private var isRunning = true
    private var tasks: [Task<Void, Never>] = []

    /// A read during the build covers so many slots on each side of one.
    private static let nearSlots = 512

    init(_ licences: Licences, seed: UInt64) {
        (self.licences, nextSerial, random) = (licences, licences.slots, SeededRandom(seed: seed))
    }

    /// Starts `workload.clients` writers, and two readers.
    func start(on stage: Stage) throws {
        let workload = stage.scenario.workload
        for number in 0..<workload.clients + 2 {
            let client = try stage.client(startingAt: number, deadline: .seconds(IndexRun.patienceSeconds))
            let task = Task {
                defer { client.close() }
                while isRunning, violations.count < 10, !Task.isCancelled {
                    if number < workload.clients { await write(by: client) } else { await read(by: client) }
                    try? await Task.sleep(for: .milliseconds(below(2 * workload.pauseMilliseconds + 1)))
                }
            }
            tasks.append(task)
        }
    }

    /// Waits for the calls in flight.
    func finish() async {
        isRunning = false
        for task in tasks { await task.value }
    }

    func cancel() { for task in tasks { task.cancel() } }

    func below(_ bound: Int) -> Int { Int(random.next() % UInt64(bound)) }

    /// Adds as many records as it deletes, on average.
    /// The client's session repeats a write until its outcome is known.
    private func write(by client: KhoClient) async {
        var changes: [(slot: Int, holder: Int?)] = []
        var operations: [WriteOperation] = []
        for _ in 0..<random.pick([1, 1, 2, 8]) {
            let slot = below(licences.slots)
            guard lastWrite.updateValue(.max, forKey: slot) != .max else { continue }
            let kinds: [WriteOperation.Kind] =
                licences.holder(of: slot) == nil ? [.put, .delete] : [.put, .update, .delete, .delete]
            let kind = random.pick(kinds)
            let holder = kind == .delete ? nil : below(licences.holders)
            changes.append((slot, holder))
            operations.append(licences.operation(kind, slot, holder: holder, serial: nextSerial))
            nextSerial += 1
        }
        guard !operations.isEmpty else { return }
        do { _ = try await client.send(operations, WriteOptions()) } catch {
            return violations.append("a write did not come through: \(error)")
        }
        writes += changes.count
        for (slot, holder) in changes {
            changedHolders += [licences.holder(of: slot), holder].compactMap { $0 }
            licences.set(slot, to: holder)
            lastWrite[slot] = writes
        }
    }

    /// Asks within a range of keys during the build, since each question would read the whole dataset.
    private func read(by client: KhoClient) async {
        guard isBuilding else {
            return await ask(for: changedHolders.last ?? 0, within: 0..<licences.slots, by: client)
        }
        let slot = below(licences.slots)
        let range = max(0, slot - Self.nearSlots)..<slot + Self.nearSlots
        await ask(for: licences.holder(of: slot) ?? slot / 2 % licences.holders, within: range, by: client)
    }

    /// The answer must have exactly the holder's records. Slots that are written meanwhile are not judged.
    func ask(for holder: Int, within range: Range<Int>, by client: KhoClient) async {
        let selection = Selection(
            from: Licences.key(range.lowerBound), to: Licences.key(range.upperBound),
            filter: "holder = \(Licences.scattered(holder))")
        let before = writes
        var found: [Int] = []
        asked += 1
        do {
            for try await record in client.scan(licences.dataset, selection) {
                found.append(Licences.slot(of: record.key))
            }
        } catch { return violations.append("a question was not answered: \(error)") }
        answered += 1
        found.removeAll { lastWrite[$0, default: 0] > before }
        let expected = licences.slots(of: holder).filter { range.contains($0) && lastWrite[$0, default: 0] <= before }
        if found != expected.sorted() {
            violations.append("holder \(holder) has the slots \(expected.sorted()), and the answer has \(found)")
        }
    }
}
