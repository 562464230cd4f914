import Core
import Records
import Tabular

/// A record in progress: what was found, and what is wrong with it.
struct RecordDraft {
    let line: Int
    var fields: EncodedFields
    var key: [UInt8]?
    var rejects: [Reject] = []

    mutating func reject(_ column: String?, _ rule: Reject.Rule, _ message: String) {
        rejects.append(Reject(line: line, column: column, rule: rule, message: message))
    }
}

/// Takes the cells of one column into their records.
///
/// It is an object with constants, so that a cell borrows them. Each copy would count some twenty references.
final class ColumnMapping: Sendable {
    private enum Role { case key, field(Field), none, unknown }

    private final class Field: Sendable {
        let definition: FieldDefinition
        /// The most bytes of a text that is taken as it stands; nil for a field of another kind.
        let textBytes: Int?

        init(_ definition: FieldDefinition) {
            self.definition = definition
            textBytes = definition.kind == .string ? definition.contentBytesMax : nil
        }
    }

    private let role: Role
    private let column: Reading.Column
    private let names: ColumnNames
    private let cells: CellReader
    private let keys: KeyText

    init(_ column: Reading.Column, of reading: Reading, names: ColumnNames) {
        self.column = column
        self.names = names
        // A file of JSON may add columns all the time, and no copy of their list is to be kept for each.
        var reading = reading
        reading.columns = []
        cells = CellReader(reading: reading)
        keys = KeyText(reading: reading, digits: column.digits)
        role =
            switch column.target {
            case .key: .key
            case let .field(field): .field(Field(field))
            case .none: .none
            case .unknown: .unknown
            }
    }

    func take(_ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer, into draft: inout RecordDraft) {
        switch role {
        case .key: takeKey(kind, text, into: &draft)
        case let .field(field) where kind != .missing: takeValue(kind, text, for: field, into: &draft)
        case .unknown where kind != .missing:
            draft.reject(column.name, .schema(.unknownField), SchemaRule.unknownField.text + names.hint(column.name))
        case .field, .unknown, .none: break
        }
    }

    private func takeKey(_ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer, into draft: inout RecordDraft) {
        // Files one after the other have several headers.
        if !keys.reading.isExact, !keys.reading.isJSON, text.trimmed.elementsEqual(column.name.utf8) {
            return draft.reject(names.keyName, .missingKey, "the row names the columns again")
        }
        if column.isDamaged, let damage = LetterDamage.of(text.trimmed) {
            return draft.reject(names.keyName, .damagedText, damage.sentence)
        }
        do throws(KeyText.Failure) {
            let isPlain = text.count >= column.digits && KeyText.isKey(kind, text)
            draft.key = isPlain ? Array(text) : try keys.key(kind, text)
        } catch { draft.reject(names.keyName, error.rule, error.message) }
    }

    private func takeValue(
        _ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer, for field: Field, into draft: inout RecordDraft
    ) {
        if let most = field.textBytes, text.count <= most, cells.isLiteral(kind, text, in: column) {
            return draft.fields.add(field.definition.id, text: text)
        }
        do throws(CellReader.Failure) {
            let value = try cells.value(kind, text, for: field.definition, in: column)
            if let rule = field.definition.broken(by: value, at: .first) {
                throw CellReader.Failure(.schema(rule), rule.text)
            }
            draft.fields.add(field.definition.id, value)
        } catch {
            guard error.rule == .withheld, cells.reading.keepsWithheld else {
                return draft.reject(field.definition.name, error.rule, error.message)
            }
            draft.fields.add(field.definition.id, .withheld)
        }
    }
}
