import ArgumentParser
import Console
import Core
import Glibc
import KhoClient

/// `kho stop`
struct StopCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "stop", abstract: "Stop the repository that kho start runs. Its data is kept.")

    @Argument(help: "Directory of the repository.", completion: .directory)
    var folder = StartFolder.usualPath

    func run() throws {
        let folder = StartFolder(folder)
        guard let process = try StartLock.holder(of: folder) else {
            return StandardStreams.note("nothing runs in \(folder.path)")
        }
        guard process > 0, kill(process, SIGTERM) == 0 || errno == ESRCH else {
            throw CommandError(
                ErrorCode.refused.rawValue, "\(folder.path) is run by another user or in another container",
                remedy: "repeat the command there, as that user", status: .noPermission)
        }
        // Each of its three processes has its time.
        let end = ContinuousClock.now + Supervisor.stopLimit * 4
        while try StartLock.holder(of: folder) == process {
            guard .now < end else {
                throw CommandError(
                    ErrorCode.unavailable.rawValue, "process \(process) does not end",
                    remedy: .verbatim("kill -9 \(process)"), status: .tryAgain)
            }
            usleep(5_000)
        }
        StandardStreams.note("stopped; the data stays in \(folder.path)")
    }
}
