import Core
import Testing

@testable import LMDB

/// The kept cursor gives and keeps what a dictionary does, whatever else is written in its transaction.
@Suite struct KeptCursorTests {
    /// Keys of three lengths, close together and far apart, so that leaves split, empty and merge under the cursor.
    private static func key(_ random: inout SeededRandom) -> [UInt8] {
        switch random.next() % 4 {
        case 0: return [1, UInt8(truncatingIfNeeded: random.next() % 200)]
        case 1: return [2, UInt8(truncatingIfNeeded: random.next() % 8), UInt8(truncatingIfNeeded: random.next() % 64), 0]
        case 2: return [UInt8](repeating: 3, count: 300) + [UInt8(truncatingIfNeeded: random.next() % 60)]
        default: return [4, UInt8(truncatingIfNeeded: random.next() % 4)]
        }
    }

    private static func value(_ random: inout SeededRandom) -> [UInt8] {
        // A few need pages of their own.
        let count = random.next() % 20 == 0 ? 3_000 + Int(random.next() % 6_000) : Int(random.next() % 700)
        return [UInt8](repeating: UInt8(truncatingIfNeeded: random.next()), count: count)
    }

    @Test func itIsADictionaryWhateverIsWrittenBesideIt() throws {
        for seed in UInt64(1)...30 {
            var random = SeededRandom(seed: seed)
            let folder = Folder()
            let environment = try Environment(folder: folder.path, options: .init(mapBytes: 64 << 20, databases: 4))
            let records = try environment.openDatabase("records"), other = try environment.openDatabase("other")
            var expected: [[UInt8]: [UInt8]] = [:]
            for _ in 0..<6 {
                var transaction = try environment.beginWrite()
                var now = expected
                let ascends = random.next() % 3 == 0
                var next = UInt32(random.next() % 1_000)
                for _ in 0..<300 {
                    var key = Self.key(&random)
                    if ascends {
                        next += 1
                        key = [5] + withUnsafeBytes(of: next.bigEndian) { Array($0) }
                    }
                    switch random.next() % 12 {
                    case 0..<5:
                        let value = Self.value(&random)
                        try transaction.set(records, key.span.bytes, value.span.bytes)
                        now[key] = value
                    case 5..<9:
                        var found: [UInt8]?
                        if let value = try transaction.find(records, key.span.bytes) { found = value.withUnsafeBytes { [UInt8]($0) } }
                        #expect(found == now[key], "seed \(seed), key \(key.prefix(5))")
                    case 9:
                        let value = Self.value(&random)
                        try transaction.put(records, key, value)
                        now[key] = value
                    case 10:
                        let wasThere = try transaction.delete(records, key)
                        #expect(wasThere == (now.removeValue(forKey: key) != nil), "seed \(seed)")
                    default:
                        // Another database takes the cursor away and gives it back.
                        try transaction.set(other, key.span.bytes, key.span.bytes)
                        var isThere = false
                        if let value = try transaction.find(other, key.span.bytes) { isThere = value.byteCount == key.count }
                        #expect(isThere)
                    }
                }
                if random.next() % 4 == 0 { continue }
                try transaction.commit()
                expected = now
                let reader = try environment.beginRead()
                let cursor = try reader.cursor(records)
                var found: [[UInt8]: [UInt8]] = [:]
                var more = try cursor.first()
                while more {
                    found[cursor.key.withUnsafeBytes { [UInt8]($0) }] = cursor.value.withUnsafeBytes { [UInt8]($0) }
                    more = try cursor.next()
                }
                #expect(found == expected, "seed \(seed)")
            }
        }
    }

    private static func record(_ number: UInt32) -> [UInt8] { [UInt8](repeating: 9, count: 12) + withUnsafeBytes(of: number.bigEndian) { Array($0) } }

    /// Of such records a page has room for seven. Looked up and then written behind all others they fill it, in one transaction or in many, whatever is written between them.
    @Test(arguments: [1, 256], [1, 64, 700])
    func keysInTheirOrderFillTheirPages(lookedUpTogether: Int, toATransaction: Int) throws {
        let folder = Folder()
        let environment = try Environment(folder: folder.path, options: .init(mapBytes: 64 << 20, databases: 4))
        let records = try environment.openDatabase("records"), other = try environment.openDatabase("other")
        let value = [UInt8](repeating: 7, count: 512)
        for begin in stride(from: 0, to: 1_400, by: toATransaction) {
            var transaction = try environment.beginWrite()
            let numbers = begin..<min(1_400, begin + toATransaction)
            for first in stride(from: numbers.lowerBound, to: numbers.upperBound, by: lookedUpTogether) {
                let batch = (first..<min(numbers.upperBound, first + lookedUpTogether)).map { Self.record(UInt32($0)) }
                for key in batch {
                    let isThere = try transaction.find(records, key.span.bytes) != nil
                    #expect(!isThere)
                }
                for key in batch { try transaction.set(records, key.span.bytes, value.span.bytes) }
                // An older record, and another database.
                try transaction.set(records, Self.record(0).span.bytes, value.span.bytes)
                try transaction.put(other, Self.record(1), value)
            }
            try transaction.commit()
        }
        let reader = try environment.beginRead()
        #expect(try reader.count(records) == 1_400)
        #expect(try reader.leaves(records) == 200)
    }

    /// What is known of a database's end is forgotten or corrected when another key comes there, whoever writes it; and believed wrongly it costs nothing but a leaf's room.
    @Test func anEndThatMovedIsNoEnd() throws {
        let folder = Folder()
        let environment = try Environment(folder: folder.path, options: .init(mapBytes: 64 << 20, databases: 4))
        let records = try environment.openDatabase("records"), other = try environment.openDatabase("other")
        var transaction = try environment.beginWrite()
        func miss(_ key: UInt8, _ database: Database, _ transaction: borrowing WriteTransaction) throws {
            let bytes = [key], isThere = try transaction.find(database, bytes.span.bytes) != nil
            #expect(!isThere, "\(key)")
        }
        func set(_ key: UInt8, _ database: Database, _ transaction: inout WriteTransaction) throws {
            let bytes = [key]
            try transaction.set(database, bytes.span.bytes, bytes.span.bytes)
        }
        // Another call puts a higher key.
        try miss(5, records, transaction)
        try transaction.put(records, [9], [9])
        try set(7, records, &transaction)
        // Another database takes the cursor, and its end is not this one's.
        try miss(10, records, transaction)
        try set(20, records, &transaction)
        try miss(1, other, transaction)
        try set(1, other, &transaction)
        try set(11, records, &transaction)
        try set(2, other, &transaction)
        // Looked up in one order and written in another.
        for key in [UInt8(33), 31, 32] { try miss(key, records, transaction) }
        for key in [UInt8(32), 33, 31] { try set(key, records, &transaction) }
        // The last goes, and comes again.
        try transaction.delete(records, [33])
        try miss(33, records, transaction)
        try set(33, records, &transaction)
        try set(33, records, &transaction)
        // Forged.
        transaction.kept.isAtEnd = true
        try set(8, records, &transaction)
        try transaction.commit()
        let reader = try environment.beginRead()
        func keys(_ database: Database) throws -> [UInt8] {
            let cursor = try reader.cursor(database)
            var found: [UInt8] = []
            var more = try cursor.first()
            while more {
                found += cursor.key.withUnsafeBytes { [UInt8]($0) }
                more = try cursor.next()
            }
            return found
        }
        #expect(try keys(records) == [7, 8, 9, 11, 20, 31, 32, 33])
        #expect(try keys(other) == [1, 2])
    }
}
