import Core

/// Who used a verb, when and why.
struct Stamp: Sendable {
    let document: Document

    var act: String { document.text("act") }
    var time: Int64 { document.moment("at") ?? 0 }
    /// The post, as `agency/code`.
    var principal: String { document.text("by") }
    var isBySteward: Bool { document.text("as") == "steward" }
    /// Nil for a person of another agency.
    var person: String? { document.filled("endUser") }
    var reason: String? { document.filled("reason") }
}

/// A pause that is announced or in force.
struct Pause: Sendable {
    let document: Document

    var from: Int64 { document.moment("from") ?? 0 }
    var until: Int64 { document.moment("until") ?? 0 }
    var announced: Stamp { Stamp(document: document["announced"] ?? .null) }
}
