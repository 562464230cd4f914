import Testing

@testable import Tabular

/// A workbook of parts that a test writes by hand.
struct HandmadeWorkbook {
    static let main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
    static let office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
    static let package = "http://schemas.openxmlformats.org/package/2006/relationships"

    /// By their names, in their order in the container.
    var parts: [(name: String, xml: String)]

    /// One sheet.
    ///
    /// - Parameters:
    ///   - rows: what stands in `sheetData`.
    ///   - behind: what stands behind it.
    ///   - texts: those that cells share, with their elements.
    ///   - formats: the styles' formats: the number of a built-in one, or a code.
    ///   - properties: what the workbook says before its sheets.
    init(
        _ rows: String, behind: String = "", texts: [String] = [], formats: [String] = [], properties: String = ""
    ) {
        func number(_ format: String) -> Int? { format.first == "0" ? nil : Int(format) }
        let own = formats.enumerated().filter { number($0.element) == nil }
        let codes = own.map { place, code in
            #"<numFmt numFmtId="\#(200 + place)" formatCode="\#(Self.escaped(code))"/>"#
        }
        let styles = formats.enumerated().map { place, format in
            #"<xf numFmtId="\#(number(format) ?? 200 + place)"/>"#
        }
        parts = [
            ("_rels/.rels", Self.relationships([("officeDocument", "xl/workbook.xml")])),
            (
                "xl/workbook.xml",
                #"<workbook xmlns="\#(Self.main)" xmlns:r="\#(Self.office)">\#(properties)"#
                    + #"<sheets><sheet name="Dữ liệu" sheetId="1" r:id="rId1"/></sheets></workbook>"#
            ),
            (
                "xl/_rels/workbook.xml.rels",
                Self.relationships([
                    ("worksheet", "worksheets/sheet1.xml"), ("styles", "styles.xml"),
                    ("sharedStrings", "sharedStrings.xml"),
                ])
            ),
            (
                "xl/styles.xml",
                #"<styleSheet xmlns="\#(Self.main)"><numFmts>\#(codes.joined())</numFmts>"#
                    + #"<cellStyleXfs><xf numFmtId="14"/></cellStyleXfs><cellXfs>\#(styles.joined())</cellXfs></styleSheet>"#
            ),
            ("xl/sharedStrings.xml", #"<sst xmlns="\#(Self.main)">\#(texts.joined())</sst>"#),
            (
                "xl/worksheets/sheet1.xml",
                #"<worksheet xmlns="\#(Self.main)"><sheetData>\#(rows)</sheetData>\#(behind)</worksheet>"#
            ),
        ]
    }

    /// Their ids are `rId1` and so on.
    static func relationships(_ all: [(kind: String, target: String)]) -> String {
        #"<Relationships xmlns="\#(package)">"#
            + all.enumerated().map { place, part in
                #"<Relationship Id="rId\#(place + 1)" Type="\#(office)/\#(part.kind)" Target="\#(part.target)"/>"#
            }.joined() + "</Relationships>"
    }

    static func escaped(_ text: String) -> String {
        text.replacing("&", with: "&amp;").replacing("\"", with: "&quot;").replacing("<", with: "&lt;")
    }

    subscript(name: String) -> String {
        get { parts.first { $0.name == name }?.xml ?? "" }
        set {
            if let place = parts.firstIndex(where: { $0.name == name }) {
                parts[place].xml = newValue
            } else {
                parts.append((name, newValue))
            }
        }
    }

    /// As Kho's own writer compresses them.
    func container() throws -> [UInt8] {
        var writer = ZIPWriter()
        var out: [UInt8] = []
        for (name, xml) in parts {
            try writer.begin(name, into: &out)
            try writer.write(Array(xml.utf8), into: &out)
            try writer.end(into: &out)
        }
        writer.finish(into: &out)
        return out
    }

    func workbook() throws -> Workbook { try Workbook(InputFile(container(), name: "a.xlsx")) }
    /// The cells of all rows of the first sheet.
    func cells() throws -> [[String]] { try Self.rows(workbook().rows(of: 0)).map(\.cells) }

    /// Why it is not read to its end.
    func refusal() -> FileRefusal? {
        do {
            _ = try cells()
            return nil
        } catch { return error as? FileRefusal }
    }

    struct Row: Equatable {
        var line: Int
        /// Each as its kind and its text: `number 7`.
        var cells: [String]
    }

    static func rows(_ reader: some RowReader) throws -> [Row] {
        var row = FileRow()
        var rows: [Row] = []
        while try reader.next(&row) {
            rows.append(
                Row(line: row.line, cells: row.cells.map { $0.kind == .null ? "null" : "\($0.kind) \(row.text($0))" }))
        }
        return rows
    }
}

/// A container of parts that are not compressed, whose headers may say anything.
struct HandmadeContainer {
    struct Part {
        var name: String
        var bytes: [UInt8]
        var method: UInt16 = 0
        var flags: UInt16 = 0
        var checksum: UInt32?
        /// Where its header is said to be, if not where it is.
        var start: UInt32?
    }

