import CZlib
import Foundation
import FoundationXML

/// Reads a workbook of Excel as its users see it, whole and slowly. Throws for what is no workbook.
package struct WorkbookReader {
    package enum Cell: Equatable, Sendable {
        case text(String)
        /// A number as it is written, and how it is shown: `dd/mm/yyyy`.
        case number(String, format: String)
        case bool(Bool)
    }

    /// A row's cells by their columns, from 0 on.
    package typealias Row = [Int: Cell]

    /// The sheets' names and their rows, in their order.
    package private(set) var sheets: [(name: String, rows: [Row])] = []
    /// The bytes of the parts by their names.
    package let parts: [String: [UInt8]]

    package init(_ bytes: [UInt8]) throws {
        parts = try Self.parts(bytes)
        let texts = try Elements(parts, "xl/sharedStrings.xml")
        let styles = try Elements(parts, "xl/styles.xml")
        var formats = ["0": "General", "1": "0", "49": "@"]
        for format in styles.all where format.name == "numFmt" {
            formats[format.attributes["numFmtId"] ?? ""] = format.attributes["formatCode"]
        }
        let cellFormats = styles.all.filter { $0.name == "xf" && $0.parent == "cellXfs" }.map {
            formats[$0.attributes["numFmtId"] ?? ""] ?? "?"
        }
        let shared = texts.all.filter { $0.name == "t" }.map { Self.unescaped($0.text) }
        for (index, sheet) in try Elements(parts, "xl/workbook.xml").all.filter({ $0.name == "sheet" }).enumerated() {
            var rows: [Row] = []
            for element in try Elements(parts, "xl/worksheets/sheet\(index + 1).xml").all {
                if element.name == "row" {
                    rows.append([:])
                    guard element.attributes["r"] == "\(rows.count)" else {
                        throw InVain("row \(rows.count) has another number")
                    }
                }
                guard element.name == "c" else { continue }
                let cell = element.attributes["r"] ?? ""
                guard cell.drop(while: \.isLetter) == "\(rows.count)" else {
                    throw InVain("\(cell) is in row \(rows.count)")
                }
                let column = cell.prefix(while: \.isLetter).utf8.reduce(0) { $0 * 26 + Int($1) - 64 } - 1
                let style = Int(element.attributes["s"] ?? "0") ?? -1
                rows[rows.count - 1][column] =
                    switch element.attributes["t"] {
                    case "s": .text(shared[Int(element.text) ?? -1])
                    case "b": .bool(element.text == "1")
                    default: .number(element.text, format: cellFormats[style])
                    }
            }
            sheets.append((sheet.attributes["name"] ?? "", rows))
        }
    }

    /// A container's parts, found by its directory, with their checksums and sizes compared.
    private static func parts(_ bytes: [UInt8]) throws -> [String: [UInt8]] {
        func number(_ index: Int, _ count: Int) -> Int {
            (0..<count).reversed().reduce(0) { $0 << 8 | Int(bytes[index + $1]) }
        }
        let end = bytes.count - 22
        guard end > 0, number(end, 4) == 0x0605_4B50 else { throw InVain("the container has no end") }
        var parts: [String: [UInt8]] = [:]
        var index = number(end + 16, 4)
        guard index + number(end + 12, 4) == end else { throw InVain("the directory is not before the end") }
        for _ in 0..<number(end + 10, 2) {
            let (checksum, packed, size) = (number(index + 16, 4), number(index + 20, 4), number(index + 24, 4))
            let (length, start) = (number(index + 28, 2), number(index + 42, 4))
            let name = String(decoding: bytes[(index + 46)..<(index + 46 + length)], as: UTF8.self)
            let data = start + 30 + number(start + 26, 2) + number(start + 28, 2)
            let part = try inflated(Array(bytes[data..<data + packed]), size)
            guard part.count == size, crc32(0, part, uInt(size)) == uLong(checksum), number(start, 4) == 0x0403_4B50,
                number(data + packed, 4) == 0x0807_4B50, number(data + packed + 4, 4) == checksum,
                number(data + packed + 8, 4) == packed, number(data + packed + 12, 4) == size
            else { throw InVain("\(name) has another checksum or size") }
            parts[name] = part
            index += 46 + length
        }
        return parts
    }

    private static func inflated(_ bytes: [UInt8], _ size: Int) throws -> [UInt8] {
        var stream = z_stream()
        var bytes = bytes
        var out = [UInt8](repeating: 0, count: size + 1)
        guard inflateInit2_(&stream, -MAX_WBITS, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size)) == Z_OK else {
            throw InVain("zlib does not begin")
        }
        defer { inflateEnd(&stream) }
        let code = bytes.withUnsafeMutableBufferPointer { bytes in
            out.withUnsafeMutableBufferPointer { out in
                stream.next_in = bytes.baseAddress
                stream.avail_in = uInt(bytes.count)
                stream.next_out = out.baseAddress
                stream.avail_out = uInt(out.count)
                return inflate(&stream, Z_FINISH)
            }
        }
        guard code == Z_STREAM_END else { throw InVain("a part cannot be inflated: \(code)") }
        return Array(out.prefix(Int(stream.total_out)))
    }

    /// Excel's escapes `_x000B_`.
    private static func unescaped(_ text: String) -> String {
        guard text.utf8.contains(UInt8(ascii: "_")) else { return text }
        var units: [UInt16] = []
        var rest = Array(text.utf16)[...]
        while let unit = rest.first {
            let escape = String(decoding: rest.prefix(7), as: UTF16.self)
            if escape.wholeMatch(of: /_x[0-9A-Fa-f]{4}_/) != nil,
                let value = UInt16(escape.dropFirst(2).dropLast(), radix: 16)
            {
                units.append(value)
                rest = rest.dropFirst(7)
            } else {
                units.append(unit)
                rest = rest.dropFirst()
            }
        }
        return String(decoding: units, as: UTF16.self)
    }
}

/// All elements of a part, in the order in which they begin. One has the text of those in it too.
private final class Elements: NSObject, XMLParserDelegate {
    struct Element {
        let name: String
        let parent: String?
        let attributes: [String: String]
        var text = ""
    }

    private(set) var all: [Element] = []
    private var open: [Int] = []

    init(_ parts: [String: [UInt8]], _ name: String) throws {
        super.init()
        guard let part = parts[name] else { throw InVain("there is no \(name)") }
        let parser = XMLParser(data: Data(part))
        parser.delegate = self
        guard parser.parse() else {
            throw InVain("\(name), line \(parser.lineNumber): \(parser.parserError.map { "\($0)" } ?? "")")
        }
    }

    func parser(
        _ parser: XMLParser, didStartElement name: String, namespaceURI: String?, qualifiedName: String?,
        attributes: [String: String]
    ) {
        all.append(Element(name: name, parent: open.last.map { all[$0].name }, attributes: attributes))
        open.append(all.count - 1)
    }

    func parser(_ parser: XMLParser, didEndElement name: String, namespaceURI: String?, qualifiedName: String?) {
        open.removeLast()
    }

    func parser(_ parser: XMLParser, foundCharacters text: String) { for index in open { all[index].text += text } }
}
