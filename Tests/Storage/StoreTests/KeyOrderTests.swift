import Core
import Records
import Testing

@testable import Store

/// Batches that are applied by their keys.
@Suite struct KeyOrderTests {
    private static let runs: Int = 5, runRows: Int = 500

    /// Sorted runs, each of which spans all keys.
    private var rows: [(key: String, name: String)] {
        (0..<Self.runs).flatMap { run in
            (0..<Self.runRows).map { (Fixture.key($0 * Self.runs + run), "m\($0 * Self.runs + run)") }
        }
    }

    @Test func stepsPassThroughTheKeysOnce() throws {
        let world = try Fixture.forLoads(records: 1)
        let load = try TestLoad(world)
        try load.stage(rows, order: ImportMark.keyOrder)
        try load.tryCommit()
        try #require(try world.stepLoads())
        let written = try world.names().keys
        #expect(written.count > 500 && written.allSatisfy { $0 < Fixture.key(Self.runs * Self.runRows / 2) })
        try world.finishLoads()
        #expect(try world.names().count == rows.count)
        try world.expectSoundAndRepeatable()
    }

    @Test func aFirstLoadStillKeepsTheFirstLineWithAValue() throws {
        let world = try Fixture.forLoads()
        let load = try TestLoad(world)
        var rows = rows
        // These later lines have lesser keys.
        for place in [600, 2_000] { rows[place].name = rows[499].name }
        try load.stage(rows, order: ImportMark.keyOrder)
        try load.finish()
        #expect(try load.rejects == [601: .duplicate, 2_001: .duplicate])
        #expect(try world.names().count == rows.count - 2)
        try world.expectSoundAndRepeatable()
    }

    @Test func anErasedKeyIsNotInThePositionOfItsPiece() throws {
        let world = try Fixture.forLoads()
        let load = try TestLoad(world)
        try load.stage([("canary", "An")] + rows, order: ImportMark.keyOrder)
        try world.erase("canary")
        #expect(try !world.stores("canary"))
        try load.finish()
        #expect(try world.names().count == rows.count)
        try world.expectSoundAndRepeatable()
    }
}
