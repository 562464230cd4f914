import AdminWire
import HTTPGateway
import Records
import Reports

/// The parts that several pages and forms show.
extension Words {
    func tag(sensitivity name: String) -> HTML {
        let tone: String = ["personal": " warn", "sensitive": " bad"][name] ?? ""
        return "<span class=\"tag\(tone)\">\(sensitivity(name))</span>"
    }

    func tag(_ agreement: SeenAgreement) -> HTML { tag(agreement.standing) }

    func tag(_ standing: SeenAgreement.Standing) -> HTML {
        let tone: String =
            switch standing {
            case .inForce, .notBegun: " good"
            case .waiting, .paused, .suspended: " warn"
            case .refused, .revoked: " bad"
            case .withdrawn, .ended: ""
            }
        return "<span class=\"tag\(tone)\">\(self.standing(standing).capitalisedFirst)</span>"
    }

    /// What these actions do with the key.
    func keyNote(_ actions: [String]) -> String {
        actions == ["match"] ? say("names the record in each question") : say("identifies each record, always given")
    }

    /// Whether an agreement requires a case number; nil if it does not.
    func caseRule(_ isRequired: Bool) -> String? { isRequired ? say("Required for personal data and questions") : nil }

    /// The key comes first, since whoever reads a record learns it. With `match`, a paragraph explains the question.
    func fieldTable(key: SeenField, _ fields: [SeenField], actions: [String] = []) -> HTML {
        func row(_ field: SeenField, _ note: HTML) -> HTML {
            """
            <tr><th scope="row">\(isolated: field.title)\(note)</th>
            <td>\(tag(sensitivity: field.sensitivity))</td></tr>

            """
        }
        let rows: [HTML] = [row(key, " <small>\(keyNote(actions))</small>")] + fields.map { row($0, "") }
        let question = say(
            """
            A question gives all these values, and its answer shows no field. The answer is yes only if all values fit \
            and the record meets the conditions, so a condition tests eligibility. Fewer fields make guessing easier.
            """)
        let note: HTML = actions.contains("match") ? "<p>\(question)</p>" : ""
        return """
            <table class="field-list">
            <thead><tr><th scope="col">\(say("Field"))</th> <th scope="col">\(say("Sensitivity"))</th></tr></thead>
            <tbody>\(rows)</tbody></table>\(note)

            """
    }

    /// The stamps with their reasons, the oldest first.
    func history(_ agreement: SeenAgreement) -> HTML {
        let lines = agreement.stamps.map { one -> HTML in
            let code = String(one.principal.prefix { $0 != "/" })
            let name =
                code == agreement.owner
                ? agreement.ownerName : code == agreement.consumerAgency ? agreement.consumerAgencyName : code
            return "<p>\(isolated: stamp(one, agency: name))</p>\(Markup.quotation(one.reason))\n"
        }
        guard agreement.isSuspendedByBoth else { return "\(lines)" }
        let both: String = say("The providing agency has suspended it too. Resuming it needs that agency's new letter.")
        return "\(lines)<p>\(both)</p>\n"
    }

    /// The link to the form for pauses; nothing if the pause is the data centre's, which a steward cannot change.
    func verb(for pause: SeenPause?, link: String, _ effect: String) -> HTML {
        guard let pause else { return Markup.verb(say("Pause"), link: link, effect) }
        return pause.announced.isBySteward ? Markup.verb(say("Change or end the pause"), link: link, effect) : ""
    }

    /// A pause that is announced or in force; nothing for nil.
    func notice(_ pause: SeenPause?) -> HTML {
        guard let pause else { return "" }
        return """
            <div class="notice"><p><b>\(period(of: pause))</b></p>
            <p>\(isolated: stamp(pause.announced))</p>\(Markup.quotation(pause.announced.reason))</div>

            """
    }
}
