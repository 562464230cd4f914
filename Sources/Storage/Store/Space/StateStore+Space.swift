import Core
import LMDB

/// Measures the space of a store. A figure that cannot be read is left out: whoever needs the page meets the error.
extension StateStore {
    /// What the steps of an index may write that are in flight when a member holds them back.
    private static let stepsInFlightBytes: Int = 64 << 20

    /// What commands cost in the state that readers see. Takes about a microsecond. By the apply thread only.
    package var costs: CostModel? {
        try? withReader { open, reader throws(StoreError) in
            try lmdbBorrowing(reader.transaction) { transaction throws(LMDBError) in
                try CostModel(open.writer.catalogue, transaction, open.generation)
            }
        }
    }

    /// Asks the file system, and with an image reads the list of free pages. By the apply thread only.
    package var space: StateSpace? {
        guard let costs, let diskFreeBytes = try? files.disk.openFolder(directory).freeBytes() else { return nil }
        let image: OpenImages.Image? = images.oldest(of: open.generation)
        var space = StateSpace()
        space.applied = applied.position.index
        (space.limitBytes, space.mapBytes) = (options.mapBytes, options.environment.mapBytes)
        (space.fileBytes, space.dataBytes) = (usedBytes, costs.dataBytes)
        space.freeBytes =
            image.map { freeBytes(before: $0.transaction) ?? 0 } ?? max(0, space.fileBytes - space.dataBytes)
        (space.diskFreeBytes, space.hasImage) = (diskFreeBytes, image != nil)
        return space
    }

    /// `room` as it would be without a rewrite's copy, which aborts by itself when the disk fills.
    var roomForImages: Int {
        let copy: Int = images.copyBytes.load(ordering: .relaxed)
        return max(0, min(options.environment.mapBytes - usedBytes - copy, freeDiskBytes) + copy)
    }

    /// The free pages that the next transaction can use. Reads their list.
    package var releasedBytes: Int { freeBytes(before: Self.oldestSnapshot(open.generation)) ?? 0 }

    /// Whether writing that can wait should, since a long reader would make the file grow by all of it. Beside an
    /// image, half of the data's size may be written. A load cannot wait, since readers wait for it, and nothing waits for
    /// an export.
    package var isHeldByReader: Bool {
        guard applied.loadBits == 0 else { return false }
        let generation: Generation = open.generation
        guard let image = images.oldest(of: generation) else {
            return images.moments.load(ordering: .relaxed) == 0
                && Self.oldestSnapshot(generation) < generation.pinnedTransaction
        }
        return writtenBytes - image.writtenBytes + Self.stepsInFlightBytes > image.dataBytes / 2
    }

    /// Commits a transaction that changes nothing. LMDB frees the pages that a transaction replaced only once the
    /// checkpoint is of a later one. By the apply thread only, with nothing staged.
    package func commitNothing() throws(StoreError) {
        _ = try open.writer.apply([])
        try commit()
    }
}
