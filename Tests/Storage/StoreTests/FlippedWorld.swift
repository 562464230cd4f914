import Catalogue
import Core
import Glibc
import Records
import Testing

@testable import Store

/// An open store with rows of every kind, in whose file single bits are flipped, and what it answers meanwhile.
struct FlippedWorld {
    typealias Probe = () throws -> Any

    let world: Fixture
    private let probes: [Probe]
    private let expected: [String]
    private let file: [UInt8]

    /// A state of level 3. The session has made one write.
    static func filled() throws -> (world: Fixture, session: SessionID) {
        let world = try Fixture.withChanges()
        try world.take(Fixture.mark(1))
        try world.apply(
            Membership(members: [.init(id: NodeID(1), peerAddress: "p", adminAddress: "a")], voters: [NodeID(1)]))
        try world.edit(.dataset, ["code": "houses", "person": "owner"])
        try world.declare([Fixture.index("name", unique: 1)])
        try world.apply(.openSession(try world.principal("a/sys")))
        let session = SessionID(world.store.applied.position.index.rawValue)
        let house = try world.put("houses", "h1", [(1, .string("An")), (3, .string("012"))])
        _ = try world.write([world.firm("f1", "Sen", "219"), house], session: session, sequence: 1)
        return (world, session)
    }

    /// Some rows have their checksums from the migration, and others from later entries.
    init(at level: Level) throws {
        let (first, session) = try Self.filled()
        try first.apply(.level(level, actor: Fixture.admin))
        try first.take(Fixture.mark(2))
        let start: ChangeCursor = first.end
        _ = try first.write([first.firm("f2", "Mai", "219")], session: session, sequence: 2)
        let owner: PrincipalID = try first.principal("a/sys")
        let writes: [Command] = try (UInt64(1)...3).map { sequence in
            let operations: [WriteOperation] = [try first.firm("f3", "Sen")]
            return .write(
                .init(
                    principal: owner, session: session, sequence: sequence, policyIndex: LogIndex(0),
                    operations: operations))
        }
        var loading: [Command] = []
        if level.knowsLoads {
            try first.erase("f4")
            let load = try TestLoad(first)
            try load.stage([("f5", "Lan")])
            let commit = LoadVerb.Commit(sum: first.store.applied.position.index.rawValue)
            var erased = WriteCommand(
                principal: owner, session: .none, sequence: 0, policyIndex: LogIndex(0),
                operations: [try first.firm("f4", "Cúc")])
            erased.mark = ImportMark()
            loading = [
                .write(erased),
                .load(LoadCommand(.verb(.commit(commit)), of: load.number, in: try first.dataset("firms"), by: owner)),
            ]
        }
        let entries: [LogEntry] = (writes + loading + [.mark(Fixture.mark(3)), .openSession(owner)]).map {
            first.entry($0)
        }
        // The copy has each row once in its file.
        let world: Fixture = try first.copyBySnapshot(), houses = try #require(first.catalogue.dataset(code: "houses"))
        func viewing(_ body: @escaping (borrowing ReadView) throws(StoreError) -> Any) -> Probe {
            { try world.store.withReadView(body) }
        }
        probes = [
            viewing { view throws(StoreError) in view.state },
            viewing { view throws(StoreError) in try view.membership().encoded() },
            viewing { view throws(StoreError) in try view.figures().map { $0.figures.encoded() } },
            viewing { view throws(StoreError) in try view.lastMarks().map { $0.encoded() } },
            viewing { view throws(StoreError) in try view.answer(to: 1, of: session, by: owner) as Any },
            viewing { view throws(StoreError) in try view.personForLog(of: Array("h1".utf8), in: houses) as Any },
            { try world.usage() }, { try world.charges() }, { try world.status().encoded() }, { try world.walked() },
            { try world.told(after: start) }, { try world.canContinue(after: start) },
            { try world.scanned().sorted { $0.key < $1.key } }, { try world.get("houses", "h1") as Any },
            {
                var questions = RecordQuestions(dataset: houses.id, [.hasValue(FieldID(3))])
                try questions.ask(world.store)
                return (questions.counts, questions.newest)
            },
            viewing { view throws(StoreError) in
                let loaded: Catalogue = try CatalogueLoader.load(view.reader.transaction, view.databases)
                return (loaded.level, loaded.metaBytes, loaded.agreements.map(\.code), loaded.datasets.map(\.code))
            },
            // As after a start. Nothing is committed.
            { try StateStore.open(world.store.open.generation, knownLevel: .newest).writer.apply(entries) },
        ]
        self.world = world
        expected = try probes.map { "\(try $0())" }
        file = try #require(try DurableFiles().read(world.store.open.generation.dataFile))
    }

    /// The probes that neither answer as before nor throw damage.
    var wrongAnswers: [Int] {
        probes.indices.filter { index in
            do { return "\(try probes[index]())" != expected[index] } catch {
                return (error as? StoreError)?.isDamage != true
            }
        }
    }

    /// Flips one bit of each of these bytes of the text in turn, wherever the file has the text, and flips it back.
    func flipEach(_ bytes: some Sequence<Int>, of text: [UInt8], _ body: () throws -> Void) throws {
        var starts: [Int] = []
        file.withUnsafeBytes { all in
            for start in stride(from: 0, through: all.count - text.count, by: 2)
            where all[start] == text[0] && memcmp(all.baseAddress! + start, text, text.count) == 0 {
                starts.append(start)
            }
        }
        try #require(!starts.isEmpty)
        let descriptor: Int32 = open(world.store.open.generation.dataFile, O_WRONLY | O_CLOEXEC)
        defer { close(descriptor) }
        for offset in bytes {
            let flipped: UInt8 = text[offset] ^ 1 << ((offset + text.count) % 8)
            for start in starts { pwrite(descriptor, [flipped], 1, start + offset) }
            defer { for start in starts { pwrite(descriptor, [text[offset]], 1, start + offset) } }
            try body()
        }
    }
}
