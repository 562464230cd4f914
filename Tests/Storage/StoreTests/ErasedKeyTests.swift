import Catalogue
import Core
import Glibc
import Records
import Testing

@testable import Store

/// No import brings an erased record back.
@Suite struct ErasedKeyTests {
    /// With the record `canary`, which is then erased.
    private func erasedWorld() throws -> Fixture {
        let world = try Fixture.forLoads()
        _ = try world.write([world.firm("canary", "An")])
        try world.erase("canary")
        return world
    }

    private func refusal(in world: Fixture, readmitting keys: [String] = []) throws -> Rejection.Reason? {
        let load = try TestLoad(world, readmitting: keys)
        defer { try? load.finish() }
        return try load.stage([world.firm("canary", "An")])?.reason
    }

    private func delete(in world: Fixture) throws {
        _ = try world.write([WriteOperation(kind: .delete, dataset: world.dataset("firms"), key: Array("canary".utf8))])
    }

    @Test func theOwnerIsToldAndCanReadmitTheKey() throws {
        let world = try erasedWorld()
        #expect(try refusal(in: world) == .erased)
        #expect(try !world.stores("canary"))
        #expect(try refusal(in: world, readmitting: ["other"]) == .erased)
        #expect(try refusal(in: world, readmitting: ["canary"]) == nil)
        #expect(try refusal(in: world) == nil)
        // As an undo of that load does.
        try delete(in: world)
        #expect(try refusal(in: world) == .erased)
    }

    @Test(arguments: [false, true]) func anErasureLeavesNothingInASortFile(isSeries: Bool) throws {
        let world = try Fixture.forLoads()
        func sortFiles() throws -> [[UInt8]] {
            try (0..<1_024).map { "/proc/self/fd/\($0)" }.filter { link in
                var path = [UInt8](repeating: 0, count: 256)
                return readlink(link, &path, path.count) > 0 && path.starts(with: world.folder.utf8)
                    && path.firstRange(of: "/sort".utf8) != nil
            }
            .map { try FileAccess.bytes($0) }
        }
        func isInFile() throws -> Bool { try sortFiles().contains { $0.firstRange(of: "canary".utf8) != nil } }
        let load = try TestLoad(world)
        try load.stage([("canary", "An")] + Fixture.rows(0..<Fixture.manyRows, "m"))
        try load.tryCommit()
        while let step = try world.store.withReadView({ view throws(StoreError) in try view.nextLoadStep() }) {
            try world.apply(.load(step))
        }
        while try !isInFile(), world.store.hasIndexWork { try world.store.workOnIndexes(mayGrow: true) }
        try #require(try isInFile())
        // Erasures after each portion delay the build, and do not keep it from its end.
        for portion in 0..<(isSeries ? 30 : 0) where world.store.preparedIndex == nil {
            try world.erase("absent\(portion)")
            try world.store.workOnIndexes(mayGrow: true)
        }
        #expect((world.store.preparedIndex != nil) == isSeries)
        try world.erase("canary")
        #expect(try !isInFile())
        try world.finishLoads()
        #expect(try !world.stores("canary"))
        try world.expectSoundAndRepeatable()
    }

    @Test func aReadmissionThatIsNotCommittedLiftsNothing() throws {
        let world = try erasedWorld()
        try TestLoad(world, readmitting: ["canary"]).send(.verb(.abort))
        #expect(try refusal(in: world) == .erased)
    }

    @Test func theOwnersPutLiftsTheErasureAndAnImportsBatchDoesNot() throws {
        let world = try erasedWorld()
        var write = WriteCommand(
            principal: try world.principal("a/sys"), session: .none, sequence: 0, policyIndex: LogIndex(0),
            operations: [try world.firm("canary", "An")])
        write.mark = ImportMark()
        #expect(try world.apply(.write(write)) == .rejected(Rejection(.erased)))
        _ = try world.write([world.firm("canary", "An")])
        try delete(in: world)
        #expect(try refusal(in: world) == nil)
    }

    @Test func theDigestExpiresWithoutAWrite() throws {
        let world = try erasedWorld()
        let (tick, start) = (Command.indexStep(index: .max), world.store.applied.time.milliseconds)
        try world.apply(tick, time: start + Limits.erasedKeyMilliseconds - 60_000)
        #expect(try refusal(in: world) == .erased)
        try world.apply(tick, time: start + Limits.erasedKeyMilliseconds + 2 * Limits.loadOutcomeMilliseconds)
        #expect(try !world.dump().contains { $0.database == Fixture.loadsPlace })
    }

    @Test func anErasureThatARestorationRepeatsLeavesTheDigestToo() throws {
        let world = try Fixture.forLoads()
        let load = try TestLoad(world)
        try load.stage([("canary", "An")])
        _ = try world.store.eraseOutsideLog([Array("canary".utf8)], of: world.dataset("firms"))
        try world.store.commit()
        #expect(try !world.stores("canary"))
        #expect(try refusal(in: world) == .erased)
    }

