import Core
import Records
import Wire

/// GETs of one connection that came with one read of its socket and allow the same age: they wait together, for the same barrier. One object for all of
/// them, so that a GET costs no allocation of its own.
@usableFromInline package final class GetBatch {
    @usableFromInline package struct Get {
        @usableFromInline package let stream: UInt32
        @usableFromInline package let caller: Caller
        @usableFromInline package let dataset: DatasetID
        /// Where its key lies in `keys`.
        @usableFromInline let from: Int32, to: Int32
        /// The fields that are asked for; nil for all.
        @usableFromInline package let fields: FieldMask?

        @inlinable init(stream: UInt32, caller: Caller, dataset: DatasetID, from: Int32, to: Int32, fields: FieldMask?) {
            (self.stream, self.caller, self.dataset) = (stream, caller, dataset)
            (self.from, self.to, self.fields) = (from, to, fields)
        }

        @inlinable package var key: Range<Int> { Int(from)..<Int(to) }
    }

    /// Those that come together, as long as more may come: a value in place, since an object would be counted for each of them.
    @usableFromInline package struct Gathered {
        @usableFromInline package internal(set) var consistency = Consistency.linearizable
        @usableFromInline var gets: [Get] = []
        /// The keys, one behind the other.
        @usableFromInline var keys: [UInt8] = []
        /// Room that is made when the first comes, and not in steps: what the ones before took.
        @usableFromInline var getsExpected = 0, keyBytesExpected = 0

        @inlinable package init() {}

        /// An empty one for those that come next, which are mostly as many as these.
        @inlinable package var following: Gathered {
            var next = Gathered()
            (next.getsExpected, next.keyBytesExpected) = (gets.count, keys.count)
            return next
        }

        @inlinable package var isEmpty: Bool { gets.isEmpty }
        @inlinable package var count: Int { gets.count }

        /// Whether one of this age may come to them.
        @inlinable package func takes(_ consistency: Consistency) -> Bool { gets.isEmpty || consistency == self.consistency }

        @inlinable package mutating func append(
            stream: UInt32, caller: Caller, dataset: DatasetID, fields: FieldMask?, key: RawSpan, _ consistency: Consistency
        ) {
            if gets.isEmpty {
                self.consistency = consistency
                gets.reserveCapacity(getsExpected)
                keys.reserveCapacity(keyBytesExpected)
            }
            let from = keys.count
            key.withUnsafeBytes { keys.append(contentsOf: $0) }
            gets.append(Get(stream: stream, caller: caller, dataset: dataset, from: Int32(from), to: Int32(keys.count), fields: fields))
        }

        /// One of a batch.
        package mutating func append(_ get: Get, _ key: RawSpan, _ consistency: Consistency) {
            append(stream: get.stream, caller: get.caller, dataset: get.dataset, fields: get.fields, key: key, consistency)
        }
    }

    package let consistency: Consistency
    @usableFromInline let gets: [Get]
    /// The keys, one behind the other.
    package let keys: [UInt8]
    // No method calls anything that could come back here while it reads or writes it, so that is not checked for each GET.
    @exclusivity(unchecked) @usableFromInline var next = 0

    package init(_ gathered: consuming Gathered) {
        consistency = gathered.consistency
        gets = gathered.gets
        keys = gathered.keys
    }

    /// Those that are not taken yet.
    @inlinable package var count: Int { gets.count - next }

    /// The next one, in the order in which they came.
    @inlinable package func takeNext() -> Get? {
        guard next < gets.count else { return nil }
        next += 1
        return gets[next - 1]
    }

    /// The next ones, at most so many, which stay.
    @inlinable package func upcoming(_ most: Int) -> ArraySlice<Get> { gets[next..<min(gets.count, next + most)] }

    /// The one that was taken last.
    @inlinable package var lastTaken: Get? { next > 0 ? gets[next - 1] : nil }

    /// The one that was taken last, as a batch of its own.
    package func last() -> GetBatch {
        var one = Gathered()
        guard let get = lastTaken else { return GetBatch(one) }
        let keys = keys
        one.append(get, keys.span.bytes.extracting(get.key), consistency)
        return GetBatch(one)
    }
}
