import Catalogue
import Core
import Testing
import Wire

@testable import Stewardship

@Suite struct ServicePartsTests {
    @Test func theChangingMethodsAreTheVerbsOfActs() {
        #expect(StewardMethod.allCases.filter(\.changes).map(\.rawValue) == StewardVerb.allCases.map(\.rawValue))
    }

    @Test func aPageEndsAtItsLimitWhateverTheClientTakes() {
        let text = Document.string(String(repeating: "x", count: Limits.stewardPageBytes / 4))
        let page = Page.of(["a", "b", "c", "d", "e"], bytesMax: Limits.frameBytes, code: { $0 }) { _ in text }
        #expect(page.documents.count == 3 && page.next == "c")
    }

    @Test func aPageHasOneElementAtTheLeastAndTheLastHasNoCursor() {
        let first = Page.of(["a", "b"], bytesMax: 0, code: { $0 }) { .string($0) }
        #expect(first.documents == ["a"] && first.next == "a")
        let rest = Page.sorted(["b", "a"], after: first.next) { $0 }
        let last = Page.of(rest, bytesMax: 0, code: { $0 }) { .string($0) }
        #expect(last.documents == ["b"] && last.next == nil)
    }

    @Test func aThrottledAttemptDoesNotDelayTheNextTurn() {
        var throttle = ChangeThrottle()
        let waits = [0, 400, 999, 1_000, 1_001].map { (milliseconds: UInt64) in
            throttle.take(for: AgencyID(rawValue: 1), now: MonotonicTime(nanoseconds: milliseconds * 1_000_000))
        }
        #expect(waits == [nil, 600, 1, nil, 999])
    }
}
