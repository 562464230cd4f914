import CKhoPlatform
import Configuration
import Core
import Glibc
import Logging
import NIOCore
import NodeFiles
import Synchronization

/// A node's life as a process: from its configuration to its exit code.
package enum NodeProcess {
    /// Runs until SIGTERM, SIGINT or a failure; SIGHUP has it open its audit file again and look at its certificate files.
    /// The process's exit code: 0 after a stop that was asked for, 74 if the disk failed, 75 if
    /// the directory is in use or not there, 78 if the configuration is wrong. The last words on standard error say what failed and what to do.
    ///
    /// - Parameter mayBegin: false where a data directory without a node's files is an error.
    /// - Parameter isStandalone: whether `kho start` runs it, whose older configurations lack `[storage] encryption`.
    /// - Parameter listensAll: whether the ports for clients and administrators are opened at every address.
    ///
    /// Call it on the main thread before any other thread is there, since it takes the signals.
    package static func run(
        configurationPath path: String, mayBegin: Bool = true, isStandalone: Bool = false, listensAll: Bool = false,
        knownLevel: Level = .newest
    ) -> Int32 {
        var signals = sigset_t()
        sigemptyset(&signals)
        for signal in [SIGTERM, SIGINT, SIGHUP, SIGUSR1] { sigaddset(&signals, signal) }
        // Every thread made from here on leaves them to this one.
        pthread_sigmask(SIG_BLOCK, &signals, nil)
        signal(SIGPIPE, SIG_IGN)
        // A file that reaches its limit is an error of the call that writes, not the end of the process.
        signal(SIGXFSZ, SIG_IGN)
        var configuration: NodeConfiguration
        do throws(ConfigurationError) { configuration = try NodeConfiguration.load(path, isStandalone: isStandalone) } catch {
            return refuse(error)
        }
        configuration.knownLevel = knownLevel
        configuration.filePath = path
        if isStandalone { configuration.encryption = configuration.encryption ?? .waived }
        if listensAll {
            func widened(_ address: String) -> String { Endpoint(address)?.atEveryAddress.description ?? address }
            configuration.listen.admin = widened(configuration.listen.admin)
            configuration.listen.client = configuration.listen.client.map(widened)
        }

        let level = Logger.Level(rawValue: configuration.logLevel.rawValue) ?? .info
        let logger = Logger(label: "khod") { label in
            var handler = StreamLogHandler.standardError(label: label)
            handler.logLevel = level
            return handler
        }
        for warning in configuration.volumeWarnings { logger.warning("\(warning)") }
        boundConnections(&configuration, logger)
        let end = End()
        let loops = NodeLoops.system(clients: configuration.bounds.clientLoops)
        let runtime: NodeRuntime
        do throws(NodeError) {
            let made = try awaitingSpace(configuration, signals: &signals, logger) { () throws(NodeError) in
                try NodeRuntime(configuration, mayBegin: mayBegin, loops: loops, logger: logger) { end.fail($0) }
            }
            guard let made else { return 0 }
            runtime = made
        } catch { return lastWords(error) }
        Task {
            do throws(NodeError) { try await runtime.start() } catch { end.fail(error) }
        }
        var signal: Int32 = 0
        repeat {
            sigwait(&signals, &signal)
            if signal == SIGHUP { runtime.reload() }
        } while signal == SIGHUP || signal == SIGUSR1 && end.error == nil
        if let error = end.error {
            if signal == SIGUSR1 { restartIfShortOfSpace(after: error, signals: &signals, logger) }
            return lastWords(error)
        }
        runtime.serviceManager.stopping()
        logger.notice("stopping")
        let stopped = End()
        Task {
            await runtime.stop()
            stopped.finish()
        }
        while !stopped.isFinished {
            sigwait(&signals, &signal)
            if signal != SIGUSR1, signal != SIGHUP {
                say("khod: second signal: stopped without a final checkpoint; the next start replays the log")
                return 0
            }
        }
        if let error = end.error { return lastWords(error) }
        logger.notice("stopped")
        return 0
    }

    /// Returns to the last checkpoint and the log, as every start does, if a lack of space has lost pages of the state.
    private static func restartIfShortOfSpace(after error: NodeError, signals: inout sigset_t, _ logger: Logger) {
        switch error {
        case let .store(cause), let .replica(.store(cause)): guard cause.needsReopening else { return }
        default: return
        }
        logger.error("the state's disk ran out of space; starting again from the last checkpoint", metadata: ["cause": "\(error)"])
        var pause = timespec(tv_sec: 1, tv_nsec: 0)
        if ![SIGTERM, SIGINT].contains(sigtimedwait(&signals, nil, &pause)) { Reexecution.run() }
    }

    /// Repeats `make` each second while the disk is full. Returns nil if a stop is requested meanwhile.
    private static func awaitingSpace(
        _ configuration: NodeConfiguration, signals: inout sigset_t, _ logger: Logger,
        _ make: () throws(NodeError) -> NodeRuntime
    ) throws(NodeError) -> NodeRuntime? {
        var (pause, isLogged) = (timespec(tv_sec: 1, tv_nsec: 0), false)
        repeat {
            do throws(NodeError) { return try drawing(on: NodeRuntime.reserve(of: configuration), make) } catch {
                guard let shortage = error.shortage else { throw error }
                if !exchange(&isLogged, with: true) { logger.error("\(shortage)") }
            }
        } while ![SIGTERM, SIGINT].contains(sigtimedwait(&signals, nil, &pause))
        return nil
    }

    /// Takes as many descriptors as the process may have, and lowers the number of client connections to what they are enough for.
    private static func boundConnections(_ configuration: inout NodeConfiguration, _ logger: Logger) {
        let limit = DescriptorLimit.raised()
        let most = DescriptorLimit.clientConnections(within: limit, eventLoops: configuration.bounds.clientLoops + 2)
        guard configuration.role == .query, most < configuration.bounds.connections else { return }
        logger.warning(
            "fewer client connections than [limits] connections: raise the limit of open files (LimitNOFILE, ulimit -n)",
            metadata: ["connections": "\(most)", "configured": "\(configuration.bounds.connections)", "open files": "\(limit)"])
        configuration.bounds.connections = most
    }

    /// What the main thread waits for beside signals from outside.
    private final class End: Sendable {
        private let state = Mutex<(error: NodeError?, isFinished: Bool)>((nil, false))

        var error: NodeError? { state.withLock { $0.error } }
        var isFinished: Bool { state.withLock { $0.isFinished } }

        /// The first error counts.
        func fail(_ error: NodeError) {
            state.withLock { if $0.error == nil { $0.error = error } }
            kill(getpid(), SIGUSR1)
        }

        func finish() {
            state.withLock { $0.isFinished = true }
            kill(getpid(), SIGUSR1)
        }
    }

    /// Says what keeps a node from starting, or has ended it, and what to do; the exit code.
    package static func lastWords(_ error: NodeError) -> Int32 {
        sayError(error.number, "\(error)", remedy: error.remedy)
        return error.exitCode
    }

    /// Says what is wrong with a configuration and what to do; the exit code.
    package static func refuse(_ error: ConfigurationError) -> Int32 {
        let path = error.file
        sayError(
            8101, "\(error)",
            remedy: FileAccess.exists(path) ? "correct \(path), then run khod --config \(path) --check" : "khod --config FILE, with the path of this node's configuration")
        return 78
    }

    /// Writes `khod: error KHO-NNNN: …` and the line with the remedy to the standard error.
    package static func sayError(_ number: UInt16, _ text: String, remedy: String) {
        say("khod: error KHO-\(number): \(text)\n  try: \(remedy)")
    }

    /// Writes `khod: warning: …` to the standard error.
    package static func sayWarning(_ text: String) { say("khod: warning: \(text)") }

    private static func say(_ text: String) {
        var text = text
        text.withUTF8 { utf8 in utf8.withMemoryRebound(to: CChar.self) { kho_write_stderr($0.baseAddress, $0.count) } }
    }
}
