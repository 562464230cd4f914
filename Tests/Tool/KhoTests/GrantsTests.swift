import AdminWire
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// What `kho agreement approve` and `kho principal activate` say of the rights that they give.
@Suite struct GrantsTests {
    @Test func everyLimitIsSaid() {
        let agreement: Document = [
            "code": "g", "dataset": "d", "consumer": "a/s", "actions": ["get", "scan"], "fields": ["x", "y"],
            "where": "x = 'v'", "from": "2026-01-01T00:00:00Z", "until": "2027-01-01T17:00:00Z", "recordsADay": 1_500,
        ]
        #expect(
            Grants.lines(of: SeenAgreement(agreement)).map(\.description) == [
                "agreement g grants a/s access to dataset d:", "granted actions: get, scan", "granted fields: x, y",
                "records where x = 'v'", "valid from 2026-01-01T07:00:00+07:00 until 2027-01-01",
                "at most 1,500 records with personal data a day",
            ])
    }

    @Test func aMissingLimitIsSaidToo() {
        let agreement: Document = [
            "code": "g", "dataset": "d", "consumerAgency": "a", "actions": ["get"], "fields": [],
        ]
        #expect(
            Grants.lines(of: SeenAgreement(agreement)).map(\.description) == [
                "agreement g grants a/* access to dataset d:", "granted actions: get", "granted fields: –",
                "every record", "valid without an end",
            ])
    }

    @Test func aConsumerHasItsOwnAgreementsAndThoseOfItsAgency() {
        let all: [Document] = [
            ["consumer": "a/s", "state": "approved"], ["consumerAgency": "a", "state": "approved"],
            ["consumer": "a/s", "state": "suspended"], ["consumer": "a/t", "state": "approved"],
            ["consumerAgency": "b", "state": "approved"],
        ]
        let own = Grants.approved(all, for: ["agency": "a", "code": "s", "role": "consumer"])
        #expect(own.map(\.document) == Array(all[..<2]))
        #expect(Grants.approved(all, for: ["agency": "a", "code": "w", "role": "gateway"]).isEmpty)
    }
}
