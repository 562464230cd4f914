import AdminWire
import Console
import Core
import KhoClient
import Localization
import Records
import Reports

/// The answer to a person whose record was erased: what is gone, what remains where, and until which day. It has the
/// record's key, and no value and no name of a node.
package struct ErasureAnswer {
    private let dataset: DatasetDescription
    private let key: String
    private let caseNumber: String
    private let existed: Bool
    private let index: LogIndex?
    private let terms: ErasureTerms
    private let remnants: [Remnant]

    /// - Parameters:
    ///   - index: of the erasure; nil for a dry run.
    ///   - terms: with the time of the erasure.
    package init(
        key: String, of dataset: DatasetDescription, caseNumber: String, existed: Bool, at index: LogIndex?,
        _ terms: ErasureTerms
    ) {
        (self.dataset, self.key, self.caseNumber) = (dataset, key, caseNumber)
        (self.existed, self.index, self.terms) = (existed, index, terms)
        remnants = Remnant.all(erasedOn: LocalDay(at: terms.time), terms)
    }

    /// Why the answer is incomplete, for the office.
    private var causes: [Message] { nodeCauses + overdueCauses + archiveCauses }

    /// What the office can do about it.
    private var remedy: Message {
        nodeCauses.isEmpty
            ? "check the rows archive and alarms of kho cluster health and repeat the command"
            : "ask an administrator to do what kho cluster health says, and to run kho node rewrite --all"
    }

    private var archiveCauses: [Message] {
        terms.archives(lacking: index).map {
            "the archive of \($0.name) is behind or has an alarm, so restoring it may bring the record back"
        }
    }

    private var overdueCauses: [Message] {
        terms.members.filter(\.hasOverdueFiles).map { "node \($0.name) keeps backups or pieces beyond their term" }
    }

    private var nodeCauses: [Message] {
        let silent: [Message] = terms.silent.map {
            "node \($0) does not answer, and keeps its files until it runs again"
        }
        return silent
            + terms.members.compactMap { member -> Message? in
                if member.rewriteDays == 0 { return "node \(member.name) has rewrite_days = 0, and keeps deleted data" }
                guard member.isBehind else { return nil }
                return "the rewrite of \(member.name) is overdue, fails or lacks space, or that node has a folder lost"
            }
    }

    /// The answer for people.
    package var document: ReportDocument {
        let owner: String = dataset.summary?.ownerName ?? ""
        var notes: [Message] = [
            "Dataset: \(dataset.name.isEmpty ? dataset.code : dataset.name)",
            "Owning agency: \(owner.isEmpty ? dataset.owner : owner)", "Key of the record: \(key)",
        ]
        if !caseNumber.isEmpty { notes.append("Case number: \(caseNumber)") }
        let sections: [ReportSection] = [
            ReportSection(title: "What is gone", notes: gone),
            ReportSection(
                title: "What remains", columns: ["kept in", "what is kept", "last day"],
                rows: remnants.map { [.message($0.place.title), .message($0.place.content), $0.end.cell] }),
            ReportSection(title: "Limits of this answer", notes: limits),
        ]
        return ReportDocument(
            title: index == nil ? "Preview of an erasure" : "Erasure of a record", time: terms.time,
            logIndex: index?.rawValue, notes: notes, sections: sections
        ).lacking(Completeness(gaps, causes: causes, remedy: remedy))
    }

    /// The causes, for the person.
    private var gaps: [Message] {
        let days: Message = "Not every server can say by which day it removes the record from its files."
        let archive: Message = "Until the archive has stored the erasure, restoring it may bring the record back."
        return ((nodeCauses + overdueCauses).isEmpty ? [] : [days]) + (archiveCauses.isEmpty ? [] : [archive])
    }

    private var gone: [Message] {
        var notes: [Message] = existed ? [] : ["The dataset had no record with this key at the time of this answer."]
        guard index != nil else { return notes + ["Nothing was erased. The days below are those of an erasure today."] }
        let result: Message =
            existed
            ? "The record is erased with all its fields. No system can read it from the repository any more."
            : "If it had one earlier, that record is erased, and the rest of this answer is about it."
        notes.append(result)
        // A silent member may have an archive too.
        if has(.archive), archiveCauses.isEmpty, terms.silent.isEmpty {
            notes.append("Restoring the archive, or undoing earlier writes, does not bring it back.")
        }
        return notes
    }

    private var limits: [Message] {
        var notes: [Message] = [
            "Other records about the same person, in this dataset or in others, are not erased.",
            "The days hold while the servers run with today's settings. A stopped or removed server keeps its files.",
        ]
        if let days = terms.digestDays {
            notes.append(
                "A keyed digest of the key is kept for \(days) days, so that no import brings the record back.")
        }
        if has(.backups) {
            notes += [
                "The days assume a daily backup, kept for at most \(terms.backupDays) days. Kho cannot check this.",
                "Days without a backup make the backups and the archive stay longer.",
                "After a restoration, the end of the old archive stays as long as any backup from before it.",
                "If a backup is restored without an archive, the record must be erased again.",
            ]
        }
        if has(.changes) {
            let titles: [String] = dataset.schema.fields.filter { terms.changeFields.contains($0.name) }
                .map { $0.title.isEmpty ? $0.name : $0.title }
            notes.append(
                "Selecting fields are those by which an agreement chooses, or lately chose, the records to share.")
            if !titles.isEmpty { notes.append("The selecting fields today: \(titles.joined(separator: ", "))") }
            notes.append("Systems that follow the dataset's changes are told to delete their copies.")
        } else {
            notes.append("Systems that have copied the record are not told of the erasure by Kho.")
        }
        notes.append(
            terms.isLogged
                ? "The disclosure log is evidence of who was shown the record, so its lines cannot be erased."
                : "Reads of this dataset are not logged. If they once were, those lines stay in the disclosure log.")
        return notes
    }

    private func has(_ place: Remnant.Place) -> Bool { remnants.contains { $0.place == place } }

    /// The answer for programs.
    package var report: Report {
        let rows: [Document] = remnants.map { remnant in
            [
                "place": .string(remnant.place.rawValue), "what": .string(remnant.place.content.description),
                "lastDay": remnant.end.date.map { .string($0.text) } ?? .null, "basis": .string(remnant.end.basis),
            ]
        }
        let body: Document = [
            "dataset": .string(dataset.code), "key": .string(key), "case": .string(caseNumber),
            "erased": .bool(index != nil), "existed": .bool(existed),
            "index": index.map { .int(Int64(clamping: $0.rawValue)) } ?? .null,
            "time": .string(TimestampText.write(terms.time)),
            "remains": .array(rows), "selectingFields": .array(terms.changeFields.map(Document.string)),
            "gone": .array(gone.map { .string($0.description) }),
            "limits": .array(limits.map { .string($0.description) }),
        ]
        return Report(schema: "kho.erase/1", body: body, rows: "remains")
    }
}

