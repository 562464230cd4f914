import Core
import Records

/// A secondary index of a dataset. It is known by its definition: a changed one is another index, with a new number.
package struct IndexDefinition: Equatable, Sendable {
    /// The index's number, from the catalogue's counter, never given twice. Its entries' keys begin with it.
    package var id: UInt32
    /// The columns: one to `Limits.indexColumns`.
    package var columns: [Column]
    /// The number of leading columns that are unique together; 0 for none.
    package var uniqueColumns: Int
    /// The numbers of the indexes that replace it, ascending. It stays in force until all of them are built. Empty for
    /// an index that the dataset's document lists.
    package var successors: [UInt32] = []

    package init(id: UInt32, columns: [Column], uniqueColumns: Int = 0) {
        (self.id, self.columns, self.uniqueColumns) = (id, columns, uniqueColumns)
    }

    /// The fields of the unique columns.
    package var uniqueFields: FieldMask { FieldMask(columns.prefix(uniqueColumns).map(\.field)) }

    /// Whether it only stays until its successors are built.
    package var isReplaced: Bool { !successors.isEmpty }

    /// Whether it takes over from a unique index that is no longer listed: they have a unique field in common.
    package func succeeds(_ old: IndexDefinition) -> Bool { !uniqueFields.intersection(old.uniqueFields).isEmpty }

    /// Whether it has a column of folding 1, which level 4 replaces.
    package var hasFirstFolding: Bool { columns.contains { $0.folding == .one } }

    /// Its twin: the same index by folding 2, under another number.
    package func twin(id: UInt32) -> IndexDefinition {
        IndexDefinition(id: id, columns: columns.map { $0.with(.two) }, uniqueColumns: uniqueColumns)
    }

    /// Whether it is listed, and the twin of an index of folding 1.
    package func isTwin(of old: IndexDefinition) -> Bool { old.hasFirstFolding && self == old.twin(id: id) }

    /// Whether it refuses every duplicate that the other index refuses.
    package func isAsStrict(as other: IndexDefinition) -> Bool {
        uniqueColumns > 0
            && columns.prefix(uniqueColumns).allSatisfy(other.columns.prefix(other.uniqueColumns).contains)
    }

    // Layout: number u32, unique columns u8, columns u8, and of each: field u16, folding u8 (0 for none).

    func encode(into out: inout ByteWriter) {
        out.write(id)
        out.write(UInt8(uniqueColumns))
        out.write(UInt8(columns.count))
        for column in columns {
            out.write(column.field.rawValue)
            out.write(column.folding?.rawValue ?? 0)
        }
    }

    /// Decodes an index. Throws unless a dataset with this schema can have it.
    init(from reader: inout ByteReader, _ schema: Schema) throws(DecodingError) {
        (id, columns) = (try reader.readUInt32(), [])
        uniqueColumns = Int(try reader.readUInt8())
        let count = Int(try reader.readUInt8())
        guard (1...Limits.indexColumns).contains(count), uniqueColumns <= count else {
            throw .invalid(at: reader.position, "impossible number of columns")
        }
        for _ in 0..<count {
            let (number, version) = (try reader.readUInt16(), try reader.readUInt8())
            let folding: Folding? = Folding(rawValue: version)
            guard let field = schema.fields.first(where: { $0.id.rawValue == number }), version == 0 || folding != nil,
                Column(field.id, folding: folding).fits(field.kind)
            else { throw .invalid(at: reader.position, "not a column of an index") }
            columns.append(Column(field.id, folding: folding))
        }
    }
}

extension Column {
    /// Whether an index can have this column of a field of the kind.
    func fits(_ kind: ValueKind) -> Bool { isFolded ? kind == .string : kind != .bytes && kind != .list }
}
