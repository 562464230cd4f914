/// Whether keys come in the order of their bytes, as those of an export do.
struct KeyOrder {
    private(set) var count: Int = 0
    private(set) var ascends: Bool = true
    private var last: [UInt8] = []

    mutating func add(_ key: [UInt8]) {
        count += 1
        ascends = ascends && last.lexicographicallyPrecedes(key)
        last = key
    }
}
