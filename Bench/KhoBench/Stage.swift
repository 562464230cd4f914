import BenchLoad
import BenchTargets
import Core
import Foundation
import Synchronization

/// The targets that run, and what lies on the disk for a measurement: they must go when the program ends, however it ends.
enum Stage {
    private static let running = Mutex<[TargetSession]>([])
    private static let folders = Mutex<[TemporaryFolder]>([])

    /// The folder goes when the program is ended, or is let go.
    static func hold(_ folder: TemporaryFolder) {
        Signals.install
        folders.withLock { $0.append(folder) }
    }

    /// Removes it.
    static func letGo(_ folder: TemporaryFolder) {
        folder.remove()
        folders.withLock { $0.removeAll { $0 === folder } }
    }

    /// Starts a target, loads it and verifies the load; says how long it took. Throws at once if it cannot be given one of the workloads, which have
    /// values of one size. `programs`: the folder of Kho's, if they are not those beside this program.
    @Conductor static func session(_ name: String, of programs: String? = nil, records: Int, _ workloads: [Workload], queryNodes: Int = 1) async throws -> TargetSession {
        Signals.install
        guard name == "lmdb" || FileManager.default.fileExists(atPath: Places.programs + "/kho") else {
            throw BenchError(
                "kho is neither in \(Places.programs) nor on the PATH, and a target on this machine needs it",
                remedy: "copy kho and khod there, or measure a running cluster with --endpoints")
        }
        let make = workloads.contains { $0.content == .province } ? Targets.province : Targets.make
        let target = try make(name, programs ?? Places.programs, queryNodes)
        for workload in workloads {
            if let refusal = target.refusal(of: workload) { throw BenchError("\(workload.name) cannot be run on \(name): \(refusal)") }
            guard target.logsReads || !workload.isLogged else {
                throw BenchError("\(workload.name) cannot be run on \(name), which logs no reads", remedy: "--target kho,postgres")
            }
            guard target.hasIndexes || workload.content == .plain else {
                throw BenchError("\(workload.name) cannot be run on \(name), which has no indexes", remedy: "--target kho,postgres")
            }
            guard workload.valueBytes == workloads[0].valueBytes else {
                throw BenchError(
                    "\(workload.name) has values of \(workload.valueBytes) bytes and \(workloads[0].name) of \(workloads[0].valueBytes)",
                    remedy: "compare them apart")
            }
        }
        return try await session(
            target, of: programs, records: records, valueBytes: workloads.first?.valueBytes ?? 400,
            isRegister: workloads.contains { $0.content != .plain })
    }

    /// The same with a target that is made already.
    @Conductor static func session(
        _ target: any Target, of programs: String? = nil, records: Int, valueBytes: Int, isRegister: Bool = false
    ) async throws -> TargetSession {
        Signals.install
        let session = TargetSession(target, records: records, valueBytes: valueBytes, content: isRegister ? .register : .plain)
        running.withLock { $0.append(session) }
        try await session.start()
        let (seconds, rate) = (Int(session.loadSeconds.rounded()), Output.grouped(session.loadedPerSecond))
        Output.say("\(target.name)\(programs.map { " of \($0)" } ?? ""): \(Output.grouped(Double(records))) records loaded in \(seconds) s (\(rate)/s) and verified")
        return session
    }

    /// Does something with targets and ends them all, whatever comes of it.
    static func whileSet<T: Sendable>(_ body: () async throws -> T) async throws -> T {
        do {
            let value = try await body()
            await clear()
            return value
        } catch {
            await clear()
            throw error
        }
    }

    /// Ends one target while the others keep running.
    @Conductor static func end(_ session: TargetSession) {
        running.withLock { $0.removeAll { $0 === session } }
        session.stop()
    }

    @Conductor private static func clear() {
        let sessions = running.withLock { sessions in
            defer { sessions = [] }
            return sessions
        }
        for session in sessions { session.stop() }
    }

    /// Ends the targets, removes the folders and exits.
    @Conductor static func leave(status: Int32) {
        clear()
        for folder in folders.withLock({ $0 }) { folder.remove() }
        exit(status)
    }
}