    var parts: [Part]
    /// Its numbers stand where those of more than 4 GiB would (ZIP64).
    var isLarge = false

    init(_ workbook: HandmadeWorkbook) { parts = workbook.parts.map { Part(name: $0.name, bytes: Array($0.xml.utf8)) } }

    func bytes() -> [UInt8] {
        var (out, directory): ([UInt8], [UInt8]) = ([], [])
        for part in parts {
            let start = part.start ?? UInt32(out.count)
            var deflater = Deflater()
            var compressed: [UInt8] = []
            deflater.write(part.bytes, into: &compressed)
            let checksum = part.checksum ?? deflater.finish(into: &compressed).checksum
            let count = UInt32(part.bytes.count)
            let common =
                Self.little(part.flags) + Self.little(part.method) + Self.little(0 as UInt32) + Self.little(checksum)
            let extra =
                isLarge
                ? Self.little(1 as UInt16) + Self.little(24 as UInt16)
                    + [UInt64(count), UInt64(count), UInt64(start)].flatMap { Self.little($0) } : []
            out += Self.little(0x0403_4B50 as UInt32) + Self.little(20 as UInt16) + common
            out += Self.little(count) + Self.little(count) + Self.little(UInt16(part.name.utf8.count))
            out += Self.little(0 as UInt16) + Array(part.name.utf8) + part.bytes
            directory += Self.little(0x0201_4B50 as UInt32) + Self.little(20 as UInt16) + Self.little(20 as UInt16)
            directory +=
                common + (isLarge ? [UInt8](repeating: 0xFF, count: 8) : Self.little(count) + Self.little(count))
            directory += Self.little(UInt16(part.name.utf8.count)) + Self.little(UInt16(extra.count))
            directory += [UInt8](repeating: 0, count: 10) + (isLarge ? [0xFF, 0xFF, 0xFF, 0xFF] : Self.little(start))
            directory += Array(part.name.utf8) + extra
        }
        let (start, count) = (UInt64(out.count), UInt64(parts.count))
        out += directory
        if isLarge {
            let end = UInt64(out.count)
            out += Self.little(0x0606_4B50 as UInt32) + Self.little(44 as UInt64) + [UInt8](repeating: 0, count: 12)
            out += Self.little(count) + Self.little(count) + Self.little(UInt64(directory.count)) + Self.little(start)
            out += Self.little(0x0706_4B50 as UInt32) + Self.little(0 as UInt32) + Self.little(end)
            out += Self.little(1 as UInt32)
        }
        out += Self.little(0x0605_4B50 as UInt32) + Self.little(0 as UInt32)
        for _ in 0..<2 { out += Self.little(isLarge ? 0xFFFF : UInt16(count)) }
        out += Self.little(isLarge ? UInt32.max : UInt32(directory.count))
        return out + Self.little(isLarge ? UInt32.max : UInt32(start)) + Self.little(0 as UInt16)
    }

    func refusal() -> FileRefusal? { Self.refusal(bytes()) }

    static func refusal(_ bytes: [UInt8], partBytesMax: Int = InflatedPart.bytesMax) -> FileRefusal? {
        do {
            let workbook = try Workbook(InputFile(bytes, name: "a.xlsx"), partBytesMax: partBytesMax)
            for sheet in workbook.sheets.indices { _ = try HandmadeWorkbook.rows(workbook.rows(of: sheet)) }
            return nil
        } catch { return error as? FileRefusal }
    }

    private static func little(_ number: some FixedWidthInteger) -> [UInt8] {
        withUnsafeBytes(of: number.littleEndian) { Array($0) }
    }
}
