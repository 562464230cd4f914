import Core
import TestSeed
import Testing

@testable import Replay

/// The one function that makes gaps, against a reckoning entry by entry.
@Suite struct EvidenceTests {
    private static let cluster: ClusterID = ClusterID(high: 1, low: 2)

    @Test(arguments: 0..<4) func aGapIsWhatExistsAndIsNeitherSettledNorRead(round: Int) {
        var random = SeededRandom(seed: TestSeed.value(round: round))
        func index(_ range: ClosedRange<UInt64>) -> LogIndex { LogIndex(UInt64.random(in: range, using: &random)) }
        for _ in 0..<200 {
            var all: [Evidence] = []
            for history in [Evidence.History.files(line: 0), .files(line: 1), .absent] {
                let end = index(1...30)
                all.append(Evidence(.exists, through: end, in: history, of: Self.cluster))
                all.append(Evidence(.settled, through: index(0...12), in: history, of: Self.cluster))
                for _ in 0..<index(0...3).rawValue {
                    let first = index(1...end.rawValue)
                    let indexes = first...index(first.rawValue...end.rawValue)
                    all.append(Evidence(cluster: Self.cluster, history: history, fact: .read, indexes: indexes))
                }
            }
            all.shuffle(using: &random)
            let gaps = Evidence.gaps(in: all)
            for history in all.filter({ $0.fact == .exists }).map(\.history) {
                for entry in (1...31).map({ LogIndex($0) }) {
                    let facts = all.filter { $0.history == history && $0.indexes.contains(entry) }.map(\.fact)
                    let count = gaps.count { $0.history == history && $0.indexes.contains(entry) }
                    #expect(count == (facts == [.exists] ? 1 : 0))
                }
            }
        }
    }

    @Test func theHighestIndexDoesNotOverflow() {
        let all = [Evidence(.exists, through: LogIndex(.max), in: .absent, of: Self.cluster)]
        #expect(Evidence.gaps(in: all).map(\.indexes) == [LogIndex(0)...LogIndex(.max)])
    }
}
