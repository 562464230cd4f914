import Core
import Inference
import Tabular

/// The options of an import, as text. The options of `kho import` and the parts of a form over HTTP have the same names
/// and values.
package struct ImportArguments: Equatable, Sendable {
    package private(set) var hints = ReadingHints()
    /// Nothing is written.
    package private(set) var isDryRun = false
    /// Fields that the file does not name are cleared.
    package private(set) var isWhole = false
    /// `ImportOptions.overwrites`; it also passes `OpenedFile.requireCurrent`.
    package private(set) var overwrites: Bool = false
    /// `ImportOptions.readmitted`.
    package private(set) var readmitted: [[UInt8]] = []
    private var given: Set<String> = []
    private var keyTexts: [String] = []

    /// Why an option is refused.
    package struct Fault: Error, Equatable {
        package let name: String
        /// The text after the option's name: `is ymd, dmy or mdy`.
        package let message: String
    }

    package static let names = [
        "dry-run", "whole", "encoding", "decimal", "dates", "columns", "ignore", "key-from", "sheet", "header",
        "separator", "lists", "digits", "zone", "null", "format", "exact", "normalise", "overwrite", "readmit",
    ]
    /// The options that may be repeated, for several columns or words.
    private static let repeatable = ["decimal", "dates", "ignore", "key-from", "lists", "digits", "null", "readmit"]
    private static let signs: [String: Unicode.Scalar] = ["tab": "\t", "comma": ",", "semicolon": ";", "bar": "|"]

    package init() {}

    /// Takes an option. Those for columns may come several times, the others once.
    package mutating func set(_ name: String, _ text: String) throws(Fault) {
        let option = Option(name: name, text: text)
        guard given.insert(name).inserted || Self.repeatable.contains(name) else {
            throw option.fault("is given twice")
        }
        switch name {
        case "dry-run": isDryRun = try option.truth()
        case "whole": isWhole = try option.truth()
        case "overwrite": overwrites = try option.truth()
        case "readmit":
            readmitted.append(KeyText.typed(text))
            guard readmitted.count <= Limits.readmittedKeys, text.utf8.count <= Limits.recordKeyBytes else {
                throw option.fault("takes at most \(Limits.readmittedKeys) keys of \(Limits.recordKeyBytes) bytes")
            }
        case "exact": hints.isExact = try option.truth()
        case "normalise": hints.normalises = try option.truth()
        case "format": hints.format = try option.value("is csv, json or xlsx", FileFormat.init(word:))
        case "encoding":
            let names = TextEncoding.allCases.map(\.rawValue).joined(separator: ", ")
            hints.encoding = try option.value("is one of \(names)", TextEncoding.init)
        case "separator":
            hints.separator = try option.value("is comma, semicolon, bar, tab or one other character", Self.sign)
        case "header":
            hints.header = try option.value("is a line, from 1 to 1000") {
                Int($0).flatMap { (1...1_000).contains($0) ? $0 : nil }
            }
        case "columns": hints.columns = Self.columns(text)
        case "ignore": hints.ignored.append(text)
        case "key-from":
            // Repeated, each text is one name, which may have commas.
            keyTexts.append(text)
            hints.keyColumns = keyTexts.count == 1 ? Self.columns(text) : keyTexts
            guard Self.columns(text).contains(where: { !$0.isEmpty }), !hints.keyColumns.contains("") else {
                throw option.fault("takes names of columns, such as tinh,ma")
            }
        case "sheet": hints.sheet = text
        case "zone": hints.zone = try option.value("is an offset such as +07:00", ZoneText.minutes)
        case "null": hints.nulls.append(text)
        case "decimal": try option.add(to: &hints.decimal, "is point or comma", DecimalSign.init)
        case "dates": try option.add(to: &hints.dates, "is ymd, dmy or mdy", DateOrder.init)
        case "lists":
            try option.add(to: &hints.lists, "is comma, semicolon or bar") { text in
                Self.sign(text).flatMap { ListSign(rawValue: String($0)) }
            }
        case "digits":
            try option.add(to: &hints.digits, "is from 1 to 64") { text in
                Int(text).flatMap { (1...64).contains($0) ? $0 : nil }
            }
        default: throw option.fault("is not an option of an import")
        }
    }

    /// A separator by its name, as it is, or as messages show a control character.
    private static func sign(_ text: String) -> Unicode.Scalar? {
        let control = (0..<0x20).lazy.map { Unicode.Scalar(UInt8($0)) }.first { String($0).showingHidden == text }
        let sign = signs[text] ?? (text.unicodeScalars.count == 1 ? text.unicodeScalars.first : control)
        return sign == "\"" || sign == "\n" || sign == "\r" ? nil : sign
    }

    private static func columns(_ text: String) -> [String] {
        text.unicodeScalars.split(separator: ",", omittingEmptySubsequences: false).map { name in
            let behind = name.drop(while: \.properties.isWhitespace)
            let end = behind.lastIndex { !$0.properties.isWhitespace }.map(behind.index(after:)) ?? behind.startIndex
            return String(behind[..<end])
        }
    }
}

/// An option as it was given.
private struct Option {
    let name: String
    let text: String

    func fault(_ message: String) -> ImportArguments.Fault { .init(name: name, message: message) }

    func value<Value>(_ rule: String, _ read: (String) -> Value?) throws(ImportArguments.Fault) -> Value {
        guard let value = read(text) else { throw fault(rule) }
        return value
    }

    /// The option as a Boolean. The name alone means true. Python and .NET write `True`.
    func truth() throws(ImportArguments.Fault) -> Bool {
        try value("is true or false") { ["": true, "true": true, "false": false][$0.lowercased()] }
    }

    /// Parses `comma` for all columns, or `dien_tich=comma` for one.
    func add<Value>(
        to option: inout ColumnOption<Value>, _ rule: String, _ read: (String) -> Value?
    ) throws(ImportArguments.Fault) {
        if let value = read(text) {
            option.all = value
            return
        }
        guard let sign = text.unicodeScalars.lastIndex(of: "="),
            let value = read(String(text.unicodeScalars[sign...].dropFirst()))
        else { throw fault("\(rule), or COLUMN=… for one column") }
        option.columns[String(text.unicodeScalars[..<sign])] = value
    }
}

extension FileFormat {
    /// JSON lines are JSON too.
    package init?(word: String) { self.init(rawValue: ["jsonl", "ndjson"].contains(word) ? "json" : word) }
}
