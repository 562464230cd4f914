import Core
import JSON
import Testing

/// Ordered pages that end before their `limit`.
extension IndexTests {
    /// Record n has the rank −n, and a personal text of so many bytes.
    private func fill(_ code: String, records: Int, bytes: Int, _ served: ServedCluster) async throws {
        try served.apply(
            """
            {kind: dataset, code: \(code), name: A, owner: owner, class: sharedOnRequest, indexes: [{fields: [rank]}],
             fields: [{name: rank, kind: int64, sensitivity: public},
                      {name: text, kind: string, sensitivity: personal, maxBytes: 100000}]}
            """)
        let (owner, text) = (try served.token(of: "owner"), String(repeating: "x", count: bytes))
        for start in stride(from: 0, to: records, by: 8) {
            let puts = (start..<min(records, start + 8)).map {
                #"{"put":"\#($0)","dataset":"\#(code)","fields":{"rank":\#(-$0),"text":"\#(text)"}}"#
            }
            let body = #"{"operations":[\#(puts.joined(separator: ","))]}"#
            let answer = try await served.send("/v1/batch", as: owner, method: "POST", body: body).answer()
            try #require(answer.status == 200, "\(answer.text)")
        }
    }

    /// The numbers of a page's records, and its `next`.
    private func read(_ page: ServedAnswer) throws -> (numbers: [Int], next: String?) {
        try #require(page.status == 200, "\(page.text)")
        let body = try JSONReader.document(Array(page.text.utf8), file: "page")
        let keys = (body["records"]?.array ?? []).compactMap { $0["key"]?.string }
        return (keys.compactMap { Int($0) }, body["next"]?.string)
    }

    @Test func anOrderedPageEndsAt8MiBAndTheNextGoesOnWithoutAGap() async throws {
        let served = try #require(ServedCluster.current), path = "/v1/datasets/heavy/records"
        try await fill("heavy", records: 96, bytes: 100_000, served)
        let owner = try served.token(of: "owner")
        let page = try await served.get(path + "?order=rank", as: owner), first = try read(page)
        let rest = try read(try await served.get(path + (try #require(first.next)), as: owner))
        let bytes = page.text.utf8.count
        #expect((8 << 20..<9 << 20).contains(bytes))
        #expect(first.numbers + rest.numbers == (0..<96).reversed() && rest.next == nil)
    }

    @Test func anOrderedPageEndsAtTheDailyLimitAndTheNextGoesOnWithoutAGap() async throws {
        let served = try #require(ServedCluster.current), path = "/v1/datasets/limited/records"
        try await fill("limited", records: 5, bytes: 1, served)
        func agreement(limit: Int) -> String {
            """
            {kind: agreement, code: limited, dataset: limited, consumer: tax/limited, actions: [scan], fields: "*",
             purpose: p, recordsADay: \(limit)}
            """
        }
        try served.apply(
            "{kind: principal, agency: tax, code: limited, identities: {bus: limited}}", agreement(limit: 3))
        let reader = try served.token(of: "limited")
        let first = try read(try await served.get(path + "?order=rank", as: reader))
        #expect(first.numbers == [4, 3, 2])
        let next = path + (try #require(first.next))
        let refused = try await served.get(next, as: reader)
        #expect(refused.status == 429 && refused["code"] == "KHO-4002", "\(refused.text)")
        try served.apply(agreement(limit: 9))
        let rest = try read(try await served.get(next, as: reader))
        #expect(rest.numbers == [1, 0] && rest.next == nil)
    }
}
