import Access
import Catalogue
import Core
import Gate
import Glibc
import LMDB
import Records
import Store

/// A state with records, made by the state machine, and a second environment with the same entries, for `mdb_get` alone.
package final class EngineData {
    let records: Int
    let store: StateStore
    let raw: Environment
    let rawRecords: Database
    let dataset: DatasetID
    /// Records applied each second while the state was made, in key order and without a log.
    package let appliedPerSecond: Double
    /// Bytes of a record as it lies in LMDB, mean.
    package let recordBytes: Double
    /// Sees everything; eight of ten fields; eight of ten fields of the records whose region is 1, a tenth of all.
    let owner: PrincipalID, masked: PrincipalID, filtered: PrincipalID
    /// Where all environments lie, each in a folder of its own.
    let folder: String
    private let mapBytes: Int
    private var feed: Feed
    /// Environments beside these two.
    private var further = 0

    /// The key of a record: 12 bytes, ascending by number.
    static func key(_ number: Int) -> [UInt8] {
        let digits = Array(String(number).utf8)
        return [UInt8](repeating: UInt8(ascii: "0"), count: 12 - digits.count) + digits
    }

    private static let administrator = PrincipalID(2)

    /// Makes both environments in a folder that is empty; takes some 10 s for a million records.
    package init(records: Int, in folder: String) throws {
        self.records = records
        self.folder = folder
        // Each record that is written in the place of another takes a page anew as long as no checkpoint lets the old ones be used again: twice as many as there are records, at the most
        // (`EngineRun.puts`).
        mapBytes = max(1 << 30, records * 16_384)
        store = try StateStore(directory: folder + "/state", cluster: ClusterID(high: 1, low: 1), options: .init(mapBytes: mapBytes))
        feed = Feed(store)
        try feed.genesis()
        for (agency, system) in [("own", "own"), ("see", "mask"), ("see", "rows")] {
            try feed.change(.agency, ["code": .string(agency)])
            try feed.change(.principal, ["code": .string(system), "agency": .string(agency)])
        }
        let names = (0..<10).map { "f\($0)" }
        try feed.change(
            .dataset,
            [
                "code": "things", "owner": "own", "class": "sharedOnRequest",
                "fields": .array(
                    names.map { ["name": .string($0), "kind": $0 == "f1" ? "int64" : "string", "sensitivity": "internal"] }),
            ])
        let shown = Document.array(names.prefix(8).map { .string($0) })
        let actions: Document = ["get", "scan", "count"]
        try feed.agree("mask", "see/mask", shown, actions, nil)
        try feed.agree("rows", "see/rows", shown, actions, "f1 = 1")
        let catalogue = try store.withReadView { view throws(StoreError) in view.catalogue }
        func principal(_ agency: String, _ system: String) throws -> PrincipalID {
            guard let found = catalogue.principal(role: .consumer, agency: agency, system: system) else { throw EngineError("no principal \(system)") }
            return found.id
        }
        guard let things = catalogue.dataset(code: "things") else { throw EngineError("no dataset") }
        dataset = things.id
        (owner, masked, filtered) = (try principal("own", "own"), try principal("see", "mask"), try principal("see", "rows"))
        let begin = MonotonicTime.now()
        try feed.fill(dataset, owner, records)
        appliedPerSecond = Double(records) / max(0.001, MonotonicTime.now().milliseconds(since: begin) / 1_000)

        let rawFolder = folder + "/raw"
        guard mkdir(rawFolder, 0o755) == 0 else { throw EngineError("no folder \(rawFolder): errno \(errno)") }
        raw = try Environment(folder: rawFolder, options: .init(mapBytes: mapBytes))
        rawRecords = try raw.openDatabase("records")
        recordBytes = Double(try Self.copy(of: store, to: raw, rawRecords)) / Double(records)
    }

    /// One more environment, with as many records of this value.
    func checkpointedPuts(_ value: [UInt8], inMap: Bool) throws -> CheckpointedPuts {
        further += 1
        let place = folder + "/further-\(further)"
        guard mkdir(place, 0o755) == 0 else { throw EngineError("no folder \(place): errno \(errno)") }
        let prefix = withUnsafeBytes(of: dataset.rawValue.bigEndian) { [UInt8]($0) }
        return try CheckpointedPuts(folder: place, keys: (0..<records).lazy.map { prefix + Self.key($0) }, value: value, mapBytes: mapBytes, inMap: inMap)
    }

    /// Entries that put new records, to be applied in their order; nothing else may be applied before them.
    func entries(_ count: Int, putsPerEntry: Int) -> [LogEntry] { feed.entries(count, putsPerEntry: putsPerEntry, dataset, owner) }

    /// Entries that replace records there are, drawn from all.
    func replacements(_ count: Int, putsPerEntry: Int, _ random: inout SeededRandom) -> [LogEntry] {
        (0..<count).map { _ in
            // A key stands once in an entry.
            var numbers = Set<Int>()
            while numbers.count < putsPerEntry { numbers.insert(Int.random(in: 0..<records, using: &random)) }
            return feed.replacement(of: numbers.sorted(), dataset, owner)
        }
    }

    /// Applies the claims of a node, and has it take up its shares of daily limits.
    func reserveShares(_ keeper: ShareKeeper) throws {
        var keeper: ShareKeeper = keeper
        for command in try keeper.claims() { try feed.apply(command) }
        guard try keeper.claims().isEmpty else { throw EngineError("a share was not granted") }
    }

    /// From now on the dataset keeps its changes.
    func keepChanges() throws { try feed.change(.dataset, ["code": "things", "changes": true]) }

    /// Adds the dataset `citizens` with an index on `(number, commune)`, and for each commune a system that sees its
    /// citizens under a daily limit. Citizen `n` has the key and number `key(n)`, and lives in commune `n % communes`.
    func addCitizens(_ count: Int, communes: Int) throws -> (dataset: DatasetID, systems: [PrincipalID]) {
        let fields: [Document] = ["commune", "number", "name", "address"].map {
            ["name": .string($0), "kind": "string", "sensitivity": $0 == "commune" ? "internal" : "personal"]
        }
        try feed.change(
            .dataset,
            [
                "code": "citizens", "owner": "own", "class": "sharedOnRequest", "person": "number",
                "fields": .array(fields), "indexes": [["fields": ["number", "commune"]]],
            ])
        let codes: [String] = (0..<communes).map { "commune-\($0)" }
        for code in codes {
            try feed.change(.principal, ["code": .string(code), "agency": "see"])
            try feed.change(
                .agreement,
                [
                    "code": .string(code), "dataset": "citizens", "consumer": .string("see/\(code)"), "fields": "*",
                    "actions": ["get", "scan"], "where": .string("commune = '\(code)'"), "purpose": "bench",
                    "recordsADay": 1_000_000,
                ])
            try feed.change(.agreement, ["code": .string(code)], .approve)
        }
        let catalogue: Catalogue = try store.withReadView { view throws(StoreError) in view.catalogue }
        guard let citizens = catalogue.dataset(code: "citizens")?.id else { throw EngineError("no dataset") }
        for number in 0..<count {
            let key: [UInt8] = Self.key(number)
            let texts: [String] = [
                codes[number % communes], String(decoding: key, as: UTF8.self), "Nguyễn Văn An",
                String(repeating: "x", count: 300),
            ]
            let put = WriteOperation(
                kind: .put, dataset: citizens, key: key,
                fields: texts.enumerated().map { .init(FieldID(UInt16($0.offset + 1)), .string($0.element)) })
            let write = WriteCommand(
                principal: owner, session: .none, sequence: 0, policyIndex: catalogue.policyIndex, operations: [put])
            try feed.apply(.write(write))
        }
        return (citizens, codes.compactMap { catalogue.principal(role: .consumer, agency: "see", system: $0)?.id })
    }

    /// Adds a system that sees what `filtered` sees, as one of a group's 1,300 members.
    func addGroup() throws -> PrincipalID {
        let codes = (0..<1_300).map { "member-\($0)" }
        let systems = codes.map { CatalogueChange(kind: .principal, document: ["code": .string($0), "agency": "see"]) }
        try feed.apply(.catalogueChanges(systems, actor: Self.administrator))
        try feed.change(.group, ["code": "all", "members": .array(codes.map { .string("see/\($0)") })])
        try feed.change(
            .agreement,
            [
                "code": "all", "dataset": "things", "consumerGroup": "all", "purpose": "bench", "where": "f1 = 1",
                "actions": ["get", "scan", "count"], "fields": .array((0..<8).map { .string("f\($0)") }),
            ])
        let catalogue = try store.withReadView { view throws(StoreError) in view.catalogue }
        guard let member = catalogue.principal(path: "see/member-700") else { throw EngineError("no member") }
        return member.id
    }

    /// Adds the dataset `names` with a record for each. Returns its owner's plan.
    func addNames(_ names: [String]) throws -> AccessPlan {
        let fields: Document = [["name": "name", "kind": "string", "sensitivity": "internal"]]
        try feed.change(.dataset, ["code": "names", "owner": "own", "class": "sharedOnRequest", "fields": fields])
        let catalogue: Catalogue = try store.withReadView { view throws(StoreError) in view.catalogue }
        guard let added = catalogue.dataset(code: "names"), let principal = catalogue.principal(owner) else {
            throw EngineError("no dataset")
        }
        for first in stride(from: 0, to: names.count, by: 64) {
            let puts: [WriteOperation] = (first..<min(first + 64, names.count)).map {
                WriteOperation(kind: .put, dataset: added.id, key: Self.key($0), fields: [.init(FieldID(1), .string(names[$0]))])
            }
            let write = WriteCommand(
                principal: owner, session: .none, sequence: 0, policyIndex: catalogue.policyIndex, operations: puts)
            try feed.apply(.write(write))
        }
        return AccessPlan.compile(for: principal, dataset: added, in: catalogue, at: store.applied.time)
    }

    /// Sessions of the owner, in whose turn `sessionEntries` puts.
    static let sessions = 4

    /// The same, of one put each, as clients write: in sessions, which remember what was answered.
    func sessionEntries(_ count: Int) throws -> [LogEntry] {
        try feed.openSessions(Self.sessions, owner)
        return feed.sessionEntries(count, dataset, owner)
    }

    /// Every record of the state, as it lies there. Returns the bytes of all values.
    private static func copy(of store: StateStore, to raw: Environment, _ database: Database) throws -> Int {
        var bytes = 0
        let source = try store.exportSnapshot()
        while let chunk = try source.nextChunk() {
            var transaction = try raw.beginWrite()
            var entries: [(database: UInt8, key: [UInt8], value: [UInt8])] = []
            try chunk.reading { reader throws(DecodingError) in
                _ = try reader.readUInt64()
                while !reader.isAtEnd { entries.append((try reader.readUInt8(), try reader.copiedBytes16(), try reader.copiedBytes32())) }
            }
            // 3: the records; see docs/internals/disk-format.md.
            for entry in entries where entry.database == 3 {
                try transaction.put(database, entry.key, entry.value, appending: true)
                bytes += entry.value.count
            }
            try transaction.commit()
        }
        return bytes
    }

    /// Entries for the state machine, one after the other.
    private struct Feed {
        let store: StateStore
        private var index = LogIndex(0)
        /// The number of the record that is put next.
        private var next = 0
        private var sessions: [(id: SessionID, sequence: UInt64)] = []

        init(_ store: StateStore) { self.store = store }

        private mutating func entry(_ command: Command) -> LogEntry {
            index = index.next
            return LogEntry(index: index, term: Term(1), kind: .command, time: LogTime(milliseconds: 1_000), payload: command.encoded())
        }

        mutating func apply(_ command: Command) throws {
            if case let .rejected(why)? = try store.apply([entry(command)]).first ?? nil { throw EngineError("refused: \(why)") }
        }

        mutating func genesis() throws {
            try apply(.genesis(.init(clusterName: "bench", tokenKey: [UInt8](repeating: 1, count: 32), agency: "ops", system: "admin")))
            try apply(.level(.newest, actor: EngineData.administrator))
        }

        mutating func change(_ kind: ObjectKind, _ document: Document, _ verb: CatalogueChange.Verb = .apply) throws {
            try apply(.catalogue(.init(actor: EngineData.administrator, change: .init(verb: verb, kind: kind, document: document))))
        }

        mutating func agree(_ code: String, _ consumer: String, _ fields: Document, _ actions: Document, _ condition: String?) throws {
            var members: [Document.Member] = [
                .init("code", .string(code)), .init("dataset", "things"), .init("purpose", "bench"), .init("consumer", .string(consumer)),
                .init("actions", actions), .init("fields", fields),
            ]
            if let condition { members.append(.init("where", .string(condition))) }
            try change(.agreement, .object(members))
            try change(.agreement, ["code": .string(code)], .approve)
        }

        mutating func fill(_ dataset: DatasetID, _ owner: PrincipalID, _ records: Int) throws {
            while next < records {
                var entries: [LogEntry] = []
                for _ in 0..<16 where next < records { entries.append(puts(min(64, records - next), dataset, owner)) }
                for case let .rejected(why)? in try store.apply(entries) { throw EngineError("refused: \(why)") }
            }
        }

        mutating func entries(_ count: Int, putsPerEntry: Int, _ dataset: DatasetID, _ owner: PrincipalID) -> [LogEntry] {
            (0..<count).map { _ in puts(putsPerEntry, dataset, owner) }
        }

        mutating func openSessions(_ count: Int, _ owner: PrincipalID) throws {
            for _ in 0..<count {
                guard case let .sessionOpened(id)? = try store.apply([entry(.openSession(owner))]).first ?? nil else { throw EngineError("no session was opened") }
                sessions.append((id, 0))
            }
        }

        mutating func sessionEntries(_ count: Int, _ dataset: DatasetID, _ owner: PrincipalID) -> [LogEntry] {
            (0..<count).map { number in
                let place = number % sessions.count
                sessions[place].sequence += 1
                return puts(1, dataset, owner, session: sessions[place].id, sequence: sessions[place].sequence)
            }
        }

        /// An entry that puts the next records.
        private mutating func puts(
            _ count: Int, _ dataset: DatasetID, _ owner: PrincipalID, session: SessionID = .none, sequence: UInt64 = 0
        ) -> LogEntry {
            let numbers = Array(next..<next + count)
            next += count
            return put(numbers, dataset, owner, session: session, sequence: sequence)
        }

        /// An entry that puts these records again.
        mutating func replacement(of numbers: [Int], _ dataset: DatasetID, _ owner: PrincipalID) -> LogEntry { put(numbers, dataset, owner) }

        private mutating func put(
            _ numbers: [Int], _ dataset: DatasetID, _ owner: PrincipalID, session: SessionID = .none, sequence: UInt64 = 0
        ) -> LogEntry {
            let text = String(repeating: "x", count: 32)
            let operations = numbers.map { number in
                let fields = (0..<10).map { field -> WriteOperation.Field in
                    .init(FieldID(UInt16(field + 1)), field == 1 ? .int64(Int64(number % 10)) : .string("\(text)\(number &* 2_654_435_761 % 1_000_003)"))
                }
                return WriteOperation(kind: .put, dataset: dataset, key: EngineData.key(number), fields: fields)
            }
            return entry(.write(WriteCommand(principal: owner, session: session, sequence: sequence, policyIndex: LogIndex(0), operations: operations)))
        }
    }
}

/// Why the data could not be made or read.
package struct EngineError: Error, CustomStringConvertible {
    package let description: String
    init(_ description: String) { self.description = description }
}
