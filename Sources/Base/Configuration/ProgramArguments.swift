import Core

/// The command line of this process.
package enum ProgramArguments {
    /// The program's name and its arguments.
    ///
    /// Swift finds none if a preloaded library has changed the environment before `main`. A daemon would then start
    /// with its default configuration, so the kernel is asked.
    package static let all: [String] = {
        guard CommandLine.arguments.isEmpty, let bytes = try? FileAccess.bytes("/proc/self/cmdline") else {
            return CommandLine.arguments
        }
        // Each ends with a zero, and may be empty.
        return bytes.split(separator: 0, omittingEmptySubsequences: false).dropLast()
            .map { String(decoding: $0, as: UTF8.self) }
    }()

    /// The arguments without the program's name.
    package static var words: [String] { Array(all.dropFirst()) }
}
