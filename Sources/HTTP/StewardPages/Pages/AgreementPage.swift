import AdminWire
import HTTPGateway
import Reports

/// `/agreements/CODE`: the terms, the stamps, and what the steward can do next.
struct AgreementPage {
    private let visit: Visit
    private let agreement: SeenAgreement
    /// Which records it gives, in words.
    private let records: HTML

    init(_ code: String, _ visit: Visit) async throws(Problem) {
        let agreement: SeenAgreement = try await visit.agreement(code)
        self.visit = visit
        self.agreement = agreement
        if let condition = agreement.condition {
            let own: OwnRecords = try await OwnRecords(of: agreement, visit)
            records = await ConditionWords(records: own).lines(condition)
        } else if agreement.hasCondition {
            records = "\(visit.say("Only those that meet a condition"))"
        } else {
            records = "\(visit.say("All records"))"
        }
    }

    private var words: Words { visit.words }
    private var isOwner: Bool { agreement.owner == visit.agency.code }

    /// What other people have written comes after the facts.
    var response: WebResponse {
        let isRequest: Bool = [.waiting, .refused, .withdrawn].contains(agreement.standing)
        let kind: String = isRequest ? words.say("Request") : words.say("Agreement")
        let pauses: [HTML] = agreement.isOver ? [] : [agreement.pause, agreement.datasetPause].map(words.notice)
        let history: HTML =
            agreement.stamps.isEmpty && !agreement.isSuspendedByBoth
            ? "" : "<h2>\(words.say("History"))</h2>\n\(words.history(agreement))"
        return visit.page(
            "\(kind) \(agreement.code): \(words.standing(agreement))", trail: [words.crumb(.agreements)],
            """
            <p class="kind">\(kind)</p>
            <h1>\(isolated: agreement.datasetName)</h1>
            <p>\(words.tag(agreement)) \(outlook)</p>
            \(opening)\(facts)\(pauses)<h2>\(words.say("Fields"))</h2>
            \(fields)<h2>\(words.say("Purpose"))</h2>
            \(Markup.quotation(agreement.purpose))
            \(history)\(Markup.verbs(words.say("What you can do"), isOwner ? extending + ownersVerbs : consumersVerbs))\(MemberList(visit: visit, agreement: agreement).html)
            """)
    }

    private var outlook: String {
        switch agreement.standing {
        case .waiting where isOwner: words.say("Nothing is given until you approve.")
        case .waiting where agreement.groupName != nil: words.say("The providing agency has not accepted you yet.")
        case .waiting: words.say("The request was sent. The answer will be shown here and under To do.")
        case .inForce where isReadHere: ""
        case .ended where !isOwner && agreement.state == .approved:
            words.say("If it ended within the last 90 days, ask the providing agency whether it can extend it.")
        case .inForce where !isOwner && agreement.onlyMatches:
            words.say("Your system can now ask yes or no. This agreement shows no records.")
        case .inForce where !isOwner: words.say("The data can now be read through the data exchange bus (LGSP).")
        case .suspended where agreement.suspended?.isBySteward != true: words.say("Only the data centre can resume it.")
        default: ""
        }
    }

    private var showsRecords: Bool { visit.frame.settings.records != nil && !isOwner && agreement.standing == .inForce }

    private var isReadHere: Bool {
        showsRecords && [nil, visit.agency.principal].contains(agreement.system)
            && agreement.actions.contains { $0 == "get" || $0 == "scan" }
    }

    /// The way to the records, or why the agreement gives the steward none.
    private var opening: HTML {
        if isReadHere {
            let link = visit.link(toDataset: agreement.dataset, of: agreement.owner)
            let lists = agreement.actions.contains("scan")
            let start = link + (lists ? "/records" : "/record")
            var buttons = [Markup.button(words.say("Open the records"), link: start, style: "primary")]
            // The way through the table would use up a part of a daily limit.
            if lists { buttons.append(Markup.button(words.say("Download for Excel"), link: link + "/records.xlsx")) }
            if visit.frame.settings.records == .write, agreement.actions.contains("write") {
                buttons.append(Markup.button(words.say("Update from a file"), link: link + "/update"))
            }
            return "<p class=\"buttons\">\(buttons)</p>\n"
        }
        guard showsRecords, !agreement.onlyMatches, agreement.system != visit.agency.principal,
            let system = agreement.systemName
        else { return "" }
        return Markup.warning(
            words.say(
                """
                This agreement is for the system “\(system)” alone. To open the records on these pages, ask for them \
                for yourself or for the whole agency.
                """))
    }

