import AdminWire
import Localization

extension ReportDocument {
    /// The statistics of a month, a quarter or a year.
    ///
    /// - Parameters:
    ///   - language: chooses among the owners' names.
    ///   - address: of a dataset's page, by its code; nil if it has none.
    package init(_ statistics: SharingStatistics, in language: Language, address: (String) -> String? = { _ in nil }) {
        let isPublished = statistics.index == nil
        var notes: [Message] = []
        var method: [Message] = [
            "Datasets and agreements in force are today's. Requests include those of the owner's own systems.",
            "Proposals are those made in the period, with their outcome until today.",
        ]
        if isPublished {
            method.append("Only open and listed datasets are counted.")
        } else {
            notes.append("Not for publication: this report counts every dataset and names every agency.")
        }
        if statistics.isClosed {
            method.append("SHA-256 of the period's marks of the disclosure log: \(statistics.marks)")
        } else {
            notes.append("The period is not closed, so its figures will change.")
        }
        let records: [ReportColumn] = isPublished ? [] : ["records"]
        func section(_ title: Message, _ parties: [SharingStatistics.Party], addsDatasets: Bool) -> ReportSection {
            let rows = parties.map { $0.numbers(withRecords: !isPublished) }
            let columns: [ReportColumn] =
                ["number of datasets", "agreements in force", "requests"] + records
                + ["downloads", "proposals", "approved", "refused", "late"]
            var sums = columns.indices.map { column in ReportCell.count(rows.reduce(0) { $0 &+ $1[column] }) }
            // Several consumers have agreements for one dataset.
            if !addsDatasets { sums[0] = .empty }
            return ReportSection(
                title: title, columns: ["agency"] + columns,
                rows: zip(parties, rows).map { [$0.cell] + $1.map(ReportCell.count) },
                total: [.message(.word("total"))] + sums)
        }
        let datasets = statistics.openDatasets.map { dataset -> [ReportCell] in
            let name = (language == .english ? dataset.nameEnglish : nil) ?? dataset.name
            return [
                address(dataset.code).map { .link(name, to: $0) } ?? .named(name, code: dataset.code),
                .count(dataset.reads.downloads), .count(dataset.reads.requests), .count(dataset.reads.records ?? 0),
            ]
        }
        // Zeros before the first read would say that nobody wanted what was not there yet.
        let counted = statistics.months.drop { $0.reads.requests == 0 && $0.month != statistics.month }
        let months = counted.map { month -> [ReportCell] in
            [.text(Self.month(month.month, in: language))]
                + month.reads.numbers(withRecords: !isPublished).map(ReportCell.count)
        }
        self.init(
            title: Self.title(of: statistics.month, in: language), time: statistics.time,
            logIndex: statistics.index.map { UInt64(clamping: $0) }, notes: notes,
            sections: [
                section("By owner", statistics.owners, addsDatasets: true),
                section("By consumer", statistics.consumers, addsDatasets: false),
                ReportSection(
                    title: "Open datasets by downloads",
                    notes: ["Records are those that were delivered in the period."],
                    columns: ["dataset", ReportColumn("downloads", hasBars: true), "requests", "records"],
                    rows: datasets),
                ReportSection(
                    title: "Twelve months", notes: ["Reads from before the disclosure log began are not counted."],
                    columns: ["month", ReportColumn("requests", hasBars: true)] + records + ["downloads"],
                    rows: months),
            ])
        showsDayAlone = isPublished
        footnotes = method
        // The sums by owner, without the outcomes of proposals.
        totals = zip(sections[0].columns, sections[0].total ?? []).dropFirst().dropLast(3).map { ($0, $1) }
        self = lacking(Completeness(uncounted: (statistics.gaps ?? []).map(Message.relayed)))
    }

    private static func title(of period: String, in language: Language) -> Message {
        let year = String(period.prefix(4))
        if period == year { return "Statistics of sharing for the year \(year)" }
        guard period.contains("Q") else { return "Statistics of sharing for \(month(period, in: language))" }
        return "Statistics of sharing for quarter \(String(period.suffix(1))) of \(year)"
    }

    /// `2026-11` as the reader writes it.
    package static func month(_ text: String, in language: Language) -> String {
        language == .english ? text : text.split(separator: "-").reversed().joined(separator: "/")
    }
}

extension SharingStatistics.Reads {
    fileprivate func numbers(withRecords: Bool) -> [Int64] {
        withRecords ? [requests, records ?? 0, downloads] : [requests, downloads]
    }
}

extension SharingStatistics.Party {
    fileprivate var cell: ReportCell {
        if let name = name ?? agency { return .text(name) }
        return .message(isPublic ? "The public" : .anotherAgency)
    }

    fileprivate func numbers(withRecords: Bool) -> [Int64] {
        [datasets, agreements] + reads.numbers(withRecords: withRecords) + [proposals, approved, refused, late]
    }
}
