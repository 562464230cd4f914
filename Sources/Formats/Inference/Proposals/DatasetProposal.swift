import Core
import Records
import Tabular

/// A dataset that fits a file, and how an import reads the file into it. The importer has read the whole file so.
package struct DatasetProposal {
    /// What a person should check.
    package struct Remark: Equatable {
        /// A sentence without any value of the file.
        package var text: String
        /// Values of the file; none if any column points to a person.
        package var samples: [String] = []
    }

    /// Lines that an import rejects for one cause.
    package struct Rejected: Equatable {
        package let column: String?
        package let rule: Reject.Rule
        package var message: String
        /// The first few lines.
        package var lines: [Int] = []
        package var count = 0
    }

    package var keyName = ""
    /// The key's title; nil if it would be the name, or the key is made of fields.
    package var keyTitle: String?
    /// The highest sensitivity among the key's columns.
    package var keySensitivity: Sensitivity = .internal
    /// The name of the field or key that has the citizen's number.
    package var person: String?
    /// What the rows are about, and what follows for the sensitivities and `person`.
    package var subjectNotes: [String] = []
    package var fields: [FieldDefinition] = []
    /// The remarks, by the name of a field or of the key.
    package var remarks: [String: [Remark]] = [:]
    /// How the file is read.
    package var notes: [String] = []
    /// What the import leaves out, apart from `rejected`.
    package var warnings: [String] = []
    /// What the import reads literally, though the file may mean something else.
    package var doubts: [String] = []
    /// The options that the import needs, with those that were given.
    package var options = ReadingHints()
    /// The columns whose codes may have lost zeros. Only a person can add their `--digits` to the options.
    var shortCodes: [String] = []
    /// How many records the import writes.
    package var records = 0
    package var rejected: [Rejected] = []

    init() {}

    /// Reads the file three times, and more often where the importer disagrees with a guess.
    ///
    /// - Parameter options: as for an import. `keyColumns` names the key's column, or several, by title or name.
    /// - Throws: what an import would throw for a file that it cannot read.
    package init(_ file: InputFile, _ options: ReadingHints = ReadingHints()) throws(FileRefusal) {
        var inference = try DatasetInference(file, options)
        self = try inference.run()
        removeValues(of: inference.profile.subject)
    }

    /// The options with which an import takes the short codes as they are.
    package var optionsKeepingCodes: ReadingHints {
        var options = options
        for name in shortCodes { options.digits.columns[name] = 1 }
        return options
    }

    package var names: ColumnNames {
        ColumnNames(schema: Schema(version: 1, fields: fields), keyName: keyName, keyTitle: keyTitle)
    }

    /// Sets lengths that let long texts grow. Short texts get less than the default if a record would be too large
    /// otherwise.
    ///
    /// - Parameter bytesMax: of the values in a field, by its name.
    mutating func setLengths(_ bytesMax: (String) -> Int) throws(FileRefusal) {
        for (growth, least) in [(8, Limits.fieldBytes), (5, 256), (4, 16)] {
            for index in fields.indices where fields[index].kind.fixedBytes == nil {
                let longest = bytesMax(fields[index].name)
                // An element of a list is stored with its length.
                let needed = fields[index].kind == .list ? longest * 2 + 4 : longest
                let most = needed <= least ? least : (needed * growth / 4 + 255) / 256 * 256
                fields[index].maxBytes = most == Limits.fieldBytes ? nil : most
            }
            if Schema(version: 0, fields: fields).recordBytesMax <= Limits.recordBytes { return }
        }
        let longest = fields.max { $0.contentBytesMax < $1.contentBytesMax }?.name ?? ""
        throw FileRefusal(
            "the longest values together exceed the \(ByteSize.text(Limits.recordBytes)) of a record",
            remedy: "\(option: "ignore", longest) leaves the column out")
    }

    /// A dataset's code and name for a file: `ds-nha-thuoc` and `DS nhà thuốc` for `lists/DS nhà thuốc.xlsx`.
    package static func codeAndName(ofFile path: String) -> (code: String, name: String) {
        var stem = path.utf8.split(separator: UInt8(ascii: "/")).last ?? path.utf8[...]
        if let dot = stem.lastIndex(of: UInt8(ascii: ".")), dot > stem.startIndex { stem = stem[..<dot] }
        let name = ColumnTitle.storable(String(Substring(stem)))
        let code = ColumnTitle.slug(name, separator: "-")
        return code.isEmpty ? ("dataset", "dataset") : (code, name)
    }
}

extension ReadingHints {
    /// The options as arguments of `kho import`, not yet quoted for a shell.
    package var arguments: [String] {
        var words: [String] = []
        func add(_ name: String, _ value: String?) {
            guard let value else { return }
            words += value.utf8.first == UInt8(ascii: "-") ? ["--\(name)=\(value)"] : ["--\(name)", value]
        }
        func add<Value>(_ name: String, _ option: ColumnOption<Value>, _ text: (Value) -> String) {
            add(name, option.all.map(text))
            for (column, value) in option.columns.sorted(by: { $0.key < $1.key }) {
                add(name, "\(column)=\(text(value))")
            }
        }
        let separators: [Unicode.Scalar: String] = [",": "comma", ";": "semicolon", "|": "bar", "\t": "tab"]
        add("key-from", keyColumns.isEmpty ? nil : keyColumns.joined(separator: ","))
        add("format", format?.rawValue)
        add("encoding", encoding?.rawValue)
        add("sheet", sheet)
        add("separator", separator.map { separators[$0] ?? String($0) })
        add("header", header.map(String.init))
        add("columns", columns?.joined(separator: ","))
        for name in ignored { add("ignore", name) }
        add("decimal", decimal, \.rawValue)
        add("dates", dates, \.rawValue)
        add("lists", lists) { "\($0)" }
        add("digits", digits) { String($0) }
        add("zone", zone.map(ReadingDefaults.text))
        for word in nulls { add("null", word) }
        return words
    }
}
