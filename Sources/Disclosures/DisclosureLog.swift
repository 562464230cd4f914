import Core
import Synchronization

/// A node's disclosure log. (First form: it writes in the caller's thread.)
package final class DisclosureLog: Sendable {
    package struct Options: Sendable {
        package var folder: String
        package var node: String
        package var disk: any Disk = SystemDisk.shared
        /// Milliseconds since 1970.
        package var wallClock: @Sendable () -> Int64 = { WallClock.now() }
        /// By which a write counts as hanging.
        package var clock: @Sendable () -> MonotonicTime = { MonotonicTime.now() }
        /// With fewer free bytes on the folder's disk the condition is `lowSpace`.
        package var freeBytesMin = 0

        package init(folder: String, node: String) { (self.folder, self.node) = (folder, node) }
    }

    /// Whether lines can be written.
    package enum Condition: Sendable {
        case ready
        /// Until there is room again. Lines that were accepted are still written.
        case lowSpace
        /// A write or a sync failed or hangs. Until the node starts again.
        case failed
    }

    private let options: Options
    private let bytes = Mutex<[UInt8]>([])

    /// Opens the log and starts its thread. Makes no folder and no file before the first line.
    package init(_ options: Options) { self.options = options }

    /// Cheap: some atomic loads and a look at the clock.
    package var condition: Condition { .ready }
    /// The logs that `chargedAtOpening` and the lines since then belong to.
    package var numbers: [UInt64] { [1] }
    /// What this log's lines of the day of its opening had charged to each agreement by then.
    package var chargedAtOpening: [DisclosureMark.AgreementUsage] { [] }

    /// Sets time and node of the lines and writes them. From any thread; does not wait.
    ///
    /// - Parameter done: called once, in the order of the calls: true when the lines are durable, false if they may
    ///   never be. Not called while a write hangs.
    package func append(_ lines: [DisclosureLine], done: @escaping @Sendable (Bool) -> Void) {
        bytes.withLock { bytes in
            for var line in lines {
                (line.time, line.node) = (options.wallClock(), options.node)
                line.write(into: &bytes)
            }
            _ = try? options.disk.makeFolder(options.folder)
            let path = options.folder + "/" + LogFile(log: 1, number: 1).name
            let file = try? options.disk.open(path, .replace)
            done((try? file?.write(bytes, at: 0)) != nil && (try? file?.syncData()) != nil)
        }
    }

    /// Adds reads to the next `counts` lines. From any thread; does not wait.
    package func count(_ reads: [(key: UsageKey, counts: ReadCounts)]) {}

    /// Writes the counts so far and ends the thread. Blocks.
    package func stop() {}
}
