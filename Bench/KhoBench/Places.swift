import BenchLoad
import BenchTargets
import Configuration
import Foundation
import Harness

/// Where this program, its sources and its results are.
enum Places {
    /// The folder of this program, where `kho` and `khod` are too.
    static var programs: String {
        let own = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? "."
        return URL(fileURLWithPath: own).deletingLastPathComponent().path
    }

    /// The folder that holds `Bench/Workloads`: the working folder, or one above it or above this program.
    static var checkout: String? {
        for start in [FileManager.default.currentDirectoryPath, programs] {
            var folder = URL(fileURLWithPath: start)
            while folder.path != "/" {
                if Files.exists(folder.path + "/Bench/Workloads") { return folder.path }
                folder.deleteLastPathComponent()
            }
        }
        return nil
    }

    /// The checkout's workloads, else those that the package installs.
    static var workloadFolder: String { checkout.map { $0 + "/Bench/Workloads" } ?? installedWorkloads(beside: programs) }

    /// `/usr/share/kho-bench/workloads` for the programs in `/usr/lib/kho`.
    static func installedWorkloads(beside programs: String) -> String {
        URL(fileURLWithPath: programs).deletingLastPathComponent().deletingLastPathComponent().appendingPathComponent("share/kho-bench/workloads").path
    }

    /// A workload by its name, or by the path of its file.
    static func workload(_ name: String) throws -> Workload {
        let path = name.hasSuffix(".toml") ? name : "\(workloadFolder)/\(name).toml"
        guard let text = try? String(contentsOfFile: path, encoding: .utf8) else {
            let known = workloads.joined(separator: ", ")
            throw BenchError(
                "there is no workload \(name): \(path) cannot be read",
                remedy: known.isEmpty ? "give --workload the path of a .toml file, or install the package kho-bench" : "the workloads are \(known)")
        }
        let workload = try Workload(text, file: path)
        return workload
    }

    static var workloads: [String] {
        Files.names(in: workloadFolder).filter { $0.hasSuffix(".toml") }.map { String($0.dropLast(5)) }
    }

    /// Below the checkout, where git ignores it and a clean build leaves it alone.
    static let resultsBelowCheckout = ".build-bench/results"

    /// Where calibrations and results are put if nothing else is said.
    static var results: String { (checkout ?? FileManager.default.currentDirectoryPath) + "/" + resultsBelowCheckout }

    /// The path of a new folder for a result, named for the time and for what it is.
    static func resultFolder(_ what: String) -> String {
        let format = DateFormatter()
        format.dateFormat = "yyyyMMdd-HHmmss"
        format.timeZone = TimeZone(identifier: "UTC")
        return "\(results)/\(format.string(from: Date()))-\(what)"
    }
}
