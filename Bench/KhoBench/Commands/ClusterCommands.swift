import ArgumentParser
import BenchLoad
import BenchTargets
import Foundation
import Harness

/// `kho-bench prepare`
struct PrepareCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "prepare", abstract: "Writes what an administrator needs to let you measure a running cluster.",
        discussion: "Writes a catalogue file and a script. It needs no cluster and no key.")

    @Option(help: "The folder for the files, and later for the certificates.") var out = ClusterOptions.folder
    @Option(help: "The code of a new agency, which owns the synthetic records.") var agency = "bench"

    func run() throws {
        let catalogue = try BenchCatalogue(agency: agency)
        let script = "\(out)/\(BenchCatalogue.scriptFile)"
        let files = [("\(out)/\(BenchCatalogue.yamlFile)", catalogue.yaml), (script, catalogue.script)]
        let elsewhere = "name a new folder: kho-bench prepare --agency \(agency) --out FOLDER"
        for (path, text) in files where Files.exists(path) && (try? Files.text(path)) != text {
            throw BenchError("\(path) exists and has other content", remedy: elsewhere)
        }
        do {
            try FileManager.default.createDirectory(atPath: out, withIntermediateDirectories: true)
            for (path, text) in files { try Files.write(text, to: path) }
        } catch {
            throw BenchError("cannot write into the folder \"\(out)\"", remedy: elsewhere)
        }
        Output.say(
            """
            wrote \(files[0].0) and \(script)
            An administrator of the cluster reads both and runs, with the directory of ca.key:
              sh \(ClusterAccess.quoted(script)) certificates
            That adds certificates to the folder. Then load records, with your query nodes:
              kho-bench load --endpoints q1:7400,q2:7400 --certificates \(ClusterAccess.quoted(out))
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
    @Option(help: "Bytes of each; a workload asks for 400 unless its file says otherwise.") var valueBytes = 400

    /// Records after which the progress is noted in the cluster: some seconds of work.
    private static let step = 500_000

    func validate() throws {
        for (option, value, range) in [
            ("--records", records, Workload.recordCounts), ("--value-bytes", valueBytes, Workload.valueSizes),
        ] where !range.contains(value) {
            throw ValidationError("\(option) is from \(range.lowerBound) to \(range.upperBound), not \(value)")
        }
    }

    func run() async throws { try await load(try await ClusterTarget(try cluster.access())) }

    @Conductor private func load(_ target: ClusterTarget) async throws {
        let session = TargetSession(target, records: records, valueBytes: valueBytes)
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
        Output.say("loaded and verified; now: \(target.data.access.command("run"))")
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
        let data = try await ClusterRecords(access)
        let deleted: Int
        do {
            deleted = try await data.clean { count in
                if count % 500_000 == 0 { Output.say("\(Output.grouped(Double(count))) records deleted so far") }
            }
        } catch {
            throw BenchError("\(error)", remedy: "to continue: \(access.command("clean"))")
        }
        Output.say("\(Output.grouped(Double(deleted))) records deleted from \(access.catalogue.records)")
        Output.say("To remove the rest, and with it all rights of the certificates, an administrator runs:")
        for command in access.catalogue.removal { Output.say("  " + command) }
        Output.say("From level 3 on, a cluster keeps these agreements revoked even after they are deleted.")
        Output.say("A later measurement then needs new codes: \(access.catalogue.prepareAnother)")
    }
}
