import Core
import Records
import Tabular

/// What a finished survey says about the columns and the origin of its file.
extension Survey {
    var keyName: String { names.keyName }

    /// The refusal of all columns that have values and name no field, so that one more run is enough; nil for fewer
    /// than two.
    var unknownColumns: FileRefusal? {
        let unknown = columns.filter { $0.column.target == .unknown && $0.firstLine > 0 && !$0.numbersRows }
            .map(\.column.name).filter { !$0.isEmpty && !names.isAmbiguous($0) }
        guard unknown.count > 1 else { return nil }
        let listed = unknown.map { "\"\($0)\"" }.joined(separator: ", ")
        let meant = unknown.lazy.map(hint).first { !$0.isEmpty } ?? ""
        return FileRefusal(
            "the dataset has none of the fields \(listed)\(meant)",
            remedy: requiredFieldAdvice(unknown: unknown) ?? "\(options: ignoring(unknown)) leaves the columns out"
        ).lacking(field: unknown[0])
    }

    private func ignoring(_ columns: [String]) -> [OptionText] { columns.map { "\(option: "ignore", $0)" } }

    /// The advice for unknown columns while a required field has none: without it, every new record is rejected. Nil if
    /// each required field has its column.
    func requiredFieldAdvice(unknown: [String]) -> OptionText? {
        let named = columns.compactMap(\.column.target.field?.id)
        let missing = names.schema.fields.filter { $0.required && !named.contains($0.id) }.map(\.name)
        guard !missing.isEmpty else { return nil }
        return """
            a required field has no column (\(missing.joined(separator: ", "))): give its column that name in the \
            header; use \(options: ignoring(unknown)) only for extra columns
            """
    }

    func hint(_ name: String) -> String { names.hint(name) }

    /// The decimal separator of a Kho export, which is a comma between semicolons.
    var ownSign: DecimalSign { layout.separator == ";" ? .comma : .point }

    /// Whether the file has the form of a Kho export: commas or semicolons, the names of the fields, and numbers,
    /// dates, times and truth values as that writes them, at least one of them no number.
    var isOwn: Bool {
        layout.separator != nil && hasOwnValues && columns.contains { !$0.moments.isEmpty || $0.truths > 0 }
    }

    /// Whether nothing in the header and the values of a table speaks against a Kho export.
    var hasOwnValues: Bool {
        let isCSV = layout.separator == "," || layout.separator == ";"
        guard layout.skippedRows == 1, layout.isExportedSheet || isCSV && layout.hasExactNames(names) else {
            return false
        }
        return columns.allSatisfy {
            $0.numbers.isOwn(ownSign) && $0.quotedNumbers.isOwn(ownSign) && $0.moments.isOwn && $0.hasOwnTruths
        }
    }

    func name(of target: Reading.Target) -> String { target.field?.name ?? (target == .key ? keyName : "") }

    /// Whether quotation marks around numbers say nothing of how these are written. A Kho export has them around
    /// fractions that could be thousands.
    var hasIdleNumberQuotes: Bool {
        let quoted = columns.map(\.quotedNumbers)
        // Between semicolons other programs put them around all numbers with commas, a Kho export around the first one.
        return quotesOrdinaryCells || quoted.contains { !$0.isOwn(ownSign) }
            || ownSign == .comma && quoted.reduce(0) { $0 + $1.count } > 1
    }

    /// Whether times come from cells that a spreadsheet knows as such, which have no zone.
    var hasSheetTimes: Bool {
        guard case .sheet = layout.rows else { return false }
        return columns.contains { $0.column.target.field?.kind == .timestamp && $0.firstLine > 0 }
    }
}
