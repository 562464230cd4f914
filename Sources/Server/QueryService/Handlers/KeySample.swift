import Access
import Core
import Gate
import Records
import Store

/// The first keys that a scan would show to a principal. They are found in steps, since a sample of one step would tell
/// how many hidden records precede them.
struct KeySample {
    private static let keysMax: Int = 1_000
    /// After this time a sample ends with the keys that it has.
    private static let millisecondsMax: Double = 3_000

    private(set) var keys: [[UInt8]] = []
    /// Whether there are no more keys.
    private(set) var isWhole: Bool = false
    private let began: MonotonicTime = .now()
    private var position: ReadView.Start = .at([])
    private var progress: SearchProgress = SearchProgress()

    /// Returns whether the sample has ended.
    mutating func step(by plan: AccessPlan, on loop: LoopContext, _ view: borrowing ReadView) throws(ReadRefusal)
        -> Bool
    {
        guard plan.actions.contains(.scan), let query = try? Query(.scan, filter: "", through: plan) else {
            return true
        }
        let most = loop.beginStep(resuming: progress.rest)
        defer { progress.rest = loop.endStep() }
        var found = keys
        do throws(StoreError) {
            var search = try view.search(query, through: plan)
            if progress.isRaceLost { search.raceEntries = 0 }
            let end = try view.find(&search, from: position, keys: ([], nil, []), examinedMax: most) { key, _ in
                found.append(key.withUnsafeBytes { Array($0) })
                return found.count < Self.keysMax
            }
            (keys, isWhole) = (found, end.isComplete)
            if search.effort.isRaceLost { progress.isRaceLost = true }
            if let last = end.lastKey { position = .after(last) }
        } catch { throw .store(error) }
        return isWhole || keys.count >= Self.keysMax
            || MonotonicTime.now().milliseconds(since: began) > Self.millisecondsMax
    }
}
