import Core

/// A value for some streams of one connection, found without hashing. A pure value.
///
/// A client may use high streams for few requests, so a stream without a value takes only two bytes.
@usableFromInline package struct StreamTable<Value> {
    /// By stream, the offset of its entry, or -1.
    @usableFromInline var offsets: [Int16] = []
    /// The streams that have a value, in no order.
    @usableFromInline package internal(set) var entries: [(stream: UInt32, value: Value)] = []

    /// Creates an empty table, which has no memory yet.
    @inlinable package init() {}

    /// Whether no stream has a value.
    @inlinable package var isEmpty: Bool { entries.isEmpty }

    /// The value of a stream. Only one that the connection has accepted may be given a value.
    @inlinable package subscript(stream: UInt32) -> Value? {
        get { offset(of: stream).map { entries[$0].value } }
        set { if let newValue { set(newValue, on: stream) } else { remove(stream) } }
    }

    /// Changes the stream's value, if it has one.
    @inlinable package mutating func update(_ stream: UInt32, _ change: (inout Value) -> Void) {
        if let offset = offset(of: stream) { change(&entries[offset].value) }
    }

    /// Removes the stream's value, and returns it. The last entry takes its place.
    @inlinable @discardableResult package mutating func remove(_ stream: UInt32) -> Value? {
        guard let offset = offset(of: stream) else { return nil }
        let last: Int = entries.count - 1
        offsets[Int(entries[last].stream)] = Int16(offset)
        offsets[Int(stream)] = -1
        entries.swapAt(offset, last)
        return entries.removeLast().value
    }

    @inlinable mutating func set(_ value: Value, on stream: UInt32) {
        if let offset = offset(of: stream) { return entries[offset].value = value }
        if Int(stream) >= offsets.count { grow(through: stream) }
        offsets[Int(stream)] = Int16(entries.count)
        entries.append((stream, value))
    }

    @usableFromInline mutating func grow(through stream: UInt32) {
        invariant(stream <= Limits.requestsInFlight, "no request has the stream \(stream)")
        offsets += repeatElement(-1, count: Int(stream) + 16 - offsets.count)
    }

    @inlinable func offset(of stream: UInt32) -> Int? {
        Int(stream) < offsets.count && offsets[Int(stream)] >= 0 ? Int(offsets[Int(stream)]) : nil
    }
}
