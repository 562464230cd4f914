import Catalogue
import Core
import Records

/// Whether a read needs the agreements that have a daily limit, or that require a case number.
extension AccessPlan {
    /// Whether the grants without a limit allow the action.
    package func allowsWithoutLimit(_ action: Actions) -> Bool {
        grants.contains { $0.recordsADay == nil && $0.actions.contains(action) }
    }

    /// Whether the grants without a limit give the same answer about these fields, whatever the records are.
    ///
    /// - Parameter andKeys: a record counts even if it shows none of the fields.
    package func answersWithoutLimit(_ action: Actions, about fields: FieldMask, andKeys: Bool) -> Bool {
        replaces(limitedGrants(for: action), action, fields, andKeys: andKeys) { $0.recordsADay == nil }
    }

    /// The same for any choice among the grants.
    package func answers(_ action: Actions, about fields: FieldMask, andKeys: Bool, by isChosen: (Grant) -> Bool)
        -> Bool
    {
        replaces(limitedGrants(for: action), action, fields, andKeys: andKeys, by: isChosen)
    }

    /// The end of the pause without which a read of these fields would not have met its daily limit: a paused agreement
    /// with a higher limit or none shows the same. It looks at no record, or the refusal would tell of that.
    package func endOfPause(atLimitOf action: Actions, asked: FieldMask) -> LogTime? {
        guard let personal, pausing.lifted != nil else { return nil }
        let limited: [Grant] = limitedGrants(for: action)
        let highest: UInt32 = limited.compactMap(\.recordsADay).max() ?? 0
        return endOfPause { later in
            later.replaces(limited, action, asked.intersection(personal.fields), andKeys: personal.hasKeys) { grant in
                grant.recordsADay.map { $0 > highest } ?? true
            }
        }
    }

    /// Whether only grants that require a case number show some personal data among these fields. It looks at no record.
    package func requiresCase(_ action: Actions, asked: FieldMask) -> Bool {
        guard let personal, personal.mayRequireCase else { return false }
        let strict = grants.filter { $0.isCaseRequired && $0.actions.contains(action) }
        return !replaces(strict, action, asked.intersection(personal.fields), andKeys: personal.hasKeys) {
            !$0.isCaseRequired
        }
    }

    private func limitedGrants(for action: Actions) -> [Grant] {
        grants.filter { $0.recordsADay != nil && $0.actions.contains(action) }
    }

    /// Whether the chosen grants show, in every record, what the others show of the fields.
    private func replaces(
        _ others: [Grant], _ action: Actions, _ fields: FieldMask, andKeys: Bool, by isChosen: (Grant) -> Bool
    ) -> Bool {
        others.allSatisfy { other in
            let needed: FieldMask = other.fields.intersection(fields)
            let covering: [Int] = grants.indices.filter {
                let grant: Grant = grants[$0]
                return isChosen(grant) && grant.actions.contains(action)
                    && (grant.condition == nil || grant.condition == other.condition)
            }
            return needed.isEmpty && !andKeys || shows(needed, by: covering)
        }
    }
}

extension MaskedRecord {
    /// Whether the grants without a limit show the record, and each of these fields that it shows, personal or not.
    package func isShownWithoutLimit(_ asked: FieldMask, for action: Actions) -> Bool {
        var shown: FieldMask?
        for index in plan.grants.indices where plan.grants[index].recordsADay == nil {
            guard plan.grants[index].actions.contains(action), plan.holds(plan.grants[index], for: record) else {
                continue
            }
            shown = plan.grants[index].fields.union(shown ?? FieldMask())
        }
        guard let shown else { return false }
        return mask.intersection(asked).isSubset(of: shown)
    }
}
