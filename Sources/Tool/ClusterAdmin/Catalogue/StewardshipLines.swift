import Console
import KhoClient
import Localization

/// An agreement, and the stamps and pauses of an object, as lines for people. Days and times are those of Vietnam.
struct StewardshipLines {
    let object: Document
    let localization: Localization

    private static let acts = [
        "propose": "proposed on", "withdraw": "withdrawn on", "approve": "approved on", "refuse": "refused on",
        "suspend": "suspended on", "revoke": "revoked on", "review": "reviewed on", "confirm": "confirmed on",
        "pause": "announced on",
    ]

    /// The terms of an agreement, and then its history.
    var agreement: [Report.Line] {
        func text(_ name: String) -> String? { object[name]?.string }
        func list(_ name: String) -> String? { object[name]?.array?.compactMap(\.string).joined(separator: ", ") }
        let state = AgreementRows.term(object) ?? text("state")
        let consumer: String? = text("consumer") ?? text("consumerAgency").map { $0 + "/*" }
        let hidden: String? =
            object["someRecords"] == true ? localization.text("only some records; the owner knows which") : nil
        let terms: [(label: String, text: String?)] = [
            ("code", text("code")), ("dataset", Self.named(text("dataset"), [text("datasetName")])),
            ("owner", Self.named(text("owner"), [text("ownerName")])),
            ("consumer", Self.named(consumer, [text("consumerAgencyName")])), ("actions", list("actions")),
            ("key", key), ("fields", fields ?? list("fields")), ("condition", text("where") ?? hidden),
            ("purpose", text("purpose")),
            ("reference", text("reference")), ("valid from", text("from").map(localization.start)),
            ("valid until", text("until").map(localization.end)),
            ("records a day", object["recordsADay"]?.int.map { localization.number(HumanText.grouped($0)) }),
            ("state", state.map(localization.word)),
            ("in force", object["inForce"].map { $0 == true ? localization.yes : localization.no }),
        ]
        return terms.compactMap { label, text in text.map { (label, $0) } } + history
    }

    /// The key with its title and sensitivity; nil if the answer does not name it.
    private var key: String? {
        let details: [String?] = [object["keyTitle"]?.string, object["keySensitivity"]?.string]
        guard let key = Self.named(object["key"]?.string, details) else { return nil }
        return ApprovalNotes.reads(object) ? localization.text("\(key), always given") : key
    }

    /// The fields with their titles and sensitivities; nil if the answer has only their names.
    private var fields: String? {
        object["fieldDetails"]?.array?.compactMap { (field: Document) -> String? in
            Self.named(field["name"]?.string, [field["title"]?.string, field["sensitivity"]?.string])
        }.joined(separator: ", ")
    }

    /// A code, and in brackets those details that say more than it.
    private static func named(_ code: String?, _ details: [String?]) -> String? {
        guard let code else { return nil }
        let said: [String] = details.compactMap { $0 }.filter { !$0.isEmpty && !(code + "/").hasPrefix($0 + "/") }
        return said.isEmpty ? code : "\(code) (\(said.joined(separator: ", ")))"
    }

    /// The stamps, oldest first, and then each pause with the stamp of its announcement.
    var history: [Report.Line] {
        // A steward's answer has them beside the other members.
        let meta = object["meta"] ?? object
        func time(_ stamp: Document) -> Int64 { stamp["at"]?.string.flatMap { TimestampText.parse($0) } ?? 0 }
        let stamps = ["proposed", "decided", "suspended", "reviewed", "confirmed"].compactMap { meta[$0] }
        var lines = stamps.sorted { time($0) < time($1) }.map(line)
        for (member, label) in [("pause", "pause"), ("datasetPause", "pause of the dataset")] {
            guard let pause = meta[member], let span = Self.span(of: pause, localization) else { continue }
            lines += [(label, localization.text(span)), line(of: pause["announced"] ?? .null)]
        }
        return lines
    }

    /// `from 2027-03-01 until 2027-03-02`; nil if the document is no pause.
    static func span(of pause: Document, _ localization: Localization) -> Message? {
        guard let from = pause["from"]?.string, let until = pause["until"]?.string else { return nil }
        return "from \(localization.start(ofTerm: from)) until \(localization.end(ofTerm: until))"
    }

    /// When, who and why.
    private func line(of stamp: Document) -> Report.Line {
        func text(_ name: String) -> String { stamp[name]?.string ?? "" }
        let role = localization.word(text("as") == "steward" ? "steward" : "administrator")
        let who = [role, text("endUser")].filter { !$0.isEmpty }.joined(separator: ", ")
        let why = stamp["reason"] == nil ? "" : ": \"\(text("reason"))\""
        return (Self.acts[text("act")] ?? "time", "\(localization.local(text("at"))), \(text("by")) (\(who))\(why)")
    }
}
