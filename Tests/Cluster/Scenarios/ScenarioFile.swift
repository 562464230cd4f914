import Configuration
import Core

extension Scenario {
    private static let keys = [
        "name", "about", "seconds", "storage", "also_five", "query", "network", "disk", "read_mode", "workload.clients", "workload.keys", "workload.operations_per_key",
        "workload.pause_milliseconds", "workload.value_bytes", "workload.long_texts", "workload.import_records", "mix.kinds", "mix.every_milliseconds",
        "mix.lasts_milliseconds", "mix.together", "bounds.leader_within_milliseconds", "bounds.leader_memory", "bounds.leader_log",
        "bounds.leader_segments", "bounds.leader_state", "bounds.call_within_milliseconds", "bounds.caught_up_within_milliseconds", "log_faults", "copies",
        "workload.personal", "index.records", "index.unique", "year.citizens", "year.release",
    ] + CallKind.allCases.map { "weights.\($0.rawValue)" }
    private static let faultKeys = ["kind", "target", "first_milliseconds", "every_milliseconds", "lasts_milliseconds", "amount"]

    /// Reads and checks a whole scenario. The first mistake is thrown, with its line.
    package init(_ file: TOMLFile) throws(ConfigurationError) {
        let reader = ConfigurationReader(file: file)
        var faultNames: [String] = []
        for entry in file.entries where entry.key.hasPrefix("fault.") {
            let parts = entry.key.split(separator: ".")
            guard parts.count == 3 else { throw reader.error(entry, "a fault has a name: [fault.some-name]") }
            if !faultNames.contains(String(parts[1])) { faultNames.append(String(parts[1])) }
        }
        try reader.checkKeys(Self.keys + faultNames.flatMap { name in Self.faultKeys.map { "fault.\(name).\($0)" } })

        name = try reader.name("name")
        about = try reader.string("about")
        seconds = try reader.integer("seconds", in: 1...86_400) ?? 60
        storage = try reader.integer("storage", in: 1...5) ?? 3
        if storage % 2 == 0, let entry = file["storage"] { throw reader.error(entry, "storage must be 1, 3 or 5, not \(storage)") }
        query = try reader.integer("query", in: 1...4) ?? 2
        network = file["network"] == nil ? .plain : try reader.choice("network")
        diskBytes = try reader.size("disk", in: 64 << 20...8 << 30)
        readMode = file["read_mode"] == nil ? nil : try reader.choice("read_mode")

        workload.clients = try reader.integer("workload.clients", in: 1...64) ?? workload.clients
        workload.keys = try reader.integer("workload.keys", in: 1...10_000) ?? workload.keys
        workload.operationsPerKey = try reader.integer("workload.operations_per_key", in: 10...10_000) ?? workload.operationsPerKey
        workload.pauseMilliseconds = try reader.integer("workload.pause_milliseconds", in: 0...10_000) ?? workload.pauseMilliseconds
        workload.valueBytesMax = try reader.size("workload.value_bytes", in: 16...512 << 10) ?? workload.valueBytesMax
        workload.longTexts = try reader.integer("workload.long_texts", in: 0...16) ?? workload.longTexts
        workload.importRecords = try reader.integer("workload.import_records", in: 1...1_000) ?? workload.importRecords
        for kind in CallKind.allCases {
            if let weight = try reader.integer("weights.\(kind.rawValue)", in: 0...1_000) { workload.weights[kind] = weight }
        }
        guard workload.weights.values.contains(where: { $0 > 0 }) else {
            throw ConfigurationError(file: file.name, line: file["weights.read"]?.line ?? 0, message: "every weight is 0: the clients would do nothing")
        }

        for name in faultNames { faults.append(try Self.fault(name, reader)) }
        mix = try Self.mix(reader)
        bounds.leaderWithinMilliseconds = try reader.integer("bounds.leader_within_milliseconds", in: 1...600_000) ?? bounds.leaderWithinMilliseconds
        bounds.leaderMemory = try reader.size("bounds.leader_memory", in: 1 << 20...1 << 40) ?? bounds.leaderMemory
        bounds.leaderLog = try reader.size("bounds.leader_log", in: 1 << 20...1 << 40) ?? bounds.leaderLog
        bounds.leaderSegments = try reader.size("bounds.leader_segments", in: 1 << 20...1 << 40)
        bounds.leaderState = try reader.size("bounds.leader_state", in: 1 << 20...1 << 40)
        bounds.callWithinMilliseconds = try reader.integer("bounds.call_within_milliseconds", in: 1...600_000)
        bounds.caughtUpWithinMilliseconds = try reader.integer("bounds.caught_up_within_milliseconds", in: 1...600_000)
        try readLogFaults(reader)
        try readCopies(reader)
        try readIndexBuild(reader)
        try readYear(reader)
        try readPersonal(reader)
        try check(reader)
    }

