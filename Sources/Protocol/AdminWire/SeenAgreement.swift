import Core

/// An agreement as the steward method `agreements` shows it, or as an administrator's catalogue has it.
///
/// It is a view of the node's document, which `kho -o json` prints unchanged. Reading never fails: what a node
/// withholds is nil or empty. Times are milliseconds since 1970.
package struct SeenAgreement: Equatable, Sendable {
    package enum State: String, Sendable { case proposed, approved, suspended, revoked, ended }
    /// Where the period of validity lies, by the log's time.
    package enum Term: String, Sendable { case past, current, future }

    /// State, term, pauses and the last decision as one word, in the order of lists.
    package enum Standing: Int, CaseIterable, Sendable {
        case waiting, suspended, paused, inForce, notBegun, refused, withdrawn, revoked, ended

        /// - Parameter act: that of the stamp `decided`.
        package init(_ state: State?, _ term: Term?, act: String?, isPaused: Bool) {
            self =
                switch (state, term) {
                case (.proposed?, _): .waiting
                case (.revoked?, _): act == "refuse" ? .refused : act == "withdraw" ? .withdrawn : .revoked
                case (_, .past?): .ended
                case (.suspended?, _): .suspended
                case (.approved?, .future?): .notBegun
                case (.approved?, _): isPaused ? .paused : .inForce
                default: .ended
                }
        }
    }

    /// A member of the agreement's group, or a former one that is suspended or revoked.
    package struct Member: Equatable, Sendable {
        package let code: String, name: String
        /// `proposed` while it waits for the owner.
        package let state: State?
        package let last: SeenStamp?
        package let isFormer: Bool
    }

    package let document: Document

    package init(_ document: Document) { self.document = document }

    /// Empty for what a dataset's class grants. A preview's other grants have it as `agreement`.
    package var code: String { document.filled("code") ?? document.text("agreement") }
    package var dataset: String { document.text("dataset") }
    package var datasetName: String { document.filled("datasetName") ?? dataset }
    package var owner: String { document.text("owner") }
    package var ownerName: String { document.filled("ownerName") ?? owner }
    /// The consumer as `agency/system`; nil if the whole agency is the consumer.
    package var system: String? { document.filled("consumer") }
    package var systemName: String? { document.filled("consumerName") ?? system }
    package var consumerAgency: String {
        document.filled("consumerAgency") ?? group.map { "group:" + $0 }
            ?? String(document.text("consumer").prefix { $0 != "/" })
    }
    package var consumerAgencyName: String { document.filled("consumerAgencyName") ?? consumerAgency }

    /// The code of the group, if the whole of it is the consumer. Only those who decide on the agreement see that.
    package var group: String? { document.filled("consumerGroup") }
    /// The name of the group, also where this is what one member has.
    package var groupName: String? { document.filled("groupName") }

    /// A brief answer has only those that wait, and an administrator's only those with a state of their own.
    package var members: [Member] {
        (document.list("members") + (document["meta"]?.list("members") ?? [])).map { member in
            Member(
                code: member.text("code"), name: member.filled("name") ?? member.text("code"),
                state: State(rawValue: member.text("state")), last: SeenStamp("last", of: member),
                isFormer: member["former"] == true)
        }
    }

    /// Names, since a newer release may have further actions.
    package var actions: [String] { document.texts("actions") }
    /// The actions without `export`, which allows no request.
    package var rights: [String] { actions.filter { $0 != "export" } }
    /// Whether it has a reading action, each of which reveals keys.
    package var reads: Bool { rights.contains { $0 != "match" && !Self.writing.contains($0) } }
    /// Whether the consumer may ask if a record has given values. That shows neither a key nor a field.
    package var matches: Bool { actions.contains("match") }
    /// Whether `match` is its only right.
    package var onlyMatches: Bool { rights == ["match"] }
    /// The actions of a writer, which show no record.
    package static let writing: [String] = ["write", "add", "probe"]
    package var fieldNames: [String] { document.texts("fields") }
    /// Whether the node tells `key` and `fields`. It does not tell a former consumer of an unlisted dataset.
    package var describesFields: Bool { document["fieldDetails"] != nil }
    package var key: SeenField { SeenField(keyOf: document) }
    package var fields: [SeenField] { document.list("fieldDetails").map { SeenField($0) } }
    /// Only the owner learns which condition it is.
    package var condition: String? { document.filled("where") }
    package var hasCondition: Bool { document["someRecords"] == true }
    package var purpose: String { document.text("purpose") }
    package var reference: String? { document.filled("reference") }
    package var from: Int64? { document.moment("from") }
    package var until: Int64? { document.moment("until") }
    package var recordsADay: Int64? { document["recordsADay"]?.int }
    /// Whether personal data and questions need a case number.
    package var isCaseRequired: Bool { document["caseRequired"] == true }

    package var state: State? { State(rawValue: document.text("state")) }
    package var term: Term? { Term(rawValue: document.text("term")) }
    package var isInForce: Bool? { document["inForce"]?.bool }
    package var isPaused: Bool { document["paused"] == true }
    package var standing: Standing { Standing(state, term, act: decided?.act, isPaused: isPaused) }
    /// The code of an approved agreement that gives the same consumer as much when this one ends.
    package var successor: String? { document.filled("successor") }
    /// Whether the owner has suspended it beside the data centre, which leaves no stamp.
    package var isSuspendedByBoth: Bool { document["ownerSuspendedToo"] == true }
    /// Only those who decide on the agreement are told.
    package var isExtendable: Bool { document["extendable"] == true }
    /// The digest of the agreement and its dataset. Only those who decide on the agreement get it.
    package var seen: String? { document.filled("seen") }

    package var proposed: SeenStamp? { SeenStamp("proposed", of: document) }
    package var decided: SeenStamp? { SeenStamp("decided", of: document) }
    package var suspended: SeenStamp? { SeenStamp("suspended", of: document) }
    package var stamps: [SeenStamp] { SeenStamp.all(of: document) }
    package var pause: SeenPause? { SeenPause("pause", of: document) }
    package var datasetPause: SeenPause? { SeenPause("datasetPause", of: document) }
}

/// A field or the key, as stewards' answers describe it.
package struct SeenField: Equatable, Sendable {
    package let name: String
    /// The name, if it has no title.
    package let title: String
    package let sensitivity: String

    package init(_ document: Document) {
        name = document.text("name")
        title = document.filled("title") ?? document.text("name")
        sensitivity = document.text("sensitivity")
    }

    /// The key that an agreement or a dataset describes.
    package init(keyOf document: Document) {
        name = document.filled("key") ?? "key"
        title = document.filled("keyTitle") ?? document.filled("key") ?? "key"
        sensitivity = document.text("keySensitivity")
    }

    package var isPersonal: Bool { sensitivity == "personal" || sensitivity == "sensitive" }
}
