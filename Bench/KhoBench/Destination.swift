import BenchLoad
import BenchMeasure
import BenchReport
import BenchTargets
import Foundation

/// The folder that a command writes its result to, and what becomes of an earlier result there.
enum Destination {
    /// Throws before anything is measured if the result could not be written.
    ///
    /// - Parameter replaces: whether an earlier result gives way, which is said. If not, it is a reason to refuse.
    static func check(_ folder: String, replaces: Bool = true) throws {
        let files = [ResultFolder.runFile, ResultFolder.comparisonFile, ResultFolder.engineFile]
        let isTaken = files.contains { FileManager.default.fileExists(atPath: "\(folder)/\($0)") }
        guard replaces || !isTaken else {
            throw BenchError("\(folder) holds a measurement, which would be lost", remedy: "give --out a new folder")
        }
        guard isTaken || !FileManager.default.fileExists(atPath: "\(folder)/\(ReportWriter.file)") else {
            throw BenchError(
                "\(folder) has a \(ReportWriter.file), which would be lost", remedy: "give --out a new folder")
        }
        try WholeFiles.probe(folder)
        if isTaken { Output.say("\(folder) holds an earlier result, which this one replaces") }
    }

    /// Writes a run, and removes the files of an earlier one that it has not replaced.
    static func write(
        _ result: RunResult, histograms: [(kind: String, histogram: LatencyHistogram)], to folder: String
    ) throws {
        try RunFolder.write(result, histograms: histograms, to: folder)
        let written =
            histograms.filter { $0.histogram.samples > 0 }.map { "\($0.kind).hgrm" }
            + (result.readSeries == nil ? [] : RunFolder.splitSeriesFiles)
        for name in optional + [ReportWriter.file] where !written.contains(name) { unlink("\(folder)/\(name)") }
    }

    /// Removes the runs of the comparison that the folder holds, if any. Files of anybody else stay.
    static func removeEarlierRuns(in folder: String) {
        guard let (earlier, _) = try? ResultFolder.comparison(at: folder) else { return }
        for run in earlier.runs where run.folder.hasPrefix("runs/") && !run.folder.contains("..") {
            let path = "\(folder)/\(run.folder)"
            for name in optional + [ReportWriter.file, ResultFolder.runFile, "series.csv"] { unlink("\(path)/\(name)") }
            rmdir(path)
        }
    }

    /// The files that only some runs have.
    private static let optional: [String] =
        OperationKind.allCases.map { "\($0.name).hgrm" } + RunFolder.splitSeriesFiles
}