    /// Reads the file of this path. `NAME-5.toml` is also `NAME-3.toml` with five voters, if that says `also_five = true`.
    package static func load(_ path: String) throws(ConfigurationError) -> Scenario {
        let three = path.hasSuffix("-5.toml") ? try? FileAccess.text(path.dropLast(6) + "3.toml") : nil
        if let three, three.contains("\nalso_five = true\n") {
            var scenario = try Scenario(TOMLFile(parsing: three.replacing("\nstorage = 3\n", with: "\nstorage = 5\n"), name: path))
            scenario.name = scenario.name.dropLast() + "5"
            return scenario
        }
        let text: String
        do throws(FileError) { text = try FileAccess.text(path) } catch {
            throw ConfigurationError(file: path, line: 0, message: error.reason)
        }
        return try Scenario(TOMLFile(parsing: text, name: path))
    }

    private static func fault(_ name: String, _ reader: ConfigurationReader) throws(ConfigurationError) -> Fault {
        func key(_ part: String) -> String { "fault.\(name).\(part)" }
        let kind: FaultKind = try reader.choice(key("kind"))
        let target: Target = reader.file[key("target")] == nil ? .leader : try reader.choice(key("target"))
        let lasts = try reader.integer(key("lasts_milliseconds"), in: 0...86_400_000) ?? 0
        let every = try reader.integer(key("every_milliseconds"), in: 1...86_400_000) ?? 0
        if every > 0, every <= lasts, let entry = reader.file[key("every_milliseconds")] {
            throw reader.error(entry, "it must end (after \(lasts) ms) before it comes again")
        }
        return Fault(
            name: name, kind: kind, target: target, firstMilliseconds: try reader.integer(key("first_milliseconds"), in: 0...86_400_000) ?? 2_000,
            everyMilliseconds: every, lastsMilliseconds: lasts, amount: try reader.integer(key("amount"), in: -1_000_000_000...1_000_000_000) ?? 0,
            line: reader.file[key("kind")]?.line ?? 0)
    }

    private static func mix(_ reader: ConfigurationReader) throws(ConfigurationError) -> Mix? {
        guard let entry = reader.file["mix.kinds"], let names = try reader.strings("mix.kinds") else { return nil }
        var kinds: [FaultKind] = []
        for name in names {
            guard let kind = FaultKind(rawValue: name) else {
                throw reader.error(entry, "there is no fault \"\(name)\"; there are \(FaultKind.allCases.map(\.rawValue).joined(separator: ", "))")
            }
            kinds.append(kind)
        }
        guard !kinds.isEmpty else { throw reader.error(entry, "mix.kinds must hold a fault") }
        let every = try reader.integer("mix.every_milliseconds", in: 1...86_400_000) ?? 8_000
        let lasts = try reader.integer("mix.lasts_milliseconds", in: 1...86_400_000) ?? 3_000
        guard lasts < every else { throw reader.error(reader.file["mix.lasts_milliseconds"] ?? entry, "they must end (after \(lasts) ms) before others come") }
        return Mix(kinds: kinds, everyMilliseconds: every, lastsMilliseconds: lasts, together: try reader.integer("mix.together", in: 1...4) ?? 1)
    }

    private mutating func readLogFaults(_ reader: ConfigurationReader) throws(ConfigurationError) {
        guard let entry = reader.file["log_faults"] else { return }
        for name in try reader.strings("log_faults") ?? [] {
            guard let fault = LogFault(rawValue: name) else {
                throw reader.error(entry, "there is no fault \"\(name)\" of a log; there are \(LogFault.allCases.map(\.rawValue).joined(separator: ", "))")
            }
            logFaults.append(fault)
        }
        guard faults.isEmpty, mix == nil, query > 1 else { throw reader.error(entry, "log_faults needs 2 query nodes or more, and no other faults") }
    }

