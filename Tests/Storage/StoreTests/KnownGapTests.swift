import Core
import Testing

@testable import Store

/// The periods for which the logs may be incomplete, as the state keeps them.
@Suite struct KnownGapTests {
    private let gap = KnownGap(id: 9, .logShortened, node: "q1", from: Fixture.today.start, until: Fixture.today.start)

    @Test func aGapIsStoredOnceAndKeepsItsFirstRecord() throws {
        let world = try Fixture.world(at: .four)
        var (first, second): (KnownGap, KnownGap) = (gap, gap)
        first.record = .init(time: 1, principal: "a", reason: "đĩa hỏng")
        second.record = .init(time: 2, principal: "b", reason: "other")
        for gaps in [[gap, gap], [first], [second, gap]] { try world.apply(.gaps(gaps)) }
        #expect(try world.store.withReadView { view throws(StoreError) in try view.gaps(with: [gap]) } == [first])
        #expect(try world.rescanned() != nil)
    }

    @Test func level3DoesNotKnowTheCommand() throws {
        let world = try Fixture.world(at: .three)
        #expect(throws: StoreError.self) { try world.apply(.gaps([gap])) }
    }

    @Test func aGapConcernsOnlyItsDays() {
        let days: [LocalDay] = [-1, 0, 1].map { LocalDay(rawValue: Fixture.today.rawValue + $0) }
        #expect(days.map { gap.hidesReads(on: $0...$0) } == [false, true, false])
        #expect(days.map { gap.hidesCounts(in: $0.start..<$0.start + 86_400_000) } == [false, true, false])
    }
}
