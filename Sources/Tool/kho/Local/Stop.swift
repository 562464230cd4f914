import ArgumentParser
import Standalone

/// `kho stop`
struct StopCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "stop", abstract: "Stop the repository that kho start runs. Its data is kept.")

    @Argument(help: "Directory of the repository.", completion: .directory)
    var folder = StartFolder.defaultPath

    func run() throws { try StandaloneRepository.stop(folder: folder) }
}
