import ArgumentParser
import BenchReport

struct ReportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Writes report.html of a folder of results anew.",
        discussion: """
            A comparison's runs get theirs too. Each is one file that needs no other and no network.

            Of runs whose folders are gone a comparison's report has only what comparison.json says: the curves of an earlier report.html are lost.
            """)

    @Argument(help: "The folder, with summary.json, comparison.json or engine.json in it.") var folder: String

    @Flag(help: "Of a comparison: without links to its runs, for a report that is kept without their folders.") var alone = false

    func run() throws { print(try ReportWriter.write(for: folder, isAlone: alone)) }
}
