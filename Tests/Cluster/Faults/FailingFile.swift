import Glibc
import Harness

/// Makes the writes or syncs of one file fail or hang in a running process, with `strace`, and notes how much of the
/// file was synced. The file must be written by appending with `pwrite`. The same happens to its `.journal`, which is
/// overwritten. Needs root.
package final class FailingFile {
    package enum Failure {
        /// Writes return `EIO` and write nothing.
        case writeError
        /// `fdatasync` returns `EIO`.
        case syncError
        /// `fdatasync` does not return.
        case syncHang
    }

    package let tracer: ChildProcess
    private let path: String
    private let journalPath: String
    private let trace: String
    private let call: String

    /// So many calls succeed first, so that the trace has a good sync and every write after it.
    private static let goodCalls = 2
    /// Bytes of the unsynced data that a power cut leaves: the beginning of a line.
    private static let tornBytes = 40

    /// Whether this process may trace others.
    package static var isPossible: Bool { geteuid() == 0 && SystemProgram.path("strace") != nil }

    /// - Parameter trace: a new file for the calls.
    package init(_ path: String, of process: pid_t, _ failure: Failure, trace: String) throws(FaultError) {
        guard Self.isPossible, let strace = SystemProgram.path("strace") else {
            throw .unsupported("failing a file needs root and strace (apt-get install strace)")
        }
        (self.path, self.trace) = (path, trace)
        journalPath = path.dropLast("jsonl".count) + "journal"
        call = failure == .writeError ? "pwrite64" : "fdatasync"
        let effect = failure == .syncHang ? "delay_enter=600s" : "error=EIO"
        let arguments = [
            "-f", "-qq", "-s", "0", "-o", trace, "-p", "\(process)", "-P", path, "-P", journalPath, "-y", "-e",
            "signal=none",
            "-e", "trace=pwrite64,fdatasync", "-e", "inject=\(call):\(effect):when=\(Self.goodCalls + 1)+",
        ]
        do throws(ProcessError) { tracer = try ChildProcess(strace, arguments, errors: trace + ".errors") } catch {
            throw .command("strace", output: "\(error)")
        }
    }

    deinit { tracer.destroy() }

    private var calls: [Substring] { ((try? Files.text(trace)) ?? "").split(separator: "\n") }

    /// Whether a call has failed or hangs.
    package var hasFailed: Bool { calls.count { $0.contains(call + "(") } > Self.goodCalls }

    /// Kills the process and removes what it wrote after its last successful sync, as a power cut may. Returns the
    /// number of bytes that were not synced.
    package func cutPower(of process: ChildProcess) throws(FaultError) -> Int {
        // In this order: without its tracer the process would go on, and with it its parent is not told of its end.
        process.signal(SIGKILL)
        tracer.destroy()
        process.wait()
        if let offset = firstUnsyncedOffset(inJournal: true) {
            let journal = open(journalPath, O_WRONLY | O_CLOEXEC)
            // One that could not be made is gone.
            if journal >= 0 {
                pwrite(journal, [UInt8](repeating: 0, count: Self.tornBytes), Self.tornBytes, offset + Self.tornBytes)
                close(journal)
            }
        }
        let synced = firstUnsyncedOffset(inJournal: false)
        var status = stat()
        guard stat(path, &status) == 0 else { throw .system("stat \(path)", errno: errno) }
        guard let synced, synced < status.st_size else { return 0 }
        guard truncate(path, min(status.st_size, synced + Self.tornBytes)) == 0 else {
            throw .system("truncate \(path)", errno: errno)
        }
        // Lines that the journal has synced do not count.
        let lastSync = calls.lastIndex { $0.contains("fdatasync(") && $0.hasSuffix("= 0") } ?? -1
        return firstUnsyncedOffset(inJournal: false, after: lastSync).map { status.st_size - $0 } ?? 0
    }

    private func firstUnsyncedOffset(inJournal: Bool, after call: Int = -1) -> Int? {
        var offset: Int?
        for line in calls.dropFirst(call + 1) where line.contains(".journal>") == inJournal {
            if line.contains("fdatasync(") {
                if line.hasSuffix("= 0") { offset = nil }
            } else if offset == nil {
                // 4711 pwrite64(7</PATH>, ""..., COUNT, OFFSET) = COUNT
                offset = line.split(separator: ", ").dropFirst(3).first.flatMap { Int($0.prefix(while: \.isNumber)) }
            }
        }
        return offset
    }
}
