import Core
import KhoClient
import Testing

@testable import QueryService

/// What DESCRIBE tells an import does not depend on hidden records.
@Suite(.serialized) struct KeySampleTests {
    @Test func theSampleReachesPastHiddenRecords() async throws {
        let world = try await World.logged { $0.examinedMax = 2 }
        let (owner, reader) = (try await world.client("own"), try await world.client("nobody"))
        let people = try world.dataset("people")
        try await world.agree("far", "nobody/sys", on: "people", where: "district = '221'")
        for key in 1...9 { try await owner.dataset("people").put("0\(key)", ["district": "219"]) }
        #expect(try await reader.describeForImport(people).importTerms?.isEmpty == true)
        try await owner.dataset("people").put("09999", ["district": "221"])
        var terms = try #require(await reader.describeForImport(people).importTerms)
        #expect(!terms.isEmpty && terms.digits.whole == 5 && !terms.comparesByScan)

        try await world.agree("listed", "nobody/sys", on: "people", where: "district = '220'")
        try await world.change(.agreement, ["code": "listed", "actions": ["scan"]])
        terms = try #require(await reader.describeForImport(people).importTerms)
        #expect(terms.comparesByScan)
        for client in [owner, reader] { client.close() }
        await world.stop()
    }
}
