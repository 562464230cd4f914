import Core

/// What the marks of the disclosure logs 0 and 1 leave in the state.
struct ModelUsage: Equatable {
    /// Of each log's last mark.
    var places = [DisclosureMark.Place.zero, .zero]
    var requests: UInt64 = 0
    /// Records that count against an agreement's limit.
    var charged: UInt64 = 0

    /// A mark counts only if it continues its log's last one.
    mutating func take(_ mark: DisclosureMark) {
        guard mark.previous == places[Int(mark.log)], mark.place > mark.previous else { return }
        places[Int(mark.log)] = mark.place
        for sum in mark.usage { requests += sum.counts.requests }
        for sum in mark.agreements { charged += sum.records }
    }
}
