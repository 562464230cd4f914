import Core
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
        /// The steps of indexes since it was taken, and the bytes by which their transactions have grown the file.
        var steps: Int = 0, grownBySteps: Int = 0
    }

    /// More steps than are in flight when a member holds them back.
    private static let pacedStepsMax: Int = 4 * Limits.indexRoundSteps

    private let images = Mutex<[Image]>([])
    /// The size of a rewrite's copy, until that is in force or removed.
    let copyBytes = Atomic<Int>(0)
    /// The number of `ExportMoment`s.
    let moments: Atomic<Int> = Atomic(0)

    func add(_ source: SnapshotSource, writtenBytes: Int) {
        let dataBytes: Int = source.generation.databases.all.reduce(0) {
            $0 + ((try? source.reader.transaction.bytes($1)) ?? 0)
        }
        let image = Image(
            source: source, generation: source.generation.number, transaction: source.reader.transaction.id,
            writtenBytes: writtenBytes, dataBytes: dataBytes)
        images.withLock { $0 = $0.filter { $0.source != nil } + [image] }
    }

    func note(steps: Int, grownBytes: Int) {
        images.withLock { images in
            for place in images.indices {
                images[place].steps += steps
                images[place].grownBySteps += grownBytes
            }
        }
    }

    /// Whether steps are about to grow the file by the data's size. A leader waits long before that, but it cannot
    /// wait for a member that applies steps which were committed in its absence.
    func isOutgrown(_ source: SnapshotSource) -> Bool {
        guard let image = images.withLock({ $0.first { $0.source === source } }) else { return false }
        return image.steps > Self.pacedStepsMax && image.grownBySteps > image.dataBytes / 4 * 3
    }

    func oldest(of generation: Generation) -> Image? {
        images.withLock { $0.first { $0.source != nil && $0.generation == generation.number } }
    }
}
