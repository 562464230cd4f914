import Core
import Reads
import Store
import Testing
import Wire

@testable import Gate

/// Which sealed positions go on, which begin a new copy, and which are refused.
@Suite struct PositionSealTests {
    private let key = [UInt8](repeating: 9, count: 32)
    private let salted = SaltedSeal(label: "kho position", bytes: 600)
    /// Principal 5, the dataset `d` and no prefix.
    private let bound: [UInt8] = [0, 0, 0, 5, 0, 1, 100, 0, 0]

    private func seal(cluster: UInt64 = 1, number: UInt32 = 5, name: String = "a/sys") -> PositionSeal {
        PositionSeal(
            key: key, cluster: ClusterID(high: cluster, low: cluster), principal: PrincipalID(number), name: name,
            dataset: "d", Watch(preamble: RequestPreamble(handle: 1)))
    }

    private func position(keyBytes: Int = 3) -> FeedPosition {
        var position = FeedPosition(
            rights: 7, cursor: ChangeCursor(index: LogIndex(8), part: 1, change: 2, time: LogTime(milliseconds: 3)),
            records: .after([UInt8](repeating: 65, count: keyBytes)))
        position.history = HistoryFingerprint(index: LogIndex(20), lastRow: 21, lastRowDay: 22, origin: 23)
        return position
    }

    /// `position` as release 0.4.0 lays it out.
    private func releasedText(keyBytes: Int) -> [UInt8] {
        let (request, none): ([UInt8], [UInt8]) = (bound + [0], [])
        let fields = UInt64(truncatingIfNeeded: XXH3.hash(request.span.bytes, none.span.bytes))
        var out = ByteWriter()
        for word in [1, 1, 7, fields, 8] { out.write(word) }
        out.write(raw: [0, 1, 0, 2, 0, 0, 0, 0, 0, 0, 0, 3, 2])
        out.write16([UInt8](repeating: 65, count: keyBytes))
        return out.bytes
    }

    @Test(arguments: [0, 491, 492, Limits.recordKeyBytes])
    func aPositionHoldsItsHistoryBesideAnyKeyButNotInARestoredCluster(keyBytes: Int) {
        let position = position(keyBytes: keyBytes), sealed = seal().seal(position)
        #expect(sealed.count == Limits.positionBytes)
        #expect(seal().open(sealed, rightsNow: 7) == .position(position))
        switch seal(cluster: 2).open(sealed, rightsNow: 7) {
        case let .position(garbled) where keyBytes > 491: #expect(garbled.history?.lastRow != 21)
        case let other: #expect(other == .nothing)
        }
    }

    @Test(arguments: [1, 2] as [UInt64], [3, Limits.recordKeyBytes])
    func theSameNameWithAnotherNumberBeginsAnew(cluster: UInt64, keyBytes: Int) {
        let sealed = seal().seal(position(keyBytes: keyBytes))
        #expect(seal(cluster: cluster, number: 100_000).open(sealed, rightsNow: 7) == .nothing)
    }

    @Test func anotherNameOrAFlippedBitIsRefused() {
        let sealed = seal().seal(position())
        #expect(seal(number: 6, name: "b/sys").open(sealed, rightsNow: 7) == .invalid)
        for offset in [0, 13, 21, 22, 90, 599] {
            var flipped = sealed
            flipped[offset] ^= 1
            #expect(seal(number: 4).open(flipped, rightsNow: 7) == .invalid)
        }
    }

    @Test(arguments: [3, Limits.recordKeyBytes]) func aPositionOfTheLastReleaseOpens(keyBytes: Int) {
        let sealed = salted.seal(releasedText(keyBytes: keyBytes), key: key, associated: bound)
        var expected = position(keyBytes: keyBytes)
        expected.history = nil
        #expect(seal().open(sealed, rightsNow: 7) == .position(expected))
        #expect(seal(number: 6, name: "b/sys").open(sealed, rightsNow: 7) == .invalid)
        #expect(seal(cluster: 2, number: 200).open(sealed, rightsNow: 7) == .nothing)
    }

    @Test func theLastReleaseReadsAPosition() throws {
        let text = try #require(salted.open(seal().seal(position(keyBytes: 491)), key: key, associated: bound))
        #expect(text.starts(with: releasedText(keyBytes: 491)))
    }
}
