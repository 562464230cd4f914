import Catalogue
import Core
import LMDB
import Records

/// Bounds the space that a command takes, by the catalogue and the shapes of the trees. It reads no record, so it
/// assumes that each key and each index entry is on a page of its own.
package struct CostModel: Sendable {
    /// The bytes of all pages that hold something.
    package let dataBytes: Int
    private let kept: KeptCatalogue
    private let records: TreeShape, indexes: TreeShape, changes: TreeShape
    private let pageBytes: Int
    /// The bytes of the databases that raising the level may rewrite.
    private let migratedBytes: Int
    /// Whether a write's size and its number of operations say all: there is no index and no large record.
    private let isPlain: Bool

    /// A page may be a third full.
    private static let fillFactor: Int = 3
    /// A record's header, and its stored change.
    private static let operationBytes: Int = 128
    /// An index entry without its columns and its record's key, and the longest column (`IndexKey`).
    private static let entryHeadBytes: Int = 24, textColumnBytes: Int = Limits.indexTextBytes + 18
    /// What a step that clears an index copies: its entries are side by side.
    private static let clearingBytes: Int = 256 << 10
    /// What the first step of a new index adds.
    private static let firstStepBytes: Int = 512 * Limits.indexStepRecords

    package var catalogue: Catalogue { kept.value }

    init(_ kept: KeptCatalogue, _ transaction: borrowing ReadTransaction, _ generation: Generation) throws(LMDBError) {
        let databases: Databases = generation.databases
        self.kept = kept
        pageBytes = generation.environment.pageBytes
        records = try transaction.shape(databases.records)
        indexes = try transaction.shape(databases[.indexes])
        changes = try transaction.shape(databases[.changes])
        var all: Int = try transaction.bytes(.freePages)
        for database in databases.all { all += try transaction.bytes(database) }
        dataBytes = all
        migratedBytes =
            try all - (records.pages + indexes.pages) * pageBytes - transaction.bytes(databases[.changes])
            - transaction.bytes(databases[.loads])
        isPlain = records.overflowPages == 0 && !kept.value.hasIndexes
    }

    /// The cost of a command's bytes. Allocates nothing for a write.
    package func cost(of command: [UInt8]) -> SpaceCost {
        let own = SpaceCost(addedBytes: Self.fillFactor * command.count, copiedBytes: 2 * pageBytes)
        var reader = ByteReader(command.span.bytes)
        do throws(DecodingError) {
            guard try Command.readHead(&reader).kind == .write else {
                return own + cost(of: try Command(decoding: command))
            }
            return own + (try cost(ofWrite: &reader))
        } catch { return own }
    }

    private func cost(of command: Command) -> SpaceCost {
        switch command {
        case .level:
            let twins: Int = catalogue.datasets.reduce(0) { $0 + $1.indexes.count(where: \.hasFirstFolding) }
            return SpaceCost(addedBytes: min(twins, Limits.indexesPerDataset) * Self.firstStepBytes)
                + SpaceCost(splitBytes: migratedBytes, copiedBytes: migratedBytes)
        case let .catalogue(command): return cost(of: [command.change])
        case let .catalogueChanges(changes, _): return cost(of: changes)
        case .indexStep(Sweep.changes, _): return cost(ofSweepIn: changes, rowBytesMax: 2 * Limits.recordBytes)
        case let .indexStep(number, _):
            if let swept = catalogue.dataset(DatasetID(number)) {
                return cost(ofSweepIn: records, rowBytesMax: swept.schema.recordBytesMax)
            }
            guard let (dataset, index) = catalogue.index(number) else {
                return SpaceCost(copiedBytes: Self.clearingBytes)
            }
            return cost(ofEntries: Limits.indexStepRecords, in: index, dataset.schema)
        case let .indexHint(hint):
            guard let (dataset, index) = catalogue.index(hint.index) else { return SpaceCost() }
            return cost(ofEntries: hint.keys.count, in: index, dataset.schema)
        case let .byToken(_, inner): return cost(of: inner)
        case let .load(load): return cost(of: load)
        default: return SpaceCost()
        }
    }

    /// A step costs what a batch of its rows does. A commit that needs steps is admitted only with room for all of
    /// them. That is an estimate, since each step is admitted again.
    private func cost(of load: LoadCommand) -> SpaceCost {
        guard load.action != .clear else { return SpaceCost(copiedBytes: Self.clearingBytes) }
        guard let dataset = catalogue.dataset(load.dataset) else { return SpaceCost() }
        let (rows, bytes) = (Int(clamping: load.rows), Int(clamping: load.bytes))
        guard load.appliedRows > 0 else {
            if load.onlyDeletes { return SpaceCost() }
            // An entry has no more than its row, and pages are two thirds full.
            let added = dataset.indexes.reduce(bytes + rows * Self.operationBytes / 2) {
                $0 + min(bytes, rows * Self.entryBytes($1, dataset.schema))
            }
            return SpaceCost(addedBytes: added * 3 / 2)
        }
        let entries = rows * dataset.indexes.count
        let entryBytes = dataset.indexes.reduce(0) { $0 + Self.entryBytes($1, dataset.schema) }
        let values = SpaceCost(
            addedBytes: Self.fillFactor * (bytes + rows * (Self.operationBytes + entryBytes)),
            copiedBytes: min(rows * dataset.schema.recordBytesMax, records.overflowPages * pageBytes))
        return values + cost(in: records, touched: rows, inserted: rows)
            + cost(in: indexes, touched: 2 * entries, inserted: entries)
    }

    private func cost(ofEntries count: Int, in index: IndexDefinition, _ schema: Schema) -> SpaceCost {
        let bytes = count * (Self.entryBytes(index, schema) + Limits.indexedKeyBytes)
        return SpaceCost(addedBytes: Self.fillFactor * bytes) + cost(in: indexes, touched: count, inserted: count)
    }

    /// Rows only shrink. A large one gets new overflow pages, or moves into its leaf, which may split.
    private func cost(ofSweepIn tree: TreeShape, rowBytesMax: Int) -> SpaceCost {
        let rows: Int = Limits.sweepStepRows
        let large: Int = min(tree.overflowPages * pageBytes, max(Limits.sweepStepBytes, rowBytesMax) + rows * pageBytes)
        return SpaceCost(copiedBytes: large) + cost(in: tree, touched: rows, inserted: 0)
    }

    private func cost(of changes: [CatalogueChange]) -> SpaceCost {
        let listed: Int = changes.reduce(0) { $0 + ($1.document["indexes"]?.array?.count ?? 0) }
        return SpaceCost(
            addedBytes: min(listed, Limits.indexesPerDataset) * Self.firstStepBytes,
            copiedBytes: min(migratedBytes, 4 * pageBytes * changes.count))
    }

    private func cost(ofWrite reader: inout ByteReader) throws(DecodingError) -> SpaceCost {
        _ = try WriteHeader(from: &reader)
        let count = Int(try reader.readUInt16())
        var (deletions, entries, newEntries, rewrittenBytes): (Int, Int, Int, Int) = (0, 0, 0, 0)
        var bytes: Int = count * Self.operationBytes
        var target: (id: DatasetID?, indexes: Int, entryBytes: Int, recordBytes: Int) = (nil, 0, 0, 0)
        for _ in 0..<(isPlain ? 0 : count) {
            let kind = WriteOperation.Kind(encoded: try reader.readUInt8())
            let id = DatasetID(try reader.readUInt32())
            let keyBytes: Int = try reader.readSpan16(max: Limits.recordKeyBytes).byteCount
            try reader.skipConditionAndFields()
            if id != target.id {
                guard let dataset = catalogue.dataset(id) else { continue }
                let entryBytes: Int = dataset.indexes.reduce(0) { $0 + Self.entryBytes($1, dataset.schema) }
                target = (id, dataset.indexes.count, entryBytes, dataset.schema.recordBytesMax)
            }
            entries += target.indexes
            if kind == .delete {
                deletions += 1
            } else {
                newEntries += target.indexes
                bytes += target.entryBytes + target.indexes * keyBytes
            }
            // The update of one field writes the whole record anew.
            if kind == .update { rewrittenBytes += target.recordBytes }
        }
        let values = SpaceCost(
            addedBytes: Self.fillFactor * bytes, copiedBytes: min(rewrittenBytes, records.overflowPages * pageBytes))
        // An entry that moves touches two leaves, and so does a removal that merges its leaf with the next.
        return values + cost(in: records, touched: count + deletions, inserted: count - deletions)
            + cost(in: indexes, touched: 2 * entries, inserted: newEntries)
    }

    /// The cost of touching so many leaves, with the branches above them, and of inserting into so many.
    private func cost(in tree: TreeShape, touched: Int, inserted: Int) -> SpaceCost {
        // All paths share the root.
        let branches: Int = min(tree.branchPages, 1 + touched * max(0, tree.depth - 2))
        return SpaceCost(
            splitBytes: min(inserted, tree.leafPages) * pageBytes,
            copiedBytes: (min(touched, tree.leafPages) + branches) * pageBytes)
    }

    /// The most bytes of an index's entry, without its record's key.
    private static func entryBytes(_ index: IndexDefinition, _ schema: Schema) -> Int {
        index.columns.reduce(entryHeadBytes) { $0 + (schema.field($1.field)?.kind == .string ? textColumnBytes : 9) }
    }
}
