import Core
import Disclosures
import TestSupport
import Testing
import Wire

@testable import QueryService

/// The disclosure log may say too much, never too little.
@Suite struct LostAnswerTests {
    @Test func anAnswerThatDoesNotArriveKeepsItsLineAndTheNodeGoesOn() async throws {
        let disk = GatedDisk()
        let world = try await World.logged(disk: disk)
        let (gone, next) = (try await Asker(world, as: "own"), try await Asker(world, as: "own"))
        disk.set(.wait)
        _ = try gone.send(Get(preamble: gone.preamble, key: World.key(0)))
        try await until("the log syncs") { disk.isSyncing }
        gone.client.close()
        try await gone.client.waitUntilClosed()
        disk.set(.pass)
        #expect(try await next.get(World.key(1)).record != nil && !gone.hasCanary)
        #expect(try world.lines().flatMap(\.keys.strings) == ["h000000", "h000001"])
        await world.stop()
    }
}
