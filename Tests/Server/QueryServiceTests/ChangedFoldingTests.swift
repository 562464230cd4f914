import Core
import Records
import Store
import Testing
import Wire

/// Requests that began by folding 1, when the dataset changes to folding 2.
@Suite(.serialized) struct ChangedFoldingTests {
    /// Twelve houses, whose folding the next step of an index changes.
    private func world() async throws -> World {
        let world = try await World.withOldFolding(houses: 520)
        try await world.write(try (12..<520).map { try world.removal(World.key($0)) })
        return world
    }

    @Test func onlyTokensAndScansThatFoldEnd() async throws {
        let world = try await world()
        let owner = try await Asker(world, as: "own")
        let questions: [(filter: String, order: String, ends: Bool)] = [
            ("", "fold(name) DESC", true), ("FOLD (name) > 'a'", "", true), ("name > 'fold'", "", false),
            ("name CONTAINS WORDS 'house'", "", false),
        ]
        var begun: [(token: [UInt8], stream: UInt32)] = []
        for (filter, order, _) in questions {
            let selection = Selection(filter: filter)
            let stream: UInt32 = try owner.send(
                Scan(preamble: owner.preamble, selection: selection, batchRecords: 3, credit: 1, order: order))
            let first: ScanBatch = try await owner.answer(to: stream)
            begun.append((first.token, stream))
        }
        try await world.apply(world.indexStep())
        for ((filter, order, ends), (token, stream)) in zip(questions, begun) {
            let expected: ErrorCode? = ends ? .invalidToken : nil
            #expect(try await failure { try await owner.page(filter, order: order, after: token) }?.code == expected)
            try owner.client.send(ScanCredit(batches: 9), stream)
            #expect(try await owner.batches(of: stream).error?.code == expected)
            let fresh: [UInt8] = try await owner.page(filter, order: order, limit: 3).token
            #expect(try await owner.page(filter, order: order, after: fresh).rows.count == 9)
        }
        await world.stop()
    }

    @Test func aPreparedLookupAndTheDescriptionFollow() async throws {
        let world = try await world()
        let owner = try await Asker(world, as: "own")
        for (folding, numbers) in [(Folding.one, []), (.two, [3])] {
            if folding == .two { try await world.apply(world.indexStep()) }
            for _ in 0..<3 { #expect(try await owner.page("fold(name) = 'house “3”'").numbers == numbers) }
            let described: Description = try await owner.answer(to: try owner.send(Describe(preamble: owner.preamble)))
            #expect(described.datasets.map(\.folding) == [folding])
            #expect(described.datasets.first?.summary?.orders == ["fold(name)"])
        }
        await world.stop()
    }
}
