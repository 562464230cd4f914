import Core
import Cryptography
import Records
import Testing

@testable import Catalogue
@testable import Store

/// What a level means stays as it was released, and a build that does not know a level leaves its state alone.
@Suite struct LevelTests {
    private static let raise = Command.level(.completedDocuments, actor: Fixture.admin)

    // MARK: One log, one state

    /// These digests are of released levels. If one differs, entries of a released level make something else than before:
    /// nodes of two builds would make two states of one log. Such a change needs a level of its own (`Level`).
    @Test func aReleasedLevelMakesWhatItMade() throws {
        let released: [(level: Level, digests: FixedLog.Digests)] = [
            // As commit 161b7b3 applies it.
            (
                .first,
                .init(
                    log: "0f0d9e09590a882d6379657ab8ccaa9ac892cdcf3a87e66d7f3598731e9e8a4b",
                    state: "ec91273f5144a3bd3a3d4421c085a1eafea8dbbba6a41dd75f1054d57225c53b",
                    answers: "42f60769be4b4c5ae410a279c7f890cd087cceadb613be83b47f74270ba5c047")
            ),
            (
                .completedDocuments,
                .init(
                    log: "df950868de7ac563c3092630ede16e436d3271cf20742eeb4e2ad31d457b18b9",
                    state: "a3c049ebc247fe9e5c8581be1984992814aeb088ff4436291e0ea19fba4df1f9",
                    answers: "cd64719907a61a416aeaa6a38f98479371c79905eb4966338cb344acd5bfcf15")
            ),
            (
                .revocations,
                .init(
                    log: "18caef1b6f00eec52a356d53b1f74a35a936a6c1c6f90d37e0de7644929c570e",
                    state: "b7880f73393ef0c2db08eee0698d62380224dfa3b49c5dcc740cd7bcd972c526",
                    answers: "635d85b8f9615023d7cc5a32ab9491ab809c58816af8a731e14fa2c20640ffe1")
            ),
            (
                .three,
                .init(
                    log: "760f98f900b914ab0f6b8fcdcf93bb08dd64b0abbd7c20c0fc09e58e4533741f",
                    state: "10168ddba57ae3ae1242f7af85a5d86518ae3cda53014457b545c0ca61ca3c7c",
                    answers: "635d85b8f9615023d7cc5a32ab9491ab809c58816af8a731e14fa2c20640ffe1")
            ),
            (
                .four,
                .init(
                    log: "7d4dae51758587c47b8b1ed6a3402d941914a49bfe6e55a3ab1366f2d8c831be",
                    state: "9f955182bde84cad42c44b59d339d435070a7d8cc8f3e9eaa65b290ded7b0072",
                    answers: "635d85b8f9615023d7cc5a32ab9491ab809c58816af8a731e14fa2c20640ffe1")
            ),
            (
                .five,
                .init(
                    log: "5910370a6cb0949abefe66211d708d827e854264543705e498b5018aa976d847",
                    state: "0e167a86aa5d46939cec7df45d2d0448482c62048e6c42831b9221de8e21a49e",
                    answers: "635d85b8f9615023d7cc5a32ab9491ab809c58816af8a731e14fa2c20640ffe1")
            ),
            (
                .seven,
                .init(
                    log: "d2cde96774bafce31497d1fe452d909cc6c67c1be989f35b425d0608558991af",
                    state: "8faab7224597e66379812d34900d71b729d15cd7ddaceaeb9bf7e37014ad94aa",
                    answers: "635d85b8f9615023d7cc5a32ab9491ab809c58816af8a731e14fa2c20640ffe1")
            ),
        ]
        for (level, digests) in released {
            let made = try FixedLog.digests(of: FixedLog(count: 10_000, level: level).entries, in: try Fixture().store)
            #expect(made == digests, "level \(level): \(made)")
        }
    }

