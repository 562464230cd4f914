import Core
import Tabular

extension ReadingHints {
    /// The hints that were given, as an interrupted import stores them to resume in the same way.
    package var document: Document {
        var members: [Document.Member] = []
        func add(_ name: String, _ value: Document?) { if let value { members.append(.init(name, value)) } }
        func add<Value>(_ name: String, _ option: ColumnOption<Value>, _ text: (Value) -> String) {
            add(name, option.all.map { .string(text($0)) })
            guard !option.columns.isEmpty else { return }
            let columns = option.columns.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
            add(name + "_columns", .object(columns.map { .init($0.key, .string(text($0.value))) }))
        }
        func texts(_ texts: [String]) -> Document? { texts.isEmpty ? nil : .array(texts.map { .string($0) }) }
        add("exact", isExact ? true : nil)
        add("normalise", normalises ? true : nil)
        add("format", format.map { .string($0.rawValue) })
        add("encoding", encoding.map { .string($0.rawValue) })
        add("separator", separator.map { .int(Int64($0.value)) })
        add("header", header.map { .int(Int64($0)) })
        add("columns", columns.map { .array($0.map { .string($0) }) })
        add("ignore", texts(ignored))
        add("key_from", texts(keyColumns))
        add("sheet", sheet.map { .string($0) })
        add("decimal", decimal, \.rawValue)
        add("dates", dates, \.rawValue)
        add("lists", lists, \.rawValue)
        add("digits", digits) { String($0) }
        add("zone", zone.map { .int(Int64($0)) })
        add("null", texts(nulls))
        return .object(members)
    }

    package init(_ document: Document) {
        func option<Value>(_ name: String, _ value: (String) -> Value?) -> ColumnOption<Value> {
            var option = ColumnOption<Value>()
            option.all = document[name]?.string.flatMap(value)
            for member in document[name + "_columns"]?.members ?? [] {
                option.columns[member.name] = member.value.string.flatMap(value)
            }
            return option
        }
        func texts(_ name: String) -> [String]? { document[name]?.array?.compactMap(\.string) }
        isExact = document["exact"]?.bool ?? false
        normalises = document["normalise"]?.bool ?? false
        format = document["format"]?.string.flatMap(FileFormat.init)
        encoding = document["encoding"]?.string.flatMap(TextEncoding.init)
        separator = document["separator"]?.int.flatMap { Unicode.Scalar(UInt32(clamping: $0)) }
        header = document["header"]?.int.map { Int(clamping: $0) }
        columns = texts("columns")
        ignored = texts("ignore") ?? []
        keyColumns = texts("key_from") ?? []
        sheet = document["sheet"]?.string
        decimal = option("decimal", DecimalSign.init)
        dates = option("dates", DateOrder.init)
        lists = option("lists", ListSign.init)
        digits = option("digits") { Int($0) }
        zone = document["zone"]?.int.map { Int(clamping: $0) }
        nulls = texts("null") ?? []
    }
}
