import AdminWire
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
        "pause": "announced on", "extend": "extended on",
    ]

    /// The terms of an agreement, and then its history.
    var agreement: [Report.Line] {
        let seen = SeenAgreement(object), period = seen.period(in: localization)
        let state = AgreementRows.term(object) ?? object.filled("state")
        let hidden: String? =
            seen.hasCondition ? localization.text("only some records; the owner knows which") : nil
        let key = seen.reads ? localization.text("\(Self.named(seen.key)), always given") : Self.named(seen.key)
        let fields = seen.describesFields ? seen.fields.map { Self.named($0) } : seen.fieldNames
        let members = seen.members
        func codes(_ state: SeenAgreement.State) -> String? {
            // An administrator's document lacks the members that never had a state of their own.
            guard state != .approved || object["members"] != nil else { return nil }
            return members.filter { $0.state == state }.map(\.code).joined(separator: ", ")
        }
        let terms: [(label: String, text: String?)] = [
            ("code", seen.code), ("dataset", Self.named(seen.dataset, [seen.datasetName])),
            ("owner", Self.named(seen.owner, [seen.ownerName])),
            ("consumer", seen.consumerAgency.isEmpty ? nil : Self.named(seen.consumer, [seen.consumerAgencyName])),
            ("as a member of", seen.group == nil ? seen.groupName : nil),
            ("members", codes(.approved)), ("waiting members", codes(.proposed)),
            ("suspended members", codes(.suspended)), ("revoked members", codes(.revoked)),
            ("actions", seen.actions.joined(separator: ", ")), ("key", seen.describesFields ? key : nil),
            ("fields", fields.joined(separator: ", ")), ("condition", seen.condition ?? hidden),
            ("purpose", seen.purpose), ("reference", seen.reference), ("valid from", period.from),
            ("valid until", period.until),
            ("records a day", seen.recordsADay.map { localization.number(HumanText.grouped($0)) }),
            ("case number required", object["caseRequired"] == true ? localization.yes : nil),
            ("state", state.map(localization.word)),
            ("in force", seen.isInForce.map { $0 ? localization.yes : localization.no }),
        ]
        return terms.compactMap { label, text in text.flatMap { $0.isEmpty ? nil : (label, $0) } } + history
    }

    private static func named(_ field: SeenField) -> String { named(field.name, [field.title, field.sensitivity]) }

    /// A code, and in brackets those details that say more than it.
    private static func named(_ code: String, _ details: [String]) -> String {
        let said = details.filter { !$0.isEmpty && !(code + "/").hasPrefix($0 + "/") }
        return said.isEmpty ? code : "\(code) (\(said.joined(separator: ", ")))"
    }

    /// The stamps, oldest first, and then each pause with the stamp of its announcement.
    var history: [Report.Line] {
        var lines = SeenStamp.all(of: object).map(line)
        for (member, label) in [("pause", "pause"), ("datasetPause", "pause of the dataset")] {
            guard let pause = SeenPause(member, of: object) else { continue }
            let span = Self.span(from: pause.from, until: pause.until, localization)
            lines += [(label, localization.text(span)), line(of: pause.announced)]
        }
        return lines
    }

    /// `from 2027-03-01 until 2027-03-02`
    static func span(from: Int64, until: Int64, _ localization: Localization) -> Message {
        let first = localization.start(ofTerm: TimestampText.write(from))
        return "from \(first) until \(localization.end(ofTerm: TimestampText.write(until)))"
    }

    /// When, who and why.
    private func line(of stamp: SeenStamp) -> Report.Line {
        let role = localization.word(stamp.isBySteward ? "steward" : "administrator")
        let who = stamp.person.map { "\(role), \($0)" } ?? role
        let why = stamp.reason.map { ": \"\($0)\"" } ?? ""
        let when = localization.local(TimestampText.write(stamp.time))
        return (Self.acts[stamp.act] ?? "time", "\(when), \(stamp.principal) (\(who))\(why)")
    }
}
