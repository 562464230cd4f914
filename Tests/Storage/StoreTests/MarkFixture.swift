import Core
import Records

@testable import Store

/// Marks of disclosure logs for a store.
extension Fixture {
    /// 2026-12-31.
    static let today = LocalDay(rawValue: 20_818)
    static let reader = UsageKey(owner: "a", dataset: "houses", principal: "consumer/b/canary")

    /// The small world at a level.
    static func world(at level: Level = .three) throws -> Fixture {
        let world = try Fixture()
        try world.makeWorld()
        try world.apply(.level(level, actor: admin))
        return world
    }

    /// The mark that ends file `number` and continues the one before: a request, and two records by the agreement `g`.
    static func mark(_ number: UInt32, log: UInt64 = 7, day: LocalDay = today) -> DisclosureMark {
        DisclosureMark(
            log: log, node: "q1", previous: number == 1 ? .zero : .init(file: number - 1, bytes: 100),
            position: .init(file: number, bytes: 100), hash: [UInt8](repeating: 5, count: DisclosureMark.hashBytes),
            usage: [
                .init(day: day, key: reader, counts: ReadCounts(requests: 1, records: 2, notFound: 3, downloads: 4))
            ],
            agreements: [.init(day: day, agreement: "g", records: 2)])
    }

    /// Whether the state takes the mark.
    @discardableResult
    func take(_ mark: DisclosureMark, on day: LocalDay = today) throws -> Bool {
        try apply(.mark(mark), time: day.start) == .catalogueChanged(["taken": true])
    }

    func usage(year: Int = 2026) throws -> [(month: Int, key: UsageKey, counts: ReadCounts)] {
        try store.withReadView { view throws(StoreError) in try view.usage(year: year, months: 1...12) }
    }

    /// Log and records.
    func charges(_ agreement: String = "g", on day: LocalDay = today) throws -> [[UInt64]] {
        try store.withReadView { view throws(StoreError) in
            try view.charges(toAgreement: agreement, on: day).map { [$0.log, $0.records] }
        }
    }

    func rescanned() throws -> [RescannedDataset]? {
        try store.withReadView { view throws(StoreError) in try view.rescan() }
    }
}
