import Core
import HTTPGateway
import Imports
import KhoClient
import Records
import Reports
import Tabular

/// The changes of a check: the first ones on the page, and all in a file.
struct ChangeList: Sendable {
    /// The most of a value that a page shows.
    private static let valueBytes: Int = 1_000

    private let pages: UpdatePages
    private let check: UpdateCheck
    private let plan: ImportPlan

    init(_ pages: UpdatePages, _ check: UpdateCheck) {
        self.pages = pages
        self.check = check
        plan = check.plan
    }

    private var words: HTTPGateway.Words { pages.words }

    // MARK: The page

    var new: HTML {
        let (examples, count) = (plan.examples(.new), plan.count(.new))
        guard count > 0 else { return "" }
        let fields = check.dataset.schema.fields.filter { !check.kept.contains($0) }
        let rows = examples.map { change -> [HTML] in
            [name(change)] + fields.map { "\(isolated: shown(change.operation.value(of: $0.id) ?? .null, $0.id))" }
        }
        let title = words.say("New records")
        let advice = words.say(
            "Check each “\(pages.keyTitle)”: a mistyped one makes a second record, and a deleted record would return.")
        let table = Markup.table("sample", label: title, [pages.keyTitle] + fields.map(\.label), rows)
        let warning: HTML = check.dataset.summary?.figures?.records == 0 ? "" : Markup.warning(advice)
        return "\(heading(title, count))\(warning)\(table)\(further(plan.newKeys, of: count))"
    }

    var changed: HTML {
        let (examples, count) = (plan.examples(.changed), plan.count(.changed))
        guard count > 0 else { return "" }
        let columns = plan.columns(of: check.dataset.schema)
        let title = words.say("Changed records")
        var parts = [heading(title, count)]
        if let most = columns.max(by: { $0.records < $1.records }), most.records > ImportPlan.examplesMax {
            let (column, records) = (most.field.label, pages.number(most.records))
            parts.append(
                Markup.warning(
                    words.say(
                        "“\(column)” changes in \(records) records. If you have edited fewer, its cells may have moved by a row."
                    )))
        }
        parts.append(Markup.facts(columns.map { ($0.field.label, pages.number($0.records)) }))
        let rows = examples.map { change -> [HTML] in [name(change), cells(of: change)] }
        parts.append(Markup.table("changes", label: title, [pages.keyTitle, words.say("Now → afterwards")], rows))
        return "\(parts)\(onlyFirst(examples.count, of: count))"
    }

    /// The one change of a form.
    var single: HTML {
        guard let change = plan.examples(.new, .changed, .removed).first else { return "" }
        let rows = change.cells.map { Markup.row(title(of: $0.field), difference($0, change)) }
        return "<h2>\(label(of: change.kind))</h2>\n<dl>\(Markup.rows([(pages.keyTitle, change.key)]))\(rows)</dl>\n"
    }

    /// A box for each, which is not ticked until she does so.
    func conflicts(_ data: FormData) -> HTML {
        let (examples, count) = (plan.examples(.conflict, .gone), plan.count(.conflict, .gone))
        guard count > 0 else { return "" }
        let controls = Controls(data: data, faults: [], words: words)
        let boxes = examples.map {
            Controls.Choice(
                value: String($0.line),
                label:
                    "<b>\(isolated: $0.key)</b> <span class=\"tag warn\">\(label(of: $0.kind))</span> \(cells(of: $0))")
        }
        let group = controls.group(
            "mine", words.say("Tick a record to write your values all the same"),
            hint: words.say("Without a tick, these values stay as they are now."), controls.choices("mine", boxes))
        var sentences = [words.say("These records were written or deleted after you got them.")]
        if plan.count(.gone) > 0 {
            sentences.append(
                words.say("A missing one may have been erased at a person's request, or be outside your rights."))
        }
        let lead: HTML = isForeign ? "" : Markup.warning(sentences.joined(separator: " "))
        let written = pages.number(plan.editedConflicts)
        let allLabel = words.say("Write my values in all \(written) records that somebody else has changed")
        let all =
            offersAll ? controls.choices("all", [Controls.Choice(value: "mine", label: "<b>\(allLabel)</b>")]) : ""
        let title = heading(words.say("For you to decide"), count)
        return "\(title)\(lead)\(all)\(group)\(onlyFirst(examples.count, of: count))"
    }

    /// Foreign versions do not tell who has changed a value.
    private var isForeign: Bool { if case .foreign? = check.origin { true } else { false } }

    private var offersAll: Bool { plan.editedConflicts > 1 }

    /// What she has ticked among the `conflicts`.
    func chosen(_ data: FormData) -> ChosenChanges {
        var chosen = ChosenChanges()
        chosen.hasAllConflicts = offersAll && data["all"] == "mine"
        let named = plan.examples(.conflict, .gone)
        chosen.lines = Set(data[all: "mine"].compactMap { Int($0) }).intersection(named.map(\.line))
        return chosen
    }

    /// What others have done since the download, and the file leaves alone.
    var spared: HTML {
        let newer = check.mirror?.newer ?? []
        guard !newer.isEmpty else { return "" }
        let lead = words.say("The file lacks these records. They may be newer than it, so they are not deleted:")
        let list = keys(newer.prefix(ImportPlan.keysMax).map(\.text), of: newer.count)
        return "\(heading(words.say("Since your download"), newer.count))<p>\(lead)</p>\(list)"
    }

