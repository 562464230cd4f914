import AdminWire
import Localization

extension ReportDocument {
    /// The listed datasets by owner, numbered, and their fields by how they are shared. Unlisted ones are no part
    /// of it.
    ///
    /// - Parameters:
    ///   - language: chooses among the owners' names and descriptions.
    ///   - address: of a dataset's page, by its code; nil if it has none.
    package init(_ annex: Annex, in language: Language, address: (String) -> String? = { _ in nil }) {
        let isPublished = annex.index == nil
        let reaches: [Annex.Reach] = isPublished ? [.open] : Annex.Reach.allCases
        // Codes are ASCII, and "~" is after all of their characters.
        let sorted = annex.datasets.sorted { ($0.owner ?? "~", $0.code) < ($1.owner ?? "~", $1.code) }
        var datasets: [ReportSection.Group] = []
        var fields: [ReportSection.Group] = []
        for run in Array(sorted.enumerated()).runs(by: \.element.owner) {
            let owner = run[0].element.ownerName.map(Message.verbatim) ?? .anotherAgency
            var (rows, fieldRows): ([[ReportCell]], [[ReportCell]]) = ([], [])
            for (position, entry) in run {
                let name = (language == .english ? entry.nameEnglish : nil) ?? entry.name
                let head: [ReportCell] = [
                    .count(Int64(position + 1)),
                    address(entry.code).map { .link(name, to: $0) } ?? .named(name, code: entry.code),
                ]
                rows.append(head + entry.facts(in: language))
                if !entry.fields.isEmpty { fieldRows.append(head + reaches.map(entry.titles)) }
            }
            datasets.append(.init(title: owner, rows: rows))
            if !fieldRows.isEmpty { fields.append(.init(title: owner, rows: fieldRows)) }
        }
        let columns: [ReportColumn] = [
            "no.", "dataset", "description", "source of the data", "frequency", "class of sharing", "last review",
        ]
        self.init(
            title: "Catalogue of shared data", time: annex.time, logIndex: annex.index.map { UInt64(clamping: $0) },
            notes: ["Only listed datasets are in this report."],
            sections: [
                ReportSection(title: "Datasets by owner", columns: columns, groups: datasets),
                ReportSection(
                    title: isPublished ? "Open fields" : "Fields by class of sharing",
                    columns: ["no.", "dataset"] + reaches.map { ReportColumn($0.words) }, groups: fields),
            ])
        showsDayAlone = isPublished
    }
}

extension Annex.Entry {
    fileprivate func facts(in language: Language) -> [ReportCell] {
        [
            ReportCell((language == .english ? descriptionEnglish : nil) ?? description), ReportCell(source),
            frequency.map { .message(.word($0)) } ?? .empty, .message(.word(reach.words)), ReportCell(day: reviewed),
        ]
    }

    fileprivate func titles(_ reach: Annex.Reach) -> ReportCell {
        let titles = fields.filter { $0.reach == reach }.map(\.title)
        return titles.isEmpty ? .empty : .text(titles.joined(separator: "; "))
    }
}

extension Annex.Reach {
    fileprivate var words: String {
        switch self {
        case .open: "open data"
        case .sharedByDefault: "shared by default"
        case .sharedOnRequest: "shared on request"
        }
    }
}

extension Message {
    /// All agencies that are not named in public.
    static var anotherAgency: Message { "Another agency" }
}
