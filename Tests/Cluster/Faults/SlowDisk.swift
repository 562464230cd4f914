import Glibc
import Harness

/// A node's syncs and lookups of names, made slow while it runs, by the library `Preload/slow.c` of the checkout.
package struct SlowDisk {
    private let library: String
    private let file: String
    private var namesFile: String { file + ".names" }

    /// Compiles the library into the folder, unless it is there. The syncs are not slow yet.
    package init(of node: String, in folder: String) throws(ProcessError) {
        library = folder + "/slow.so"
        file = "\(folder)/\(node).syncs"
        guard !Files.exists(library) else { return }
        let source = String(#filePath.dropLast("SlowDisk.swift".count)) + "Preload/slow.c"
        let result = try ChildProcess.run("/usr/bin/env", ["clang", "-shared", "-fPIC", "-o", library, source])
        guard result.status == 0 else { throw .failed("clang", status: result.status, output: result.errors) }
    }

    /// For the node's process.
    package var environment: [String: String] { ["LD_PRELOAD": library, "SLOW_SYNCS": file, "SLOW_NAMES": namesFile] }

    /// Makes each sync take so much longer, also the one in progress.
    package func set(milliseconds: Int) throws(ProcessError) { try Self.write(milliseconds, to: file) }

    /// Makes the lookups of names under `kho.test` hang, or answers them again.
    package func setNameServer(isDead: Bool) throws(ProcessError) {
        try Self.write(isDead ? 1_000_000_000 : 0, to: namesFile)
    }

    private static func write(_ milliseconds: Int, to file: String) throws(ProcessError) {
        try Files.write("\(milliseconds)\n", to: file + ".new")
        guard rename(file + ".new", file) == 0 else { throw .file(file, errno: errno) }
    }
}
