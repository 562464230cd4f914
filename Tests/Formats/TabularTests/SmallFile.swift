import Core
import Records

@testable import Inference
@testable import Tabular

/// Files of a few records, written down in a test.
enum SmallFile {
    static let names = ColumnNames(
        schema: Schema(
            version: 1,
            fields: [
                .init(id: FieldID(1), name: "ten", title: "Tên", kind: .string),
                .init(id: FieldID(2), name: "xa", title: "Xã", kind: .string),
                .init(id: FieldID(3), name: "lao_dong", title: "Số lao động", kind: .int64),
                .init(id: FieldID(4), name: "dien_tich", title: "Diện tích", kind: .double),
                .init(id: FieldID(5), name: "nganh", title: "Ngành nghề", kind: .list),
                .init(id: FieldID(6), name: "von", title: "Vốn", kind: .decimal, scale: 3),
            ]), keyName: "ma_so")

    /// Each record's key and values, then `!` and the rule of each reject; `refused` for a file that is not read.
    static func read(_ text: String, _ set: (inout ReadingHints) -> Void = { _ in }) -> String {
        var hints = ReadingHints()
        set(&hints)
        do {
            let read = try SampleFileTests.read(
                InputFile(Array(text.utf8), name: "f"), hints, names: names)
            let records = read.records.map { record in
                record.values.reduce(String(decoding: record.key, as: UTF8.self)) { text, value in
                    value.1.text.map { "\(text) \(value.0.rawValue)=\($0)" } ?? text
                }
            }
            return (records + read.rejects.map { "!\($0.rule)" }).joined(separator: ", ")
        } catch { return "refused" }
    }
}
