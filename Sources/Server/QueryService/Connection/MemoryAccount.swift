import Core
import Reads
import Wire

/// What one connection occupies of the quotas in `Occupancy`, beyond the little that each has without asking.
struct MemoryAccount {
    private let occupancy: Occupancy
    private let requestBytesMax: Int
    private var principal: String = "?"
    /// Whether the connection is counted among its principal's.
    private var hasEntered: Bool = false
    /// The bytes of an incomplete frame that are counted in `occupancy`.
    private var inboundBytes: Int = 0
    /// The bytes for requests in flight that are counted in `occupancy`.
    private var reservedBytes: Int = 0
    private(set) var requests: RequestBytes = RequestBytes()

    init(occupancy: Occupancy, requestBytesMax: Int) {
        (self.occupancy, self.requestBytesMax) = (occupancy, requestBytesMax)
    }

    var countedBytes: Int { inboundBytes + reservedBytes }

    /// Returns the number of the principal's connections with this one; nil if it may not have another.
    mutating func enter(as principal: String) -> Int? {
        let number: Int? = occupancy.enter(principal)
        (self.principal, hasEntered) = (principal, number != nil)
        return number
    }

    /// Counts the bytes of an incomplete frame. Returns false if they exceed a quota.
    mutating func setInbound(bytes: Int) -> Bool {
        let counted: Int = max(0, bytes - Limits.receivedBytesFree)
        if counted < inboundBytes { occupancy.give(inboundBytes - counted, of: principal) }
        if counted > inboundBytes, !occupancy.take(counted - inboundBytes, for: principal) { return false }
        inboundBytes = counted
        return true
    }

    /// Counts a request. Returns false if it exceeds a quota beside those in flight.
    mutating func admit(_ header: FrameHeader, _ opcode: Opcode) -> Bool {
        guard let operation = RequestMetrics.Operation(opcode) else { return true }
        let bytes = RequestBytes.charge(opcode, bodyBytes: header.length)
        let sum = requests.sum + bytes
        if sum > Limits.requestBytesFree + reservedBytes || sum > requestBytesMax {
            guard requests.sum == 0 || sum <= requestBytesMax, reserve(sum) else {
                requests.add(0, operation, isLargeWrite: false, on: header.stream)
                return false
            }
        }
        let isLargeWrite = header.length > Limits.lightRequestBytes && opcode.isWrite
        requests.add(bytes, operation, isLargeWrite: isLargeWrite, on: header.stream)
        if isLargeWrite { occupancy.largeWriteCame() }
        return true
    }

    /// Whether the connection's requests may have so many bytes in all, as far as all connections are concerned.
    private mutating func reserve(_ sum: Int) -> Bool {
        let missing = sum - Limits.requestBytesFree - reservedBytes
        guard missing > 0 else { return true }
        // More than this one needs, so that not every next one has to ask.
        if occupancy.take(missing + Limits.requestBytesAhead, for: principal) {
            reservedBytes += missing + Limits.requestBytesAhead
            return true
        }
        guard occupancy.take(missing, for: principal) else { return false }
        reservedBytes += missing
        return true
    }

    /// Gives back what was reserved and is not needed any more, in large pieces.
    private mutating func giveBackReserved() {
        let needed = max(0, requests.sum - Limits.requestBytesFree)
        let spare = reservedBytes - needed
        guard needed == 0 || spare >= 2 * Limits.requestBytesAhead else { return }
        occupancy.give(spare, of: principal)
        reservedBytes = needed
    }

    /// Stops counting a request that is answered.
    mutating func remove(_ stream: UInt32) -> RequestBytes.Charge {
        let charge: RequestBytes.Charge = requests.remove(stream)
        if charge.isLargeWrite { occupancy.largeWritesWent(1) }
        if reservedBytes > 0 { giveBackReserved() }
        return charge
    }

    /// Frees the table of requests. None may be in flight.
    mutating func shrink() { requests = RequestBytes() }

    /// Gives everything back, when the connection has ended.
    mutating func close() {
        occupancy.give(countedBytes, of: principal)
        occupancy.largeWritesWent(requests.largeWrites)
        if hasEntered { occupancy.leave(principal) }
        (inboundBytes, reservedBytes, requests, hasEntered) = (0, 0, RequestBytes(), false)
    }
}
