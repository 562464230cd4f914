import AdminWire
import ClusterAdmin
import Console
import Core
import KhoClient

extension DemoScript {
    /// Lists who was shown the owner of the household that the three agencies have asked for.
    func listDisclosures() async throws {
        var request = LogSearchRequest()
        request.person = own.personalID
        let (rows, gaps) = try await report.step("Who was shown the person \(own.personalID): kho disclosure search") {
            var rows: [Document] = []
            let gaps = try await ClusterLogs(cluster.administration).search(request) { rows += $0 }
            return ((rows.filter { $0["event"] == "read" }.map(DisclosurePages.shown), gaps), [])
        }
        let table = Table(
            columns: [
                .init("BY", "by"), .init("OPERATION", "operation"), .init("RIGHT", "right"), .init("FIELDS", "fields"),
            ], rows: rows)
        for line in table.rendered(colours: report.colours).split(separator: "\n") { report.show("   " + line) }
        let readers = Set(rows.compactMap { $0["by"]?.string })
        try report.check(
            "the log names the owner and the tax agency; statistics saw no personal field",
            gaps.isEmpty && readers == [DemoCatalogue.publisher.path, DemoCatalogue.tax.path],
            expected: "\(readers.sorted()) \(gaps.map(\.reason))")
    }
}
