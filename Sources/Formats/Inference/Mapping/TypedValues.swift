import Core
import Records
import Tabular

/// Values that a user types one at a time. A value in Kho's own notation is taken as it is. Any other is read like the
/// cell of a file with one row, and refused if that can be read in two ways.
package enum TypedValues {
    /// What is wrong with a value, without the value.
    package struct Failure: Error, Equatable {
        package var message: String
    }

    package static func value(_ text: String, for field: FieldDefinition) throws(Failure) -> Value {
        let text = TextRules.isNFC(text) ? text : TextRules.normalised(text)
        let own: ValueTextError
        do throws(ValueTextError) {
            return try Value(text: text, kind: field.kind, scale: field.scale)
        } catch { own = error }
        let result = Array(text.utf8).withUnsafeBytes { bytes -> Result<Value, Failure> in
            do throws(Failure) { return .success(try written(bytes.trimmed, field, own)) } catch {
                return .failure(error)
            }
        }
        return try result.get()
    }

    /// A number as a file's cell may have it, with groups of digits or the sign of the đồng. Nil if it is none, or may
    /// mean two: `1.250` is 1250 only in a field that cannot have three places.
    ///
    /// - Parameter hasDecimalComma: as the typist's language has. In a field with places, that sign never groups `1,250`.
    package static func number(_ text: String, for field: FieldDefinition, hasDecimalComma: Bool) -> Value? {
        guard [.int64, .double, .decimal].contains(field.kind) else { return nil }
        return Array(text.utf8).withUnsafeBytes { bytes in
            let number = NumberText(AmountText(bytes.trimmed)?.number ?? bytes.trimmed)
            guard number.isNumber, !number.isAmbiguous || field.kind != .double && field.scale < 3 else { return nil }
            if number.isAmbiguous, field.scale > 0, (number.lastSign == .comma) == hasDecimalComma { return nil }
            var column = Reading.Column(field.name, .field(field))
            column.decimal = !number.fitsComma || number.isAmbiguous && number.lastSign == .comma ? .point : .comma
            return try? CellReader(reading: Reading(columns: [])).value(.text, bytes.trimmed, for: field, in: column)
        }
    }

    /// - Parameter own: why it is not a value as Kho prints it.
    private static func written(
        _ text: UnsafeRawBufferPointer, _ field: FieldDefinition, _ own: ValueTextError
    ) throws(Failure) -> Value {
        var column = Reading.Column(field.name, .field(field))
        switch field.kind {
        case .int64, .double, .decimal:
            let number = NumberText(text)
            // The point is Kho's own separator, so the error for that reading is reported.
            if number.isAmbiguous {
                throw number.lastSign == .point ? Failure(message: own.message) : ambiguous(number: text)
            }
            column.decimal = number.fitsComma ? .comma : .point
            guard number.isNumber else { throw Failure(message: own.message) }
        case .date, .timestamp:
            guard let moment = MomentText(text) else { throw Failure(message: own.message) }
            let (day, month) = (moment.day.date(.dmy), moment.day.date(.mdy))
            if let day, let month, day != month {
                throw Failure(message: "the day or the month may stand first: write \(day.text) or \(month.text)")
            }
            column.dates = day == nil ? .mdy : .dmy
        case .bool: break
        case .string, .bytes, .list: throw Failure(message: own.message)
        }
        do throws(CellReader.Failure) {
            return try CellReader(reading: Reading(columns: [])).value(.text, text, for: field, in: column)
        } catch { throw Failure(message: error.message) }
    }

    private static func ambiguous(number text: UnsafeRawBufferPointer) -> Failure {
        let readings = [DecimalSign.point, .comma].map { JSONNumber.plain(NumberText.plain(text, $0)) ?? "" }
        return Failure(
            message: "the separator before three digits may group thousands: write \(readings[0]) or \(readings[1])")
    }

    /// The members of an object of JSON, each with its value or what is wrong with that.
    package static func object(
        _ json: String, field: (String) throws -> FieldDefinition
    ) throws -> [(field: FieldDefinition, value: Result<Value, Failure>)] {
        var cells = JSONObjectCells()
        var row = FileRow()
        let text = Array(json.utf8)
        if let fault = text.withUnsafeBytes({ cells.read($0, into: &row) }) { throw FileRefusal(fault) }
        let reader = CellReader(reading: .exact([], normalises: true))
        var values: [(field: FieldDefinition, value: Result<Value, Failure>)] = []
        for (name, cell) in zip(cells.names, row.cells) {
            let field = try field(name)
            let value = row.bytes.withUnsafeBytes { bytes -> Result<Value, Failure> in
                let text = UnsafeRawBufferPointer(rebasing: bytes[cell.start..<cell.end])
                do throws(CellReader.Failure) {
                    return .success(
                        try reader.value(cell.kind, text, for: field, in: Reading.Column(name, .field(field))))
                } catch { return .failure(Failure(message: error.message)) }
            }
            values.append((field, value))
        }
        return values
    }
}
