import Core

/// The answer of the steward method `preview` to an approval. Any document with `agreement` reads as one that tells
/// of no system and no other right.
package struct ApprovalPreview: Sendable {
    /// A system that the agreement is for.
    package struct System: Equatable, Sendable {
        package let code: String, name: String
        /// The owner's filter for its records: empty for all; nil if there are none, or the node does not say which.
        package let filter: String?
        /// Whether the condition holds for no record, since it names a missing attribute or a deleted field.
        package let getsNothing: Bool
    }

    /// Something that the consumer's last agreement for the dataset did not give.
    package enum Excess: Equatable, Sendable {
        case fields([String])
        case actions([String])
        /// A part of that agreement's condition is missing.
        case records
        case recordsADay
        /// That agreement was for one system, and this one is for the agency.
        case systems
        /// That agreement required a case number.
        case caseRequired
        /// A question by `match` had to give a field that it now need not give.
        case questions
    }

    /// The agreement as it would be stored.
    package let agreement: SeenAgreement
    /// The digest of the agreement as it is now.
    package let seen: String
    package let systems: [System]
    /// What these systems have by the dataset's class and by other approved agreements.
    package let otherGrants: [SeenAgreement]
    /// Fields that the consumer may write, and by which an agreement selects records.
    package let selfOpening: [(fields: [String], agreement: String)]
    /// The code of the consumer's last agreement, and what this one gives beyond it.
    package let beyondLast: (agreement: String, excesses: [Excess])

    /// What the right to write allows, and the unique fields that it does not reach. Nil without that right.
    package let writes: (adds: Bool, deletes: Bool, lacksProbe: [String])?

    package init(_ answer: Document) {
        writes = answer["writes"].map { ($0["adds"] == true, $0["deletes"] == true, $0.texts("lacksProbe")) }
        agreement = SeenAgreement(answer["agreement"] ?? .null)
        seen = answer.text("seen")
        systems = answer.list("systems").map { system -> System in
            let records = system.text("records")
            return System(
                code: system.text("code"), name: system.filled("name") ?? system.text("code"),
                filter: records == "all" ? "" : system.filled("filter"), getsNothing: records == "none")
        }
        otherGrants = answer.list("otherGrants").map { SeenAgreement($0) }
        selfOpening = answer.list("selfOpening").map { (fields: $0.texts("fields"), agreement: $0.text("opens")) }
        let last = answer["beyondLast"] ?? .null
        let excesses: [(member: String, excess: Excess)] = [
            ("records", .records), ("fields", .fields(last.texts("fields"))),
            ("actions", .actions(last.texts("actions"))), ("recordsADay", .recordsADay), ("systems", .systems),
            ("caseRequired", .caseRequired), ("questions", .questions),
        ]
        beyondLast = (last.text("agreement"), excesses.filter { last[$0.member] != nil }.map(\.excess))
    }
}
