import Core
import Reads
import Wire

/// What a connection's requests are and occupy until they are answered, by their streams. A pure value.
///
/// A request costs no allocation: there is a slot for every stream up to the largest that the client has used.
struct RequestBytes {
    /// What is kept of a request: its bytes in the lowest 25 bits, which a frame and its surroundings fit, its
    /// operation in the next ones, and in the highest whether it is a large write.
    struct Charge {
        fileprivate var bits: UInt32 = 0
        var bytes: Int { Int(bits & 0x1FF_FFFF) }
        var operation: RequestMetrics.Operation {
            RequestMetrics.Operation(rawValue: UInt8(truncatingIfNeeded: bits >> 25 & 0x3F)) ?? .get
        }
        var isLargeWrite: Bool { bits & RequestBytes.largeWrite != 0 }
        /// Whether it is a small GET, which costs nothing more.
        var isGet: Bool { bits >> 25 == 0 }
    }

    /// The charges by stream, from 1 on; 0 where nothing is counted.
    private var charges: [UInt32] = []
    /// Bytes of all requests.
    private(set) var sum = 0

    fileprivate static let largeWrite: UInt32 = 1 << 31

    /// What a request counts for: its body, and what the node keeps beside it.
    static func charge(_ opcode: Opcode, bodyBytes: Int) -> Int {
        if opcode == .get { return bodyBytes + Limits.getOverheadBytes }
        return bodyBytes + Limits.requestOverheadBytes + (opcode == .watch ? WatchState.briefBytes : 0)
    }

    /// Counts a request. `stream` has none that is counted.
    mutating func add(_ bytes: Int, _ operation: RequestMetrics.Operation, isLargeWrite: Bool, on stream: UInt32) {
        let index = Int(stream) - 1
        if index >= charges.count { charges += repeatElement(0, count: max(64, index.nextPowerOfTwo) - charges.count) }
        charges[index] = UInt32(bytes) | UInt32(operation.rawValue) << 25 | (isLargeWrite ? Self.largeWrite : 0)
        sum += bytes
    }

    /// Stops counting a request that is answered.
    mutating func remove(_ stream: UInt32) -> Charge {
        let index = Int(stream) - 1
        guard index < charges.count else { return Charge() }
        let charge = Charge(bits: charges[index])
        charges[index] = 0
        sum -= charge.bytes
        return charge
    }

    /// What is asked on the stream.
    func operation(of stream: UInt32) -> RequestMetrics.Operation {
        let index = Int(stream) - 1
        return (index < charges.count ? Charge(bits: charges[index]) : Charge()).operation
    }

    /// The number of large writes in flight.
    var largeWrites: Int { charges.count { $0 & Self.largeWrite != 0 } }
}

extension Int {
    /// The smallest power of two above this number.
    fileprivate var nextPowerOfTwo: Int { 1 << (Int.bitWidth - leadingZeroBitCount) }
}
