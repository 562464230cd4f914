import AdminWire
import Core
import NodeFiles
import Synchronization

/// Asks other members how long they keep deleted data, and answers their questions. For any thread.
///
///     question  31        answer  31 | `MemberTerms` as a document
final class TermsPoll: Sendable {
    /// The first byte of its messages between peers.
    static let kind: UInt8 = 31
    /// A member is asked so often, with this pause, before it counts as silent.
    private static let rounds: Int = 100
    private static let pause: Duration = .milliseconds(30)

    private let node: NodeID
    private let own: @Sendable () -> MemberTerms
    private let send: @Sendable ([UInt8], NodeID) -> Void
    private let heard: Mutex<[NodeID: (terms: MemberTerms, at: MonotonicTime)]> = .init([:])

    /// - Parameter own: this node's terms.
    init(
        of node: NodeID, own: @escaping @Sendable () -> MemberTerms, send: @escaping @Sendable ([UInt8], NodeID) -> Void
    ) {
        (self.node, self.own, self.send) = (node, own, send)
    }

    /// The terms of those members that answer.
    func answers(of members: [NodeID]) async -> [MemberTerms] {
        let begun: MonotonicTime = .now()
        func answer(of member: NodeID) -> MemberTerms? {
            member == node ? own() : heard.withLock { $0[member] }.flatMap { $0.at >= begun ? $0.terms : nil }
        }
        for _ in 0..<Self.rounds {
            let missing: [NodeID] = members.filter { answer(of: $0) == nil }
            if missing.isEmpty { break }
            for member in missing { send([Self.kind], member) }
            try? await Task.sleep(for: Self.pause)
        }
        return members.compactMap(answer)
    }

    /// Takes a message of its kind. An answer that cannot be read counts as none.
    func receive(_ bytes: [UInt8], from member: NodeID) {
        guard bytes.count > 1 else {
            var out: ByteWriter = .init()
            out.write(Self.kind)
            own().document.encode(into: &out)
            return send(out.bytes, member)
        }
        let document: Document? = try? Array(bytes.dropFirst()).reading { reader throws(DecodingError) in
            try Document(from: &reader)
        }
        guard let document, let terms = try? MemberTerms(document: document) else { return }
        heard.withLock { $0[member] = (terms, .now()) }
    }
}

extension MemberTerms {
    /// The terms of a node with this configuration.
    init(_ configuration: NodeConfiguration, _ rewrites: RewriteKeeper, _ archive: ArchiveLane?) {
        self.init()
        (name, canBackUp) = (configuration.name, configuration.backupKey != nil)
        rewriteDays = Int64(configuration.rewriteDays)
        isBehind = rewrites.status.isOverdue || rewrites.isInDoubt || FileAccess.exists(configuration.data + "/lost")
        disclosureDays = Int64(configuration.disclosures.keepDays)
        archiveDays = configuration.role == .storage ? configuration.archive.map { Int64($0.keepDays) } : nil
        guard archiveDays != nil, let status = archive?.status(oldestCommand: nil, now: WallClock.now()) else { return }
        archivedIndex = status.storedIndex
        (cannotArchive, hasOverdueFiles) = (status.trouble != nil && !status.goesOn, status.overdue != nil)
    }
}
