import AdminWire
import ClusterAdmin
import Console
import Core
import DemoData
import KhoClient

extension DemoCatalogue {
    /// The system of a commune's one-stop office, which is also the commune's steward.
    static let commune = DemoParty(agency: "ubnd-xa", agencyName: "UBND xã", system: "mot-cua", identity: "commune")

    /// The province's rules, two stewards, and the two datasets that everybody may know of.
    fileprivate var stewardship: [(kind: String, document: Document)] {
        let rules: Document = [
            "code": "tinh", "review": "12 months", "renew": ["open": "3 months"], "answer": "2 working days",
            "notice": "7 working days", "publish": ["catalogue", "statistics"],
        ]
        let stewards = [Self.commune, Self.publisher].map { party -> (kind: String, document: Document) in
            ("principal", ["code": .string(party.system), "agency": .string(party.agency), "steward": true])
        }
        let households: Document = [
            "nameEnglish": "Business households", "description": "Các hộ kinh doanh đã đăng ký trong tỉnh.",
            "source": "Hồ sơ đăng ký hộ kinh doanh", "frequency": "daily", "contact": "dkkd@example.org",
        ]
        return [
            ("rules", rules),
            ("agency", ["code": .string(Self.commune.agency), "name": .string(Self.commune.agencyName)]),
            ("dataset", ["code": .string(Self.households), "listed": true, "about": households]),
            ("dataset", ["code": .string(Self.units), "listed": true, "about": Self.aboutUnits]),
        ] + stewards
    }
}

extension DemoScript {
    /// A commune finds the households in the catalogue and asks for them. Their owner approves less.
    ///
    /// - Parameter households: all that were written. One has moved since.
    func requestSharing(of households: ArraySlice<BusinessHouseholds.Household>) async throws {
        let (party, dataset) = (DemoCatalogue.commune, DemoCatalogue.households)
        var title = "Stewardship: rules with deadlines, and listed datasets"
        let (commune, listed, before) = try await report.step(title) {
            try cluster.local.makeConsumer(agency: party.agency, system: party.system, name: party.identity)
            for (kind, document) in catalogue.stewardship {
                let request = ApplyRequest(kind: kind, object: document, isForced: true)
                _ = try await cluster.administration.call(.catalogueApply, request)
            }
            let commune = try await cluster.client(party.identity)
            let found = try await commune.steward(.catalogue)["datasets"]?.array ?? []
            return ((commune, found.compactMap { $0["code"]?.string }, try await commune.describe(code: dataset)), [])
        }
        try report.check(
            "a commune finds \(dataset) in the catalogue without a right to it, and no unlisted dataset",
            listed == [DemoCatalogue.units, dataset] && before == nil, expected: "two datasets, found \(listed)")

        let condition = "commune = '\(own.commune)'"
        title = "A request: the commune's steward proposes, the owner's narrows it"
        let (proposed, first) = try await report.step(title) {
            let proposal = try await commune.steward(
                .change(.propose),
                [
                    "dataset": .string(dataset), "consumer": .string(party.path), "actions": ["get", "scan"],
                    "fields": ["name", "owner", "telephone"], "purpose": "Quản lý hộ kinh doanh của xã",
                ])
            let proposed = try await commune.describe(code: dataset)
            let code = proposal["code"]?.string ?? ""
            _ = try await cluster.client(DemoCatalogue.publisher.identity)
                .steward(
                    .change(.approve),
                    ["code": .string(code), "fields": ["name", "owner"], "where": .string(condition)])
            let seen = try await commune.dataset(named: dataset)
            var keys: [String] = []
            for try await record in commune.scan(seen.id) { keys.append(RecordRows.text(of: record.key)) }
            let said = [
                "\(party.path) asks for name, owner and telephone of all households; the answer is:",
                "kho agreement approve \(code) --fields name,owner --where \"\(condition)\"",
            ]
            return ((proposed, (fields: seen.schema.fields.map(\.name), keys: keys)), said)
        }
        try report.check("the proposal alone gives no right", proposed == nil)
        let expected = households.filter { $0.commune == own.commune && $0.taxCode != moving.taxCode }
        try report.check(
            "the commune reads its own \(HumanText.grouped(first.keys.count)) households, without a telephone",
            first.keys == expected.map(\.taxCode) && first.fields == ["name", "owner"],
            expected: "\(expected.count) with name and owner, found \(first.fields)")
    }
}
