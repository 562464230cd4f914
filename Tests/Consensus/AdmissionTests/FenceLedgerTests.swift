import Core
import Testing

@testable import Admission

@Suite struct FenceLedgerTests {
    private let old = ClusterID(high: 1, low: 1)
    private let new = ClusterID(high: 2, low: 2)
    private let third = ClusterID(high: 3, low: 3)

    private func ledger(_ fences: [Fence]) -> FenceLedger {
        var ledger = FenceLedger()
        for fence in fences { ledger.add(fence) }
        return ledger
    }

    @Test func aLiftedFenceStaysLiftedInAnyOrderUntilANewOneIsMade() {
        let fence = Fence(on: old, by: new, time: .max - 1)
        let lifted = Fence(on: old, by: new, time: .max - 1, isLifted: true)
        #expect(ledger([fence]).inForce(on: old) == [fence])
        #expect(ledger([fence]).inForce(on: new) == [])
        #expect(ledger([fence, lifted, fence]).inForce(on: old) == [])
        #expect(ledger([lifted, fence]).inForce(on: old) == [])
        let again = Fence(on: old, by: new, time: .max)
        #expect(ledger([fence, again, lifted]).inForce(on: old) == [again])
    }

    @Test func liftingOneSuccessorsFenceLeavesAnothers() {
        let other = Fence(on: old, by: third, time: 1)
        #expect(ledger([other, Fence(on: old, by: new, time: 2, isLifted: true)]).inForce(on: old) == [other])
    }

    @Test func aStrangerShowsOnlyGenuineFencesOnTheOwnCluster() {
        var ledger = FenceLedger()
        ledger.take(shown: Fence(on: third, by: new, time: 1), own: old) { _ in true }
        ledger.take(shown: Fence(on: old, by: old, time: 1), own: old) { _ in true }
        ledger.take(shown: Fence(on: old, by: new, time: 1), own: old) { _ in false }
        #expect(ledger.isEmpty)
        ledger.take(shown: Fence(on: old, by: new, time: 1), own: old) { _ in true }
        #expect(ledger.inForce(on: old).count == 1)
    }

    @Test func aMembersWordNeitherStopsNorFreesANode() {
        let fence = Fence(on: old, by: new, time: 1)
        var own = FenceLedger()
        own.take(told: ledger([fence]), own: old) { _ in false }
        #expect(own.isEmpty)
        own.add(fence)
        own.take(told: ledger([Fence(on: old, by: new, time: 1, isLifted: true)]), own: old) { _ in false }
        #expect(own.inForce(on: old) == [fence])
    }

    @Test func aNewMemberOfTheSuccessorLearnsEverythingWithoutACatalogue() throws {
        var fence = Fence(on: old, by: new, time: -7)
        fence.certificates = [1, 2]
        fence.signature = [3]
        var founder = ledger([fence])
        founder.add(FenceLedger.Predecessor(old, addresses: ["n1:7402", "q1:7402"], peers: ["n1:7401", "q1:7401"]))
        let bytes = founder.encoded()
        var member = FenceLedger()
        member.take(told: try FenceLedger(decoding: bytes), own: new) { _ in false }
        #expect(member == founder)
        for count in bytes.indices {
            #expect(throws: DecodingError.self) { try FenceLedger(decoding: Array(bytes[..<count])) }
        }
    }

    @Test func aPredecessorIsCalledOnlyWithAFenceInForce() {
        var own = ledger([Fence(on: third, by: new, time: 1)])
        own.add(FenceLedger.Predecessor(old, addresses: [], peers: ["n1:7401", "n4:7401"]))
        #expect(own.calls(sparing: []) { _ in false } == [])
        let fence = Fence(on: old, by: new, time: 1)
        own.add(fence)
        let call = FenceLedger.Call(fence: fence.encoded(), peer: Endpoint(host: "n1", port: 7_401))
        #expect(own.calls(sparing: ["n4:7401"]) { _ in false } == [call])
        #expect(own.calls(sparing: []) { _ in true } == [])
        own.add(Fence(on: old, by: new, time: 1, isLifted: true))
        #expect(own.calls(sparing: []) { _ in false } == [])
    }

    @Test func theLimitsHold() throws {
        var full = ledger((0...UInt64(64)).map { Fence(on: old, by: ClusterID(high: 9, low: $0), time: 1) })
        #expect(full.fences.count == FenceLedger.countMax)
        full.add(Fence(on: old, by: ClusterID(high: 9, low: 0), time: 1, isLifted: true))
        #expect(full.inForce(on: old).count == FenceLedger.countMax - 1)

        var fence = Fence(on: old, by: new, time: 1)
        fence.certificates = [UInt8](repeating: 0, count: Fence.bytesMax - fence.encoded().count)
        #expect(fence.fits)
        #expect(try Fence(decoding: fence.encoded()) == fence)
        fence.signature = [0]
        #expect(!fence.fits)
        let long = fence.encoded()
        #expect(throws: DecodingError.self) { try Fence(decoding: long) }
    }

    @Test func aCallerCountsUntilItIsFencedOrSilent() {
        let start = MonotonicTime(nanoseconds: 1)
        var callers = ForeignCallers()
        for name in ["q1", "n1", "q1"] { callers.note(name, of: old, isFenced: false, at: start) }
        #expect(callers.all(at: start).map(\.name) == ["n1", "q1"])
        callers.note("n1", of: old, isFenced: true, at: start)
        #expect(callers.all(at: start).map(\.name) == ["q1"])
        #expect(callers.all(at: start.adding(milliseconds: ForeignCallers.milliseconds)) == [])
        for number in 0..<100 { callers.note("n\(number)", of: old, isFenced: false, at: start) }
        #expect(callers.all(at: start).count == Limits.members)
    }
}
