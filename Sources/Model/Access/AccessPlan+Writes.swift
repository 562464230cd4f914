import Catalogue
import Core
import Records

/// Which writes a plan allows.
///
/// An update needs the right to the fields that it sets. Replacing or deleting a record needs it to every field.
/// Adding one needs either that, or `add` on the required fields and on those that it sets.
extension AccessPlan {
    /// To which records a principal may do a write.
    package enum WriteReach: Sendable {
        case nowhere
        /// Rights without a condition do not cover it: `allows(_:from:to:)` decides.
        case byRecord
        case everywhere
    }

    /// What a write needs rights for.
    package enum WriteKind: Sendable {
        case put
        /// A put of these fields, which the action `add` may allow if its key is free.
        case putOrAdd(FieldMask)
        case delete
        case update(FieldMask)
    }

    /// The kind of an operation that lies in these bytes.
    @inline(__always)
    package func kind(of operation: EncodedOperation, in bytes: RawSpan) -> WriteKind {
        switch operation.kind {
        case .delete: return .delete
        case .update: return .update(operation.mask(in: bytes))
        case .put:
            guard hasAdd, operation.shownDigest == nil, operation.condition == .none || operation.condition == .absent
            else { return .put }
            return .putOrAdd(fieldsSet(by: operation, in: bytes))
        }
    }

    /// A null sets nothing in a new record. It counts all the same for a field that the writer must not know of.
    @inline(never)
    private func fieldsSet(by operation: EncodedOperation, in bytes: RawSpan) -> FieldMask {
        var mask = FieldMask()
        var last: EncodedOperation.Field?
        while let field = operation.field(after: last, in: bytes) {
            if !field.isNull || !writable.contains(field.id) { mask.insert(field.id) }
            last = field
        }
        return mask
    }

    /// To which records the principal may do such a write. Only a deletion may touch a field of `needsProbe`.
    package func reach(of write: WriteKind) -> WriteReach {
        let needed = fields(of: write)
        if case .putOrAdd = write { return reachOfPutOrAdd(needing: needed) }
        if let writableFreely, needed.isSubset(of: writableFreely) { return .everywhere }
        if !needed.intersection(needsProbe).isEmpty {
            guard case .delete = write else { return .nowhere }
            if let writableEverywhere, needed.isSubset(of: writableEverywhere) { return .everywhere }
        }
        return actions.contains(.write) && needed.isSubset(of: writable) ? .byRecord : .nowhere
    }

    @inline(never)
    private func reachOfPutOrAdd(needing needed: FieldMask) -> WriteReach {
        guard !allows(.put) else { return reach(of: .put) }
        return covers(needed, for: .add, nil, nil) && needed.intersection(needsProbe).isEmpty ? .byRecord : .nowhere
    }

    /// Whether the principal may do such a write, to some record at the least.
    package func allows(_ write: WriteKind) -> Bool { reach(of: write) != .nowhere }

    /// Whether the action `add` lets it add some record.
    package var addsRecords: Bool {
        covers(required, for: .add, nil, nil) && required.intersection(needsProbe).isEmpty
    }

    /// Whether it may make this change, of a kind that it `allows`. A right counts where its condition holds of the
    /// record that is there and of the one that is written.
    package func allows(_ write: WriteKind, from old: RecordView?, to new: RecordView?) -> Bool {
        guard case .putOrAdd(let given) = write else { return covers(fields(of: write), for: .write, old, new) }
        if allows(.put), covers(existing, for: .write, old, new) { return true }
        return old == nil && covers(given.union(required), for: .add, nil, new)
    }

    func covers(_ needed: FieldMask, for action: Actions, _ old: RecordView?, _ new: RecordView?) -> Bool {
        var granted: FieldMask?
        for grant in grants where grant.actions.contains(action) {
            if let old, !holds(grant, for: old) { continue }
            if let new, !holds(grant, for: new) { continue }
            granted = grant.fields.union(granted ?? FieldMask())
        }
        return granted.map(needed.isSubset) ?? false
    }

    /// The fields on which the write needs the right.
    package func fields(of write: WriteKind) -> FieldMask {
        switch write {
        case .update(let given): given
        case .putOrAdd(let given) where !allows(.put): given.union(required)
        default: existing
        }
    }

    /// Whether some of the grants cover all the fields, and one of the fields only under a condition.
    static func needsCondition(toWrite all: FieldMask, bySomeOf writers: [Grant]) -> Bool {
        let bounded = writers.filter { $0.condition != nil }.reduce(FieldMask.none) { $0.union($1.fields) }
        return bounded.fields.contains { field in
            all.isSubset(of: writers.reduce(bounded) { $1.fields.contains(field) ? $0 : $0.union($1.fields) })
        }
    }
}
