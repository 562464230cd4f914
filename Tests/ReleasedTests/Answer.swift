import Console
import Core
import JSON
import Tabular

/// Reads answers, by their files' names.
enum Answer {
    static func document(_ bytes: [UInt8], file: String) throws -> Document {
        switch file.split(separator: ".").last {
        case "json":
            let document = try JSONReader.document(bytes, file: file)
            return document["openapi"] == nil ? document : blank(["summary", "description"], in: document)
        case "yaml": return .array(try YAMLReader.documents(bytes, file: file).map(\.document))
        case "jsonl":
            return .array(
                try bytes.split(separator: UInt8(ascii: "\n")).map { try JSONReader.document(Array($0), file: file) })
        case "csv": return try table(bytes, file: file)
        case "http": return try HTTPAnswer.document(bytes, file: file)
        case "prom": return metrics(String(decoding: bytes, as: UTF8.self))
        default: return .string(String(decoding: bytes, as: UTF8.self))
        }
    }

    /// Empties the texts in members of these names: they are for people and may change.
    static func blank(_ names: Set<String>, in document: Document, isInside: Bool = false) -> Document {
        switch document {
        case .string where isInside: ""
        case .array(let elements): .array(elements.map { blank(names, in: $0, isInside: isInside) })
        case .object(let members):
            .object(members.map { .init($0.name, blank(names, in: $0.value, isInside: names.contains($0.name))) })
        default: document
        }
    }

    /// Of pages for Prometheus: the type of each family, and the names of each series and of its labels.
    private static func metrics(_ text: String) -> Document {
        var facts: [String: Document] = [:]
        for line in text.split(separator: "\n") {
            let words = line.split(separator: " ")
            if line.hasPrefix("# TYPE "), words.count == 4 { facts["type of \(words[2])"] = .string(String(words[3])) }
            guard !line.hasPrefix("#") else { continue }
            let name = line.prefix { $0 != "{" && $0 != " " }
            facts[String(name)] = true
            // Outside the quotation marks there is `{label=` or `,label=` before each value.
            for (place, part) in line.dropFirst(name.count).split(separator: "\"", omittingEmptySubsequences: false)
                .enumerated() where place.isMultiple(of: 2) && part.hasSuffix("=")
            {
                facts["\(name){\(part.dropFirst().dropLast())}"] = true
            }
        }
        return .object(facts.sorted { $0.key < $1.key }.map { .init($0.key, $0.value) })
    }

    /// Each row as an object, so that columns are known by their names. An empty cell, which is null, is not an empty text.
    private static func table(_ bytes: [UInt8], file: String) throws -> Document {
        let reader = CSVRows(TextBlocks(InputFile(bytes, name: file)), isStrict: true)
        var header = FileRow(), row = FileRow()
        guard try reader.next(&header) else { return .array([]) }
        let names = header.cells.map(header.text)
        var rows: [Document] = []
        while try reader.next(&row) {
            rows.append(
                .object(
                    zip(names, row.cells).map { name, cell in
                        let isNull = cell.start == cell.end && cell.kind == .text
                        return .init(name, isNull ? .null : .string(elements(row.text(cell))))
                    }))
        }
        return .array(rows)
    }

    /// A list that `|` alone would separate wrongly is JSON: `|a|b|c` was said of `["","a|b","c"]`, and of others too.
    private static func elements(_ cell: String) -> String {
        guard cell.hasPrefix("["), let list = try? JSONReader.document(Array(cell.utf8), file: "").array else {
            return cell
        }
        return list.compactMap(\.string).joined(separator: "|")
    }
}
