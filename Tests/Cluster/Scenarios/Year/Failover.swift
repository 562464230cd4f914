/// What a failover to the standby has lost. It splits a year into two histories, and each must be linearizable.
package struct Failover: Sendable {
    /// The indexes after the standby's last entry and before the new cluster's first.
    let lost: Range<UInt64>
    /// In monotonic nanoseconds: from a moment of which the standby has everything, until the main site was down.
    let period: ClosedRange<UInt64>

    package init(lost: Range<UInt64>, period: ClosedRange<UInt64>) { (self.lost, self.period) = (lost, period) }

    /// The history of the main site. A call that it has not answered may have taken effect there.
    package func atMainSite(_ calls: [Call]) -> [Call] {
        calls.filter { $0.called <= period.upperBound }.map { call in
            var call: Call = call
            if call.returned > period.upperBound { call.outcome = .unknown }
            return call
        }
    }

    /// The history that the new cluster continues. A lost write must have no effect in it, and every other must stay.
    package func surviving(_ calls: [Call]) -> [Call] {
        calls.map { call in
            var call: Call = call
            switch call.outcome {
            case .read(_, let index), .written(let index): if lost.contains(index) { call.outcome = .refused }
            // A conflict has no index, and may be with a lost write.
            case .conflict: if period.overlaps(call.called...call.returned) { call.outcome = .refused }
            case .pending, .refused, .unknown: break
            }
            return call
        }
    }
}
