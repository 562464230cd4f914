import Core
import HTTPGateway
import Records
import Reports

/// The check page of an approval. It is written from the agreement that the node would store, not from the answers.
struct ApprovalCheck {
    let before: Agreement
    let preview: Document
    /// They are listed, but give nothing now, so no warning counts them.
    let suspended: [Agreement]
    let records: OwnRecords

    private var words: Words { records.visit.words }
    private var after: Agreement { Agreement(document: preview["agreement"] ?? .null) }
    /// The dataset's class is among them, with fields and actions alone.
    private var otherGrants: [Agreement] { preview.list("otherGrants").map(Agreement.init) }
    private var refusedActions: [String] { before.actions.filter { !after.actions.contains($0) } }
    private var withheldFields: [String] { records.schema.fields.map(\.name).filter { !after.fieldNames.contains($0) } }

    func check(_ answers: Answers, button: String) async -> Check {
        let reaches: [Reach] = await Reach.all(of: preview, in: records)
        let sampled: Reach? = after.reads ? reaches.first(where: { ($0.count ?? 0) > 0 }) : nil
        let showsSample: Bool = answers.data["step"] == "sample"
        var parts: [HTML] = [words.fieldTable(key: after.key, after.fields)]
        parts.append(await facts(reaches))
        for text in warnings(reaches) {
            parts.append("<p class=\"notice\"><b>\(words.say("Warning:"))</b> \(text)</p>\n")
        }
        parts += [words.notice(after.pause), words.notice(after.datasetPause)]
        parts.append(Markup.quotation(after.purpose, headed: words.say("Purpose, in their words")))
        parts.append(Markup.quotation(answers.reason, headed: words.say("Reason")))
        if showsSample, let sampled { parts.append(await sample(sampled)) }
        return Check(
            effect: effect(reaches), details: "\(parts)", button: button, offersSample: sampled != nil && !showsSample)
    }

    private func effect(_ reaches: [Reach]) -> String {
        let consumer: String = words.consumer(after)
        let amount: String =
            reaches.count == 1
            ? reaches[0].amount(of: records.total, words) : words.say("different records for each system")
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
        if after.systemName == nil {
            let all: String = words.say("The whole agency: all its systems, also future ones")
            add(words.say("Used by"), "\(all)")
        }
        add(words.say("Ways of use"), "\(words.actions(after.actions))")
        if let from = after.from { add(words.say("First day"), "\(words.start(from))") }
        let last: String = after.until.map { words.end($0) } ?? words.say("No last day")
        add(words.say("Last day"), "\(last)")
        if let limit = after.recordsADay { add(words.say("Daily limit"), "\(words.number(UInt64(clamping: limit)))") }
        if !withheldFields.isEmpty { add(words.say("Fields not given"), "\(isolated: records.titles(withheldFields))") }
        if !refusedActions.isEmpty { add(words.say("Not allowed"), "\(words.actions(refusedActions))") }
        var held: [HTML] = []
        for grant in otherGrants + suspended { held.append(await item(grant)) }
        let nothing: String = words.say("nothing else of this dataset")
        add(words.say("They already have"), held.isEmpty ? "\(nothing)" : "<ul>\(held)</ul>")
        return "<dl class=\"outcome\">\(rows)</dl>\n"
    }

    private func item(_ grant: Agreement) async -> HTML {
        var source: [String] = [words.say("Like every agency")]
        if let code = grant.document.filled("agreement") ?? grant.document.filled("code") {
            source = [words.say("Agreement \(code)")]
        }
        if after.systemName == nil, let system = grant.document.filled("consumer") { source.append(system) }
        if let last = grant.until.map({ words.end($0) }) { source.append(words.say("until \(last)")) }
        if grant.standing == .suspended {
            source.append(words.say("suspended, but it can be resumed"))
        } else if grant.document["inForce"]?.bool == false {
            source.append(words.say("not in force at present"))
        }
        let fields: String = records.titles(grant.fieldNames)
        let actions: String = words.actions(grant.actions.filter { $0 != "export" })
        let selection: HTML = await ConditionWords(records: records).lines(grant.condition)
        return """
            <li><b>\(source.joined(separator: ", ")):</b> \(isolated: fields) (\(actions)).
            \(words.say("Which records")): \(selection)</li>
            """
    }

