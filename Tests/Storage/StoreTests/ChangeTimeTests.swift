import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Of a dataset that tells people about itself the time of the last change is kept.
@Suite struct ChangeTimeTests {
    @Test func theLastChangeIsKeptOfDatasetsThatTellOfThemselves() throws {
        let world = try Fixture()
        try world.makeWorld()
        let units = try world.dataset("units")
        func changedAt() throws -> Int64? {
            try world.store.withReadView { view throws(StoreError) in
                try view.figures(of: units).changedAt?.milliseconds
            }
        }
        func write(_ kind: WriteOperation.Kind, _ key: String, time: Int64) throws {
            let fields: [(UInt16, Value)] = kind == .delete ? [] : [(1, .string("Lục Ngạn"))]
            let outcome = try world.write([try world.put("units", key, fields, kind: kind)], time: time)
            #expect(outcome == .written(try #require(world.log.last).index))
        }
        try world.apply(.level(.completedDocuments, actor: Fixture.admin))
        try write(.put, "a", time: 10_000)
        #expect(try changedAt() == nil)
        let about: Document = ["code": "units", "about": ["contact": "a@example.vn"]]
        _ = try world.change(.dataset, about)
        #expect(try changedAt() == nil, "nobody knows when it changed before")
        try write(.put, "b", time: 13_000)
        #expect(try changedAt() == 13_000)
        try write(.delete, "b", time: 14_000)
        #expect(try changedAt() == 14_000)
        _ = try world.store.checkpoint()
        try world.reopen()
        #expect(try changedAt() == 14_000)
        _ = try world.change(.dataset, ["code": "units", "about": .null])
        try write(.put, "c", time: 15_000)
        #expect(try changedAt() == nil)
        try world.apply(.level(.eight, actor: Fixture.admin))
        try write(.delete, "c", time: 16_000)
        #expect(try changedAt() == 16_000, "from level 8 on every dataset has it")
    }

    @Test(arguments: [Level.revocations, .three])
    func aNewDescriptionIsAChangeFromLevel3On(_ level: Level) throws {
        let world = try Fixture()
        try world.makeWorld()
        let units = try world.dataset("units")
        try world.apply(.level(level, actor: Fixture.admin))
        func describe(_ contact: String, time: Int64) throws -> Int64? {
            let document: Document = ["code": "units", "about": ["contact": .string(contact)]]
            let change = CatalogueChange(kind: .dataset, document: document)
            try world.apply(.catalogueChanges([change], actor: Fixture.admin), time: time)
            return try world.store.withReadView { view throws(StoreError) in
                try view.figures(of: units).changedAt?.milliseconds
            }
        }
        let times = [
            try describe("a@example.vn", time: 10_000), try describe("a@example.vn", time: 11_000),
            try describe("b@example.vn", time: 12_000),
        ]
        #expect(times == (level == .three ? [10_000, 10_000, 12_000] : [nil, nil, nil]))
    }
}
