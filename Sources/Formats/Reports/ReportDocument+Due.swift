import AdminWire
import Localization
import Records

extension ReportDocument {
    /// A row for each duty, by agency.
    package init(_ due: DueList) {
        let overdue = due.duties.count(where: \.isOverdue)
        var notes: [Message] = ["Duties: \(due.duties.count); overdue: \(overdue)."]
        if !due.hasRules { notes = ["The catalogue has no rules, so there are no deadlines."] }
        if due.duties.contains(where: \.isChangeUnknown) {
            notes.append(
                "The last change is kept only for a dataset with \"about\". Without it, a confirmation counts.")
        }
        let groups = due.duties.runs(by: \.agency).map { duties in
            ReportSection.Group(title: .verbatim(duties[0].agencyName), rows: duties.map(\.row))
        }
        let columns: [ReportColumn] = ["duty", "dataset", "agreement", "consumer", "deadline", "state", "contact"]
        self.init(
            title: "What is due", time: due.time, logIndex: UInt64(clamping: due.index), notes: notes,
            sections: [ReportSection(title: "Duties by agency", columns: columns, groups: groups)])
    }
}

extension Duty {
    fileprivate var row: [ReportCell] {
        [
            .message(.word(task)), .named(datasetName, code: dataset), ReportCell(agreement), ReportCell(consumer),
            day == nil ? .message(.word("at once")) : ReportCell(day: day),
            isOverdue ? .alert(.word("overdue")) : .message(.word("in time")), ReportCell(contact),
        ]
    }

    private var task: String {
        switch kind {
        case .review: "review the entry"
        case .renewal: isChangeUnknown ? "renew the records (last change unknown)" : "renew the records"
        case .answer: "answer the proposal"
        case .decision: "record the owner's decision"
        case .end: "end of term"
        }
    }
}

extension ReportCell {
    /// Users' text, if there is any.
    init(_ text: String?) { self = text.map { .text($0) } ?? .empty }

    /// A day as a node writes it.
    init(day: String?) { self = day.flatMap { CalendarDate(text: $0) }.map { .day($0) } ?? .empty }

    /// A name for people with the code that commands take.
    static func named(_ name: String, code: String) -> ReportCell {
        .text(name.isEmpty || name.utf8.elementsEqual(code.utf8) ? code : "\(name) (\(code))")
    }
}

extension Array {
    /// The elements, cut wherever the key changes. No run is empty.
    func runs<Key: Equatable>(by key: (Element) -> Key) -> [[Element]] {
        var runs: [[Element]] = []
        for element in self {
            if runs.last.map({ key($0[0]) == key(element) }) != true { runs.append([]) }
            runs[runs.count - 1].append(element)
        }
        return runs
    }
}