    var link: HTML {
        let address = pages.link("changes.csv?file=" + PercentEncoding.encoded(pages.id))
        return "<p><a href=\"\(address)\">\(words.say("Download the list of all changes"))</a></p>\n"
    }

    /// The first few of so many keys, and the others folded away.
    func keys(_ keys: [String], of count: Int) -> HTML {
        "<p>\(isolated: keys.prefix(ImportPlan.examplesMax).joined(separator: ", "))</p>\(further(keys, of: count))"
    }

    private func further(_ keys: [String], of count: Int) -> HTML {
        let rest = keys.dropFirst(ImportPlan.examplesMax).joined(separator: ", ")
        let folded: HTML =
            "<details><summary>\(words.say("Further records"))</summary><p>\(isolated: rest)</p></details>"
        return "\(rest.isEmpty ? "" : folded)\(onlyFirst(keys.count, of: count))"
    }

    private func onlyFirst(_ shown: Int, of count: Int) -> HTML {
        let (some, all) = (pages.number(shown), pages.number(count))
        return shown < count ? "<p>\(words.say("Only \(some) of the \(all) are shown here."))</p>\n" : ""
    }

    private func heading(_ title: String, _ count: Int) -> HTML {
        "<h2>\(title) <small>(\(pages.number(count)))</small></h2>\n"
    }

    private func name(_ change: RecordChange) -> HTML {
        "\(isolated: change.key) <small>\(words.say("Row")) \(String(change.line))</small>"
    }

    private func cells(of change: RecordChange) -> HTML {
        let lines: [HTML] = change.cells.map {
            "<span class=\"cell\">\(isolated: title(of: $0.field)): \(difference($0, change))</span> "
        }
        return "\(lines)"
    }

    private func difference(_ cell: RecordChange.Cell, _ change: RecordChange) -> HTML {
        var texts = [cell.old, cell.new].map { shown($0, cell.field) }.map { $0.isEmpty ? words.say("(empty)") : $0 }
        // Such as times that differ by seconds, or texts by a space.
        if texts[0].filter({ !$0.isWhitespace }) == texts[1].filter({ !$0.isWhitespace }) {
            texts = [cell.old, cell.new].map { "“\(($0.text ?? "").shortened(toBytes: Self.valueBytes))”" }
        }
        let (old, new): (HTML, HTML) = ("<del>\(isolated: texts[0])</del>", "<ins>\(isolated: texts[1])</ins>")
        return change.operation.kind == .update ? "\(old) → \(new)" : change.operation.kind == .put ? new : old
    }

    private func shown(_ value: Value, _ field: FieldID) -> String {
        guard value != .withheld else { return words.say("‹withheld›") }
        guard let definition = check.dataset.schema.field(field) else { return "" }
        var text = Readable.value(value, of: definition, in: words.language)
        if let codes = check.codes { text = codes.label(of: text, in: field, inEnglish: words.language == .english) }
        return text.utf8.count > Self.valueBytes ? text.shortened(toBytes: Self.valueBytes) + "…" : text
    }

    private func title(of field: FieldID) -> String { check.dataset.schema.field(field)?.label ?? "" }

    private func label(of kind: RecordChange.Kind) -> String {
        switch kind {
        case .new: words.say("New")
        case .changed: words.say("Changed")
        case .removed: words.say("To be deleted")
        case .conflict where isForeign: words.say("Has other values")
        case .conflict: words.say("Written meanwhile")
        case .gone: words.say("Deleted meanwhile")
        }
    }

    // MARK: The file

    /// A line for each value.
    var file: WebResponse {
        var response = WebResponse(type: "text/csv; charset=utf-8; header=present") { body in
            let csv = CSVLines(CSVDialect(hasByteOrderMark: true))
            let titles = [
                words.say("Row"), pages.keyTitle, words.say("Kind of change"), words.say("Column"), words.say("Now"),
                words.say("Afterwards"),
            ]
            try await body.write(Array(csv.header(titles).utf8))
            let stored = StoredChanges(try check.changes.input())
            while let changes = try stored.nextBlock() { try await body.write(lines(of: changes, csv)) }
            var surplus = (check.mirror?.surplus ?? [])[...]
            while !surplus.isEmpty {
                let removals = surplus.prefix(ImportPlan.keysMax).map { $0.change(in: check.dataset.id) }
                try await body.write(lines(of: removals, csv))
                surplus = surplus.dropFirst(removals.count)
            }
        }
        response.headers.add(
            name: "Content-Disposition", value: #"attachment; filename="\#(check.dataset.code)-changes.csv""#)
        return response
    }

    private func lines(of changes: [RecordChange], _ csv: CSVLines) -> [UInt8] {
        var bytes: [UInt8] = []
        for change in changes {
            let start = [change.line > 0 ? String(change.line) : nil, change.key, label(of: change.kind)]
            let ends = change.cells.map {
                [title(of: $0.field), $0.old == .withheld ? shown($0.old, $0.field) : $0.old.text, $0.new.text]
            }
            for end in ends.isEmpty ? [[nil, nil, nil]] : ends { bytes += csv.line(start + end).utf8 }
        }
        return bytes
    }
}