    @Test func whatLevel3AddedMakesWhatItMade() throws {
        let made: FixedLog.Digests = try digests(of: FixedLogOfLevel3(count: 6_000).entries.prefix(6_000))
        #expect(made.log == "fb96380e24703f3dfc9495242655402eea8bd70b5284f7f0af5c81957ec84669")
        #expect(made.state == "ee4ba5dc330884cd98a4675f1e569de42206cbb79d339a5247ca9556df64935c")
        #expect(made.answers == "afb8860dd62145c65962219eef8a268ef2a66ea0f4c2fba84594bcb1ce7d25ee")
    }

    @Test func whatLevel4AddedMakesWhatItMade() throws {
        let made: FixedLog.Digests = try digests(of: FixedLogOfLevel4(count: 4_000).entries.prefix(4_000))
        #expect(made.log == "aac6db7379385e79b9f0f375412b49fe76f24c4020b7386969258d714e8c2693")
        #expect(made.state == "94398670937fd9b568e79723b0d915662cf669ffb8ac3bc219d7e7fea8aa7cb2")
        #expect(made.answers == "179ce8d1f88eeb50721a4d289a0febc0ab18d2916b13391c7b5d640cfbfaf783")
    }

    @Test func whatLevel5AddedMakesWhatItMade() throws {
        let made = try digests(of: FixedLogOfLevel5(count: 2_000).entries.prefix(2_000))
        #expect(made.log == "7010923dabfe7b1dd8fef836f22312e1900e75d9b5d008596edaa8135ba6f651")
        #expect(made.state == "c80f3adb468e2b1009279c35aa6c55b2beeaaf92508587a5e8ba1461e33e40cf")
        #expect(made.answers == "c1af770c7c50c2590f5b9931daea16379307e8b6a82aef0ec7a6041d69971f79")
    }

    @Test func theLogOfLevel5UsesWhatThatLevelAdded() throws {
        let world = try Fixture()
        _ = try FixedLog.digests(of: FixedLogOfLevel5(count: 2_000).entries, in: world.store)
        let catalogue = try world.catalogue
        let agreements = (0..<25).compactMap { catalogue.agreement(code: "e\($0)") }
        #expect(agreements.count { $0.extended != nil } >= 5)
        #expect(agreements.contains { $0.shortening == .yes })
        #expect(agreements.contains { $0.shortening == .possibly })
        #expect(catalogue.index(9) != nil)
    }

    @Test func whatLevel6AddedMakesWhatItMade() throws {
        let entries = FixedLogOfLevel6.entries(count: 2_000)
        let made = try digests(of: entries.prefix(2_000))
        #expect(made.log == "b4b14cda899ff31c906dfb4747896f522441608111f7e541ba07e193465a24a8")
        #expect(made.state == "2839638b381d11e4ea1843d8b554949b2a8124777301cc3ffa11da22f113bd7f")
        #expect(made.answers == "9d6b427ce3332532fd6ab54170613f2fef76da979e21fd3114c3e31d1d0591c1")
        let world = try Fixture()
        _ = try FixedLog.digests(of: entries, in: world.store)
        #expect(try world.catalogue.agreements.contains { $0.extended != nil && $0.recordsADay != nil })
        #expect(try world.catalogue.dataset(code: "joined") != nil)
        let rescan = try world.store.withReadView { view throws(StoreError) in try view.rescan() }
        #expect(rescan?.allSatisfy(\.isSound) == true)
    }

    @Test func whatLevel7AddedMakesWhatItMade() throws {
        let made = try digests(of: FixedLogOfLevel7(count: 3_000).entries.prefix(3_000))
        #expect(made.log == "d3fc08c9f41f4b91a782a6b7b6614f5eaf89e95dae23aed96311e9c847e06105")
        #expect(made.state == "f4c4c92df8e9edfe294ccf68ec63cad5a806011919164b4d0b35219cc0fdddf8")
        #expect(made.answers == "43dc3ed60b566a188334190fe4e4fa8439e136c6884a0b36ae143d53c6402143")
    }

