import Core
import Testing

@testable import Store

/// One flipped bit in any row of any database gives no wrong answer, and passes no rescan, snapshot or backup.
@Suite struct FlippedBitTests {
    private func findsDamage(_ body: () throws -> Bool) -> Bool {
        do { return try body() } catch { return (error as? StoreError)?.isDamage == true }
    }

    private func expectFound(in world: Fixture, _ row: Comment) {
        let byRescan: Bool = findsDamage { try world.rescanned()?.contains { !$0.isSound } == true }
        let bySender: Bool = findsDamage { try world.store.exportSnapshot().nextChunk() == nil }
        #expect(byRescan, row)
        #expect(bySender, row)
    }

    @Test(arguments: 0..<Databases.count) func inAValue(ofDatabase database: Int) throws {
        let flipped = try FlippedWorld(at: .newest)
        let rows = try flipped.world.dump().filter { $0.database == database }
        try #require(!rows.isEmpty, "FlippedWorld needs rows of this database, and a probe that reads them")
        for (_, key, value) in rows {
            let step: Int = value.count > 16 ? 3 : 1
            try flipped.flipEach(stride(from: key.count, to: key.count + value.count, by: step), of: key + value) {
                #expect(flipped.wrongAnswers == [], "\(key)")
                expectFound(in: flipped.world, "\(key)")
            }
        }
    }

    @Test(arguments: 0..<Databases.count) func inAKey(ofDatabase database: Int) throws {
        let flipped = try FlippedWorld(at: .newest)
        for (number, key, value) in try flipped.world.dump() where number == database {
            try flipped.flipEach(key.indices, of: key + value) {
                // Only a record can seem to be absent.
                if database != Databases.recordsPlace { #expect(flipped.wrongAnswers == [], "\(key)") }
                expectFound(in: flipped.world, "\(key)")
            }
        }
    }

    @Test(arguments: ["meta", "catalogue", "sessions", "records", "usage", "changes", "indexes", "loads"])
    func inTheNameOfADatabase(_ name: String) throws {
        let flipped = try FlippedWorld(at: .newest)
        // LMDB's description of a database begins with six zeros.
        try flipped.flipEach([name.utf8.count - 1], of: Array(name.utf8) + [0, 0, 0, 0, 0, 0]) {
            #expect(#expect(throws: StoreError.self) { try flipped.world.reopen() }?.isDamage == true)
        }
    }

    @Test(arguments: [Level.three, .four], 0..<3) func inTheLevel(_ level: Level, bit: Int) throws {
        let world = try Fixture.world(at: level)
        try world.store.checkpoint()
        let row = try #require(try world.dump().first { $0.key == StoredLevel.key })
        var data: [UInt8] = try #require(try DurableFiles().read(world.dataFile))
        let end: Int = try #require(data.firstRange(of: row.key + row.value.prefix(2))).upperBound
        data[end - 1] ^= 1 << bit
        try DurableFiles().overwrite(world.dataFile, with: data)
        #expect(#expect(throws: StoreError.self) { try world.reopen() }?.isDamage == true)
    }

    @Test func inTheNumberOfTheGeneration() throws {
        let world = try Fixture.world().copyBySnapshot(), directory: String = world.store.directory
        _ = try world.store.beginInstall(world.store.exportSnapshot().header)
        try DurableFiles().replace(directory, "current", with: Array("3\n".utf8))
        #expect(#expect(throws: StoreError.self) { try world.reopen() }?.isDamage == true)
        #expect(try DurableFiles().names(in: directory).contains("g-2"))
    }

    /// A backup is verified by receiving it.
    @Test(arguments: 0..<Databases.count) func inASnapshotWhoseChunkFitsItsChecksum(database: Int) throws {
        let (world, other) = (try FlippedWorld(at: .newest).world, try Fixture())
        let source = try world.store.exportSnapshot(), sink = try other.store.beginInstall(source.header)
        let value: [UInt8] = try #require(try world.dump().first { $0.database == database }).value
        var chunk = ByteWriter(capacity: 0)
        chunk.bytes = try #require(try source.nextChunk())
        let end: Int = try #require(chunk.bytes.firstRange(of: value)).upperBound
        chunk.bytes[end - min(5, value.count)] ^= 1
        chunk.overwrite(CRC32C.of(Array(chunk.bytes[4...])), at: 0)
        #expect(throws: StoreError.self) {
            try sink.write(chunk.bytes)
            try sink.prepare()
        }
    }

    @Test func damageThatAReaderIgnoresIsRemembered() throws {
        let world = try Fixture.world(at: .newest)
        try world.take(Fixture.mark(1))
        try world.rot("consumer/b/canary")
        #expect(world.store.damageMetByReaders == nil)
        _ = try? world.usage()
        #expect(world.store.damageMetByReaders != nil)
    }
}
