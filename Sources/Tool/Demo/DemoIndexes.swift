import AdminWire
import ClusterAdmin
import Configuration
import Console
import Core
import DemoData
import KhoClient

extension DemoCatalogue {
    /// The households' dataset with indexes. The tax agency sees owners in its district alone, so its index begins
    /// with the district.
    fileprivate var indexed: Document {
        let dataset = changes.first { $0.kind == "dataset" && $0.document["code"] == .string(Self.households) }
        let indexes: Document = [["fields": ["fold(owner)"]], ["fields": ["district", "fold(owner)"]]]
        return .object((dataset?.document.members ?? []) + [.init("indexes", indexes)])
    }
}

extension DemoScript {
    /// Builds two indexes, and finds a household by its owner's name as somebody types it in a hurry.
    func findByName(among households: ArraySlice<BusinessHouseholds.Household>) async throws {
        try await report.step("Indexes: the owner's name without tone marks, in the province and by district") {
            try await buildIndexes(of: catalogue.indexed)
            return ((), [])
        }
        let name = Fold.text(own.owner), filter = "fold(owner) = '\(name)'"
        let named = households.filter { Fold.text($0.owner) == name }
        let expected = [named, named.filter { $0.district == catalogue.district.code }].map { $0.map(\.taxCode) }
        var (found, rows) = ([[String]](), [Document]())
        for party in [DemoCatalogue.publisher, DemoCatalogue.tax] {
            let client = try await cluster.client(party.identity)
            let dataset = try await client.dataset(named: DemoCatalogue.households)
            let start = MonotonicTime.now()
            var keys: [String] = []
            for try await record in client.scan(dataset.id, Selection(filter: filter)) {
                keys.append(String(decoding: record.key, as: UTF8.self))
            }
            let time = DemoReport.milliseconds(MonotonicTime.now().milliseconds(since: start))
            found.append(keys)
            rows.append(["party": .string(party.agency), "records": .int(Int64(keys.count)), "time": .string(time)])
        }
        report.show("   kho scan \(DemoCatalogue.households) --where \"\(filter)\"")
        let table = Table(
            columns: [
                .init("AS", "party"), .init("RECORDS", "records", .count), .init("TIME", "time", alignment: .right),
            ], rows: rows)
        for line in table.rendered(colours: report.colours).split(separator: "\n") { report.show("   " + line) }
        let uses = try await indexesOfQueryNode().map { $0.uses ?? 0 }
        try report.check(
            "both find the household \(own.taxCode) of \(own.owner); the tax agency searches its district alone",
            found == expected && uses.last ?? 0 > 0,
            expected: "\(expected) by indexes, found \(found) with \(uses) uses")
    }

    /// Applies a dataset, and waits until the query node has built its indexes.
    func buildIndexes(of dataset: Document) async throws {
        let expected = try await indexesOfQueryNode().count + (dataset["indexes"]?.array?.count ?? 0)
        _ = try await cluster.administration.call(.catalogueApply, ApplyRequest(kind: "dataset", object: dataset))
        _ = try await cluster.wait(for: "the indexes", seconds: 15 + UInt64(count / 1_000)) {
            let indexes = try await indexesOfQueryNode()
            return indexes.count == expected && indexes.allSatisfy { $0.state == .ready } ? indexes : nil
        }
    }

    private func indexesOfQueryNode() async throws -> [IndexStatistics] {
        let addresses = cluster.local.queryNodes.compactMap { Endpoint($0.adminAddress) }
        return try await cluster.administration.only(addresses).call(.indexList, IndexListRequest())
    }
}
