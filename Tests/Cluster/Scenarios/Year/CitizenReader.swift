import BenchLoad
import Core
import Harness
import JSON
import KhoClient

/// Reads citizens at any query node or through `kho-http`, keeps copies, and notes every answer in the history.
@Director final class CitizenReader {
    /// A consumer's copy of the citizens of `Citizens.copiedCommune`.
    struct Copy {
        let caller: Caller
        var rows: [Int: Reading.Row] = [:]
        var position: (bytes: [UInt8], index: UInt64)?
    }

    private(set) var requests: Int = 0
    private(set) var refusalsAtLimit: Int = 0
    private let site: YearSite
    private let citizens: Citizens
    private let writer: CitizenWriter
    private let observations: Observations
    private let dataset: DatasetDescription
    /// By commune.
    private let tokens: [String: String]
    private let httpPort: Int
    /// By certificate and node.
    private var clients: [[String]: KhoClient] = [:]
    private var turn: Int = 0
    private var random: SeededRandom

    /// Starts `kho-http`.
    init(
        _ site: YearSite, _ citizens: Citizens, _ writer: CitizenWriter, _ observations: Observations, seed: UInt64
    ) async throws {
        (self.site, self.citizens, self.writer, self.observations) = (site, citizens, writer, observations)
        random = SeededRandom(seed: seed)
        let texts: [String] = try ProvinceCatalogue.local.tokens(signedBy: site.signingKey)
            .map { String(decoding: $0, as: UTF8.self) }
        tokens = Dictionary(uniqueKeysWithValues: zip(Citizens.communes, texts))
        let (agency, system) = ProvinceCatalogue.local.gateway
        httpPort = try site.stage.startHTTP(agency: agency, system: system)
        let owner: KhoClient = try site.client(as: Caller.owner.system, deadline: .seconds(YearSite.patienceSeconds))
        defer { owner.close() }
        guard let dataset = try await owner.describe(code: Citizens.code) else {
            throw ScenarioFailure("the dataset \(Citizens.code) is not there")
        }
        self.dataset = dataset
    }

    func close() { for client in clients.values { client.close() } }

    /// The kinds come in turn, so that no month waits long for the rare one.
    func readNextOfMix() async throws {
        turn += 1
        try await read(Citizens.mix[turn % Citizens.mix.count])
    }

    func read(_ kind: Reading.Kind) async throws {
        let request: Citizens.Request = citizens.request(kind, &random)
        try await attempt(request.reading) { client, reading in
            if reading.kind == .overHTTP { return try await post(request, &reading) }
            guard request.filter.isEmpty else { return try await scan(request, by: client, &reading) }
            let key: [UInt8] = Array(Citizens.key(reading.selected[0]).utf8)
            let reply: KhoReply<Record?> = try await client.get(key, from: dataset.id, Self.options(reading))
            take(reply.value.map { [$0] } ?? [], reply.info, into: &reading)
            reading.indexes = reading.indexes.upperBound...reading.indexes.upperBound
        }
    }

    /// Has the owner scan all records.
    func takeCensus() async throws {
        let request: Citizens.Request = .init(reading: .init(.census, by: .owner, of: Array(citizens.records.indices)))
        try await site.wait(for: "a scan of all records") {
            try await attempt(request.reading) { try await scan(request, by: $0, &$1) }
        }
    }

    /// Asks once for the changes, and applies them.
    func follow(_ copy: inout Copy) async throws {
        try await attempt(Reading(.changes, by: copy.caller, of: [])) { client, reading in
            let changes = try await client.changes(
                of: dataset.id, since: copy.position?.bytes, wait: .milliseconds(100),
                rows: citizens.records.count / 200)
            take(changes.rows.compactMap(\.record), changes.info, into: &reading)
            reading.selected = reading.rows.map(\.number)
            reading.removed = changes.rows.filter { $0.record == nil }.map { Self.number($0.key) }
            reading.position = copy.position.map { ($0.index, changes.begins) }
            copy.position = (changes.position, changes.info.appliedIndex.rawValue)
            if changes.begins { copy.rows = [:] }
            for change in changes.rows {
                copy.rows[Self.number(change.key)] = change.record.map { row($0, changes.info) }
            }
            guard changes.isWhole else { return }
            let index: UInt64 = reading.indexes.upperBound
            var whole: Reading = .init(.copy, by: copy.caller, of: citizens.neighbours(of: Citizens.copiedCommune))
            (whole.indexes, whole.rows) = (index...index, copy.rows.values.sorted { $0.number < $1.number })
            writer.history.readings.append(whole)
        }
    }

