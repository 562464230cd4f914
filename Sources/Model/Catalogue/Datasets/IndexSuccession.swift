import Core
import Records

extension Limits {
    /// Replaced indexes of a dataset: enough to replace all of them a second time during their build.
    package static let replacedIndexes: Int = 2 * indexesPerDataset
}

/// Keeps a replaced index in `Dataset.indexes` until its successors are built. Writes, queries and rights treat it like
/// any other index; only the dataset's document leaves it out.
enum IndexSuccession {
    /// The indexes of a changed dataset: those that it lists, and those of `old` that have successors among them.
    static func indexes(of dataset: Dataset, replacing old: Dataset) throws(CatalogueError) -> [IndexDefinition] {
        var replaced: [IndexDefinition] = []
        for var index in old.indexes where !dataset.hasIndex(index.id) {
            guard index.columns.allSatisfy({ dataset.schema.field($0.field) != nil }) else { continue }
            index.successors = dataset.indexes.filter { $0.succeeds(index) || $0.isTwin(of: index) }.map(\.id)
            if index.isReplaced { replaced.append(index) }
        }
        guard replaced.count <= Limits.replacedIndexes else {
            throw CatalogueError(
                path: "indexes",
                message: "at most \(Limits.replacedIndexes) replaced indexes can wait for their successors; "
                    + "repeat this when kho index list \(dataset.code) shows these as ready")
        }
        return (dataset.indexes + replaced).sorted { $0.id < $1.id }
    }

    /// The indexes that stay. Those of folding 1 go together, since all queries of a dataset have one folding.
    static func remaining(of indexes: [IndexDefinition], built: [IndexDefinition]) -> [IndexDefinition] {
        let keepsFirstFolding: Bool = indexes.contains { $0.hasFirstFolding && isNeeded($0, built: built) }
        return indexes.filter { $0.hasFirstFolding ? keepsFirstFolding : isNeeded($0, built: built) }
    }

    /// Whether an index is needed. A replaced one that is incomplete itself is needless beside a complete one as strict.
    private static func isNeeded(_ index: IndexDefinition, built: [IndexDefinition]) -> Bool {
        guard index.isReplaced else { return true }
        if index.successors.allSatisfy(built.map(\.id).contains) { return false }
        return built.contains(index) || !built.contains { $0.isAsStrict(as: index) && index.isAsStrict(as: $0) }
    }

    // Layout, for each index of the dataset: count u8, successor u32…

    static func encoded(_ indexes: [IndexDefinition]) -> [UInt8] {
        var out = ByteWriter()
        for index in indexes {
            out.write(UInt8(index.successors.count))
            for number in index.successors { out.write(number) }
        }
        return out.bytes
    }

    /// Sets the successors of decoded indexes. Throws unless each is a listed index.
    static func decode(_ bytes: [UInt8], into indexes: inout [IndexDefinition]) throws(DecodingError) {
        var reader = ByteReader(bytes.span.bytes)
        for position in indexes.indices {
            for _ in 0..<(try reader.readUInt8()) { indexes[position].successors.append(try reader.readUInt32()) }
        }
        let listed: [UInt32] = indexes.filter { !$0.isReplaced }.map(\.id)
        guard reader.isAtEnd, listed.count < indexes.count, indexes.flatMap(\.successors).allSatisfy(listed.contains)
        else { throw .invalid(at: reader.position, "not the successors of these indexes") }
    }
}

extension Dataset {
    /// The indexes of its document: all but the replaced ones.
    package var listedIndexes: [IndexDefinition] { indexes.filter { !$0.isReplaced } }

    /// Whether the index of this number is in force, listed or replaced.
    package func hasIndex(_ number: UInt32) -> Bool { indexes.contains { $0.id == number } }
}

extension Catalogue {
    /// What `fold()` means in queries of the dataset. It follows the indexes, so that no answer depends on whether one
    /// serves it.
    package func folding(of dataset: Dataset) -> Folding {
        dataset.indexes.contains(where: \.hasFirstFolding) ? .one : Folding(at: level)
    }

    /// Drops a dataset's replaced indexes that are no longer needed, as a change at this index of the log.
    ///
    /// - Parameter built: the numbers of its indexes that are built.
    /// - Returns: nil if all stay.
    package mutating func retireIndexes(of id: DatasetID, built: [UInt32], at index: LogIndex) -> CatalogueResult? {
        guard var dataset = dataset(id) else { return nil }
        let complete: [IndexDefinition] = dataset.indexes.filter { built.contains($0.id) }
        let needed: [IndexDefinition] = IndexSuccession.remaining(of: dataset.indexes, built: complete)
        guard needed.count < dataset.indexes.count else { return nil }
        dataset.indexes = needed
        return update(dataset, at: index)
    }

    mutating func update(_ dataset: Dataset, at index: LogIndex) -> CatalogueResult {
        put(dataset)
        changed(at: index)
        return CatalogueResult(
            effect: .updated, kind: .dataset, code: dataset.code,
            stored: (Self.key(.dataset, dataset.id.rawValue), dataset.encoded()))
    }
}
