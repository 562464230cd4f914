import Catalogue
import Core
import Records

/// A record behind the gate: what leaves the store. Shows what the plan shows in this record and no more.
package struct MaskedRecord: ~Escapable {
    let record: RecordView
    // Borrowed, as the record is: it is not counted for each.
    unowned(unsafe) let plan: AccessPlan
    /// The fields that this record shows.
    package let mask: FieldMask
    let key: RawSpan
    private let action: Actions

    /// Nil if the plan hides the record: hidden and absent are the same to the caller.
    @_lifetime(copy record, copy key, borrow plan)
    package init?(_ record: RecordView, key: RawSpan, through plan: borrowing AccessPlan, for action: Actions) {
        guard let mask = plan.mask(of: record, for: action) else { return nil }
        self.record = record
        self.plan = copy plan
        self.mask = mask
        self.key = key
        self.action = action
    }

    private var hidesNothing: Bool { plan.hidesNothing }

    /// The client's filter, on what is shown: a withheld field is UNKNOWN.
    package func fulfils(_ filter: Condition) -> Bool {
        var foldedBytes: Int = 0
        return fulfils(filter, foldedBytes: &foldedBytes)
    }

    /// The same, and adds the bytes in which it has looked for words.
    package func fulfils(_ filter: Condition, foldedBytes: inout Int) -> Bool {
        filter.evaluate(record, key: key, shown: mask, foldedBytes: &foldedBytes) == .true
    }

    /// Appends the record's bytes as the principal may see them, behind so many zeros for what the caller sets before them. `requested`: the fields asked for, nil for all.
    package func write(into out: inout [UInt8], leaving room: Int = 0, requested: FieldMask?) {
        // A field that may be written and not read is withheld: read as null, it would be written back so.
        record.writeMasked(
            into: &out, leaving: room, key: key, visible: plan.known, mask: mask.intersection(plan.visible),
            requested: requested, hidesNothing: hidesNothing,
            version: plan.hasVersions ? version(requested) : 0)
    }

    /// 0 for none. A version tells of all values, so only a read that is logged with all of them gets one.
    @inline(never)
    private func version(_ requested: FieldMask?) -> UInt64 {
        guard action == .get, plan.existing.isSubset(of: requested ?? .all) else { return 0 }
        return plan.version(of: record, key: key) ?? 0
    }
}
