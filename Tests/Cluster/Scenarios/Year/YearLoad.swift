import Core
import KhoClient

/// All clients of a year: those of the citizens, and those of a `Register`, which contend for a few keys.
@Director final class YearLoad {
    let citizens: Citizens
    let writer: CitizenWriter
    let reader: CitizenReader
    let traffic: Traffic
    private let site: YearSite
    private var tasks: [Task<Void, Never>] = []
    /// The kinds of readings that every month must have.
    private let kinds: [Reading.Kind] = [.byNumber, .byKey, .byName, .overHTTP, .byWords, .byBirth, .byKeyRange]

    /// Imports half of the citizens, and starts the clients.
    init(_ run: Run, _ site: YearSite, citizens count: Int) async throws {
        let citizens: Citizens = .init(count: count)
        var first: [Int: YearHistory.Values] = citizens.numbered(0..<count / 2)
        first[YearCalendar.erased]?["address"] = YearCalendar.erasedText
        try await site.importRecords(first)
        (self.site, self.citizens, writer) = (site, citizens, CitizenWriter(site, citizens))
        writer.note(records: first, grants: Citizens.grants, at: 0...0)

        var seeds: SeededRandom = .init(seed: run.seed)
        let observations: Observations = try .init(path: run.folder + "/history.jsonl")
        let client: KhoClient = try site.client(as: "client", deadline: .seconds(YearSite.patienceSeconds))
        defer { client.close() }
        traffic = Traffic(run.scenario.workload, try await run.register(Register.code, by: client), observations)
        reader = try await CitizenReader(site, citizens, writer, observations, seed: seeds.next())
        start(seed: seeds.next())
    }

    private func start(seed: UInt64) {
        keepUp { [self] in try await writer.run(traffic, seed: seed) }
        for number in 1...traffic.scenario.clients {
            keepUp(pause: traffic.scenario.pauseMilliseconds / 2) { [self] in try await reader.readNextOfMix() }
            keepUp { [self] in
                let kho: KhoClient = try site.client(as: "client", deadline: Client.deadline(number))
                defer { kho.close() }
                var client: Client = .init(number: number, kho: kho, traffic: traffic, seed: seed)
                await client.run()
            }
        }
        for kind in kinds where !Citizens.mix.contains(kind) {
            keepUp(pause: 500) { [self] in try await reader.read(kind) }
        }
        keepUp { [self] in try await reader.read(.limited) }
        for caller in [Caller.commune(Citizens.communes[Citizens.copiedCommune]), .tax] {
            var copy: CitizenReader.Copy = .init(caller: caller)
            keepUp { [self] in try await reader.follow(&copy) }
        }
    }

    private func keepUp(pause milliseconds: Int = 250, _ step: @escaping @Director () async throws -> Void) {
        let task: Task<Void, Never> = Task {
            do {
                while traffic.goesOn {
                    try await step()
                    try await Task.sleep(for: .milliseconds(milliseconds))
                }
            } catch { if !Task.isCancelled { traffic.observations.odd("a client has ended: \(error)") } }
        }
        tasks.append(task)
    }

    /// Waits for new writes, a new reading of each kind, and both copies. Callers without a right must be denied.
    func waitForEveryClient() async throws {
        let (start, written): (Int, Int) = (writer.history.readings.count, traffic.writtenBytes)
        let index: UInt64 = try await writer.nextIndex()
        try await site.wait(for: "a write to the register") { traffic.writtenBytes > written }
        for (agency, kind) in kinds.map({ ("communes", $0) }) + [("communes", .copy), ("tax", .copy)] {
            let isDenied: Bool = writer.history.grants[agency]?.last == nil
            let wanted: Reading.Kind = isDenied && kind == .copy ? .changes : kind
            try await site.wait(for: "\(isDenied ? "a denied" : "a") reading \(wanted.rawValue) by \(agency)") {
                writer.history.readings[start...].contains {
                    ($0.kind, $0.caller.agency, $0.isDenied) == (wanted, agency, isDenied)
                        && $0.indexes.lowerBound >= index
                }
            }
        }
    }

    /// Lets the calls in flight end.
    func stop() async {
        traffic.stop()
        for task in tasks { await task.value }
        reader.close()
    }
}
