import Core
import Localization
import Reports

extension ReportDocument {
    /// The report for a terminal: each section as a table, with a line feed at the end.
    package func text(on terminal: Terminal = Terminal(), in localization: Localization) -> String {
        let writer = SectionWriter(localization: localization, colours: terminal.coloursOutput)
        // A log index means nothing to a clerk.
        var plain: ReportDocument = self
        plain.logIndex = nil
        let head = writer.line(title, .heading) + plain.stamp(in: localization) + "\n" + writer.lines(notes)
        return ([head] + sectionsWithFootnotes.map(writer.text)).joined(separator: "\n")
    }
}

private struct SectionWriter {
    let localization: Localization
    let colours: Bool

    func line(_ message: Message, _ emphasis: Emphasis) -> String {
        emphasis.applied(to: HumanText.escaped(localization.text(message)), colours) + "\n"
    }

    func lines(_ notes: [Message]) -> String { notes.map { HumanText.escaped(localization.text($0)) + "\n" }.joined() }

    func text(of section: ReportSection) -> String {
        var out = line(section.title, .heading) + lines(section.notes)
        guard !section.columns.isEmpty else { return out }
        guard !section.isEmpty else { return out + localization.word("none").capitalisedFirst + ".\n" }
        // One table, so that all groups have the same widths. A cell has no line feed once it is escaped.
        let rows = section.groups.flatMap(\.rows) + (section.total.map { [$0] } ?? [])
        var table = table(section, rows).utf8.split(separator: 0x0A, omittingEmptySubsequences: false)[...]
        func next(_ count: Int) -> String {
            defer { table = table.dropFirst(count) }
            return table.prefix(count).map { String(Substring($0)) + "\n" }.joined()
        }
        out += next(1)
        for group in section.groups {
            if let title = group.title { out += "\n" + line(title, .heading) }
            out += lines(group.notes) + next(group.rows.count)
        }
        return out + next(section.total == nil ? 0 : 1)
    }

    private func table(_ section: ReportSection, _ rows: [[ReportCell]]) -> String {
        let columns = section.columns.enumerated().map { index, column in
            Table.Column.named(
                HumanText.escaped(column.title(in: localization)).uppercased(), "\(index)",
                alignment: section.isNumeric(index) ? .right : .left)
        }
        let documents = rows.map { row in
            Document.object(section.filled(row).enumerated().map { Document.Member("\($0)", value(of: $1)) })
        }
        var table = Table(columns: columns, rows: documents) { _, value in value.array == nil ? nil : .bad }
        table.localization = localization
        return table.rendered(colours: colours)
    }

    /// An alert is a list of one text, by which the table knows what to emphasise.
    private func value(of cell: ReportCell) -> Document {
        let text = Document.string(cell.text(in: localization))
        if case .alert = cell { return .array([text]) }
        return cell == .empty ? .null : text
    }
}
