import Core
import Records

/// Records as a workbook of Excel (ECMA-376), made from their bytes. It is written from its beginning to its end, and
/// holds 1 MB whatever the number of records.
///
/// Keys, texts and what is no number of Excel's are cells of the format Text, so that codes keep their zeros and `=1+2`
/// is no formula. Times are at +07:00, as in Vietnam.
final class WorkbookRecords {
    /// Names the dataset's code on the second sheet.
    static let codeLabel: String = "Mã · Code"

    private let columns: RecordColumns
    private let source: WorkbookSource
    private let recordsMax: Int
    /// Those of the columns.
    private let fields: FieldMask
    private var container: ZIPWriter
    private var texts: SharedTexts
    /// The sheet's next bytes.
    private var sheet: [UInt8] = []
    /// The rows of the first sheet, with its header.
    private var rows = 0
    private var hasWithheld: Bool = false
    /// What the container says of the texts; nil as long as there are more to come.
    private var textsSummary: Deflater.Summary?

    /// - Parameters:
    ///   - recordsMax: less in tests.
    ///   - bytesMax: of a part and of the whole; less in tests.
    init(
        _ columns: RecordColumns, _ source: WorkbookSource, recordsMax: Int = WorkbookLimits.records,
        bytesMax: Int = WorkbookLimits.bytes
    ) {
        self.columns = columns
        self.source = source
        self.recordsMax = recordsMax
        fields = FieldMask(columns.fields.map(\.id))
        container = ZIPWriter(bytesMax: bytesMax)
        texts = SharedTexts(bytesMax: bytesMax)
        if source.isVietnamese { texts.tooLongWord = .tooLongInVietnamese }
    }

    /// The values that no cell can hold. An import leaves them alone, like withheld ones.
    var tooLongCount: Int { texts.tooLongCount }

    /// Appends what comes before the first record.
    func begin(into out: inout [UInt8]) throws(RecordWriterError) {
        for (name, xml) in WorkbookParts.exportHead {
            try container.begin(name, into: &out)
            try container.write(Array(xml.utf8), into: &out)
            try container.end(into: &out)
        }
        var titles = source.header(columns)
        if let key = source.versionKey {
            titles.append(VersionColumn(dataset: source.code, key: key, index: source.index, fields: fields).heading)
        }
        // The header stays in sight.
        let view =
            #"<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" "#
            + #"state="frozen"/></sheetView></sheetViews>"#
        let formats = zip([.string] + columns.fields.map(\.kind) + [.string], titles).map { kind, title in
            (max(kind.cellWidth, min(title.unicodeScalars.count + 2, 40)), kind.columnStyle)
        }
        try beginSheet(WorkbookParts.sheet(at: 0), view, formats, into: &out)
        row(1, cells: titles.count) { row, texts in
            for title in titles { row.write(text: texts.number(of: title), .header) }
        }
        rows = 1
    }

    /// Takes a record, and appends what is compressed of those before.
    func write(record: RawSpan, key: RawSpan, into out: inout [UInt8]) throws(RecordWriterError) {
        guard rows <= recordsMax else { throw .tooManyRecords }
        do throws(RecordError) {
            let view = try RecordView(record)
            try view.verify(key: key)
            var shown = source.versionKey == nil ? [] : try view.values()
            try record.withUnsafeBytes { bytes throws(RecordError) in
                try row(rows + 1, cells: columns.fields.count + 2) { row, texts throws(RecordError) in
                    key.withUnsafeBytes { row.write(key: $0, &texts) }
                    var position = view.start
                    for field in columns.fields {
                        let before = texts.tooLongCount
                        row.write(try CellContent(view.slot(of: field.id, from: &position), in: bytes), &texts)
                        if texts.tooLongCount > before {
                            shown = shown.map { $0.0 == field.id ? ($0.0, .withheld) : $0 }
                        }
                    }
                    let version = source.versionKey?.version(
                        of: key.withUnsafeBytes { Array($0) }, shown, fields: fields)
                    // Excel shows a long text in the format Text as #####.
                    if let version { row.write(text: texts.number(of: version.text), .general) }
                }
            }
        } catch { throw .record(error) }
        rows += 1
        if let failure = texts.failure { throw failure }
        if sheet.count >= WorkbookLimits.pieceBytes { try flush(into: &out) }
    }

    /// Appends a piece of what follows the last record. Returns whether there is more.
    func end(into out: inout [UInt8]) throws(RecordWriterError) -> Bool {
        guard let textsSummary else {
            try endSheet(into: &out)
            try writeSource(into: &out)
            textsSummary = texts.finish()
            try container.begin(WorkbookParts.texts, into: &out)
            if let failure = texts.failure { throw failure }
            return true
        }
        if let piece = try texts.next() {
            try container.write(compressed: piece, into: &out)
            return true
        }
        try container.end(textsSummary, into: &out)
        container.finish(into: &out)
        return false
    }

