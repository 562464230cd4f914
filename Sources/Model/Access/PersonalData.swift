import Catalogue
import Core
import Records

/// What is personal among the things that a plan shows, and by which rights: what the disclosure log has to know.
package final class PersonalData: Sendable {
    /// What a grant of the plan rests on.
    package struct Right: Sendable {
        /// `Agreement.account`; nil for the owner and for the dataset's class.
        package let account: String?
        package let purpose: String
        package let recordsADay: UInt32?
        /// Whether the right comes from the dataset's class, which shows nothing personal.
        let isClass: Bool
    }

    /// The visible fields that are `personal` or `sensitive`.
    package let fields: FieldMask
    /// The keys are personal, so every record and every absence of one tells of a person.
    package let hasKeys: Bool
    package let person: Dataset.Person?
    /// One right for each grant of the plan.
    package let rights: [Right]
    /// Some right has `recordsADay`.
    package let isLimited: Bool
    /// Some grant requires a case number.
    package let mayRequireCase: Bool

    /// Nil if the grants show nothing personal.
    init?(_ dataset: Dataset, grants: [AccessPlan.Grant], visible: FieldMask, in catalogue: Catalogue) {
        fields = dataset.personalFields.intersection(visible)
        hasKeys = dataset.keySensitivity >= .personal && grants.contains { !$0.actions.isDisjoint(with: .read) }
        guard hasKeys || !fields.isEmpty else { return nil }
        person = dataset.person
        rights = grants.map { grant in
            guard case let .agreement(code) = grant.source, let agreement = catalogue.agreement(code: code) else {
                return Right(account: nil, purpose: "", recordsADay: nil, isClass: grant.source != .owner)
            }
            return Right(
                account: grant.account, purpose: agreement.purpose, recordsADay: agreement.recordsADay, isClass: false)
        }
        mayRequireCase = grants.contains(where: \.isCaseRequired)
        isLimited = rights.contains { $0.recordsADay != nil }
    }

    /// Whether a read of these fields (nil: all) can show personal data.
    package func isShown(by requested: FieldMask?) -> Bool {
        hasKeys || requested.map { !$0.intersection(fields).isEmpty } ?? true
    }
}

/// Grants are named by their indices in `grants`.
extension AccessPlan {
    /// The agreements and the ownership by which the principal may do the action.
    package func rightIndices(for action: Actions) -> [Int] {
        grants.indices.filter { grants[$0].actions.contains(action) && personal?.rights[$0].isClass == false }
    }

    /// Whether these grants, which all hold for a record, show the fields of it.
    package func shows(_ fields: FieldMask, by indices: [Int]) -> Bool {
        !indices.isEmpty && fields.isSubset(of: indices.reduce(FieldMask.none) { $0.union(grants[$1].fields) })
    }

    /// Whether a question about these personal fields, and perhaps the keys, has the same answer without the `spent`
    /// grants whatever the records are. It must not depend on them, or the refusal would answer the question.
    package func answers(about fields: FieldMask, andKeys: Bool, by others: [Int], without spent: [Int]) -> Bool {
        let everywhere = others.filter { grants[$0].condition == nil }
        return spent.allSatisfy { index in
            let needed = grants[index].fields.intersection(fields)
            return needed.isEmpty && !andKeys || shows(needed, by: everywhere)
        }
    }
}

extension MaskedRecord {
    /// The personal fields among `asked` that the record shows; nil if it shows no personal data.
    ///
    /// - Parameter rights: set to the grants that show personal data of this record.
    package func personalFields(among asked: FieldMask, for action: Actions, rights: inout [Int]) -> FieldMask? {
        guard let personal = plan.personal else { return nil }
        let shown = mask.intersection(personal.fields).intersection(asked)
        guard personal.hasKeys || !shown.isEmpty else { return nil }
        rights.removeAll(keepingCapacity: true)
        for index in plan.grants.indices where plan.grants[index].actions.contains(action) {
            guard !personal.rights[index].isClass,
                personal.hasKeys || !plan.grants[index].fields.intersection(shown).isEmpty,
                plan.grants.count == 1 || plan.holds(plan.grants[index], for: record)
            else { continue }
            rights.append(index)
        }
        return shown
    }

    /// Calls with the number of the person whom the record is about, **shown or not**: for the disclosure log alone.
    /// Nil where the record has none. A value that is longer than a key is cut.
    package func withPersonForLog(_ body: (UnsafeRawBufferPointer?) -> Void) {
        switch plan.personal?.person {
        case .key: key.withUnsafeBytes { body($0) }
        case let .field(field):
            guard let slot = record.slot(of: field), slot.length >= 0 else { return body(nil) }
            record.content(slot).withUnsafeBytes { text in
                var end = min(text.count, Limits.recordKeyBytes)
                while end > 0, end < text.count, UTF8.isContinuation(text[end]) { end -= 1 }
                body(UnsafeRawBufferPointer(rebasing: text[..<end]))
            }
        case nil: body(nil)
        }
    }
}
