import Core

/// What the marks of the disclosure logs 0 and 1 leave in the state.
struct ModelUsage: Equatable {
    /// The position of each log's last mark.
    var positions = [DisclosureMark.Position.zero, .zero]
    var requests: UInt64 = 0
    /// Records that count against an agreement's limit, by its code.
    var charged: [String: UInt64] = [:]

    /// A mark counts only if it continues its log's last one.
    mutating func take(_ mark: DisclosureMark) {
        guard mark.previous == positions[Int(mark.log)], mark.position > mark.previous else { return }
        positions[Int(mark.log)] = mark.position
        for sum in mark.usage { requests += sum.counts.requests }
        for sum in mark.agreements { charged[sum.agreement, default: 0] += sum.records }
    }
}
