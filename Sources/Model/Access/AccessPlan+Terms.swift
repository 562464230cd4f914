import Catalogue
import Core
import Records

/// Whether rights are the same as before, and since when they have held.
extension AccessPlan {
    /// The time during which one agreement has given a right.
    package struct Term: Sendable {
        package let agreement: AgreementID
        /// The entry since which a member has had it; 0 without a group.
        package let memberSince: LogIndex
        /// Its beginning, or the end of its last pause.
        let from: LogTime
        /// Nil while it is in force.
        let until: LogTime?
        /// `Grant.encoded`.
        let right: [UInt8]

        init(of agreement: Agreement, giving grant: Grant, at time: LogTime, isOver: Bool) {
            self.agreement = agreement.id
            memberSince = agreement.membership?.since ?? LogIndex(0)
            from = max(agreement.from ?? .zero, agreement.pauses.resumed(by: time) ?? .zero)
            until = isOver ? agreement.until : nil
            right = grant.encoded
        }
    }

    /// Whether agreements have given each of the plan's rights at every moment since this time. One may have taken
    /// over from another that gave the same.
    ///
    /// - Parameter isUnbroken: whether the agreement was made before then, and has had no break since.
    package func agreementsHaveHeld<Failure>(
        since time: LogTime, isUnbroken: (Term) throws(Failure) -> Bool
    ) throws(Failure) -> Bool {
        for current in terms where current.until == nil {
            var start: LogTime?
            for term in terms where term.right == current.right {
                guard term.until.map({ end in start.map { $0 <= end } == true }) ?? true, try isUnbroken(term) else {
                    continue
                }
                start = min(start ?? term.from, term.from)
            }
            guard let start, start <= time else { return false }
        }
        return true
    }

    /// A number that is the same for plans with the same rights, whatever else has changed in the catalogue. It takes
    /// some microseconds.
    package var rights: UInt64 {
        var out = ByteWriter(capacity: 256)
        var given: [[UInt8]] = []
        for grant in grants {
            if grant.account != nil { given.append(grant.encoded) } else { out.write(raw: grant.encoded) }
        }
        for right in Set(given).sorted(by: { $0.lexicographicallyPrecedes($1) }) { out.write(raw: right) }
        for field in schema.fields {
            out.write(field.id.rawValue)
            out.write16(field.name)
        }
        let none: [UInt8] = []
        return UInt64(truncatingIfNeeded: XXH3.hash(out.bytes.span.bytes, none.span.bytes))
    }
}

extension AccessPlan.Grant {
    /// What it shows. `probe`, `add` and `match` show no record, so no page token or position depends on them.
    fileprivate var encoded: [UInt8] {
        var out = ByteWriter(capacity: 64)
        out.write(actions.subtracting([.probe, .add]).byte)
        for field in fields.fields { out.write(field.rawValue) }
        out.write(UInt16(0))
        out.write32(condition?.encoded() ?? [])
        return out.bytes
    }
}
