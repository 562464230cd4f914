import LMDB
import Synchronization

/// The images of a store that are being read. For any thread.
final class OpenImages: Sendable {
    struct Image: Sendable {
        weak var source: SnapshotSource?
        let generation: UInt64
        let transaction: UInt64
        /// `StateStore.writtenBytes`, and the bytes of the data, when it was taken.
        let writtenBytes: Int, dataBytes: Int
    }

    private let images = Mutex<[Image]>([])

    func add(_ source: SnapshotSource, writtenBytes: Int) {
        let dataBytes: Int = source.generation.databases.all.reduce(0) {
            $0 + ((try? source.reader.transaction.bytes($1)) ?? 0)
        }
        let image = Image(
            source: source, generation: source.generation.number, transaction: source.reader.transaction.id,
            writtenBytes: writtenBytes, dataBytes: dataBytes)
        images.withLock { $0 = $0.filter { $0.source != nil } + [image] }
    }

    func oldest(of generation: Generation) -> Image? {
        images.withLock { $0.first { $0.source != nil && $0.generation == generation.number } }
    }
}
