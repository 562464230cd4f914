import Console
import Core
import Glibc

/// Delays a node's rewrite by up to an hour while this lives, since its disk need not hold a third copy. It is a
/// shared `flock` of the folder `state`, which a rewrite locks exclusively.
final class RewriteExclusion: Sendable {
    /// Half of the time until the timer's next run.
    static let waitSecondsMax: Int = 1_800

    private let descriptor: Int32

    /// Waits for the end of a rewrite that is in progress.
    init(node: String, data: String, waitSeconds: Int = waitSecondsMax) throws(CommandError) {
        let folder: Int32 = open(data + "/state", O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        var waited: Int = 0
        while folder >= 0, flock(folder, LOCK_SH | LOCK_NB) != 0, errno == EWOULDBLOCK {
            guard waited < waitSeconds else {
                close(folder)
                throw .file("\(node) is still rewriting its state", remedy: "kho node status \(node)")
            }
            if waited == 0 { StandardStreams.note("waiting until \(node) has rewritten its state") }
            sleep(1)
            waited += 1
        }
        descriptor = folder
    }

    deinit { if descriptor >= 0 { FileLock.release(descriptor) } }
}
