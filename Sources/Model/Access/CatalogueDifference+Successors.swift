import Catalogue
import Core
import Records

extension CatalogueDifference {
    /// A line for the successions that come and for those that go, and one for each agreement that they concern.
    mutating func compareSuccessors(_ old: Catalogue, _ new: Catalogue, _ time: LogTime) {
        guard let after = new.dataset(code: code) else { return }
        func texts(_ dataset: Dataset?) -> [String] {
            (dataset?.successors.pairs ?? []).map { "\($0.retired)→\($0.successor)" }
        }
        let (was, now) = (texts(old.dataset(after.id)), texts(after))
        for (sign, pairs, others) in [("+", now, Set(was)), ("-", was, Set(now))] {
            let changed = pairs.filter { !others.contains($0) }
            if !changed.isEmpty { lines.append(Line("\(sign) successors", detail: changed.abridged())) }
        }
        for agreement in new.agreements(regroupedBy: after, since: old) where agreement.stands(at: time) {
            let isFollowed = agreement.actions.contains(.watch) && new.dataset(agreement.dataset)?.keepsChanges == true
            let detail =
                "successors change which records its condition selects" + (isFollowed ? "; copies begin anew" : "")
            lines.append(Line("~ agreement \(agreement.code)", .showsMore, detail: detail))
        }
    }
}