    // MARK: Warnings

    private func warnings(_ reaches: [Reach]) -> [String] {
        var texts: [String] = after.reads ? disclosures(reaches) : []
        if reaches.allSatisfy(\.isEmpty) {
            texts.append(words.say("This gives no record at present. Check the conditions."))
        }
        if after.actions.contains("write") {
            texts.append(
                withheldFields.isEmpty
                    ? words.say("They can add, change and delete your records.")
                    : words.say("They can change these fields in your records."))
        }
        if after.until == nil {
            texts.append(words.say("There is no last day: the sharing goes on until you stop it."))
        }
        if after.recordsADay != nil, !after.key.isPersonal, !after.fields.contains(where: \.isPersonal) {
            texts.append(words.say("The daily limit has no effect: it counts only personal data, and this gives none."))
        }
        return texts + combinations
    }

    /// The personal data that is given. Keys come first, since nobody has ticked them.
    private func disclosures(_ reaches: [Reach]) -> [String] {
        var texts: [String] = []
        let key: Field = after.key
        if key.isPersonal {
            let kind: String = words.sensitivity(key.sensitivity)
            let amount: String =
                reaches.count == 1 ? reaches[0].amount(of: records.total, words) : words.say("these records")
            texts.append(
                // Counts by prefix spell out every key.
                after.actions.contains("scan") || after.actions.contains("count")
                    ? words.say("\(key.title) is \(kind) data, and they can obtain it for \(amount).")
                    : words.say(
                        "\(key.title) is \(kind) data, and they can find out which ones are among these records."))
        }
        let personal: String = after.fields.filter(\.isPersonal).map(\.title).joined(separator: ", ")
        if !personal.isEmpty { texts.append(words.say("You give personal data: \(personal).")) }
        return texts
    }

    /// Where the consumer's other rights defeat what this approval holds back.
    private var combinations: [String] {
        var texts: [String] = []
        let reading: [Agreement] = otherGrants.filter(\.reads)
        let anyway: String = records.titles(
            withheldFields.filter { name in reading.contains { $0.fieldNames.contains(name) } })
        if !anyway.isEmpty {
            texts.append(words.say("Their other rights include fields that you do not give here: \(anyway)."))
        }
        if after.condition != nil, reading.contains(where: { $0.condition == nil }) {
            texts.append(words.say("Your conditions do not limit their other rights, which cover all records."))
        }
        let allowed: String = words.actions(
            refusedActions.filter { name in otherGrants.contains { $0.actions.contains(name) } })
        if !allowed.isEmpty {
            texts.append(words.say("Their other rights allow what you do not allow here: \(allowed)."))
        }
        if after.recordsADay != nil, reading.contains(where: { $0.recordsADay == nil }) {
            texts.append(words.say("The daily limit does not count what they read by their other rights."))
        }
        for finding in preview.list("selfOpening") {
            let fields: String = records.titles(finding.list("fields").compactMap(\.string))
            let code: String = finding.text("opens")
            texts.append(
                words.say(
                    "They may change \(fields), and so make more records meet the condition of the agreement \(code)."
                ))
        }
        return texts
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
        let head: [HTML] = titles.map { "<th scope=\"col\">\(isolated: $0)</th> " }
        let rows: [HTML] = found.indices.map { row -> HTML in
            let key = String(decoding: found[row].key, as: UTF8.self)
            let cells: [HTML] = columns.map { " <td>\(isolated: $0[row])</td>" }
            return "<tr><th scope=\"row\">\(isolated: key)</th>\(cells)</tr>\n"
        }
        let heading: String = words.say("The first records that this gives")
        return """
            <h2 id="sample">\(heading) <small>\(isolated: reach.systems.joined(separator: ", "))</small></h2>
            <div class="wide" role="region" aria-labelledby="sample" tabindex="0" autofocus><table class="sample">
            <thead><tr>\(head)</tr></thead><tbody>\(rows)</tbody></table></div>

            """
    }
}

extension Agreement {
    var fieldNames: [String] { document.list("fields").compactMap(\.string) }
    /// Whether an action tells something of the records.
    fileprivate var reads: Bool { actions.contains { $0 != "write" && $0 != "probe" } }
}

extension Field {
    fileprivate var isPersonal: Bool { sensitivity == "personal" || sensitivity == "sensitive" }
}