    @Test func theLogOfLevel7UsesWhatThatLevelAdded() throws {
        let world = try Fixture()
        let entries = FixedLogOfLevel7(count: 3_000).entries
        let taken = try zip(entries, world.store.apply(entries)).compactMap { entry, outcome -> Command? in
            if case .rejected? = outcome { nil } else { try Command(decoding: entry.payload) }
        }
        #expect(taken.count { if case .write = $0 { true } else { false } } >= 100)
        #expect(taken.contains { if case .fence = $0 { true } else { false } })
        #expect(taken.contains { if case .act(let act, _) = $0 { act.verb == .offer } else { false } })
        let catalogue = try world.catalogue
        let states = Set(catalogue.agreements.flatMap(\.memberStates).map(\.state))
        #expect(states == [.proposed, .approved, .suspended, .revoked])
        #expect(catalogue.agreements.contains { $0.actions.contains(.add) })
        #expect(catalogue.agreement(code: "whole")?.wasWhole == true)
        #expect(catalogue.principals.contains { !$0.identities.isEmpty })
        #expect(!catalogue.deletedAgencies(after: 0).isEmpty)
        #expect(catalogue.datasets.contains { $0.keyParts == [FieldID(3)] && $0.keySensitivity == .public })
        let index = try #require(catalogue.dataset(code: "cards")?.indexes.first)
        #expect(try world.store.withReadView { view throws(StoreError) in try view.status(of: index) }.isBuilt)
    }

    /// The state is hashed every 250 entries, since later entries drop indexes, end pauses and remove changes.
    private func digests(of entries: ArraySlice<LogEntry>) throws -> FixedLog.Digests {
        let world = try Fixture()
        let log = SHA256(), states = SHA256(), answers = SHA256()
        for start in stride(from: 0, to: entries.count, by: 250) {
            let made = try FixedLog.digests(of: Array(entries[start..<start + 250]), in: world.store)
            log.update(Array(made.log.utf8))
            states.update(Array(made.state.utf8))
            answers.update(Array(made.answers.utf8))
        }
        return .init(log: "\(log.finish())", state: "\(states.finish())", answers: "\(answers.finish())")
    }

    // MARK: Raising