    /// Notes what `ask` has received, also before an error. Returns whether the answer is complete.
    @discardableResult
    private func attempt(_ reading: Reading, _ ask: (KhoClient, inout Reading) async throws -> Void) async throws
        -> Bool
    {
        guard let client = try client(of: reading.caller) else { return false }
        var reading: Reading = reading
        reading.indexes = writer.index...UInt64.max
        requests += 1
        do {
            try await ask(client, &reading)
            writer.history.readings.append(reading)
            return true
        } catch let error as KhoError {
            switch error {
            case .unreachable, .timedOut: break
            case .node(let refusal) where refusal.number == WireError.limitReached.number:
                if reading.kind == .limited { refusalsAtLimit += 1 } else { observations.odd("\(error)") }
            case .node(let refusal) where refusal.errorClass == .unavailable || refusal.code == .throttled: break
            case .node(let refusal) where refusal.code == .denied || error.isPaused: reading.isDenied = true
            // A change of rights or of an index ends the token of a scan in progress.
            case .node(let refusal) where refusal.code == .invalidToken && reading.indexes.upperBound != .max: break
            default: observations.odd("\(reading.caller.system)'s reading \(reading.kind.rawValue): \(error)")
            }
            (reading.limit, reading.indexes) = (reading.rows.count, reading.indexes.lowerBound...UInt64.max)
            if reading.isDenied || !reading.rows.isEmpty { writer.history.readings.append(reading) }
            return false
        }
    }

    /// A client of a random query node; nil if none runs. Clients that fail over would all end up at one node.
    private func client(of caller: Caller) throws -> KhoClient? {
        let running: [String] = site.stage.queryNames.filter(site.stage.cluster.isRunning)
        guard !running.isEmpty else { return nil }
        let (node, identity) = (
            random.pick(running), caller.hasToken ? ProvinceCatalogue.local.gateway.system : caller.system
        )
        let client: KhoClient =
            try clients[[identity, node]] ?? site.stage.client(of: node, deadline: .seconds(2), as: identity)
        clients[[identity, node]] = client
        return tokens[caller.system].map { client.as(.token($0)) } ?? client
    }

    private func scan(_ request: Citizens.Request, by client: KhoClient, _ reading: inout Reading) async throws {
        var batches: KhoScan.Batches.Iterator = client.scan(
            dataset.id, Selection(filter: request.filter), order: request.order,
            limit: reading.limit.map { UInt32($0) },
            Self.options(reading)
        ).batches.makeAsyncIterator()
        while let rows = try await batches.next(isolation: #isolation), let info = batches.info {
            take(try rows.map { try Record(decoding: $0.record, key: $0.key) }, info, into: &reading)
        }
    }

    private func post(_ request: Citizens.Request, _ reading: inout Reading) async throws {
        let curl: [String] = [
            "curl", "-q", "-sS", "http://127.0.0.1:\(httpPort)/v1/datasets/\(Citizens.code)/query",
            "-H", "X-JWT-Assertion: \(tokens[reading.caller.system] ?? "")", "-H", "Kho-Case: \(reading.caseNumber)",
            "-H", "Kho-End-User: \(reading.endUser)", "--json", JSONWriter.compact(["where": .string(request.filter)]),
            "-w", "%{stderr}%header{kho-disclosure}",
        ]
        let result: CommandResult = try await site.stage.run("/usr/bin/env", curl, seconds: YearSite.patienceSeconds)
        guard result.status != 127 else { throw ScenarioFailure("a year needs curl (apt-get install curl)") }
        guard result.status == 0 else { throw KhoError.unreachable([result.errors]) }
        let page: Document = try JSONReader.document(Array(result.output.utf8), file: "kho-http")
        guard let records = page["records"]?.array else {
            let code: ErrorCode =
                [403: .denied, 429: .throttled, 503: .unavailable][page["status"]?.int ?? 0] ?? .internal
            throw KhoError.node(WireError(code, detail: result.output))
        }
        reading.rows = records.map { record in
            let values: YearHistory.Values = (record["fields"]?.members ?? []).reduce(into: [:]) {
                $0[$1.name] = $1.value.string ?? JSONWriter.compact($1.value)
            }
            let id: UInt64 = UInt64(result.errors, radix: 16) ?? 0
            return Reading.Row(Int(record["key"]?.string ?? "") ?? -1, values, disclosure: id)
        }
        if page["after"] != nil { reading.limit = records.count }
    }

    /// A node collects rows in steps, so they may be older than the index of their answer.
    /// An answer may claim an index before an acknowledged write, but only if that changes nothing in it.
    private func take(_ records: [Record], _ info: ReplyInfo, into reading: inout Reading) {
        let (known, index) = (reading.indexes, max(info.appliedIndex.rawValue, reading.indexes.lowerBound))
        reading.indexes = known.lowerBound...(known.upperBound == .max ? index : max(index, known.upperBound))
        reading.rows += records.map { row($0, info) }
    }

    private func row(_ record: Record, _ info: ReplyInfo) -> Reading.Row {
        let values: YearHistory.Values = record.fields.reduce(into: [:]) {
            $0[dataset.schema.field($1.id)?.name ?? "\($1.id)"] = $1.value.text ?? "\($1.value)"
        }
        return Reading.Row(Self.number(record.key), values, disclosure: info.disclosure)
    }

    private static func number(_ key: [UInt8]) -> Int { Int(String(decoding: key, as: UTF8.self)) ?? -1 }

    private static func options(_ reading: Reading) -> ReadOptions {
        ReadOptions(context: RequestContext(caseNumber: reading.caseNumber, endUser: reading.endUser))
    }
}
