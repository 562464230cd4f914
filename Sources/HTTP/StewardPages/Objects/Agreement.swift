import Core

/// An agreement as the method `agreements` shows it to one of its parties.
struct Agreement: Sendable {
    /// State, term, pauses and the last decision as one word.
    enum Standing: Comparable {
        case waiting, suspended, paused, inForce, notBegun, refused, withdrawn, revoked, ended
    }

    let document: Document

    var code: String { document.text("code") }
    var path: String { "/agreements/" + code }
    var dataset: String { document.text("dataset") }
    var datasetName: String { document.filled("datasetName") ?? dataset }
    var owner: String { document.text("owner") }
    var ownerName: String { document.filled("ownerName") ?? owner }
    var consumerAgency: String {
        document.filled("consumerAgency") ?? String(document.text("consumer").prefix { $0 != "/" })
    }
    var consumerAgencyName: String { document.filled("consumerAgencyName") ?? consumerAgency }
    /// Nil if the whole agency is the consumer.
    var systemName: String? { document.filled("consumerName") ?? document.filled("consumer") }

    var actions: [String] { document.list("actions").compactMap(\.string) }
    /// Whether the node tells the key and the fields. It does not tell a former consumer of an unlisted dataset.
    var describesFields: Bool { document["fieldDetails"] != nil }
    var key: Field { Field.key(of: document) }
    var fields: [Field] { document.list("fieldDetails").map(Field.init) }
    /// Only the owner learns which condition it is.
    var condition: String? { document.filled("where") }
    var hasCondition: Bool { document["someRecords"]?.bool == true }
    var purpose: String { document.text("purpose") }
    var reference: String? { document.filled("reference") }
    var from: Int64? { document.moment("from") }
    var until: Int64? { document.moment("until") }
    var recordsADay: Int64? { document["recordsADay"]?.int }

    var proposed: Stamp? { document["proposed"].map(Stamp.init) }
    var decided: Stamp? { document["decided"].map(Stamp.init) }
    var suspended: Stamp? { document["suspended"].map(Stamp.init) }
    /// Whether the owner has suspended it beside the data centre, which leaves no stamp.
    var isSuspendedByBoth: Bool { document["ownerSuspendedToo"]?.bool == true }
    /// The oldest first.
    var stamps: [Stamp] { [proposed, decided, suspended].compactMap { $0 }.sorted { $0.time < $1.time } }
    var pause: Pause? { document["pause"].map(Pause.init) }
    var datasetPause: Pause? { document["datasetPause"].map(Pause.init) }

    var standing: Standing {
        switch (document.text("state"), document.text("term")) {
        case ("proposed", _): .waiting
        case ("revoked", _): decided?.act == "refuse" ? .refused : decided?.act == "withdraw" ? .withdrawn : .revoked
        case (_, "past"): .ended
        case ("suspended", _): .suspended
        case ("approved", "future"): .notBegun
        case ("approved", _): document["paused"]?.bool == true ? .paused : .inForce
        default: .ended
        }
    }

    /// Whether it grants nothing and waits for nothing.
    var isOver: Bool { [.refused, .withdrawn, .revoked, .ended].contains(standing) }
}
