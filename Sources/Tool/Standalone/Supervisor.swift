import Console
import Core
import Glibc
import KhoClient
import LocalCluster
import Localization
import NodeFiles
import Synchronization

/// Counts Ctrl-C, SIGTERM and SIGHUP.
package enum StopRequests: Error {
    /// Thrown by a wait that such a signal has ended.
    case received

    private static let counter = Atomic(0)

    static var count: Int { counter.load(ordering: .relaxed) }

    /// From now on these signals only count. Children begin with the default actions, as handlers end at `exec`.
    package static func listen() {
        // A handler must not be the first to use the counter.
        _ = count
        for number in [SIGINT, SIGTERM, SIGHUP] {
            let before = signal(number) { _ in StopRequests.counter.add(1, ordering: .relaxed) }
            // Under nohup a hangup ends nothing.
            if number == SIGHUP, unsafeBitCast(before, to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self) {
                signal(number, SIG_IGN)
            }
        }
    }
}

/// The processes of `kho start`. Owned by the command's task.
final class Supervisor {
    /// How long a process may take to end in order; a node writes a checkpoint.
    static let stopLimit = Duration.seconds(60)
    private static let shownLines = 10
    /// A disk with fewer free bytes is called full.
    private static let fullBytes = 1 << 20

    private let folder: StartFolder
    private let lock: StartLock
    private var children: [(name: String, log: String, process: ChildProcess)] = []

    init(_ folder: StartFolder, lock: StartLock) { (self.folder, self.lock) = (folder, lock) }

    /// Starts a program with the configuration `NAME.toml` and the log `NAME.log`.
    func start(_ program: String, as name: String, _ options: [String] = []) throws(CommandError) {
        let log = folder.newLog(name)
        let words = [InstalledPrograms.path(program), "--config", folder.file(name + ".toml")] + options
        children.append((name, log, try Tether.start(words, log: log, keeping: lock.inherited).process))
    }

    /// Waits. Throws as soon as a stop is requested or a process has ended.
    func pause(_ time: Duration) async throws {
        let end = ContinuousClock.now + time
        repeat {
            try await Task.sleep(for: min(time, .milliseconds(100)))
            guard StopRequests.count == 0 else { throw StopRequests.received }
            if let child = children.first(where: { !$0.process.isRunning }) { throw failure(of: child) }
        } while .now < end
    }

    /// Does the work, which is abandoned when `pause` would throw.
    func watching<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
        let outcome = Outcome<Value>()
        Task {
            let result: Result<Value, any Error>
            do { result = .success(try await work()) } catch { result = .failure(error) }
            outcome.result.withLock { $0 = result }
        }
        while true {
            try await pause(.milliseconds(3))
            if let result = outcome.result.withLock({ $0 }) { return try result.get() }
        }
    }

    private final class Outcome<Value: Sendable>: Sendable {
        let result = Mutex<Result<Value, any Error>?>(nil)
    }

    /// Ends the processes one after another, the last started first. A second Ctrl-C kills them.
    func stop() {
        for child in children.reversed() {
            child.process.signal(SIGTERM)
            let end = ContinuousClock.now + Self.stopLimit
            while child.process.isRunning, StopRequests.count < 2, .now < end { usleep(3_000) }
            child.process.destroy()
        }
    }

    /// Says that the folder's disk is full, if it is. The processes' logs are on that disk, so they cannot.
    var fullDisk: Message? {
        guard let space = DiskSpace(at: folder.path), space.freeBytes < Self.fullBytes else { return nil }
        return "no space is left on the disk of \(folder.path)"
    }

    private func failure(of child: (name: String, log: String, process: ChildProcess)) -> CommandError {
        let lines = ((try? FileAccess.bytes(child.log)) ?? []).split(separator: UInt8(ascii: "\n"))
        var details: [Message] = lines.suffix(Self.shownLines).map { .verbatim(String(decoding: $0, as: UTF8.self)) }
        if let fullDisk { details.append(fullDisk) }
        details += MemoryLimits.suspects(ofStatus: child.process.wait())
        let option = children.contains { $0.name == StewardTrial.name } ? " --stewards" : ""
        let start = Message.verbatim(folder.command("start").description + option)
        return CommandError(
            ErrorCode.unavailable.rawValue,
            "\(child.name) has ended with status \(child.process.wait()); the last lines of \(child.log):",
            details: details, remedy: "remove the cause, then \(start)")
    }
}
