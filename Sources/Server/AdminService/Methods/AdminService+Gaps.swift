import AdminWire
import Core
import NodeFiles
import Store

/// The periods for which answers about the past may be incomplete.
extension AdminService {
    /// Records losses, so that checks pass again. Answers about their days still name them.
    func recordLoss(
        _ request: RecordLossRequest, _ caller: AdminCaller, terms: inout [Document]
    ) async throws(Failure) -> RecordLossAnswer {
        let stack = try stack()
        try await barrier(stack)
        try authorise(caller, stack)
        let reason: String = request.reason
        guard reason.utf8.count <= Limits.reasonBytes, !reason.allSatisfy(\.isWhitespace),
            !reason.utf8.contains(where: { $0 < 0x20 })
        else { throw Failure(.invalidRequest, path: "reason", "expected 1 to \(Limits.reasonBytes) bytes of text") }
        var gaps: [KnownGap] = request.losses.compactMap(KnownGap.init(token:)).filter(\.needsRecord)
        guard !gaps.isEmpty, gaps.count == request.losses.count else {
            throw Failure(.invalidRequest, path: "losses", "expected losses that a verification has found")
        }
        let record = KnownGap.Record(time: stack.disclosures.now, principal: caller.principal, reason: reason)
        for index in gaps.indices { gaps[index].record = record }
        terms = gaps.map { ["loss": .string($0.sentence), "reason": .string(reason)] }
        return try await propose(.gaps(gaps), stack).answer()
    }

    /// All gaps that this node knows of, oldest first.
    func knownGaps(_ stack: any AdministeredStack) throws(Failure) -> [KnownGap] {
        do throws(StoreError) { return try stack.gaps.all() } catch { throw Failure(.internal, "\(error)") }
    }

    /// Notes the members whose data directories the next membership lacks. That comes before the change, so that no
    /// crash leaves a change without its note.
    func noteDepartures(
        for next: Membership, isMarked: Bool, _ stack: any AdministeredStack
    ) async throws(Failure) {
        let old: Membership = stack.replica.membership
        for member in old.members where next.member(member.id)?.incarnation != member.incarnation {
            guard stack.replica.raftStatus.role == .leader else { throw Failure(refusal: .notLeader) }
            do throws(StoreError) { try await stack.gaps.noteDeparture(of: member, isMarked: isMarked) } catch {
                throw Failure(.internal, "\(error)")
            }
            guard stack.replica.membership == old else { throw Failure(refusal: .membershipPending) }
        }
    }
}