extension Remnant.Place {
    fileprivate var title: Message {
        switch self {
        case .nodes: "the servers' files"
        case .changes: "the stored changes"
        case .archive: "the encrypted archive"
        case .backups: "the encrypted backups"
        case .changesInBackups: "later encrypted backups"
        case .manualBackups: "encrypted backups made by hand"
        case .disclosureLog: "the disclosure log"
        case .elsewhere: "other systems, exports, off-site copies"
        }
    }

    fileprivate var content: Message {
        switch self {
        case .nodes, .archive, .backups, .manualBackups: "the whole record"
        case .changes, .changesInBackups: "the key and the selecting fields"
        case .disclosureLog: "the key, the person's number, and what readers typed"
        case .elsewhere: "whatever was copied"
        }
    }
}

extension Remnant.End {
    fileprivate var date: CalendarDate? {
        switch self {
        case .day(let day), .assumed(let day): CalendarDate(day: day.rawValue)
        case .unlimited, .unknown: nil
        }
    }

    fileprivate var cell: ReportCell {
        date.map(ReportCell.day) ?? .message(self == .unlimited ? "no time limit" : "not known to Kho")
    }

    fileprivate var basis: String {
        switch self {
        case .day: "configured"
        case .assumed: "assumed"
        case .unlimited: "unlimited"
        case .unknown: "unknown"
        }
    }
}