    @Test func theLevelIsPartOfTheState() throws {
        let world = try Fixture()
        try world.makeWorld()
        #expect(world.store.level == .first)
        let policy = world.store.applied.policyIndex
        #expect(try world.apply(Self.raise) == .catalogueChanged(["level": 1, "from": 0]))
        #expect(world.store.level == .completedDocuments && world.store.applied.policyIndex > policy)
        #expect(
            try world.apply(.level(.first, actor: Fixture.admin)) == .catalogueChanged(["level": 1, "from": 1]),
            "nothing lowers it")
        #expect(try world.apply(.level(.newest, actor: PrincipalID(4))) == .rejected(Rejection(.denied)))
        _ = try world.store.checkpoint()
        try world.reopen()
        #expect(world.store.level == .completedDocuments)
        #expect(try world.catalogue.level == .completedDocuments)
    }

    @Test func aBuildThatDoesNotKnowTheLevelStopsAndChangesNothing() throws {
        let world = try Fixture()
        try world.makeWorld()
        let directory = world.store.directory
        let older = StateStore.Options(mapBytes: 64 << 20, knownLevel: .first)
        _ = try world.store.checkpoint()
        // Met in the log: applying stops there, and what it had applied since the last commit is gone.
        try world.close()
        world.store = try StateStore(directory: directory, cluster: world.cluster, options: older)
        let applied = world.store.applied
        let error = StoreError.laterLevel(.completedDocuments)
        #expect(throws: error) { try world.apply(Self.raise) }
        #expect(world.store.applied == applied && !error.isDamage)
        // Met in a checkpoint: the state is not opened.
        try world.reopen()
        _ = try world.store.apply([try #require(world.log.last)])
        _ = try world.store.checkpoint()
        try world.close()
        let path = directory + "/g-1/checkpoint"
        let before = try DurableFiles().read(path)
        #expect(before?.starts(with: Array("KHOCKPT2".utf8)) == true, "release 0.1.0 refuses it as a later format")
        #expect(throws: error) {
            try StateStore(directory: directory, cluster: world.cluster, options: older) { _ in true }
        }
        #expect(try DurableFiles().read(path) == before)
        world.store = try StateStore(directory: directory, cluster: world.cluster, options: .init(mapBytes: 64 << 20))
        #expect(world.store.level == .completedDocuments)
    }

    @Test func aSnapshotSaysItsLevel() throws {
        let world = try Fixture(), other = try Fixture()
        try world.makeWorld()
        #expect(try world.store.exportSnapshot().header.encoded().first == 1, "release 0.1.0 reads it")
        try world.apply(Self.raise)
        let source = try world.store.exportSnapshot()
        let header = try SnapshotHeader(decoding: source.header.encoded())
        #expect(header == source.header && header.level == .completedDocuments)
        try other.close()
        other.store = try StateStore(
            directory: other.folder + "/older", cluster: other.cluster,
            options: .init(mapBytes: 64 << 20, knownLevel: .first))
        #expect(throws: StoreError.laterLevel(.completedDocuments)) { try other.store.beginInstall(header) }
        other.store = try StateStore(
            directory: other.folder + "/newer", cluster: other.cluster, options: .init(mapBytes: 64 << 20))
        let sink = try other.store.beginInstall(header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        try other.store.install(sink)
        #expect(other.store.level == .completedDocuments)
        #expect(try other.store.digest() == world.store.digest())
    }

    @Test(arguments: [Level.first, .completedDocuments, .revocations])
    func aMarkIsAnUnknownCommandBelowLevel3(_ level: Level) throws {
        let world = try Fixture.world(at: level)
        let next = world.store.applied.position.index.next
        #expect(throws: StoreError.unknownCommand(next)) { try world.take(Fixture.mark(1)) }
    }

    @Test func aStateWithoutMarksHasNothingOfThem() throws {
        let world = try Fixture.world()
        #expect(try !world.take(Fixture.mark(2)))
        #expect(try !world.dump().contains { $0.database > 3 || $0.key == Array("usage".utf8) })
    }

    // MARK: Several changes

    @Test func changesTakeEffectTogetherOrNotAtAll() throws {
        let world = try Fixture()
        try world.makeWorld()
        try world.apply(Self.raise)
        let good = CatalogueChange(kind: .agency, document: ["code": "c"])
        let bad = CatalogueChange(kind: .agency, document: ["code": "D"])
        let before = try world.dump().filter { $0.database == 1 }.map(\.value)
        let refused = try world.apply(.catalogueChanges([good, bad], actor: Fixture.admin))
        guard case let .rejected(rejection)? = refused else {
            return #expect(Bool(false), "\(String(describing: refused))")
        }
        #expect(rejection.reason == .catalogue && rejection.operation == 1 && rejection.path == "code")
        #expect(try world.dump().filter { $0.database == 1 }.map(\.value) == before)
        let principal = CatalogueChange(kind: .principal, document: ["code": "sys", "agency": "c"])
        try world.apply(.catalogueChanges([good, principal], actor: Fixture.admin))
        #expect(try world.catalogue.principal(path: "c/sys") != nil)
    }

    @Test func aDatasetGoesWhenItIsEmpty() throws {
        let world = try Fixture()
        try world.makeWorld()
        try world.apply(Self.raise)
        _ = try world.write([world.put("units", "219", [(1, .string("Việt Yên"))])])
        _ = try world.write([world.put("houses", "1", [(1, .string("x"))])])
        let houses = try world.dataset("houses")
        guard case .rejected? = try world.change(.dataset, ["code": "houses"], verb: .delete) else {
            return #expect(Bool(false), "its record would be nobody's")
        }
        _ = try world.write([world.put("houses", "1", [], kind: .delete)])
        _ = try world.change(.dataset, ["code": "houses"], verb: .delete)
        #expect(try world.catalogue.dataset(houses) == nil)
        #expect(try !world.dump().contains { $0.key == DatasetStatistics.key(houses) })
        try world.reopen()
        try world.replay()
        #expect(try world.catalogue.dataset(houses) == nil)
    }
}
