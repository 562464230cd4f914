import Catalogue
import Core
import Disclosures
import TestSupport
import Testing
import Wire

@testable import QueryService

/// A field becomes personal between two steps of one answer.
@Suite struct ReclassifiedFieldTests {
    @Test func aScanLogsTheFieldForTheRowsOfItsEarlierStepsToo() async throws {
        let disk = GatedDisk()
        // After its first step the scan has a part of a batch, and waits for the disk.
        let world = try await World.logged(disk: disk) {
            ($0.examinedMax, $0.stepMilliseconds, $0.disclosureBacklogBytes) = (4, 60_000, 2)
        }
        let near = try await Asker(world, as: "near")
        disk.set(.wait)
        let scan = try near.send(Scan(preamble: near.preamble, selection: Selection(), credit: 9))
        try await until("the log syncs") { disk.isSyncing }
        let fields: Document = [
            ["name": "name"], ["name": "district"], ["name": "owner"], ["name": "capital", "sensitivity": "personal"],
        ]
        try await world.change(.dataset, ["code": "houses", "fields": fields])
        disk.set(.pass)
        let (batches, error) = try await near.batches(of: scan)
        #expect(error == nil)
        #expect(batches.flatMap(\.rows).count == 3)
        let logged = try world.lines().filter { $0.fields.contains("capital") }.map(\.keys.count)
        #expect(logged.reduce(0, +) == 3)
        await world.stop()
    }
}
