import Core
import KhoClient
import Store
import Testing
import Wire

@Suite struct ErasureTests {
    @Test func anErasureNeedsTheOwnerOrDeletesNothing() async throws {
        let world: World = try await World()
        try await world.fill(2)
        try await world.change(
            .agreement,
            [
                "code": "w", "dataset": "houses", "consumer": "tax/sys", "actions": ["write"], "fields": "*",
                "purpose": "test",
            ])
        let houses: DatasetID = try world.dataset("houses"), key: [UInt8] = World.key(0)
        let owner: KhoClient = try await world.client("own"), writer: KhoClient = try await world.client("tax")
        let refusal: WireError = .onlyOwnerErases
        var placed: WireError = refusal
        placed.operation = 1
        let batch: [WriteOperation] = [
            .init(kind: .delete, dataset: houses, key: World.key(1)), .erasure(of: key, in: houses),
        ]
        await #expect(throws: KhoError.node(placed)) { try await writer.batch(batch) }
        await #expect(throws: KhoError.node(refusal)) { try await writer.steward(.erasure, ["dataset": "houses"]) }
        try await writer.delete(World.key(1), in: houses)
        let index: LogIndex = try await owner.erase(key, in: houses, if: .present).value
        #expect(try await owner.get(key, from: houses).value == nil)
        #expect(try await owner.steward(.erasure, ["dataset": "houses"])["lastErasure"]?.int == Int64(index.rawValue))
        for client in [owner, writer] { client.close() }
        await world.stop()
    }
}
