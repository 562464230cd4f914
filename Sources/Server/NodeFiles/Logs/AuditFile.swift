import Core
import Dispatch
import Glibc
import JSON
import Records
import Synchronization

/// The node's audit file: a line of JSON for each administrative act and each denial. Says who did or wanted what, never a key or a
/// value. Lines are written in the order in which they were told, by a queue of its own. Who tells of a denial does not wait; an
/// administrator's answer waits for its line.
package final class AuditFile: Sendable {
    private let path: String
    private let descriptor: Int32
    private let node: String
    private let reserve: SpaceReserve?
    private let changed: @Sendable (FileError?) -> Void
    private let queue = DispatchQueue(label: "kho-audit")
    private let state = Mutex(State())
    private let numbering: (series: Incarnation, file: CounterFile)?
    private let logTime = Mutex<@Sendable () -> Int64?>({ nil })

    private struct State {
        var waiting: [UInt8] = []
        var isScheduled = false
        /// Acts that wait for their lines. Only those may use the reserve.
        var awaited: Int = 0
        /// The number of the last act, and of the last one that no longer waits.
        var acts: UInt64 = 0
        var settledActs: UInt64 = 0
        /// Lines not kept: too many waited, or the disk took none.
        var lost = 0
        /// How often lines could not be written or synced, and why at last.
        var failures = 0
        var lastFailure: FileError?
        /// What failed last has not worked since.
        var isFailing = false
        /// Changed on the queue only.
        var watch: AuditWatch = AuditWatch()
    }

    /// Bytes that may wait; a storm of denials must not take the memory.
    private static let waitingMax = 4 << 20
    /// Bytes that are allocated after the file's end for the time when the disk is full: some hundred lines.
    private static let headroomBytes: Int = 256 << 10

    /// Opens the file for appending; made if it is missing, readable for its owner alone. A last line that a power cut tore is ended, so that
    /// the next one stands by itself.
    ///
    /// - Parameter changed: called when lines can no longer be written or synced, with the reason, and with nil when they
    ///   can again. Must not block.
    /// - Parameter directory: the data directory, which counts the acts so that a reader misses lost lines.
    package init(
        path: String, node: String, reserve: SpaceReserve? = nil,
        directory: (path: String, incarnation: Incarnation)? = nil,
        changed: @escaping @Sendable (FileError?) -> Void = { _ in }
    ) throws(FileError) {
        self.path = path
        self.changed = changed
        self.node = node
        self.reserve = reserve
        numbering = directory.map { ($0.incarnation, CounterFile(path: $0.path + "/act-count")) }
        let wasMissing: Bool = FileAccess.isMissing(path)
        descriptor = try Self.opened(path)
        if let kept = numbering?.file.read(count: 2), kept[0] == numbering?.series.rawValue {
            state.withLock { ($0.acts, $0.settledActs) = (kept[1], kept[1]) }
            if wasMissing, !AuditReader(path: path).hasRotatedFile(since: .min) {
                state.withLock { $0.watch = AuditWatch(loss: "was missing at the start") }
            }
        }
        endTornLine()
    }

    /// Sets the source of the cluster's log time. An act's line has that time too if the node's clock is far from it.
    package func compareClock(with time: @escaping @Sendable () -> Int64?) { logTime.withLock { $0 = time } }

    /// How many numbered acts the files should have.
    package var actCount: UInt64 { state.withLock { $0.settledActs } }

    /// The file's descriptor. The name of a new file is on the disk.
    private static func opened(_ path: String) throws(FileError) -> Int32 {
        let isNew = FileAccess.isMissing(path)
        let descriptor = open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw FileError(operation: "open", path: path, code: errno) }
        if isNew {
            do throws(FileError) { try FileAccess.syncName(of: path) } catch {
                close(descriptor)
                throw error
            }
        }
        SystemDisk.shared.borrow(descriptor: descriptor, path: path).keepHeadroom(headroomBytes)
        return descriptor
    }

    /// Puts a line feed before what waits, if the file ends within a line.
    private func endTornLine() {
        var last: UInt8 = 0
        guard let size = size(), size > 0, pread(descriptor, &last, 1, size - 1) == 1, last != UInt8(ascii: "\n") else { return }
        state.withLock { $0.waiting.insert(UInt8(ascii: "\n"), at: 0) }
    }

    /// Opens the file at its path again, after logrotate has renamed the one in use. Lines told before are in the old file. Does not wait.
    ///
    /// - Parameter done: called with nil, or with why the old file stays in use.
    package func reopen(done: @escaping @Sendable (FileError?) -> Void) {
        queue.async { [self] in
            writeWaiting()
            syncWritten()
            do throws(FileError) { try openAgain() } catch { return done(error) }
            state.withLock { $0.watch = AuditWatch() }
            done(nil)
        }
    }

    /// What another program has done to the file since the last `reopen`, as a sentence; nil if nothing.
    package var displacement: String? { state.withLock { $0.watch.finding }.map { "\(path) \($0)" } }

    /// Updates `displacement`. Call it about once a second. Does not wait.
    package func check() { queue.async { [self] in updateWatch() } }

    /// On the queue only.
    private func updateWatch() {
        var watch: AuditWatch = state.withLock { $0.watch }
        watch.check(descriptor, path: path)
        state.withLock { $0.watch = watch }
    }

    /// On the queue only.
    private func openAgain() throws(FileError) {
        let new = try Self.opened(path)
        defer { close(new) }
        // The number stays, so that whoever writes needs no lock for it.
        guard dup2(new, descriptor) >= 0 else { throw FileError(operation: "dup2", path: path, code: errno) }
        _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
        endTornLine()
    }

    /// Whether the last lines could not be written or synced.
    package var isFailing: Bool { state.withLock { $0.isFailing } }

    /// Lines that were not kept, and of which the file does not tell yet.
    package var lostLines: Int { state.withLock { $0.lost } }

    deinit { close(descriptor) }

    /// Adds a line: the time, the node, the event, then these members in their order. Does not wait.
    package func write(_ event: String, _ members: [(String, Document)]) {
        let schedule = state.withLock { state in
            let line = line(event, members + stamp(event, &state))
            guard state.waiting.count + line.count <= Self.waitingMax else {
                state.lost += 1
                return false
            }
            state.waiting += line
            defer { state.isScheduled = true }
            return !state.isScheduled
        }
        if schedule { queue.async { [self] in writeWaiting() } }
    }

    /// Adds a line, and returns when it and those before it are on the disk; costs a sync. However many wait. Throws if
    /// that is not sure.
    package func writeDurably(_ event: String, _ members: [(String, Document)]) async throws(FileError) {
        let before = state.withLock { state in
            let line = line(event, members + stamp(event, &state))
            state.waiting += line
            state.awaited += 1
            return state.failures
        }
        defer { state.withLock { $0.awaited -= 1 } }
        let failure: FileError? = await withCheckedContinuation { continuation in
            queue.async { [self] in
                writeWaiting()
                syncWritten()
                // Somebody else's turn may have had the line, and failed.
                continuation.resume(returning: state.withLock { $0.failures == before ? nil : $0.lastFailure })
            }
        }
        if let failure { throw failure }
    }

    /// The members that place an act among the others; none for another event.
    private func stamp(_ event: String, _ state: inout State) -> [(String, Document)] {
        guard let numbering, event == "administration" || event == "stewardship" else { return [] }
        state.acts += 1
        let members: [(String, Document)] = [
            ("series", .string(numbering.series.description)), ("number", .int(Int64(clamping: state.acts))),
        ]
        guard let time = logTime.withLock({ $0() }), time > 0,
            abs(time - WallClock.now()) > Limits.auditClockMilliseconds
        else { return members }
        return members + [("logTime", .string(TimestampText.write(time, alwaysInMilliseconds: true)))]
    }

    private func line(_ event: String, _ members: [(String, Document)]) -> [UInt8] {
        let all: [(String, Document)] = [
            ("time", .string(TimestampText.write(WallClock.now(), alwaysInMilliseconds: true))), ("node", .string(node)), ("event", .string(event)),
        ] + members
        var json = JSONText(.audit)
        json.document(.object(all.map { Document.Member($0.0, $0.1) }))
        return json.bytes + [UInt8(ascii: "\n")]
    }

    /// On the queue only.
    private func writeWaiting() {
        var status = stat()
        // Lines in a removed file would be lost. If no new one can be made, the count of acts tells of them.
        if fstat(descriptor, &status) == 0, status.st_nlink == 0 {
            updateWatch()
            try? openAgain()
        }
        let (waiting, lost, acts) = state.withLock { state in
            state.isScheduled = false
            defer { (state.waiting, state.lost) = ([], 0) }
            return (state.waiting, state.lost, state.acts)
        }
        if let numbering, acts > actCount { numbering.file.write([numbering.series.rawValue, acts]) }
        defer { state.withLock { $0.settledActs = acts } }
        let bytes = waiting + (lost > 0 ? line("linesLost", [("lines", .int(Int64(lost)))]) : [])
        var done = 0, attempt = 0
        while done < bytes.count {
            let n = bytes.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress.map { $0 + done }, bytes.count - done) }
            if n < 0 && errno == EINTR { continue }
            guard n > 0 else {
                let code: Int32 = errno
                defer { attempt += 1 }
                if drawsOnReserve(after: code, attempt: attempt) { continue }
                failed("write", code)
                return giveUp(bytes, written: done, lost: lost)
            }
            done += n
        }
        if !bytes.isEmpty { worked("write") }
    }

    private func drawsOnReserve(after code: Int32, attempt: Int) -> Bool {
        guard let reserve, let shortage = SpaceShortage(errno: code, path: path) else { return false }
        return state.withLock { $0.awaited > 0 } && reserve.isOnDisk(of: descriptor)
            && reserve.release(for: shortage, attempt: attempt)
    }

    /// On the queue only.
    private func syncWritten() {
        defer { numbering?.file.sync() }
        while fdatasync(descriptor) != 0 {
            if errno == EINTR { continue }
            // A pipe or a device has nothing to sync.
            if errno != EINVAL { failed("sync", errno) }
            return
        }
        worked("sync")
        SystemDisk.shared.borrow(descriptor: descriptor, path: path).keepHeadroom(Self.headroomBytes)
    }

    private func failed(_ operation: String, _ code: Int32) {
        let error = FileError(operation: operation, path: path, code: code)
        let isNews = state.withLock { state in
            defer { state.isFailing = true }
            state.failures += 1
            state.lastFailure = error
            return !state.isFailing
        }
        if isNews { changed(error) }
    }

    /// Ends the failure of this operation: a sync of nothing says nothing of a disk that takes no lines.
    private func worked(_ operation: String) {
        let isNews = state.withLock { state in
            guard state.isFailing, state.lastFailure?.operation == operation else { return false }
            state.isFailing = false
            return true
        }
        if isNews { changed(nil) }
    }

    /// Counts what was not written, and takes the beginning of a line out of the file again.
    private func giveUp(_ bytes: [UInt8], written: Int, lost: Int) {
        let whole = bytes[..<written].lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
        if whole < written, let size = size() { ftruncate(descriptor, size - off_t(written - whole)) }
        let lines = bytes[whole...].count { $0 == UInt8(ascii: "\n") }
        // The line that tells of the lost ones is none of them.
        state.withLock { $0.lost += lines + (lost > 0 ? lost - 1 : 0) }
    }

    /// The file's size; nil if it is a pipe or a terminal.
    private func size() -> off_t? {
        var status = stat()
        return fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG ? status.st_size : nil
    }

    /// Waits until what was told is written, and on the disk if it can be.
    package func flush() {
        queue.sync {
            writeWaiting()
            syncWritten()
        }
    }
}

extension AuditFile {
    /// Bytes of terms in one line: a quarter of the longest line that is read.
    private static let termsBytesMax: Int = 64 << 10

    /// Divides the terms of a large change among several lines. Returns at least one part.
    package static func parts(of terms: [Document]) -> [[Document]] {
        var (parts, bytes): ([[Document]], Int) = ([[]], 0)
        for object in terms {
            let size = object.encoded().count
            if bytes > 0, bytes + size > termsBytesMax { (parts, bytes) = (parts + [[]], 0) }
            parts[parts.count - 1].append(object)
            bytes += size
        }
        return parts
    }
}
