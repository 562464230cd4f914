import ClusterAdmin
import Console
import Core
import Localization
import Records
import Reports

/// Who was shown one person's data, as that person may be told.
///
/// Lines that are alike for the person are one entry, so memory grows with days and readers, and not with reads.
package struct ShownData {
    /// What the person is told of a line. It has nothing else, so that neither the number nor the order of the entries
    /// tells unnamed agencies apart.
    package struct Entry: Hashable {
        /// False if somebody only searched or counted, or found nothing under the number.
        var isShown: Bool
        var day: Int32
        var dataset: String
        /// Nil, like `system` and `purpose`, for an agency that is not named.
        var agency: String?
        var system: String?
        var fields: [String]
        var purpose: String?
        /// False if the purpose is only that of the agreement.
        var isStated: Bool = true
        /// `yes` or `no`, if somebody asked whether the fields have certain values.
        var answer: String?

        fileprivate var order: [String] {
            [CalendarDate(day: day).text, dataset, agency ?? "", system ?? "", purpose ?? ""] + fields
                + [isStated ? "1" : "0", answer ?? ""]
        }
    }

    let person: PersonNumber
    /// The listed datasets' documents by code; names by `AGENCY` and `AGENCY/SYSTEM`, without the unnamed agencies.
    private var datasets: [String: Document] = [:]
    private var names: [String: String] = [:]
    private var found: Set<Entry> = []
    /// Lines that stay out of the answer, counted by the codes of their unlisted or deleted datasets.
    private(set) var unlisted: [String: Int] = [:]
    /// The same of lines from before the day on which their listed dataset was entered. A line has only the code, which
    /// a deleted dataset had then.
    private(set) var earlier: [String: Int] = [:]
    private var entered: [String: CalendarDate] = [:]
    /// The datasets whose reads no number finds. The person is told only of the listed ones.
    package let withoutPerson: [UnsearchedDataset]
    /// The codes of the unlisted datasets with `person`. The nodes find the reads of those without.
    private let uncovered: [String]

    private var listedWithoutPerson: [UnsearchedDataset] { withoutPerson.filter { datasets[$0.code] != nil } }

    /// Takes the catalogue's documents of each kind, and the datasets of the steward method `catalogue`.
    package init(
        person: PersonNumber, datasets: [Document], agencies: [Document], principals: [Document], rules: [Document],
        listed: [Document] = []
    ) {
        self.person = person
        withoutPerson = UnsearchedDataset.all(among: datasets)
        uncovered = datasets.filter { $0["listed"] != true && $0["person"]?.string != nil }
            .compactMap { $0["code"]?.string }
        for dataset in datasets where dataset["listed"] == true {
            self.datasets[dataset["code"]?.string ?? ""] = dataset
        }
        for dataset in listed {
            entered[dataset["code"]?.string ?? ""] = dataset["entered"]?.string.flatMap(CalendarDate.init(text:))
        }
        for agency in agencies { names[agency["code"]?.string ?? ""] = agency["name"]?.string }
        for code in rules.flatMap({ $0["unnamed"]?.array ?? [] }) { names[code.string ?? ""] = nil }
        for system in principals {
            names["\(system["agency"]?.string ?? "")/\(system["code"]?.string ?? "")"] = system["name"]?.string
        }
    }

    /// Takes rows of a search for the person. Administrators' searches and explanations are left out.
    package mutating func take(_ rows: [Document]) {
        for row in rows where row["event"] == "read" || row["event"] == "asked" {
            let code = row["dataset"]?.string ?? ""
            guard let dataset = datasets[code], let time = row["time"]?.string.flatMap(TimestampText.parse) else {
                unlisted[code, default: 0] += 1
                continue
            }
            if let first = entered[code], LocalDay(at: time).rawValue < first.day {
                earlier[code, default: 0] += 1
                continue
            }
            var entry = Entry(
                isShown: row["event"] == "read" && row["records"] != 0, day: LocalDay(at: time).rawValue,
                dataset: dataset["name"]?.string ?? code, fields: Self.titles(row["fields"]?.array ?? [], of: dataset))
            let path = (row["principal"]?.string ?? "").split(separator: "/").dropFirst().map(String.init)
            // An agency that was deleted below level 7 has left no name, and may have been an unnamed one.
            if path.count == 2, let agency = names[path[0]] {
                (entry.agency, entry.system) = (agency, names[path.joined(separator: "/")] ?? path[1])
                entry.purpose = row["purpose"]?.string
                entry.isStated = entry.purpose == nil || row["stated"] != false
            }
            if row["operation"] == "MATCH" { entry.answer = row["selection"]?["answer"]?.string }
            found.insert(entry)
        }
    }

    /// A line without fields is of a personal key.
    private static func titles(_ fields: [Document], of dataset: Document) -> [String] {
        guard !fields.isEmpty else { return [dataset["keyTitle"]?.string ?? dataset["key"]?.string ?? ""] }
        return fields.map { name in
            dataset["fields"]?.array?.first { $0["name"] == name }?["title"]?.string ?? name.string ?? ""
        }
    }

    /// The entries, ordered by day and then by what they say.
    package var entries: [Entry] {
        found.map { ($0.order + [$0.isShown ? "1" : "0"], $0) }.sorted { $0.0.lexicographicallyPrecedes($1.0) }.map(\.1)
    }

    /// Whether no line has the number.
    package var isUnmatched: Bool { found.isEmpty && unlisted.isEmpty && earlier.isEmpty }

    /// The answer to the person.
    ///
    /// - Parameters:
    ///   - period: the first and the last day that were asked for.
    ///   - unsearched: the nodes whose logs were not searched in full.
    ///   - losses: the days for which lines may be lost, as sentences.
    ///   - isOfCopy: only a copy of one node's log was searched.
    ///   - search: what the search lacks, for the administrator.
    package func document(
        period: (since: CalendarDate?, until: CalendarDate?), unsearched: [String], losses: [String] = [],
        isOfCopy: Bool, search: Completeness = Completeness(), at time: Int64
    ) -> ReportDocument {
        var notes: [Message] = ["Person's number: \(person.text)"]
        if let day = period.since { notes.append("Reads before \(day.text) are left out.") }
        if let day = period.until { notes.append("Reads after \(day.text) are left out.") }
        notes.append(
            "This answer covers the datasets of the published catalogue, from when each began to log persons' numbers.")
        notes.append("Searches and counts that neither used nor showed personal data are left out.")
        notes.append("Searches and counts by other data than the number are left out if they matched nobody.")
        notes.append("So are such counts if they matched several records, or were made under Kho 0.5.0 or earlier.")
        notes += listedWithoutPerson.map {
            "The dataset \"\($0.name)\" is not kept by persons' numbers, so its reads could not be searched."
        }
        let entries = entries
        // Each table says so, or its "None" would read as more. Whether there are such reads may be a secret.
        let scope: Message = "Datasets outside the published catalogue are left out, whether or not they were read."
        func section(_ title: Message, isShown: Bool) -> ReportSection {
            ReportSection(
                title: title, notes: [scope],
                columns: ["day", "agency", "system", "dataset", "personal fields", "purpose"],
                rows: entries.filter { $0.isShown == isShown && $0.answer == nil }.map(\.cells))
        }
        let questions = ReportSection(
            title: "Yes-or-no questions",
            notes: ["The agency gave a value for each of these fields, and was told only whether all match.", scope],
            columns: ["day", "agency", "system", "dataset", "fields", "purpose", "answer"],
            rows: entries.compactMap { entry in entry.answer.map { entry.cells + [.message(.word($0))] } })
        var gaps: [Message] = unsearched.map {
            "The log of the node \($0) could not be searched in full, so reads may be missing."
        }
        gaps += losses.map { "Reads may be missing: \(Message.relayed($0))." }
        if isOfCopy { gaps.append("Only a copy of one node's log was searched, so reads may be missing.") }
        // Unlisted datasets count whether or not they have lines, so that the title does not tell of those.
        let omitted: [String] = Set(uncovered + unlisted.keys + earlier.keys).sorted()
        if !omitted.isEmpty { gaps.append("Some datasets outside the published catalogue could not be searched.") }
        let causes: [Message] = omitted.map { code in
            let count: Int = unlisted[code] ?? earlier[code] ?? 0
            return earlier[code] == nil
                ? "dataset \(code) is not listed; lines that are left out of the answer: \(count)"
                : "an earlier dataset had the code \(code); lines that are left out of the answer: \(count)"
        }
        let remedy: Message = "kho disclosure search --person \(shell: person.text), or list the datasets"
        return ReportDocument(
            title: "Who was shown a person's data", time: time, logIndex: nil, notes: notes,
            sections: [
                section("Data that was shown", isShown: true), section("Searches and counts", isShown: false),
            ] + (questions.isEmpty ? [] : [questions])
        ).lacking(Completeness(gaps, causes: search.causes + causes, remedy: search.remedy ?? remedy))
    }

    /// The answer for programs.
    package func report(gaps: [LogGap]) -> Report {
        // Who recorded a loss, and why, is not for the person.
        let gaps: [LogGap] = gaps.map(\.plain)
        let members: [Document.Member] = [
            .init("person", .string(person.text)), .init("lines", .array(entries.map(\.document))),
            UnsearchedDataset.member(listedWithoutPerson),
        ]
        return Report(
            schema: "kho.disclosure.person/1", body: .object(members + gaps.members), rows: "lines",
            columns: ["day", "shown", "agency", "system", "dataset", "fields", "purpose", "stated", "answer"]
                .map { .named($0, $0) })
    }
}

extension ShownData.Entry {
    fileprivate var cells: [ReportCell] {
        [
            .day(CalendarDate(day: day)), agency.map(ReportCell.text) ?? .message(.word("another agency")),
            system.map(ReportCell.text) ?? .empty, .text(dataset), .text(fields.joined(separator: ", ")),
            purpose.map { isStated ? .text($0) : .message("not stated; the agreement says \"\($0)\"") } ?? .empty,
        ]
    }

    fileprivate var document: Document {
        func text(_ value: String?) -> Document { value.map(Document.string) ?? .null }
        return [
            "day": .string(CalendarDate(day: day).text), "shown": .bool(isShown), "agency": text(agency),
            "system": text(system), "dataset": .string(dataset), "fields": .array(fields.map(Document.string)),
            "purpose": text(purpose), "stated": purpose == nil ? .null : .bool(isStated), "answer": text(answer),
        ]
    }
}
