import Configuration
import Console
import Core
import Glibc
import Localization
import NodeFiles

extension NodeConfiguration {
    /// Loads the file. An error has its remedy.
    package static func loadForCommand(_ path: String, isStandalone: Bool = false) throws(CommandError)
        -> NodeConfiguration
    {
        do throws(ConfigurationError) {
            return try NodeConfiguration.load(path, isStandalone: isStandalone)
        } catch {
            if let obstacle = FileAccess.obstacle(toReading: path), obstacle.code != ENOENT {
                throw .configuration(
                    "\(error)",
                    remedy: "repeat the command as the user that runs khod; if it fails too, ls -l \(shell: path)")
            }
            throw .configuration(
                "\(error)",
                remedy: FileAccess.exists(path)
                    ? "correct \(path), then run kho config check \(shell: path)"
                    : "kho config check FILE, with the path of khod's configuration")
        }
    }
}
