import ArgumentParser
import Imports
import Inference
import Tabular

/// The options that say how a file is read. An error names the one that a file needs, so only `--help-hidden` lists
/// them, except for `--key-from`.
struct ReadingArguments: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Character encoding of the file. UTF-8 and UTF-16 are detected.", valueName: "name", visibility: .hidden))
    var encoding: TextEncoding?
    @Option(
        help: ArgumentHelp(
            "Decimal separator: point or comma. COLUMN=comma sets it for one column.", valueName: "separator",
            visibility: .hidden))
    var decimal: [String] = []
    @Option(
        help: ArgumentHelp(
            "Order of year, month and day: ymd, dmy or mdy. COLUMN=dmy sets it for one column.", valueName: "order",
            visibility: .hidden))
    var dates: [String] = []
    @Option(
        help: ArgumentHelp(
            "Comma-separated column names, for a file without a header row. An empty name skips a column.",
            valueName: "names", visibility: .hidden
        ))
    var columns: String?
    @Option(help: ArgumentHelp("Column to skip; may be repeated.", valueName: "name", visibility: .hidden))
    var ignore: [String] = []
    @Option(
        help: ArgumentHelp(
            "Make the key of these comma-separated columns, joined by ~. If repeated, each names one column.",
            valueName: "columns"))
    var keyFrom: [String] = []
    @Option(
        help: ArgumentHelp(
            "Sheet to import, if several sheets of the workbook have records.", valueName: "name", visibility: .hidden))
    var sheet: String?
    @Option(help: ArgumentHelp("Line number of the header row, from 1.", valueName: "line", visibility: .hidden))
    var header: String?
    @Option(
        help: ArgumentHelp(
            "Column separator of a CSV file: comma, semicolon, bar, tab or any other character.",
            valueName: "separator", visibility: .hidden))
    var separator: String?
    @Option(
        help: ArgumentHelp(
            "Separator of list elements: bar, comma or semicolon. COLUMN=comma sets it for one column.",
            valueName: "separator", visibility: .hidden))
    var lists: [String] = []
    @Option(
        help: ArgumentHelp(
            "Pad codes with leading zeros to this many digits. COLUMN=5 sets it for one column.", valueName: "digits",
            visibility: .hidden
        ))
    var digits: [String] = []
    @Option(
        help: ArgumentHelp(
            "UTC offset of times that are written without one (default: +07:00).", valueName: "+hh:mm",
            visibility: .hidden))
    var zone: String?
    @Option(
        name: .customLong("null"),
        help: ArgumentHelp(
            "Additional text to read as null; may be repeated. COLUMN=WORD sets it for one column.", valueName: "word",
            visibility: .hidden))
    var nulls: [String] = []
    @Flag(
        help: ArgumentHelp(
            "Turn detection off. The file must be in the form that kho export writes.", visibility: .hidden))
    var exact = false
    @Flag(
        help: ArgumentHelp(
            "With --exact: convert text to Unicode NFC. Otherwise text that is not in NFC is rejected.",
            visibility: .hidden))
    var normalise = false

    mutating func validate() throws {
        do throws(ImportArguments.Fault) { _ = try read() } catch {
            throw ValidationError("--\(error.name) \(error.message)")
        }
    }

    /// What cannot be read was refused by `validate`.
    var options: ReadingHints { (try? read()) ?? ReadingHints() }

    private func read() throws(ImportArguments.Fault) -> ReadingHints {
        let given: [(String, [String])] = [
            ("encoding", one(encoding?.rawValue)), ("decimal", decimal), ("dates", dates), ("columns", one(columns)),
            ("ignore", ignore), ("key-from", keyFrom), ("sheet", one(sheet)), ("header", one(header)),
            ("separator", one(separator)), ("lists", lists), ("digits", digits), ("zone", one(zone)), ("null", nulls),
            ("exact", exact ? ["true"] : []), ("normalise", normalise ? ["true"] : []),
        ]
        var arguments = ImportArguments()
        for (name, texts) in given { for text in texts { try arguments.set(name, text) } }
        return arguments.hints
    }

    private func one(_ text: String?) -> [String] { text.map { [$0] } ?? [] }
}

extension TextEncoding: ExpressibleByArgument {}

extension FileFormat: ExpressibleByArgument {
    package init?(argument: String) { self.init(word: argument) }
}
