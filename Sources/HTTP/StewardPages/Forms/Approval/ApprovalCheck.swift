import AdminWire
import Core
import HTTPGateway
import Records
import Reports

/// The check page of an approval. It is written from the agreement that the node would store, not from the answers.
struct ApprovalCheck {
    let before: SeenAgreement
    let preview: ApprovalPreview
    /// They are listed, but give nothing now, so no warning counts them.
    let suspended: [SeenAgreement]
    let records: OwnRecords
    /// The names of the members that are approved; nil for the agreement's consumer.
    var members: String?
    /// The form's own, which come first.
    var furtherWarnings: [String] = []

    private var words: Words { records.visit.words }
    private var after: SeenAgreement { preview.agreement }
    private var refusedActions: [String] { before.rights.filter { !after.actions.contains($0) } }
    private var withheldFields: [String] { records.schema.fields.map(\.name).filter { !after.fieldNames.contains($0) } }

    func check(_ answers: Answers, button: String) async -> Check {
        let reaches: [Reach] = await Reach.all(of: preview, in: records)
        let sampled: Reach? = after.reads ? reaches.first(where: { ($0.count ?? 0) > 0 }) : nil
        let showsSample: Bool = answers.data["step"] == "sample"
        var parts: [HTML] = [words.fieldTable(key: after.key, after.fields, actions: after.rights)]
        parts.append(await facts(reaches))
        let warnings = ApprovalWarning.all(
            of: preview, asked: before.actions, datasetFields: records.schema.fields.map(\.name),
            findsNoRecord: reaches.allSatisfy(\.isEmpty))
        for text in furtherWarnings + warnings.map({ sentence($0, reaches) }) {
            parts.append("<p class=\"notice\"><b>\(words.say("Warning:"))</b> \(text)</p>\n")
        }
        for (field, spelling) in await records.spellings(missedBy: after.condition) {
            parts.append(Markup.warning(words.say("Records whose \(field) is spelt “\(spelling)” are not included.")))
        }
        parts += [words.notice(after.pause), words.notice(after.datasetPause)]
        let heading = after.group == nil ? words.say("Purpose, in their words") : words.say("Purpose")
        parts.append(Markup.quotation(after.purpose, headed: heading))
        parts.append(Markup.quotation(answers.reason, headed: words.say("Reason")))
        if showsSample, let sampled { parts.append(await sample(sampled)) }
        return Check(
            effect: effect(reaches), details: "\(parts)", button: button, offersSample: sampled != nil && !showsSample)
    }

    /// Whether each member gets records of its own, which were not counted.
    private func differs(_ reaches: [Reach]) -> Bool { after.group != nil && reaches.allSatisfy { $0.filter == nil } }

    private func effect(_ reaches: [Reach]) -> String {
        let consumer: String = members ?? words.consumer(after)
        let amount: String =
            reaches.count == 1 && !differs(reaches)
            ? reaches[0].amount(of: records.total, words) : words.say("different records for each system")
        if after.onlyMatches {
            return words.say("\(consumer) can then ask yes or no about \(amount) in “\(after.datasetName)”, by giving:")
        }
        return words.say("\(consumer) will have access to \(amount) in “\(after.datasetName)”, with these fields:")
    }

    // MARK: Facts

