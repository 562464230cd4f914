import Core
import Cryptography
import Store
import Threads

/// Takes the digests by which nodes compare their states (`StateComparison`).
extension ApplyLane {
    /// The last of the marks at which states are compared.
    func mark(_ time: LogTime) -> Int64 { time.milliseconds / options.comparisonMilliseconds }

    /// Whether the entry's mark is too old to be compared, so that a node that catches up skips it.
    func isPast(_ entry: LogEntry, _ newest: Int64) -> Bool {
        newest - mark(entry.time) >= Int64(StateComparison.marksMax)
    }

    /// Whether other nodes or an archive will compare them.
    var takesDigests: Bool { context.standing.hasOthers || options.isArchived }

    /// Reports the state's digest at a mark. Every node does so at the same index, however it batches entries.
    func digest() throws(StoreError) {
        let index = machine.applied.position.index
        guard index > LogIndex(0), !isDamaged.value, takesDigests, digesting.value == nil else { return }
        guard let work = try? machine.longDigest(rowsMin: options.longDigestRows) else {
            return try tell(Result { () throws(StoreError) in try machine.digest() }, at: index)
        }
        context.report(.digestBegan(index))
        digesting.value = (NamedThread("kho-digest") { [self] in post(.digested(index, work())) }, index)
    }

    func tell(_ digest: Result<Digest, StoreError>, at index: LogIndex) throws(StoreError) {
        do throws(StoreError) { context.report(.digested(StateDigest(index: index, value: try digest.get()))) } catch {
            // Another error recurs for the reader that needs the page. A cluster's only node serves what it can read.
            if error.isDamage, context.standing.hasOthers { throw error }
        }
    }
}
