import ClusterAdmin
import Console
import Core
import Records
import Tabular

/// A small list of invented pharmacies, on which a new user can try `kho dataset infer` and `kho import`.
enum ExampleWorkbook {
    /// The file's name without its ending, and so the code of the dataset that is proposed for it.
    static let code = "example"
    static let fileName = code + ".xlsx"

    private static let fields = [
        FieldDefinition(id: FieldID(1), name: "ten", title: "Tên nhà thuốc", kind: .string),
        FieldDefinition(id: FieldID(2), name: "xa", title: "Mã xã", kind: .string),
        FieldDefinition(id: FieldID(3), name: "duoc_si", title: "Họ và tên dược sĩ", kind: .string),
        FieldDefinition(id: FieldID(4), name: "ngay_cap", title: "Ngày cấp", kind: .date),
        FieldDefinition(id: FieldID(5), name: "nhan_vien", title: "Số nhân viên", kind: .int64),
    ]

    private static let rows: [(key: String, values: [Value])] = [
        ("0001", row("Nhà thuốc Hoa Sen", "07210", "Người Mẫu A", "2024-03-15", 3)),
        ("0002", row("Nhà thuốc An Khang", "07210", "Người Mẫu B", "2025-01-20", 5)),
        ("0017", row("Quầy thuốc Sông Thương", "07777", "Người Mẫu C", "2025-11-28", 1)),
    ]

    private static func row(_ name: String, _ commune: String, _ who: String, _ day: String, _ staff: Int64) -> [Value]
    {
        [
            .string(name), .string(commune), .string(who), CalendarDate(text: day).map(Value.date) ?? .null,
            .int64(staff),
        ]
    }

    /// The workbook, as `kho export` would write it. It names no dataset, so that any may take it.
    static func bytes() throws(CommandError) -> [UInt8] {
        let source = WorkbookSource(
            name: "Nhà thuốc", code: "", owner: FirstAgency.name, summary: nil, time: WallClock.now(), fields: fields,
            keyTitle: "Số giấy phép")
        var writer = RecordWriter(.workbook(source), RecordColumns(keyName: "so_giay_phep", fields: fields))
        var out: [UInt8] = []
        do throws(RecordWriterError) {
            try writer.begin(into: &out)
            for row in rows {
                let key = Array(row.key.utf8)
                let record = RecordCodec.encode(
                    key: key, schemaVersion: 1, modifiedAt: LogIndex(0), time: .zero,
                    fields: zip(fields, row.values).map { ($0.id, $1, $0.kind) })
                try writer.write(record: record.span.bytes, key: key.span.bytes, into: &out)
            }
            while try writer.end(into: &out) {}
        } catch { throw error.commandError }
        return out
    }
}
