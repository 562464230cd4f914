import Core
import KhoClient
import Records
import Testing

@testable import HTTPGateway

@Suite struct FileTagTests {
    private static let changedAt: Int64 = 1_798_094_700_000

    private func view(_ figures: DatasetSummary.Figures?, _ name: String = "ten") -> DatasetView {
        var dataset = DatasetDescription(
            id: DatasetID(3), code: "xa", name: "Xã", owner: "so-noi-vu", keyName: "ma", sharing: .open,
            actions: [.get, .scan, .count],
            schema: Schema(
                version: 1, fields: [FieldDefinition(id: FieldID(1), name: name, kind: .string, sensitivity: .public)]))
        dataset.summary = DatasetSummary(ownerName: "Sở Nội vụ", figures: figures)
        return DatasetView(dataset, policy: LogIndex(7))
    }

    private func figures(
        records: UInt64 = 9, digest: UInt128 = 1 << 100, changedAt: Int64? = changedAt
    ) -> DatasetSummary.Figures { .init(records: records, digest: digest, changedAt: changedAt) }

    private func tag(
        _ view: DatasetView, _ kind: Route.FileKind = .csv, _ query: PageQuery = PageQuery(), after: Int64 = 120_000
    ) -> String? {
        FileTag(kind, query, view, Self.changedAt + after, restMilliseconds: Limits.webRestSeconds * 1_000)?.text
    }

    @Test func whateverChangesTheBytesChangesTheTag() throws {
        let plain = view(figures())
        func query(_ change: (inout PageQuery) -> Void) -> PageQuery {
            var query = PageQuery()
            change(&query)
            return query
        }
        let tags = [
            tag(plain), tag(plain, .ndjson), tag(view(figures(), "ten_xa")), tag(view(figures(records: 8))),
            tag(view(figures(digest: 1))), tag(view(figures(changedAt: Self.changedAt - 1))),
            tag(plain, .csv, query { $0.condition = "a" }), tag(plain, .csv, query { $0.prefix = "a" }),
            tag(plain, .csv, query { $0.after = "a" }), tag(plain, .csv, query { $0.fields = [] }),
            tag(plain, .csv, query { $0.fields = ["ten"] }),
        ].compactMap { $0 }
        #expect(tags.count == 11 && Set(tags).count == 11)
        #expect(tag(view(figures())) == tags[0] && tag(plain, after: 1_000_000) == tags[0])
        #expect(tags.allSatisfy { $0.hasPrefix("\"") && $0.hasSuffix("\"") && $0.utf8.count > 20 })
    }

    @Test(arguments: [("fold(ten) = 'a'", 2), ("ten = 'fold'", 1)])
    func theFoldingChangesTheTagOfAFilterThatFolds(_ filter: String, _ tags: Int) {
        var (query, later) = (PageQuery(), view(figures()).description)
        (query.condition, later.folding) = (filter, .two)
        let views: [DatasetView] = [view(figures()), DatasetView(later, policy: LogIndex(8))]
        #expect(Set(views.compactMap { tag($0, .csv, query) }).count == tags)
    }

    @Test func whatIsHiddenUnknownOrJustChangedHasNone() {
        #expect(tag(view(nil)) == nil)
        #expect(tag(view(figures(changedAt: nil))) == nil)
        #expect(tag(view(figures()), after: 119_999) == nil)
        #expect(tag(view(figures()), .xlsx) == nil)
    }
}
