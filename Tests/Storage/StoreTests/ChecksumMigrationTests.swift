import Core
import Testing

@testable import Store

/// The entry that raises a state to level 4 gives its rows checksums.
@Suite struct ChecksumMigrationTests {
    private static let raise = Command.level(.four, actor: Fixture.admin)

    @Test func rowsKeepTheirValuesHoweverEntriesAreBatched() throws {
        let (world, session) = try FlippedWorld.filled(), owner: PrincipalID = try world.principal("a/sys")
        // More answers than one batch of the migration has.
        let refused: [LogEntry] = (UInt64(2)...1_020).map {
            world.entry(
                .write(
                    .init(principal: owner, session: session, sequence: $0, policyIndex: LogIndex(0), operations: [])))
        }
        _ = try world.store.apply(refused)
        let before = try world.dump().filter { $0.database == 2 }
        try world.apply(Self.raise)
        let after = try world.dump().filter { $0.database == 2 }
        #expect(after.map(\.value) == before.map { RowChecksum.appended(to: $0.value, key: $0.key) })
        #expect(try world.take(Fixture.mark(2)))
        #expect(try world.charges() == [[7, 4]])
        #expect(try world.rescanned()?.allSatisfy(\.isSound) == true)

        let other = try Fixture()
        _ = try other.store.apply(world.log)
        try other.store.checkpoint()
        try other.reopen()
        #expect(try other.dump().map { $0.key + $0.value } == world.dump().map { $0.key + $0.value })
    }

    @Test func aRestoredStateHasChecksums() throws {
        let (world, restored) = (try Fixture.world(at: .four), try Fixture())
        let source = try world.store.exportSnapshot(), sink = try restored.store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        try sink.prepare(founding: Founding(after: source.header, with: .empty, now: 0))
        try restored.store.install(sink)
        try restored.reopen()
        #expect(try restored.rescanned() != nil)
    }

    @Test func damagedSumsGetNoChecksum() throws {
        let world: Fixture = try FlippedWorld.filled().world
        func bytesNeeded() throws -> Int {
            try world.store.withReadView { view throws(StoreError) in try view.bytesNeeded(toRaiseTo: .four) }
        }
        #expect(try bytesNeeded() > 0)
        try world.rot("consumer/b/canary")
        #expect(throws: StoreError.otherRows(in: "usage")) { try bytesNeeded() }
        #expect(throws: StoreError.otherRows(in: "usage")) { try world.apply(Self.raise) }
        #expect(world.store.level == .three)
    }
}