    private func facts(_ reaches: [Reach]) async -> HTML {
        var rows: [HTML] = []
        func add(_ term: String, _ value: HTML) { rows.append("<div><dt>\(term)</dt> <dd>\(value)</dd></div>\n") }
        add(words.say("Which records"), await ConditionWords(records: records).lines(after.condition))
        for reach in reaches where reaches.count > 1 {
            add(reach.systems.joined(separator: ", "), "\(reach.amount(of: records.total, words))")
        }
        if after.group != nil {
            let names = after.members.filter { $0.state == .approved }.map(\.name)
            add(words.say("Used by"), "\(isolated: members ?? words.list(names))")
        } else if after.systemName == nil {
            let all: String = words.say("The whole agency: all its systems, also future ones")
            add(words.say("Used by"), "\(all)")
        }
        add(words.say("Ways of use"), "\(words.actions(after.actions))")
        if let from = after.from { add(words.say("First day"), "\(words.start(from))") }
        let last: String = after.until.map { words.end($0) } ?? words.say("No last day")
        add(words.say("Last day"), "\(last)")
        if let limit = after.recordsADay { add(words.say("Daily limit"), "\(words.number(UInt64(clamping: limit)))") }
        if let rule = words.caseRule(after.isCaseRequired) { add(words.say("Case number"), "\(rule)") }
        if !withheldFields.isEmpty, !after.onlyMatches {
            add(words.say("Fields not given"), "\(isolated: records.titles(withheldFields))")
        }
        if !refusedActions.isEmpty { add(words.say("Not allowed"), "\(words.actions(refusedActions))") }
        var held: [HTML] = []
        let others = preview.otherGrants + suspended
        let shown = after.group == nil ? others.count : 10
        for grant in others.prefix(shown) { held.append(await item(grant)) }
        let further = others.count - shown
        if further > 0 { held.append("<li>\(words.say("Further agreements: \(further)"))</li>") }
        let nothing: String = words.say("nothing else of this dataset")
        add(words.say("They already have"), held.isEmpty ? "\(nothing)" : "<ul>\(held)</ul>")
        return "<dl class=\"outcome\">\(rows)</dl>\n"
    }

    private func item(_ grant: SeenAgreement) async -> HTML {
        var source = [grant.code.isEmpty ? words.say("Like every agency") : words.say("Agreement \(grant.code)")]
        if after.systemName == nil, let system = grant.system {
            source.append(preview.systems.first { $0.code == system }?.name ?? system)
        }
        if let last = grant.until.map({ words.end($0) }) { source.append(words.say("until \(last)")) }
        if grant.standing == .suspended {
            source.append(words.say("suspended, but it can be resumed"))
        } else if grant.isInForce == false {
            source.append(words.say("not in force at present"))
        }
        let fields: String = records.titles(grant.fieldNames)
        let actions: String = words.actions(grant.rights)
        let selection: HTML = await ConditionWords(records: records).lines(grant.condition)
        return """
            <li><b>\(source.joined(separator: ", ")):</b> \(isolated: fields) (\(actions)).
            \(words.say("Which records")): \(selection)</li>
            """
    }

    // MARK: Warnings

