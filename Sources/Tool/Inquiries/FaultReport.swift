import Console
import Core
import KhoClient
import Localization
import Records
import Reports

/// What `kho dataset check` writes: keys, and no values.
package struct FaultReport {
    /// The dataset as the caller sees it.
    package var dataset: DatasetDescription
    /// The faults that were found.
    package var search: FaultSearch
    /// Whether anything could be checked.
    var hasRules: Bool
    /// Fields whose code list the caller knows of, and does not see whole.
    var unchecked: [String]
    var time: Int64
    /// The log index of the state that was read.
    package var index: UInt64?

    /// The report as of this time (milliseconds since 1970) and log index.
    package init(
        dataset: DatasetDescription, search: FaultSearch, hasRules: Bool, unchecked: [String], time: Int64,
        index: UInt64? = nil
    ) {
        self.dataset = dataset
        self.search = search
        self.hasRules = hasRules
        self.unchecked = unchecked
        self.time = time
        self.index = index
    }

    /// A list that the caller does not see at all is not named to it, so this is always said.
    package static let scope: Message = "Codes are checked only where you may read the whole code list."

    /// Why no fault could be found, if that is so.
    package var advice: [Message] {
        hasRules ? [] : ["No field that you may read is required or has a code list that you may read."]
    }

    /// What the list leaves out.
    var gaps: [Message] {
        var gaps: [Message] = []
        if !seesAll { gaps.append("Only the records and fields that you may see were checked.") }
        if !unchecked.isEmpty {
            gaps.append("The codes of these fields were not checked: \(unchecked.joined(separator: ", ")).")
        }
        if search.faults.count < search.faultCount {
            gaps.append("Only the first \(HumanText.grouped(search.faults.count)) faults are listed.")
        }
        return gaps
    }

    /// The report for people.
    package var document: ReportDocument {
        let (records, faults) = (HumanText.grouped(search.records), HumanText.grouped(search.faultCount))
        let notes: [Message] = ["Records checked: \(records). Faults: \(faults).", Self.scope] + advice
        let rows = search.faults.map { fault -> [ReportCell] in
            [.text(RecordRows.text(of: fault.key)), .text(name(of: fault)), .message(.word(fault.kind.words))]
        }
        return ReportDocument(
            title: "Faults in \(dataset.name) (\(dataset.code))", time: time, logIndex: index, notes: notes,
            sections: [ReportSection(title: "Faults", columns: ["key", "field", "fault"], rows: rows)]
        ).lacking(Completeness(gaps))
    }

    /// The report for programs.
    package var data: Report {
        let rows = search.faults.map { fault -> Document in
            [
                "key": .string(RecordRows.text(of: fault.key)), "field": .string(name(of: fault)),
                "fault": .string(fault.kind.rawValue),
            ]
        }
        let body: Document = [
            "dataset": .string(dataset.code), "time": .int(time), "index": index.map { Int64(clamping: $0) }.document,
            "records": .int(Int64(search.records)), "seesAll": .bool(seesAll), "unchecked": unchecked.document,
            "count": .int(Int64(search.faultCount)), "faults": .array(rows),
            "warnings": (advice + gaps).map(\.description).document,
        ]
        return Report(
            schema: "kho.dataset.check/1", body: body, rows: "faults",
            columns: ["key", "field", "fault"].map { .named($0, $0) })
    }

    /// Only a caller that sees everything is told the dataset's statistics.
    private var seesAll: Bool { dataset.summary?.figures != nil }

    private func name(of fault: FaultSearch.Fault) -> String { dataset.schema.field(fault.field)?.name ?? "" }
}

extension FaultSearch.Kind {
    fileprivate var words: String {
        switch self {
        case .required: "a required value is missing"
        case .empty: "the field is empty"
        case .notInList: "the code is not in its list"
        case .notInKey: "the value contradicts the key"
        }
    }
}
