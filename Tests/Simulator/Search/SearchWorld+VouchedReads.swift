import Core
import Raft

/// Reads as `DirectReads` of `Replica` asks them: a request to a follower, and an answer that counts in any term.
///
/// The request arrives at once and the answer is judged when it leaves. That hides no violation: a read that began
/// earlier has to show less, and an answer's index does not change on its way.
extension SearchWorld {
    /// Nil unless the node follows a leader. Which third node asks makes no difference.
    func vouchedRead(by voucher: Int, _ status: RaftStatus) -> SearchChoice? {
        guard status.role == .follower, status.leader != .none else { return nil }
        let reader = nodes.indices.last { $0 != voucher && Self.id($0) != status.leader }
        return reader.map { .vouchedRead(node: $0, voucher: voucher) }
    }

    mutating func askVouchedRead(of reader: Int, by voucher: Int) {
        guard let term = nodes[voucher].core?.term else { return }
        vouchedReads += 1
        let id = ReadID(1 << 63 | UInt64(vouchedReads))
        past.reads.append((reader, id, past.committed.count))
        let request = RaftMessage(from: Self.id(reader), to: Self.id(voucher), term: term, body: .readRequest(id))
        step(voucher, .message(request))
    }

    /// `index`: nil for a refusal. Only the first answer counts.
    mutating func endVouchedRead(_ id: ReadID, at index: LogIndex?) {
        guard let read = past.reads.firstIndex(where: { $0.id == id }) else { return }
        if let index { answered(past.reads[read].place, id, index) } else { past.reads.remove(at: read) }
    }
}

extension ReadID {
    var isVouched: Bool { rawValue >> 63 == 1 }
}