    private func sentence(_ warning: ApprovalWarning, _ reaches: [Reach]) -> String {
        let key = after.key.title, kind = words.sensitivity(after.key.sensitivity)
        let amount =
            reaches.count == 1 && !differs(reaches)
            ? reaches[0].amount(of: records.total, words) : words.say("these records")
        switch warning {
        case .allKeys: return words.say("\(key) is \(kind) data, and they can obtain it for \(amount).")
        case .keysCanBeTried:
            return words.say("\(key) is \(kind) data, and they can find out which ones are among these records.")
        case .personalFields(let fields):
            let titles = records.titles(fields.map(\.name))
            return words.say("You give personal data: \(titles).")
        case .countReveals(let fields):
            let (titles, match) = (records.titles(fields.map(\.name)), words.action("match"))
            return words.say(
                """
                A count that filters by a field reveals it in a few requests. If they only need to check values, \
                “\(match)” is safer. Counts reveal: \(titles).
                """)
        case .matchConfirms(let fields):
            let titles = fields.map(\.title).joined(separator: ", ")
            return words.say("They see no field, but a yes confirms personal data that they know or guess: \(titles).")
        case .systemGetsNothing(let system): return sentence(.systemsGetNothing([system]), reaches)
        case .noRecord: return words.say("This gives no record at present. Check the conditions.")
        case .systemsGetNothing(let systems):
            let names = words.list(systems.map(name))
            return words.say("\(names) gets no record: the condition names a missing attribute or a deleted field.")
        case .writes(adds: true, deletes: true): return words.say("They can add, change and delete your records.")
        case .writes(adds: true, deletes: false): return words.say("They can add records, and change these fields.")
        case .writes(adds: false, deletes: true):
            return words.say("They can change and delete your records, but add none.")
        case .writes(adds: false, deletes: false): return words.say("They can change these fields in your records.")
        case .lacksProbe(let fields):
            let (titles, probe) = (records.titles(fields), words.action("probe"))
            return words.say("They cannot write \(titles), whose values are unique. That needs “\(probe)”.")
        case .probes: return words.say("They can test whether a unique value is taken, in the records of all communes.")
        case .exportWithoutScan:
            return words.say("They ask to export the data, but cannot without “list and download”.")
        case .noLastDay: return words.say("There is no last day: the sharing goes on until you stop it.")
        case .limitWithoutEffect:
            return words.say("The daily limit has no effect: it counts only personal data, and this gives none.")
        case .otherRightsGiveFields(let fields):
            let titles = records.titles(fields)
            return words.say("Their other rights include fields that you do not give here: \(titles).")
        case .otherRightsGiveAllRecords:
            return words.say("Your conditions do not limit their other rights, which cover all records.")
        case .otherRightsAllow(let actions):
            let allowed = words.actions(actions)
            return words.say("Their other rights allow what you do not allow here: \(allowed).")
        case .otherRightsHaveNoLimit:
            return words.say("The daily limit does not count what they read by their other rights.")
        case .selfOpening(let fields, let code):
            let titles = records.titles(fields)
            return words.say(
                "They may change \(titles), and so make more records meet the condition of the agreement \(code).")
        case .beyond(let code, .records):
            return words.say("Their last agreement, \(code), had a condition that this one lacks. They get \(amount).")
        case .beyond(let code, .fields(let fields)):
            let added = records.titles(fields)
            return words.say("Their last agreement, \(code), did not give: \(added).")
        case .beyond(let code, .actions(let actions)):
            let added = words.actions(actions)
            return words.say("Their last agreement, \(code), did not give: \(added).")
        case .beyond(let code, .recordsADay):
            return words.say("Their last agreement, \(code), had a lower daily limit.")
        case .beyond(let code, .systems): return words.say("Their last agreement, \(code), was for one system alone.")
        case .beyond(let code, .caseRequired):
            return words.say("Their last agreement, \(code), required a case number.")
        case .beyond(let code, .questions):
            return words.say("Their last agreement, \(code), required further fields in each question.")
        case .termIsOver: return words.say("The last day has passed. The other agency must send a new request.")
        case .paused: return words.say("An approval ends no pause.")
        }
    }

    /// The systems of a group's members often have one name.
    private func name(of system: ApprovalPreview.System) -> String {
        after.group == nil ? system.name : "\(system.name) (\(system.code))"
    }

    // MARK: Sample

    private func sample(_ reach: Reach) async -> HTML {
        let fields: [FieldDefinition] = after.fieldNames.compactMap { records.schema.field(named: $0) }
        guard let found = await records.sample(of: reach, fields: fields.map(\.id)) else {
            return Markup.warning(words.say("The data cannot be read at the moment"))
        }
        var columns: [[String]] = []
        for field in fields { columns.append(await records.labels(found.map { $0[field.id] ?? .null }, of: field)) }
        let titles: [String] = [after.key.title] + fields.map(\.label)
        let rows = found.indices.map { row -> [HTML] in
            ([String(decoding: found[row].key, as: UTF8.self)] + columns.map { $0[row] }).map { "\(isolated: $0)" }
        }
        let heading: String = words.say("The first records that this gives")
        return """
            <h2>\(heading) <small>\(isolated: reach.systems.joined(separator: ", "))</small></h2>
            \(Markup.table("sample", label: heading, titles, rows, isFocused: true))
            """
    }
}
