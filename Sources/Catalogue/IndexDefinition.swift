import Records

/// A secondary index of a dataset. It is known by its definition: a changed one is another index, with a new number.
package struct IndexDefinition: Equatable, Sendable {
    /// From the catalogue's numbers, never given twice. Its entries' keys begin with it.
    package var id: UInt32
    /// One to `Limits.indexColumns`.
    package var columns: [Column]
    /// So many leading columns are unique together; 0 for none.
    package var uniqueColumns: Int

    package init(id: UInt32, columns: [Column], uniqueColumns: Int = 0) {
        (self.id, self.columns, self.uniqueColumns) = (id, columns, uniqueColumns)
    }
}
