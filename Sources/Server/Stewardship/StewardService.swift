import AdminWire
import Catalogue
import Core
import Dispatch
import Replica
import Store
import Synchronization
import Wire

/// Carries out steward methods from this node's state. The port must have passed a read barrier since the request came.
package final class StewardService: Sendable {
    private let store: StateStore
    private let replica: Replica
    private let clock: @Sendable () -> MonotonicTime
    private let memberTerms: MemberTermsSource
    let memberLogs: (any MemberLogs)?
    /// Two queues, so that no report delays a suspension. Each takes one processor at most.
    let reading: DispatchQueue = DispatchQueue(label: "kho-readings")
    private let changing: DispatchQueue = DispatchQueue(label: "kho-changes")
    /// A third one, so that no visitor of the public pages delays a steward.
    private let publishing: DispatchQueue = DispatchQueue(label: "kho-public")
    /// Two for work that may take seconds: adding up readers, and looking for codes.
    let searching: DispatchQueue = DispatchQueue(label: "kho-searches")
    private let scanning: DispatchQueue = DispatchQueue(label: "kho-codes")
    /// By the codes of some datasets, their unusual readers.
    let unusual: Mutex<[[String]: (answer: Document, until: MonotonicTime)]> = Mutex([:])
    private let throttle = Mutex(ChangeThrottle())
    /// For each turn that is taken, the further requests that wait for it.
    private let waiting = Mutex<[Turn: ArraySlice<CheckedContinuation<Void, Never>>]>([:])

    /// A principal has one change in progress at a time, and one long search. So others get their turns between.
    private struct Turn: Hashable {
        let principal: PrincipalID
        var isSearch: Bool = false
    }

    /// - Parameter clock: the throttle's clock.
    package init(
        store: StateStore, replica: Replica, clock: @escaping @Sendable () -> MonotonicTime = { MonotonicTime.now() },
        memberTerms: @escaping MemberTermsSource = { _ in [] }, memberLogs: (any MemberLogs)? = nil
    ) {
        self.memberLogs = memberLogs
        (self.store, self.replica, self.clock, self.memberTerms) = (store, replica, clock, memberTerms)
    }

    /// The method's answer. That of a change has `index` if an entry was written.
    ///
    /// - Parameters:
    ///   - bytesMax: the size of the largest frame that the caller takes.
    ///   - terms: set to what a change decides, if it has or may have taken effect. They are not for the caller.
    package func answer(
        _ method: StewardMethod, _ body: Document, from caller: StewardCaller, bytesMax: Int = Limits.frameBytes,
        terms: inout [Document]
    ) async -> Result<Document, StewardError> {
        let search =
            [.readers, .reads, .codesUsed].contains(method) ? Turn(principal: caller.principal, isSearch: true) : nil
        if let search { await enter(search) }
        defer { if let search { leave(search) } }
        do throws(StewardError) {
            switch method {
            case .erasure: return .success(try await erasureTerms(body, for: caller))
            case .readers: return .success(try await readers(body, for: caller, bytesMax: bytesMax))
            case .reads: return .success(try await reads(body, for: caller, bytesMax: bytesMax))
            case .codesUsed: return .success(try await codesUsed(body, for: caller))
            default: break
            }
        } catch { return .failure(error) }
        if method == .undo {
            let noticed: Result<Document, StewardError> = await withSnapshot(on: changing, for: caller) {
                _, view throws(StewardError) in
                let notice: UndoNotice = try StewardQueries.request(body)
                return try notice.terms(by: caller.principal, view)
            }
            if case .success(let stated) = noticed { terms = [stated] }
            return noticed
        }
        guard case .change(let verb) = method else {
            let queue = caller.principal == .anonymous ? publishing : reading
            return await withSnapshot(on: queue, for: caller) { asker, view throws(StewardError) in
                try StewardQueries.answer(method, body, from: caller, as: asker, bytesMax: bytesMax, view)
            }
        }
        await enter(Turn(principal: caller.principal))
        defer { leave(Turn(principal: caller.principal)) }
        do throws(StewardError) {
            let command = StewardCommand(verb: verb, document: body, endUser: caller.endUser)
            return .success(try await change(command, by: caller, terms: &terms))
        } catch {
            if case .refused(let refusal) = error, refusal.code != .outcomeUnknown { terms = [] }
            return .failure(error)
        }
    }

    private func erasureTerms(_ body: Document, for caller: StewardCaller) async throws(StewardError) -> Document {
        let inquiry: ErasureInquiry = try await withSnapshot(on: reading, for: caller) {
            _, view throws(StewardError) in try ErasureInquiry(body, by: caller.principal, view)
        }.get()
        return await inquiry.answer(from: memberTerms, clock: replica.votersTime ?? WallClock.now())
    }

    private func codesUsed(_ body: Document, for caller: StewardCaller) async throws(StewardError) -> Document {
        let use = try await withSnapshot(on: changing, for: caller) { _, view in
            CodeUse(body, by: caller.principal, view)
        }.get()
        let answer: Result<Document, StoreError> = await withCheckedContinuation { continuation in
            scanning.async { [store] in
                continuation.resume(returning: Result { () throws(StoreError) in try use.answer(store) })
            }
        }
        return try answer.mapError(StewardError.store).get()
    }

    // MARK: Changes

    private func change(_ command: StewardCommand, by caller: StewardCaller, terms: inout [Document])
        async throws(StewardError) -> Document
    {
        let answer: Document = try await commit(command, by: caller, terms: &terms)
        guard answer["kind"] == "agreement", let code = answer["code"]?.string else { return answer }
        let seen: Result<Document?, StewardError> = await withSnapshot(on: changing, for: caller) { asker, view in
            let seen = SeenAgreements(catalogue: view.catalogue, time: view.state.time, asker: asker)
            return view.catalogue.agreement(code: code).flatMap { seen.document(of: $0) }
        }
        // The change has taken effect, even if reading it back fails.
        guard case .success(let agreement?) = seen else { return answer }
        return .object((answer.members ?? []) + [.init("agreement", agreement)])
    }

    /// Tries the command on a copy and proposes it, again if another change of the catalogue has come between the two.
    private func commit(_ command: StewardCommand, by caller: StewardCaller, terms: inout [Document])
        async throws(StewardError) -> Document
    {
        for attempt in 1...Limits.stewardChangeAttempts {
            let dryRun = try await withSnapshot(on: changing, for: caller) { asker, view throws(StewardError) in
                try DryRun(command, by: caller.principal, as: asker, in: view.catalogue, after: view.state)
            }.get()
            terms = dryRun.terms
            guard !dryRun.isUnchanged else { return dryRun.answer }
            // Later attempts use the turn of the first.
            if let agency = dryRun.throttled, let wait = throttle.withLock({ $0.take(for: agency, now: clock()) }),
                attempt == 1
            {
                throw .refused(WireError(.throttled, retryAfterMilliseconds: wait))
            }
            let entry: Command = Command.act(dryRun.command, actor: caller.principal).by(caller.bearer)
            guard let answer = try await propose(entry) else { continue }
            // Only the dry run knows whether an approval had `seen`.
            guard command.verb == .approve, let warnings = dryRun.answer["warnings"] else { return answer }
            return .object((answer.members ?? []) + [.init("warnings", warnings)])
        }
        throw .refused(WireError(.unavailable, retryAfterMilliseconds: 1_000))
    }

    /// Proposes the command, and returns the outcome's document with the entry's index. Nil if it was bound to a
    /// catalogue that has changed since.
    private func propose(_ command: Command) async throws(StewardError) -> Document? {
        let result = await withCheckedContinuation { continuation in
            replica.propose(command.encoded()) { continuation.resume(returning: $0) }
        }
        switch result {
        case .applied(.catalogueChanged(let answer)?, let position):
            return .object((answer.members ?? []) + [.init("index", .int(Int64(position.index.rawValue)))])
        case .applied(.rejected(let rejection)?, _) where rejection.path == StewardCommand.overtakenPath: return nil
        case .applied(.rejected(let rejection)?, _): throw StewardError(rejection)
        case .applied, .unknown: throw .refused(WireError(.outcomeUnknown, retryAfterMilliseconds: 200))
        case .refused(.busy): throw .refused(WireError(.throttled, retryAfterMilliseconds: 50))
        case .refused(.diskFull): throw .refused(WireError(.lowSpace, retryAfterMilliseconds: 1_000))
        case .refused: throw .refused(WireError(.unavailable, retryAfterMilliseconds: 200))
        }
    }

    /// Returns when no other request has the turn.
    private func enter(_ turn: Turn) async {
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            let isFirst = waiting.withLock { waiting in
                guard waiting[turn]?.append(continuation) == nil else { return false }
                waiting[turn] = []
                return true
            }
            if isFirst { continuation.resume() }
        }
    }

    private func leave(_ turn: Turn) {
        let next: CheckedContinuation<Void, Never>? = waiting.withLock { waiting in
            if let next = waiting[turn]?.popFirst() { return next }
            waiting[turn] = nil
            return nil
        }
        next?.resume()
    }

    // MARK: Snapshots

    /// Runs `body` on the queue with the newest snapshot, and with what the caller is in it.
    func withSnapshot<T: Sendable>(
        on queue: DispatchQueue, for caller: StewardCaller,
        _ body: @escaping @Sendable (Asker, borrowing ReadView) throws(StewardError) -> T
    ) async -> Result<T, StewardError> {
        await withCheckedContinuation { continuation in
            queue.async { [self] in continuation.resume(returning: withSnapshotNow(for: caller, body)) }
        }
    }

    private func withSnapshotNow<T>(
        for caller: StewardCaller, _ body: (Asker, borrowing ReadView) throws(StewardError) -> T
    ) -> Result<T, StewardError> {
        do throws(StoreError) {
            return try store.withReadView { view throws(StoreError) -> Result<T, StewardError> in
                do throws(StewardError) {
                    return .success(try body(try Asker(caller, in: view.catalogue, at: view.state.time), view))
                } catch { return .failure(error) }
            }
        } catch { return .failure(.store(error)) }
    }
}