    private var extending: [HTML] {
        guard agreement.isExtendable else { return [] }
        return [verb("extend", words.say("Extend"), words.say("Move the last day. Everything else stays."))]
    }

    private var facts: HTML {
        let parties: HTML = Markup.rows([
            (words.say("Provided by"), agreement.ownerName),
            (words.say("Provided to"), words.consumer(agreement)),
            (words.say("As a member of"), agreement.group == nil ? agreement.groupName : nil),
            (words.say("Ways of use"), words.actions(agreement.actions).capitalisedFirst),
        ])
        let terms: HTML = Markup.rows([
            (words.say("First day"), agreement.from.map(words.start)),
            (words.say("Last day"), agreement.until.map(words.end) ?? words.say("No last day")),
            (words.say("Daily limit"), agreement.recordsADay.map { words.number(UInt64(clamping: $0)) }),
            (words.say("Case number"), words.caseRule(agreement.isCaseRequired)),
            (words.say("Official letter"), agreement.reference),
            (words.say("Code"), agreement.code),
        ])
        return "<dl>\(parties)\(Markup.row(words.say("Which records"), records))\(terms)</dl>\n"
    }

    private var fields: HTML {
        if agreement.describesFields {
            return words.fieldTable(key: agreement.key, agreement.fields, actions: agreement.rights)
        }
        let names: [String] = [words.say("what identifies each record, always given")] + agreement.fieldNames
        return "<p>\(names.joined(separator: "; ").capitalisedFirst)</p>\n"
    }

    private func verb(_ verb: String, _ label: String, style: String = "secondary", _ effect: String) -> HTML {
        Markup.verb(label, link: visit.link("\(agreement.path)/\(verb)"), style: style, effect)
    }

    private var consumersVerbs: [HTML] {
        guard agreement.standing == .waiting, agreement.groupName == nil else { return [] }
        return [verb("withdraw", words.say("Withdraw"), words.say("Take the request back. You can then send another."))]
    }

    private var ownersVerbs: [HTML] {
        let revoke: HTML = verb(
            "revoke", words.say("Revoke"), style: "secondary danger",
            words.say("End it for good. They would have to ask again."))
        switch agreement.standing {
        case .waiting:
            return [
                verb(
                    "approve", words.say("Approve"), style: "primary",
                    words.say("Give all of it or a part. You choose fields and records, and check the result first.")),
                verb("refuse", words.say("Refuse"), words.say("Give nothing, and tell them why.")),
            ]
        case .inForce, .notBegun, .paused:
            return [
                verb("approve", words.say("Narrow"), words.say("Give fewer fields or records, or for a shorter time.")),
                words.verb(
                    for: agreement.pause, link: visit.link("\(agreement.path)/pause"),
                    words.say("Stop it for days that you announce, such as for maintenance. It resumes by itself.")),
                verb(
                    "suspend", words.say("Suspend"),
                    words.say("Stop it at once, such as after misuse. It stays stopped until you resume it.")),
                revoke,
            ]
        case .suspended where agreement.suspended?.isBySteward == true:
            return [
                verb("resume", words.say("Resume"), words.say("Put it in force again, whole or in part.")), revoke,
            ]
        case .suspended where agreement.isSuspendedByBoth: return [revoke]
        case .suspended:
            let effect: String = words.say("Suspend it yourself too, so that it is not resumed without your letter.")
            return [verb("suspend", words.say("Suspend"), effect), revoke]
        case .refused, .withdrawn, .revoked, .ended: return []
        }
    }
}
