import Foundation
import Scenarios

/// The scenarios of `Tests/Cluster/Scenarios/Files` by the names of their files, with the forms for five voters.
func scenariosOfTheProject() throws -> [(name: String, scenario: Scenario)] {
    let folder = URL(fileURLWithPath: #filePath + "/../../Scenarios/Files").standardizedFileURL.path
    var names = try FileManager.default.contentsOfDirectory(atPath: folder)
    for name in names where try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8).contains("also_five") {
        names.append(name.replacing("-3.", with: "-5."))
    }
    return try names.sorted().map { ($0, try Scenario.load("\(folder)/\($0)")) }
}