    /// Another fault could delay a change of rights whose outcome is unknown until after the next one.
    private mutating func readCopies(_ reader: ConfigurationReader) throws(ConfigurationError) {
        hasCopies = try reader.boolean("copies") ?? false
        guard hasCopies, let entry = reader.file["copies"] else { return }
        guard query > 1, logFaults.isEmpty, (faults.map(\.kind) + (mix?.kinds ?? [])).allSatisfy({ $0 == .kill || $0 == .stop }) else {
            throw reader.error(entry, "copies needs 2 query nodes or more, and no faults but kill and stop")
        }
    }

    private mutating func readIndexBuild(_ reader: ConfigurationReader) throws(ConfigurationError) {
        guard let entry = reader.file["index.records"] ?? reader.file["index.unique"] else { return }
        guard let records = try reader.integer("index.records", in: IndexBuild.recordsRange), !hasCopies, mix == nil,
            !faults.isEmpty, faults.allSatisfy({ $0.kind == .kill })
        else { throw reader.error(entry, "[index] needs records and kill faults, and no other faults, mix or copies") }
        indexBuild = IndexBuild(records: records, hasUnique: try reader.boolean("index.unique") ?? false)
    }

    private mutating func readYear(_ reader: ConfigurationReader) throws(ConfigurationError) {
        guard let entry = reader.file["year.citizens"] ?? reader.file["year.release"] else { return }
        guard let citizens = try reader.integer("year.citizens", in: 2_000...100_000), storage == 3, query == 2,
            [.plain, .proxy].contains(network), faults.isEmpty, mix == nil, logFaults.isEmpty, !hasCopies
        else { throw reader.error(entry, "[year] needs citizens, the default nodes, and no namespaces, faults or copies") }
        year = Year(citizens: citizens, needsRelease: try reader.boolean("year.release") ?? false)
    }

    /// The nodes' metrics are read over the loopback interface, and a lease would leave nothing to speculate on.
    private mutating func readPersonal(_ reader: ConfigurationReader) throws(ConfigurationError) {
        workload.isPersonal = try reader.boolean("workload.personal") ?? false
        guard workload.isPersonal, let entry = reader.file["workload.personal"] else { return }
        let hasOwnClients = !logFaults.isEmpty || hasCopies || indexBuild != nil || year != nil
        guard [.plain, .proxy].contains(network), readMode != .lease, !hasOwnClients else {
            throw reader.error(entry, "personal needs the ordinary clients, and no namespaces or read lease")
        }
    }

    /// What only the whole can tell.
    private func check(_ reader: ConfigurationReader) throws(ConfigurationError) {
        var kinds = faults.map { ($0.kind, $0.line) }
        if let mix { kinds += mix.kinds.map { ($0, reader.file["mix.kinds"]?.line ?? 0) } }
        func error(_ line: Int, _ text: String) -> ConfigurationError { ConfigurationError(file: reader.file.name, line: line, message: text) }
        if let fault = faults.first(where: { $0.kind == .damage && $0.target != .query }) {
            throw error(fault.line, "damage is for target = \"query\": a voter's log cannot be made whole again; damage-voter flips bits of its records only")
        }
        for (kind, line) in kinds {
            if kind.needsNetwork, network == .plain { throw error(line, "\(kind.rawValue) needs network = \"any\", \"namespaces\" or \"proxy\"") }
            if kind.needsProxy, network != .proxy { throw error(line, "\(kind.rawValue) needs network = \"proxy\"") }
            if kind == .diskFull, diskBytes == nil { throw error(line, "disk-full needs a disk of its own for each node: disk = \"256 MiB\"") }
            if kind == .ring, storage < 3 { throw error(line, "a ring needs 3 storage nodes or more") }
            if kind.isAdministration, storage < 3 { throw error(line, "\(kind.rawValue) needs 3 storage nodes or more") }
        }
    }
}
