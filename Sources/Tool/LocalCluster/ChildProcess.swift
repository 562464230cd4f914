import CSpawn
import Core
import Glibc

/// What goes wrong with a child process.
package enum ProcessError: Error, CustomStringConvertible {
    case cannotStart(String, errno: Int32)
    case failed(String, status: Int32, output: String)
    case file(String, errno: Int32)
    case timedOut(String)

    package var description: String {
        switch self {
        case let .cannotStart(program, code): "cannot start \(program): \(String(cString: strerror(code)))"
        case let .failed(command, status, output): "\(command) ended with \(status):\n\(output)"
        case let .file(path, code): "\(path): \(String(cString: strerror(code)))"
        case let .timedOut(what): "waited in vain for \(what)"
        }
    }
}

/// A child process with its standard output and error in files. Not shared between threads.
package final class ChildProcess {
    package let pid: pid_t
    package let command: String
    /// The wait status once it has ended.
    private var ended: Int32?

    /// Starts the program with `arguments` (without the program's own name). Output goes to the end of the files; nil means
    /// /dev/null. The child dies with a SIGTERM of its own group only if it is signalled; it does not outlive `stop`.
    ///
    /// - Parameters:
    ///   - descriptors: of this process, and the numbers under which the child has them, in this order. Those
    ///     above 2 must follow without a gap.
    ///   - hasOwnSession: whether it is parted from the terminal.
    ///   - isAttached: whether it runs as if the user had typed it. It is found by `PATH`, and shares this process's
    ///     environment, process group and all descriptors that `descriptors` does not replace.
    package init(
        _ program: String, _ arguments: [String], environment: [String: String] = [:], output: String? = nil,
        errors: String? = nil, descriptors: [(own: Int32, child: Int32)] = [], hasOwnSession: Bool = false,
        isAttached: Bool = false
    ) throws(ProcessError) {
        command = ([program] + arguments).joined(separator: " ")
        var files: [Int32] = []
        defer { for file in files { close(file) } }
        var passed: [kho_descriptor] = []
        for (number, path) in zip(Int32(0)..., [nil, output, errors])
        where !isAttached && !descriptors.contains(where: { $0.child == number }) {
            let flags = number == 0 ? O_RDONLY : O_WRONLY | O_CREAT | O_APPEND
            let file = open(path ?? "/dev/null", flags | O_CLOEXEC, 0o644)
            guard file >= 0 else { throw .cannotStart(program, errno: errno) }
            files.append(file)
            passed.append(kho_descriptor(own: file, child: number))
        }
        passed += descriptors.map { kho_descriptor(own: $0.own, child: $0.child) }

        var variables: [String: String] = environment
        var inherited: [String] = []
        if isAttached {
            let bytes: [UInt8] = try Files.bytes("/proc/self/environ")
            inherited = bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
        } else {
            // Whoever reads the output expects English, also on a Vietnamese machine.
            variables["KHO_LANG"] = environment["KHO_LANG"] ?? "en"
            for name in ["PATH", "HOME", "LD_LIBRARY_PATH", "LANG", "TMPDIR"] where variables[name] == nil {
                if let value = getenv(name) { variables[name] = String(cString: value) }
            }
        }
        let given: [String] = variables.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        let argv = ([program] + arguments).map { strdup($0) } + [nil]
        let envp = (given + inherited).map { strdup($0) } + [nil]
        defer { (argv + envp).forEach { free($0) } }
        let mode = isAttached ? KHO_SPAWN_ATTACHED : hasOwnSession ? KHO_SPAWN_OWN_SESSION : KHO_SPAWN_OWN_GROUP
        let child = kho_spawn(argv, envp, passed, passed.count, mode)
        guard child > 0 else { throw .cannotStart(program, errno: -child) }
        pid = child
    }

    /// Whether it still runs. Collects its status if not.
    package var isRunning: Bool {
        if ended != nil { return false }
        var status: Int32 = 0
        guard waitpid(pid, &status, WNOHANG) == pid else { return true }
        ended = status
        return false
    }

    package func signal(_ number: Int32) {
        if isRunning { kill(pid, number) }
    }

    /// Waits for its end. The exit code, or 128 and the signal's number.
    @discardableResult
    package func wait() -> Int32 {
        if ended == nil {
            var status: Int32 = 0
            while waitpid(pid, &status, 0) < 0 && errno == EINTR {}
            ended = status
        }
        let status = ended ?? 0
        return status & 0x7F == 0 ? (status >> 8) & 0xFF : 128 + (status & 0x7F)
    }

    /// Waits at most so long; nil if it still runs then.
    package func wait(atMostMilliseconds limit: UInt64) -> Int32? {
        let end = MonotonicTime.now().adding(milliseconds: limit)
        while isRunning {
            if MonotonicTime.now() > end { return nil }
            usleep(2_000)
        }
        return wait()
    }

    /// SIGKILL and the end of it.
    package func destroy() {
        signal(SIGKILL)
        wait()
    }
}

/// What a finished command said.
package struct CommandResult {
    package var status: Int32
    package var output: String
    package var errors: String

    package init(status: Int32, output: String, errors: String) {
        self.status = status
        self.output = output
        self.errors = errors
    }
}

extension ChildProcess {
    /// Runs a command to its end with its output in temporary files.
    package static func run(
        _ program: String, _ arguments: [String], environment: [String: String] = [:], timeoutMilliseconds: UInt64 = 120_000
    ) throws(ProcessError) -> CommandResult {
        let folder: TemporaryFolder
        do throws(FileError) { folder = try TemporaryFolder(prefix: "kho-command") } catch {
            throw .file(error.path, errno: error.code)
        }
        let process = try ChildProcess(
            program, arguments, environment: environment, output: folder.path + "/out", errors: folder.path + "/err")
        guard let status = process.wait(atMostMilliseconds: timeoutMilliseconds) else {
            process.destroy()
            throw .timedOut(process.command)
        }
        return CommandResult(
            status: status, output: try Files.text(folder.path + "/out"), errors: try Files.text(folder.path + "/err"))
    }
}