    /// The erasure comes before the commit, and then after each step in turn.
    @Test(arguments: [0, 1], 0..<9) func anErasureLeavesNothingInARunningLoad(_ records: Int, steps: Int) throws {
        let world = try Fixture.forLoads(records: records)
        let load = try TestLoad(world)
        try load.stage(Fixture.rows(0..<1_000, "m") + [("canary", "An")] + Fixture.rows(1_000..<Fixture.manyRows, "m"))
        if steps > 0 { try load.tryCommit() }
        for _ in 1..<max(1, steps) {
            _ = try world.stepLoads()
            while world.store.hasIndexWork { try world.store.workOnIndexes(mayGrow: true) }
        }
        try world.erase("canary")
        while world.store.hasIndexWork { try world.store.workOnIndexes(mayGrow: true) }
        #expect(try !world.stores("canary"))
        try load.finish()
        #expect(try !world.stores("canary"))
        #expect(try world.names().count == Fixture.manyRows)
        try world.expectSoundAndRepeatable()
    }

    /// In one world the key was erased, and in its twin it has a record of another district.
    @Test(arguments: [["get", "write"], ["get", "write", "add"]] as [Document])
    func toAWriterWithARowConditionAnErasedKeyIsAHiddenRecord(_ actions: Document) throws {
        let outcomes = try [true, false].map { isErased in
            let world = try Fixture.withChanges(at: .newest)
            _ = try world.write([world.firm("canary", "An", "213")])
            if isErased { try world.erase("canary") }
            try world.edit(
                .agreement,
                [
                    "code": "w", "dataset": "firms", "consumer": "b/sys", "actions": actions, "fields": "*",
                    "purpose": "p",
                    "where": "district = '219'",
                ])
            let load = try TestLoad(world, as: "b/sys")
            var all: [Rejection?] = []
            for kind in [WriteOperation.Kind.put, .update, .delete] {
                for condition in [WriteCondition.none, .absent, .present, .modifiedAt(LogIndex(1))] {
                    for district in [Value.string("219"), .string("213"), .int64(1)] {
                        all.append(
                            try load.stage([
                                world.put(
                                    "firms", "canary", kind == .delete ? [] : [(UInt16(2), district)], condition,
                                    kind: kind)
                            ]))
                    }
                }
            }
            try load.finish()
            #expect(try world.names().count == (isErased ? 0 : 1))
            return all
        }
        #expect(outcomes[0] == outcomes[1])
    }

    @Test func aWriterThatCannotReadLearnsNothingOfAnErasure() throws {
        let outcomes = try [0, 1, 2].map { erasedAt in
            let world = try Fixture.withChanges(at: .newest)
            _ = try world.write([world.firm("canary", "An", "213")])
            try world.edit(
                .agreement,
                [
                    "code": "w", "dataset": "firms", "consumer": "b/sys", "actions": ["write"], "fields": "*",
                    "purpose": "p",
                ])
            if erasedAt == 1 { try world.erase("canary") }
            let load = try TestLoad(world, as: "b/sys")
            try load.stage([("canary", "Binh"), ("other", "Chi")])
            if erasedAt == 2 { try world.erase("canary") }
            try load.finish()
            #expect(try world.names().count == (erasedAt == 0 ? 2 : 1))
            let stored = try #require(try load.stored)
            return [stored.rows, stored.appliedRows, UInt64(stored.rejected)]
        }
        #expect(outcomes.allSatisfy { $0 == [2, 2, 0] })
    }

    /// In one world a hidden field of its record is written between two steps.
    @Test func aWriterIsNotToldOfAWriteThatItCannotSee() throws {
        for isWritten in [true, false] {
            let world = try Fixture.withChanges(at: .newest)
            _ = try world.write((0..<Fixture.manyRows).map { try world.firm(Fixture.key($0), "n", "219") })
            try world.edit(
                .agreement,
                [
                    "code": "w", "dataset": "firms", "consumer": "b/sys", "actions": ["get", "write"],
                    "fields": ["name"], "purpose": "p",
                ])
            let load = try TestLoad(world, as: "b/sys")
            try load.stage((0..<Fixture.manyRows).map { try world.update(Fixture.key($0), 1, "m") })
            try load.tryCommit()
            _ = try world.stepLoads()
            if isWritten { _ = try world.write([world.update("k2000", 5, "secret")]) }
            try world.finishLoads()
            #expect(try load.rejects.isEmpty)
            #expect(try world.get("firms", "k2000")?[FieldID(5)] == (isWritten ? .string("secret") : .null))
            #expect(try world.names()["k2000"] == "m")
        }
    }
}