    private func writeSource(into out: inout [UInt8]) throws(RecordWriterError) {
        try beginSheet(WorkbookParts.sheet(at: 1), "", [(32, .text), (60, .text)], into: &out)
        var lines = [
            ("Bộ dữ liệu · Dataset", source.name), (Self.codeLabel, source.code), ("Nguồn · Source", source.owner),
        ]
        if let licence = source.licence { lines.append(("Giấy phép · Licence", licence)) }
        if source.versionKey != nil {
            lines.append(("Phiên bản · Version", "Giữ nguyên cột cuối · Leave the last column as it is"))
        }
        for (position, line) in lines.enumerated() {
            row(position + 1, cells: 2) { row, texts in
                row.write(text: texts.number(of: line.0), .header)
                row.write(text: texts.number(of: line.1))
            }
        }
        row(lines.count + 1, cells: 2) { row, texts in
            row.write(text: texts.number(of: "Thời điểm · Time (UTC+7)"), .header)
            row.write(time: source.time, &texts)
        }
        if hasWithheld {
            row(lines.count + 2, cells: 2) { row, texts in
                row.write(.withheld, &texts)
                row.write(text: texts.number(of: "Giá trị bạn không được xem · A value that you may not see"))
            }
        }
        if tooLongCount > 0 {
            row(lines.count + (hasWithheld ? 3 : 2), cells: 2) { row, texts in
                let meaning = "Giá trị dài hơn mức một ô chứa được · A value that is too long for a cell"
                for text in [texts.tooLongWord.rawValue, meaning] { row.write(text: texts.number(of: text)) }
            }
        }
        try endSheet(into: &out)
    }

    // MARK: Sheets

    private func beginSheet(
        _ name: String, _ view: String, _ columns: [(width: Int, style: CellStyle)], into out: inout [UInt8]
    ) throws(RecordWriterError) {
        try container.begin(name, into: &out)
        let formats = columns.enumerated().map { position, column in
            let number = position + 1
            return
                #"<col min="\#(number)" max="\#(number)" width="\#(column.width)" style="\#(column.style.number)" customWidth="1"/>"#
        }
        let head =
            #"<worksheet xmlns="\#(WorkbookParts.namespace)">\#(view)<cols>\#(formats.joined())</cols><sheetData>"#
        sheet += Array((WorkbookParts.declaration + head).utf8)
    }

    private func row<Failure: Error>(
        _ number: Int, cells: Int, _ body: (inout SheetRow, inout SharedTexts) throws(Failure) -> Void
    ) throws(Failure) {
        try sheet.append(addingCapacity: (cells + 2) * SheetRow.cellBytes) {
            (output: inout OutputSpan<UInt8>) throws(Failure) in
            try output.withUnsafeMutableBufferPointer { buffer, count throws(Failure) in
                guard let start = buffer.baseAddress else { return }
                var row = SheetRow(start, number: number)
                row.isVietnamese = source.isVietnamese
                try body(&row, &texts)
                if row.hasWithheld { hasWithheld = true }
                count = row.end() - start
            }
        }
    }

    private func endSheet(into out: inout [UInt8]) throws(RecordWriterError) {
        sheet += Array("</sheetData></worksheet>".utf8)
        try flush(into: &out)
        try container.end(into: &out)
    }

    private func flush(into out: inout [UInt8]) throws(RecordWriterError) {
        try container.write(sheet, into: &out)
        sheet.removeAll(keepingCapacity: true)
    }
}

extension RecordWriterError {
    static let workbookTooLarge = RecordWriterError.limit(
        "a workbook has at most 4 GiB, and of XML 4 GiB for each sheet")
    /// A workbook has a row for each record.
    package static let tooManyRecords = RecordWriterError.limit("a workbook has at most 1,048,575 records")
}

extension ValueKind {
    /// The format of the cells that people add to a column.
    fileprivate var columnStyle: CellStyle {
        switch self {
        case .string, .bytes, .list: .text
        case .date: .date
        case .timestamp: .time
        case .bool, .int64, .double, .decimal: .general
        }
    }

    /// Characters of a column that most values fit.
    fileprivate var cellWidth: Int {
        switch self {
        case .bool: 8
        case .int64, .double, .decimal, .date: 14
        case .timestamp: 20
        case .string, .bytes, .list: 24
        }
    }
}
