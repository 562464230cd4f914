import Core
import Records

extension Dataset {
    /// The dataset with no more rights by its class than a later one of its code gives. The owner stays.
    func narrowed(to end: Dataset) -> Dataset {
        var new = self
        var fields = schema.fields
        for position in fields.indices {
            // A deleted field comes back for the owner alone, so no class may show it.
            if id == end.id, end.schema.field(fields[position].id) == nil, sharing != .sharedOnRequest {
                fields[position].sensitivity = max(fields[position].sensitivity, .personal)
            }
            for later in end.counterparts(of: fields[position], in: self) {
                fields[position].sensitivity = max(fields[position].sensitivity, later.sensitivity)
            }
        }
        if fields != schema.fields { new.schema = Schema(version: schema.version + 1, fields: fields) }
        new.keySensitivity = max(keySensitivity, end.keySensitivity)
        new.sharing = new.sharingWithin(end)
        new.listed = listed && end.listed
        new.keepsChanges = keepsChanges && end.keepsChanges
        new.pauses = pauses.narrowed(to: end.pauses)
        // A succession that was taken back may have given a commune another's records.
        let kept = successors.pairs.filter {
            end.successors.current(of: $0.retired) == end.successors.current(of: $0.successor)
        }
        new.successors = CodeSuccessors(kept) ?? CodeSuccessors()
        if person == nil { new.person = samePerson(as: end) }
        return new
    }

    /// Without it, reads would be missing from that person's answer.
    private func samePerson(as end: Dataset) -> Person? {
        guard case .field(let number)? = end.person else { return end.person }
        guard let field = schema.field(number), field.kind == .string, let later = end.schema.field(number),
            end.counterparts(of: field, in: self).contains(later)
        else { return nil }
        return .field(number)
    }

    /// The fields that a field of an earlier dataset may have become. Another cluster may have given it another number.
    func counterparts(of field: FieldDefinition, in earlier: Dataset) -> [FieldDefinition] {
        schema.fields.filter { (id == earlier.id && $0.id == field.id) || $0.name == field.name }
    }

    /// Neither `open` nor `sharedByDefault` is within the other: one has more readers, and the other more fields.
    private func sharingWithin(_ end: Dataset) -> DatasetClass {
        let internals = schema.fields.filter { $0.sensitivity == .internal }
        var common = DatasetClass.sharedOnRequest
        if sharing == end.sharing || (sharing == .sharedByDefault && end.sharing == .open && internals.isEmpty) {
            common = sharing
        } else if sharing == .open, end.sharing == .sharedByDefault {
            common = .sharedByDefault
        }
        guard let most = common.showsUpTo, kind == .codeList, end.kind != .codeList else { return common }
        // A code list shows its keys even without a field.
        return schema.fields.contains { $0.sensitivity <= most } ? common : .sharedOnRequest
    }
}

extension Pauses {
    /// The later pause, unless this one covers it and is as hard to cancel.
    /// A cancellation gives rights back, and is not taken over.
    func narrowed(to end: Pauses) -> Pauses {
        guard let pause = end.last else { return self }
        guard let last, last.from <= pause.from, pause.until <= last.until,
            last.announced.isBySteward == pause.announced.isBySteward
        else { return end }
        var kept = self
        kept.letters = end.letters
        return kept
    }
}
