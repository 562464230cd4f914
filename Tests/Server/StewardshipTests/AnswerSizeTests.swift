import AdminWire
import Core
import Testing
import Wire

@testable import Stewardship

/// Duties and sums of reads come in one frame.
@Suite struct AnswerSizeTests {
    /// The rows that docs/reference/sharing.md gives with the longest codes and names, and a number that is too large.
    @Test func theManualsNumbersOfRowsFit() {
        let long = String(repeating: "x", count: Limits.nameBytes)
        var (duty, sum) = (Duty(), UsageSum())
        (duty.agency, duty.agencyName, duty.dataset, duty.datasetName) = (long, long, long, long)
        (duty.kind, duty.day) = (.decision, "2026-11-30")
        (duty.contact, duty.agreement, duty.consumer) = (long, long, "\(long)/\(long)")
        (sum.owner, sum.dataset, sum.principal) = (long, long, "administrator/\(long)/\(long)")
        let duties = [4_500, 5_000].map { WireError.excess(of: Array(repeating: duty, count: $0), bytesMax: 8 << 20) }
        let sums = [8_500, 9_000].map { WireError.excess(of: Array(repeating: sum, count: $0), bytesMax: 8 << 20) }
        #expect(duties.map { $0?.code } == [nil, .tooLarge] && sums.map { $0?.code } == [nil, .tooLarge])
    }

    @Test(arguments: [(StewardMethod.due, "2 duties", "one agency"), (.usage, "2 sums", "one month")])
    func aListThatExceedsTheFrameSaysWhatToDo(_ method: StewardMethod, _ rows: String, _ advice: String) throws {
        let world = try StatisticsWorld()
        try world.rules(["review": "1 year"])
        for code in ["d", "e"] {
            try world.dataset(code)
            try world.read(code, by: "b", 1)
        }
        _ = try world.ask(method, ["month": "2026"], bytesMax: 2_000)
        let error = #expect(throws: StewardError.self) { try world.ask(method, ["month": "2026"], bytesMax: 1_200) }
        guard case .refused(let refusal)? = error else { throw try #require(error) }
        #expect(refusal.code == .tooLarge && refusal.detail.hasPrefix(rows) && refusal.detail.contains(advice))
    }
}
