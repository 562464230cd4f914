import Core

/// Reads as new as the moment they were asked (ReadIndex, thesis §6.4). They need no clock.
extension RaftCore {
    /// A late answer is still valid, so a read waits long: 5 s, however short the election timeout is. It fails at once
    /// when the leader is lost.
    private var readDeadline: Int {
        now + max(25 * configuration.electionTicks, 5_000 / max(1, configuration.tickMilliseconds))
    }

    mutating func read(_ read: ReadID) {
        if role == .leader {
            guard reads.count < configuration.waitingReadsMax else { return output.append(.readFailed(read, .busy)) }
            reads.add(ReadQueue.Read(origin: id, id: read, deadline: readDeadline))
            beginRound()
        } else if leader == .none {
            output.append(.readFailed(read, .noQuorum))
        } else if forwarded.count >= configuration.waitingReadsMax {
            output.append(.readFailed(read, .busy))
        } else {
            forwarded.append(ReadQueue.Read(origin: id, id: read, deadline: readDeadline))
            send(.readRequest(read), to: leader)
        }
    }

    mutating func readRequested(by node: NodeID, _ read: ReadID) {
        guard role == .leader else { return passOn(read, of: node) }
        guard reads.count < configuration.waitingReadsMax else { return send(.readRefused(read, .busy), to: node) }
        reads.add(ReadQueue.Read(origin: node, id: read, deadline: readDeadline))
        beginRound()
    }

    // MARK: Rounds

    /// Begins a round for all reads that wait, if none is under way: whoever comes later waits for the next, since a heartbeat sent
    /// before a read says nothing about it. Not before the first commit of the term: until then the leader's commit index may be
    /// behind what the leader before it has acknowledged.
    mutating func beginRound() {
        guard role == .leader, hasCommittedInTerm, reads.round == nil, !reads.waiting.isEmpty else { return }
        reads.begin(index: commitIndex)
        finishRoundIfConfirmed()
        guard reads.round != nil else { return }
        for peer in progress where membership.isVoter(peer.id) { sendHeartbeat(to: peer) }
    }

    mutating func acknowledgeReads(_ context: UInt64, by node: NodeID) {
        if reads.acknowledge(context, by: node) { finishRoundIfConfirmed() }
    }

    /// A majority still followed this leader after the round began, so no other can have committed anything before that.
    private mutating func finishRoundIfConfirmed() {
        guard let round = reads.round, membership.isQuorum({ $0 == id || round.acknowledged.contains($0) }) else { return }
        reads.finish()
        for read in round.reads {
            if read.origin == id {
                output.append(.readReady(read.id, round.index))
            } else {
                send(.readReply(read.id, round.index), to: read.origin)
            }
        }
        beginRound()
    }

    // MARK: Answers

    /// The message's term is this node's, so it comes from the leader that it follows.
    mutating func readAnswered(_ read: ReadID, _ index: LogIndex) {
        if finishForwarded(read) { output.append(.readReady(read, index)) }
    }

    mutating func readRefused(_ read: ReadID, _ refusal: Refusal) {
        if finishForwarded(read) { output.append(.readFailed(read, refusal)) }
    }

    /// False if none of this number waits. Answers come nearly in the order of the questions.
    private mutating func finishForwarded(_ read: ReadID) -> Bool {
        guard let place = forwarded.firstIndex(where: { $0.id == read }) else { return false }
        forwarded.remove(at: place)
        return true
    }

    mutating func expireReads() {
        for read in reads.expire(now: now) where read.origin == id { output.append(.readFailed(read.id, .noQuorum)) }
        if !reads.waiting.isEmpty { beginRound() }
        for read in ReadQueue.expire(&forwarded, now) { output.append(.readFailed(read.id, .noQuorum)) }
        // What has had no answer for two ticks may be lost. It is asked again then, and after each election timeout.
        for read in forwarded where (readDeadline - read.deadline - 2) % configuration.electionTicks == 0 {
            send(.readRequest(read.id), to: leader)
        }
    }

    mutating func failForwardedReads() {
        for read in forwarded { output.append(.readFailed(read.id, .noQuorum)) }
        forwarded = []
    }

    /// Leadership is lost: nobody is answered by who no longer leads.
    mutating func failQueuedReads() {
        for read in reads.removeAll() {
            if read.origin == id {
                output.append(.readFailed(read.id, .noQuorum))
            } else {
                send(.readRefused(read.id, .noQuorum), to: read.origin)
            }
        }
    }
}
