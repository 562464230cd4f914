import Core
import Reads
import Wire

/// What the connection occupies of the node's memory, beyond the little that each has without asking.
extension ClientConnection {
    /// Has the bytes of a frame that is not complete counted among those that all connections hold. If there is no room,
    /// the connection ends: what has come of the frame is worth nothing without the rest.
    func hold() {
        let most = max(0, inbound.count - Limits.receivedBytesFree)
        if most < heldBytes {
            worker.occupancy.give(heldBytes - most, of: principalText)
            heldBytes = most
        } else if most > heldBytes {
            guard worker.occupancy.take(most - heldBytes, for: principalText) else {
                return fatal(WireError(.throttled, retryAfterMilliseconds: 1_000))
            }
            heldBytes = most
        }
    }

    /// Whether there is room for the request beside those under way; then it is counted.
    func admit(_ header: FrameHeader, _ opcode: Opcode) -> Bool {
        guard let operation = RequestMetrics.Operation(opcode) else { return true }
        let bytes = RequestBytes.charge(opcode, bodyBytes: header.length)
        let sum = requestBytes.sum + bytes
        if sum > Limits.requestBytesFree + reservedBytes || sum > worker.settings.requestBytesMax {
            guard requestBytes.sum == 0 || sum <= worker.settings.requestBytesMax, reserve(sum) else {
                requestBytes.add(0, operation, isLargeWrite: false, on: header.stream)
                return false
            }
        }
        let isLargeWrite = header.length > Limits.lightRequestBytes && opcode.isWrite
        requestBytes.add(bytes, operation, isLargeWrite: isLargeWrite, on: header.stream)
        if isLargeWrite { worker.occupancy.largeWriteCame() }
        return true
    }

    /// Whether the connection's requests may have so many bytes in all, as far as all connections are concerned.
    private func reserve(_ sum: Int) -> Bool {
        let missing = sum - Limits.requestBytesFree - reservedBytes
        guard missing > 0 else { return true }
        // More than this one needs, so that not every next one has to ask.
        if worker.occupancy.take(missing + Limits.requestBytesAhead, for: principalText) {
            reservedBytes += missing + Limits.requestBytesAhead
            return true
        }
        guard worker.occupancy.take(missing, for: principalText) else { return false }
        reservedBytes += missing
        return true
    }

    /// Gives back what was reserved and is not needed any more, in large pieces.
    func giveBackReserved() {
        let needed = max(0, requestBytes.sum - Limits.requestBytesFree)
        let spare = reservedBytes - needed
        guard needed == 0 || spare >= 2 * Limits.requestBytesAhead else { return }
        worker.occupancy.give(spare, of: principalText)
        reservedBytes = needed
    }

    /// The connection is idle: frees what has grown with its traffic and is empty now.
    func shrink() {
        if inbound.isEmpty { inbound = [] }
        if out.bytes.isEmpty { out = ByteWriter() }
        if queue.isEmpty { queue.removeAll() }
        if shortLane.isEmpty { shortLane = FairLane() }
        if longLane.isEmpty { longLane = FairLane() }
        guard state.requestsInFlight == 0 else { return }
        (requestBytes, requestContexts, scans, watches, cancelled) = (RequestBytes(), [:], [:], [:], [])
    }

    /// The connection has ended, and occupies nothing.
    func giveEverythingBack() {
        worker.occupancy.give(heldBytes + reservedBytes, of: principalText)
        worker.occupancy.largeWritesWent(requestBytes.largeWrites)
        (heldBytes, reservedBytes, requestBytes) = (0, 0, RequestBytes())
    }
}
