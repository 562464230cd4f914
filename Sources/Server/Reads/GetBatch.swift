import Access
import Core
import Records
import Wire

/// GETs and prepared lookups of one connection that came with one read of its socket and allow the same age: they wait together, for the same barrier. One object for all of
/// them, so that a GET costs no allocation of its own.
@usableFromInline package final class GetBatch {
    /// A GET, or what a lookup has in common with one.
    @usableFromInline package struct Get {
        @usableFromInline package let stream: UInt32
        @usableFromInline package let caller: Caller
        @usableFromInline package let dataset: DatasetID
        /// Where its key lies in `keys`.
        @usableFromInline let from: Int32, to: Int32
        /// Its offset in `lookups`; -1 for a GET.
        @usableFromInline var lookup: Int32 = -1
        /// The fields that are asked for; nil for all.
        @usableFromInline package let fields: FieldMask?

        @inlinable init(stream: UInt32, caller: Caller, dataset: DatasetID, from: Int32, to: Int32, fields: FieldMask?) {
            (self.stream, self.caller, self.dataset) = (stream, caller, dataset)
            (self.from, self.to, self.fields) = (from, to, fields)
        }

        @inlinable package var key: Range<Int> { Int(from)..<Int(to) }
        @inlinable package var isLookup: Bool { lookup >= 0 }
    }

    /// The rest of a SCAN whose filter has the shape of a prepared lookup.
    @usableFromInline package struct Lookup {
        /// By the caller's plan when the request came.
        package let bound: BoundLookup
        package let filter: String
        package let limit: UInt32, batchRecords: UInt16, credit: UInt16
        package let isDownload: Bool

        package init(_ bound: BoundLookup, of message: borrowing Scan, isDownload: Bool) {
            (self.bound, filter, self.isDownload) = (bound, message.selection.filter, isDownload)
            (limit, batchRecords, credit) = (message.limit, message.batchRecords, message.credit)
        }
    }

    /// Those that come together, as long as more may come: a value in place, since an object would be counted for each of them.
    @usableFromInline package struct Gathered {
        @usableFromInline package internal(set) var consistency = Consistency.linearizable
        @usableFromInline var gets: [Get] = []
        /// The keys, one behind the other.
        @usableFromInline var keys: [UInt8] = []
        @usableFromInline var lookups: [Lookup] = []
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

        /// Appends a lookup.
        package mutating func append(
            stream: UInt32, caller: Caller, dataset: DatasetID, fields: FieldMask?, lookup: consuming Lookup, _ consistency: Consistency
        ) {
            append(stream: stream, caller: caller, dataset: dataset, fields: fields, key: RawSpan(), consistency)
            gets[gets.count - 1].lookup = Int32(lookups.count)
            if lookups.isEmpty { lookups.reserveCapacity(getsExpected) }
            lookups.append(lookup)
        }

        /// Appends a request of a batch.
        package mutating func append(_ get: Get, of batch: GetBatch) {
            let (stream, caller, keys) = (get.stream, get.caller, batch.keys)
            if get.isLookup {
                append(stream: stream, caller: caller, dataset: get.dataset, fields: get.fields, lookup: batch.lookup(get), batch.consistency)
            } else {
                append(stream: stream, caller: caller, dataset: get.dataset, fields: get.fields, key: keys.span.bytes.extracting(get.key), batch.consistency)
            }
        }
    }

    package let consistency: Consistency
    @usableFromInline let gets: [Get]
    /// The keys, one behind the other.
    package let keys: [UInt8]
    @usableFromInline let lookups: [Lookup]
    // No method calls anything that could come back here while it reads or writes it, so that is not checked for each GET.
    @exclusivity(unchecked) @usableFromInline var next = 0

    package init(_ gathered: consuming Gathered) {
        consistency = gathered.consistency
        gets = gathered.gets
        keys = gathered.keys
        lookups = gathered.lookups
    }

    /// The rest of a request that `isLookup`.
    @inlinable package func lookup(_ get: Get) -> Lookup { lookups[Int(get.lookup)] }

    /// The lookups that are not taken yet.
    package var lookupCount: Int { gets[next...].count(where: \.isLookup) }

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
        one.append(get, of: self)
        return GetBatch(one)
    }
}
