import ArgumentParser
import Core
import Recovery

extension NodeCommand {
    /// `kho node set-aside`, which `kho deploy` runs on a machine: gives a stopped node an empty data directory.
    struct SetAside: ParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)

        @Argument(help: .private)
        var data: String
        /// Only finishes or undoes an interrupted replacement.
        @Flag(help: .private)
        var resume: Bool = false

        func run() throws {
            let directories = try DataDirectories([data])
            try directories.resume()
            if !resume, FileAccess.exists(data) { try directories.replace(for: "set aside", at: WallClock.now()) }
        }
    }
}
