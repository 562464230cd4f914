import ArgumentParser
import BenchLoad
import BenchTargets
import Core
import Cryptography
import Foundation
import Harness

/// `kho-bench prepare`
struct PrepareCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "prepare", abstract: "Writes what an administrator needs to let you measure a running cluster.",
        discussion: "Writes two catalogue files and a script. It needs no cluster and no key.")

    @Option(help: "The folder for the files, and later for the certificates.") var out = ClusterOptions.folder
    @Option(help: "The code of a new agency, which owns the synthetic records.") var agency = "bench"
    @Flag(
        help: "Also writes what the workload province needs: 99 systems, a gateway, and a key that signs their tokens.")
    var province: Bool = false

    func run() throws {
        let catalogue = try BenchCatalogue(agency: agency)
        let script = "\(out)/\(BenchCatalogue.scriptFile)"
        var files = [
            ("\(out)/\(BenchCatalogue.yamlFile)", catalogue.yaml),
            ("\(out)/\(BenchCatalogue.additionsFile)", catalogue.additions), (script, catalogue.script),
        ]
        let keyPath = "\(out)/\(BenchCatalogue.signingKeyFile)"
        let key = !province ? nil : Files.exists(keyPath) ? try BenchCatalogue.signingKey(in: out) : KeyPair()
        if let key {
            files.insert(("\(out)/\(BenchCatalogue.provinceFile)", catalogue.provinceYAML(trusting: key)), at: 2)
        }
        let elsewhere =
            "name a new folder: kho-bench prepare --agency \(agency) --out FOLDER\(province ? " --province" : "")"
        for (path, text) in files where Files.exists(path) && (try? Files.text(path)) != text {
            throw BenchError("\(path) exists and has other content", remedy: elsewhere)
        }
        do {
            try FileManager.default.createDirectory(atPath: out, withIntermediateDirectories: true)
            if let key, !Files.exists(keyPath) {
                try FileAccess.create(keyPath, Array(key.privatePEM.utf8), mode: 0o600)
            }
            for (path, text) in files { try Files.write(text, to: path) }
        } catch {
            throw BenchError("cannot write into the folder \"\(out)\"", remedy: elsewhere)
        }
        Output.say(
            """
            wrote \(files.dropLast().map(\.0).joined(separator: ", ")) and \(script)
            An administrator of the cluster reads them and runs, with the directory of ca.key:
              sh \(ClusterAccess.quoted(script)) certificates
            That adds certificates to the folder. Then load records, with your query nodes:
              kho-bench load --endpoints q1:7400,q2:7400 --certificates \(ClusterAccess.quoted(out))\
            \(province ? " --workload province" : "")
            """)
    }
}

/// `kho-bench load`
struct LoadCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "load", abstract: "Loads synthetic records into a running cluster.",
        discussion: "The same command continues an interrupted load. After a finished one it writes all records again.")

    @OptionGroup var cluster: ClusterOptions
    @Option(help: "Records to load.") var records = 1_000_000
    @Option(help: "Bytes of each. (default: those of --workload, else 400)") var valueBytes: Int?
    @Option(help: "Loads the dataset that this workload runs on. Indexed and logged workloads have their own.")
    var workload: String?

    /// Records after which the progress is noted in the cluster: some seconds of work.
    private static let step = 500_000

    func validate() throws {
        for (option, value, range) in [
            ("--records", records, Workload.recordCounts), ("--value-bytes", valueBytes ?? 400, Workload.valueSizes),
        ] where !range.contains(value) {
            throw ValidationError("\(option) is from \(range.lowerBound) to \(range.upperBound), not \(value)")
        }
    }

    @Conductor func run() async throws {
        let chosen: Workload = try workload.map { try Places.workload($0) } ?? TargetSession.plain("get")
        let dataset: SyntheticDataset = try TargetChoice.dataset(for: chosen, connections: 0)
        let valueBytes: Int = valueBytes ?? chosen.valueBytes
        let target = try await ClusterTarget(try cluster.access(), dataset)
        let session = TargetSession(target, records: records, valueBytes: valueBytes, content: dataset.content)
        target.start(session.shape)
        let load = try await target.data.beginLoad(records: records, valueBytes: valueBytes)
        let total = Output.grouped(Double(records))
        if load.loaded > 0 { Output.say("continuing after \(Output.grouped(Double(load.loaded))) records") }
        for first in stride(from: load.loaded, to: records, by: Self.step) {
            let end = min(records, first + Self.step)
            do {
                try await session.write(first..<end)
            } catch {
                throw BenchError("\(error)", remedy: "to continue: \(target.data.loadCommand(load))")
            }
            if end == records { try await verify(session, load, in: target.data) }
            try await target.data.note(loaded: end, of: load)
            Output.say(
                "\(Output.grouped(Double(end))) of \(total) records, \(Output.grouped(session.loadedPerSecond))/s")
        }
        let option: String = workload.map { " --workload \(ClusterAccess.quoted($0))" } ?? ""
        Output.say("loaded and verified; now: \(target.data.access.command("run"))\(option)")
    }

    /// After a failure the next load starts from the first record.
    @Conductor private func verify(_ session: TargetSession, _ load: LoadMarker, in data: ClusterRecords) async throws {
        do {
            try await session.verify()
        } catch {
            try? await data.note(loaded: 0, of: load)
            throw BenchError("\(error)", remedy: "while no generator writes, load again: \(data.loadCommand(load))")
        }
    }
}

/// `kho-bench clean`
struct CleanCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "clean", abstract: "Deletes the synthetic records from a running cluster.",
        discussion: "Prints the commands with which an administrator removes the datasets, principals and agencies.")

    @OptionGroup var cluster: ClusterOptions

    func run() async throws {
        let access = try cluster.access()
        var all: [ClusterRecords] = [try await ClusterRecords(access)]
        for dataset in all[0].present.dropFirst() { all.append(try await ClusterRecords(access, dataset)) }
        for data in all { try await data.checkAllAreSynthetic() }
        for data in all { try await clean(data) }
        Output.say("To remove the rest, and with it all rights of the certificates, an administrator runs:")
        for command in all[0].removal { Output.say("  " + command) }
        Output.say("The cluster keeps these agreements revoked even after they are deleted.")
        Output.say("A later measurement then needs new codes: \(access.catalogue.prepareAnother)")
    }

    private func clean(_ data: ClusterRecords) async throws {
        let deleted: Int
        do {
            deleted = try await data.clean { count in
                if count % 500_000 == 0 { Output.say("\(Output.grouped(Double(count))) records deleted so far") }
            }
        } catch {
            throw BenchError("\(error)", remedy: "to continue: \(data.access.command("clean"))")
        }
        Output.say("\(Output.grouped(Double(deleted))) records deleted from \(data.code)")
    }
}
