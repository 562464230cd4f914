import AdminWire
import Localization
import Records

extension ReportDocument {
    /// Who has read personal data in a period.
    package init(_ readers: Readers, in language: Language) {
        let counts: [ReportColumn] = [ReportColumn("persons read", hasBars: true), "questions"]
        func section(
            _ title: Message, _ columns: [ReportColumn], _ rows: [Readers.Row], notes: [Message] = [],
            _ cells: (Readers.Row) -> [ReportCell]
        ) -> ReportSection {
            let rows = rows.map { cells($0) + [.count($0.persons), .count($0.questions)] }
            return ReportSection(title: title, notes: notes, columns: columns + counts, rows: rows)
        }
        let cut: [Message] =
            readers.omitted > 0 ? ["Each list has at most its \(readers.details.count) largest rows."] : []
        self.init(
            title: "Readers of personal data in \(Self.month(readers.period, in: language))", time: readers.time,
            logIndex: nil, notes: cut,
            sections: [
                section("By system", ["system"], readers.systems) { [$0.systemCell] },
                section("By officer", ["officer", "system"], readers.officers) {
                    [.stated($0.officer), $0.systemCell]
                },
                section("By purpose", ["purpose"], readers.purposes) { [.stated($0.purpose)] },
                section("Largest days", ["day", "officer", "system", "dataset", "purpose"], readers.details) {
                    [$0.dayCell, .stated($0.officer), $0.systemCell, .text($0.dataset ?? ""), .stated($0.purpose)]
                },
                section("By day", ["day"], readers.days.filter { $0.persons + $0.questions > 0 }) { [$0.dayCell] },
            ])
        footnotes = [
            "A person who was read twice counts twice.",
            "Questions are those by yes or no, searches by personal data, and personal keys that were not found.",
            "Officers and purposes are as each system has stated them.",
        ]
        let sums = [\Readers.Row.persons, \.questions].map { member in
            readers.days.reduce(0) { $0 &+ $1[keyPath: member] }
        }
        totals = zip(counts, sums).map { ($0, .count($1)) }
        self = lacking(Completeness(logHasGaps: readers.hasGaps))
    }
}

extension Completeness {
    /// What a steward is told of a look into the disclosure logs. The cause is the data centre's to find.
    package init(logHasGaps: Bool) {
        self.init(
            logHasGaps ? ["Reads may be missing: a part of the disclosure log could not be read."] : [],
            remedy: logHasGaps ? "try again later, or ask the data centre" : nil)
    }
}

extension ReportCell {
    fileprivate static func stated(_ text: String?) -> ReportCell {
        text.map(ReportCell.text) ?? .message("Not stated")
    }
}

extension Readers.Row {
    /// The agency's name and the system's code.
    package var systemName: String {
        guard let agencyName, let code = system?.split(separator: "/").last else { return system ?? "" }
        return "\(agencyName) (\(code))"
    }

    fileprivate var systemCell: ReportCell { .text(systemName) }
    fileprivate var dayCell: ReportCell { day.flatMap { CalendarDate(text: $0) }.map(ReportCell.day) ?? .empty }
}
