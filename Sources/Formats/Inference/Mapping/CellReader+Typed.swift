import Records
import Tabular

extension CellReader {
    static let noTypedDay: Failure = .expected("a date of the years 1 to 9999, as YYYY-MM-DD")

    /// The value of a cell of a `TypedTable`. Each kind has one notation there, and no word stands for null.
    func typed(
        _ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer, _ field: FieldDefinition, _ column: Reading.Column
    ) throws(Failure) -> Value {
        guard kind != .null else { return .null }
        guard kind == .string else { throw Failure(.schema(.tooLong), SchemaRule.tooLong.text) }
        switch field.kind {
        case .string: return .string(try string(text, column, digits: column.digits))
        case .int64, .double, .decimal:
            if field.kind == .int64, let number = Self.wholeNumber(text) { return .int64(number) }
            return try value(ofNumber: String(decoding: text, as: UTF8.self), field)
        case .bool:
            guard Words.isOne(text, of: ["1", "true", "0", "false"]) else { throw .expected("true or false") }
            return .bool(Words.isOne(text, of: ["1", "true"]))
        case .date, .timestamp:
            // MySQL's day for none.
            if text.starts(with: "0000-00-00".utf8) { return .null }
            guard text.count >= 10, text[4] == UInt8(ascii: "-"), text.last != UInt8(ascii: "C") else {
                throw Self.noTypedDay
            }
            guard field.kind == .date, text.count > 10, case .timestamp(let time) = try moment(text, .timestamp, column)
            else { return try moment(text, field.kind, column) }
            // The database may have given a local midnight in UTC.
            let (day, rest) = (time + Int64(reading.zone) * 60_000).quotientAndRemainder(dividingBy: 86_400_000)
            guard rest == 0 else { throw .expected("a date without a time of day") }
            return .date(CalendarDate(day: Int32(day)))
        case .bytes: return try exact(.quoted, text, field)
        case .list: return .list(try elements(json: text))
        }
    }
}
