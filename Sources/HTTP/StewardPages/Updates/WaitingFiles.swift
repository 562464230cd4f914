import Core
import HTTPGateway
import Imports
import Synchronization

/// The uploads between their check page and their button, and afterwards their results.
///
/// An entry belongs to one person in one post, and to one dataset. It runs at most once. Unless it is running, it ends
/// with its files after its lifetime.
final class WaitingFiles: Sendable {
    /// Who may use an entry.
    struct Owner: Equatable, Sendable {
        let principal: String
        let person: String
        let dataset: String
    }

    enum Phase: Sendable {
        /// The check is the last one that was shown.
        case waiting(Submission, UpdateCheck?)
        case running
        case done(UpdateResult)
    }

    private struct Entry {
        let id: String
        let owner: Owner
        var phase: Phase
        var expiry: Task<Void, Never>?

        var isWaiting: Bool { if case .waiting = phase { true } else { false } }
        var hasFile: Bool { if case .waiting(let sent, _) = phase { sent.isFile } else { false } }
        var isDone: Bool { if case .done = phase { true } else { false } }
    }

    /// Files and forms that wait for one post, and its results. A further one takes the place of the oldest.
    static let filesMax: Int = 2, formsMax: Int = 8, resultsMax: Int = 8

    private let lifetime: Duration
    /// The oldest first.
    private let entries: Mutex<[Entry]> = Mutex([])

    init(lifetime: Duration = .seconds(30 * 60)) { self.lifetime = lifetime }

    /// Returns the new entry's id.
    func add(_ file: Submission, for owner: Owner) -> String {
        let id = Hex.encode(SystemRandom.bytes(16))
        entries.withLock { entries in
            entries.append(Entry(id: id, owner: owner, phase: .waiting(file, nil), expiry: expiry(of: id)))
            let own = entries.filter { $0.owner.principal == owner.principal }
            let forms = own.filter { $0.isWaiting && !$0.hasFile }.dropLast(Self.formsMax)
            let files = own.filter(\.hasFile).dropLast(Self.filesMax)
            for old in forms + files + own.filter(\.isDone).dropLast(Self.resultsMax) {
                old.expiry?.cancel()
                entries.removeAll { $0.id == old.id }
            }
        }
        return id
    }

    /// Nil for an entry that has ended, and for somebody else's.
    func phase(of id: String, for owner: Owner) -> Phase? {
        entries.withLock { $0.first { $0.id == id && $0.owner == owner }?.phase }
    }

    /// Notes what the steward is shown of a file that still waits.
    func note(_ check: UpdateCheck, of id: String) {
        change(id) { if case .waiting(let file, _) = $0.phase { $0.phase = .waiting(file, check) } }
    }

    /// Begins the import, unless that was done before. It goes on if the browser leaves.
    func start(_ id: String, _ work: @escaping @Sendable () async -> UpdateResult) {
        change(id) { entry in
            guard entry.isWaiting else { return }
            entry.expiry?.cancel()
            entry.phase = .running
            Task {
                let result = await work()
                change(id) { entry in
                    entry.phase = .done(result)
                    entry.expiry = expiry(of: id)
                }
            }
        }
    }

    private func change(_ id: String, _ body: (inout Entry) -> Void) {
        entries.withLock { entries in
            if let index = entries.firstIndex(where: { $0.id == id }) { body(&entries[index]) }
        }
    }

    private func expiry(of id: String) -> Task<Void, Never> {
        Task {
            try? await Task.sleep(for: lifetime)
            entries.withLock { if !Task.isCancelled { $0.removeAll { $0.id == id } } }
        }
    }
}
