import Core
import Gate
import TestSeed
import Testing

/// A table of streams behaves like a dictionary.
@Suite struct StreamTableTests {
    @Test func itHasWhatADictionaryHas() {
        var random = SeededRandom(seed: TestSeed.value)
        var (table, model) = (StreamTable<Int>(), [UInt32: Int]())
        let streams: [UInt32] = [1, 2, 3, 16, 17, 18, 1_000, UInt32(Limits.requestsInFlight)]
        for number in 0..<2_000 {
            let stream = streams[Int.random(in: streams.indices, using: &random)]
            switch Int.random(in: 0..<3, using: &random) {
            case 0: (table[stream], model[stream]) = (number, number)
            case 1: #expect(table.remove(stream) == model.removeValue(forKey: stream), "seed \(TestSeed.value)")
            default:
                table.update(stream) { $0 += 1 }
                model[stream]? += 1
            }
            let found: [Int?] = streams.map { table[$0] }
            #expect(found == streams.map { model[$0] } && table.entries.count == model.count, "seed \(TestSeed.value)")
        }
        // A refused frame may name any stream.
        #expect(table.remove(.max) == nil && table[0] == nil)
    }
}
