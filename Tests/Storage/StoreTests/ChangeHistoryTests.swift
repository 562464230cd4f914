import Access
import Catalogue
import Core
import Records
import TestSeed
import Testing

@testable import Store

/// Random writes and changes of rights, followed by the consumer `b/sys`.
@Suite struct ChangeHistoryTests {
    private static let seeds = [1, 2, TestSeed.value % 1_000_000]

    private static func operation(_ key: String, in world: Fixture, _ random: inout SeededRandom) throws
        -> WriteOperation
    {
        let kind = [WriteOperation.Kind.put, .update, .update, .delete].randomElement(using: &random)!
        let values: [Value] = [.null, .string(""), .string("219"), .string("219"), .string("220")]
        let numbers = (1...UInt16(5)).filter { _ in kind != .delete && Bool.random(using: &random) }
        return try world.put("firms", key, numbers.map { ($0, values.randomElement(using: &random)!) }, kind: kind)
    }

    private static func changeRights(in world: Fixture, _ random: inout SeededRandom) throws {
        let code = ["g", "h"].randomElement(using: &random)!
        let conditions: [Document] = [
            .null, "district = $principal.district", "owner IS NULL", "NOT (note = '219') OR capital < '220'",
        ]
        switch random.next() % 6 {
        case 0: _ = try world.change(.agreement, ["code": .string(code)], verb: .suspend)
        case 1, 2: _ = try world.change(.agreement, ["code": .string(code)], verb: .approve)
        case 3:
            let until = TimestampText.write(world.end.time.milliseconds + 10 * 86_400_000)
            _ = try world.change(
                .agreement, ["code": .string(code), "until": Bool.random(using: &random) ? .null : .string(until)])
        default:
            // Never all fields: then records would show their modification index.
            let fields: Document = [["name"], ["name", "capital"], ["owner", "district"]].randomElement(using: &random)!
            try world.edit(
                .agreement, Fixture.agreement(code, where: conditions.randomElement(using: &random)!, fields))
        }
    }

    /// Exactly those keys are told of which a scan after each entry has shown a difference.
    @Test(arguments: seeds) func aCopyKeptByChangesEqualsAScan(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let world = try Fixture.withChanges()
        let numbers: [UInt16]? = seed % 2 == 0 ? [1, 3] : nil
        let fields = numbers.map { FieldMask($0.map { FieldID($0) }) }
        var (cursor, rights, copy) = (world.end, UInt64(0), [String: [UInt8]]())
        var (seen, differing, continued) = (copy, [String](), 0)
        for _ in 0..<400 {
            if random.next() % 10 == 0 { try Self.changeRights(in: world, &random) }
            let keys = (0..<8).map { "\($0)" }.filter { _ in random.next() % 4 == 0 }
            _ = try world.write(
                keys.map { try Self.operation($0, in: world, &random) },
                time: world.end.time.milliseconds + Int64(random.next() % 86_400_000))
            let now = try world.scanned(fields: fields)
            differing += keys.filter { seen[$0] != now[$0] }
            seen = now
            guard random.next() % 4 == 0 else { continue }
            let current = try world.following { _, plan throws(StoreError) in plan.rights }
            if try current == rights && world.canContinue(after: cursor) {
                let told = try world.told(after: cursor, fields: numbers, examinedMax: 1 + Int(random.next() % 3))
                for key in told { copy[key] = now[key] }
                #expect(copy == now)
                // A grant that came and went in between has shown more for a while.
                if world.store.applied.policyIndex <= cursor.index, !Self.hasTerms(try world.catalogue, after: cursor) {
                    #expect(told == differing)
                }
                continued += 1
            }
            (cursor, rights, copy, differing) = (world.end, current, now, [])
        }
        #expect(continued > 30)
        let other = try Fixture()
        _ = try other.store.apply(world.log)
        #expect(try other.store.digest() == world.store.digest(), "one transaction makes the same")
        #expect(try world.rescanned() != nil)
    }

    private static func hasTerms(_ catalogue: Catalogue, after cursor: ChangeCursor) -> Bool {
        catalogue.agreements.contains { $0.until ?? .zero > cursor.time }
    }

    @Test(arguments: seeds) func twinWorldsThatDifferInHiddenRecordsAndFieldsTellTheSame(seed: UInt64) throws {
        var hidden = SeededRandom(seed: seed + 1)
        var told: [[String]] = []
        for isBusy in [false, true] {
            var random = SeededRandom(seed: seed)
            let world = try Fixture.withChanges(), start = world.end
            for step in 0..<100 {
                let (key, name, isSeen) = ("\(random.next() % 5)", "\(random.next() % 2)", random.next() % 3 > 0)
                let secret = "\(hidden.next() % 3)"
                if isSeen {
                    try world.send(world.firm(key, name, "219", secret))
                } else {
                    try world.send(isBusy ? world.firm(key, secret, secret) : world.removal(key))
                }
                guard isBusy else { continue }
                try world.send(secret == "0" ? world.removal("x") : world.firm("x", secret, secret))
                _ = try world.write([world.put("firms", key, [(3, .string("\(step)"))], kind: .update)])
                if step == 30 {
                    try world.edit(.agreement, Fixture.agreement("o", where: "owner = '1'", "*", of: "ops"))
                }
                if step == 60 { try world.editFields(removed: ["note"]) { $0.append(Fixture.field("phone")) } }
            }
            #expect(try world.canContinue(after: start))
            told.append(try world.told(after: start))
        }
        #expect(told[0] == told[1] && told[0].count > 20)
    }
}
