import Core
import Records
import Tabular

/// A record made from a row of a file.
package struct MappedRecord: Sendable, Equatable {
    package var line: Int
    package var key: [UInt8]
    /// Its cell of the `VersionColumn`.
    package var version: RowVersion?
    /// Nil unless a comparison with the stored record has decided how it is written.
    package var planned: Planned?
    /// The values as they are sent; nil once they are `decoded`.
    package private(set) var encoded: EncodedFields?
    private var decoded: [(FieldID, Value)] = []

    /// What a `WriteOperation` has beyond the key and the values.
    package typealias Planned = (kind: WriteOperation.Kind, condition: WriteCondition, shownDigest: UInt64?)

    package init(line: Int, key: [UInt8], values: [(FieldID, Value)]) {
        self.line = line
        self.key = key
        decoded = values
    }

    init(line: Int, key: [UInt8], _ fields: EncodedFields) {
        self.init(line: line, key: key, values: fields.hasWithheld ? fields.values : [])
        if !fields.hasWithheld { encoded = fields }
    }

    /// The values, in the order of the file's columns; a field that the file does not name is not among them.
    package var values: [(FieldID, Value)] {
        get { encoded?.values ?? decoded }
        set { (decoded, encoded) = (newValue, nil) }
    }

    /// The fields that have values.
    package var fields: FieldMask { encoded?.mask ?? FieldMask(decoded.map(\.0)) }

    /// Makes `values` cheap, for a caller that asks several times.
    package mutating func decode() { if let encoded { values = encoded.values } }

    package static func == (a: MappedRecord, b: MappedRecord) -> Bool {
        a.line == b.line && a.key == b.key && a.values.elementsEqual(b.values) { $0.0 == $1.0 && $0.1 == $1.1 }
    }
}
