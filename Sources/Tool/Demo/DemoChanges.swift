import AdminWire
import ClusterAdmin
import Console
import Core
import DemoData
import KhoClient

extension DemoCatalogue {
    /// The tax agency's second system. It sees its district alone, so a household that moves away leaves its sight.
    static let taxCopy = DemoParty(
        agency: tax.agency, agencyName: tax.agencyName, system: "ban-sao", identity: "tax-copy")

    /// What lets that system keep a copy of the households.
    fileprivate var following: [(kind: String, document: Document)] {
        let dataset = changes.first { $0.kind == "dataset" && $0.document["code"] == .string(Self.households) }
        let principal: Document = [
            "code": .string(Self.taxCopy.system), "agency": .string(Self.taxCopy.agency), "role": "consumer",
            "attributes": ["district": .string(district.code)],
        ]
        let agreement: Document = [
            "code": "thue-ban-sao", "dataset": .string(Self.households), "consumer": .string(Self.taxCopy.path),
            "actions": ["scan", "watch"], "fields": .array(Self.publicFields.map { .string($0) }),
            "where": "district = $principal.district", "purpose": "Bản sao danh sách hộ kinh doanh trên địa bàn",
        ]
        return [
            ("dataset", .object((dataset?.document.members ?? []) + [.init("changes", true)])),
            ("principal", principal), ("agreement", agreement),
        ]
    }
}

extension DemoScript {
    /// The tax agency copies its district, and hears that a household has moved out of it.
    func followChanges() async throws {
        let party = DemoCatalogue.taxCopy
        let title = "Changes: the tax agency keeps a copy of its district, and a household moves away"
        let (lines, copy, scanned) = try await report.step(title) {
            try cluster.local.makeConsumer(agency: party.agency, system: party.system, name: party.identity)
            for (kind, document) in catalogue.following {
                _ = try await cluster.administration.call(.catalogueApply, ApplyRequest(kind: kind, object: document))
            }
            let client = try await cluster.client(party.identity)
            let dataset = try await client.dataset(named: DemoCatalogue.households)
            var copy: Set<[UInt8]> = []
            func take(since position: [UInt8]) async throws -> Changes {
                let answer = try await client.changeBytes(of: dataset.id, since: position)
                for row in answer.rows {
                    if row.record == nil { copy.remove(row.key) } else { copy.insert(row.key) }
                }
                return answer
            }
            var answer = try await take(since: [])
            while !answer.isWhole { answer = try await take(since: answer.position) }
            let count = HumanText.grouped(copy.count)

            try await move()
            var text = ChangeLines()
            let lines = try text.lines(of: try await take(since: answer.position), fields: dataset.schema.fields)
            var scanned: Set<[UInt8]> = []
            for try await record in client.scan(dataset.id) { scanned.insert(record.key) }
            let said =
                "The copy has \(count) records. \(moving.taxCode) moves to district \(other.district); kho watch prints:"
            return ((String(decoding: lines, as: UTF8.self).split(separator: "\n"), copy, scanned), [said])
        }
        for line in lines { report.show("   " + line) }
        try report.check(
            "the tax agency is told the key alone, and its copy equals a scan",
            lines.first == #"{"key":"\#(moving.taxCode)","removed":true}"# && copy == scanned,
            expected: "\(scanned.count) records, found \(copy.count)")
    }

    private func move() async throws {
        let publisher = try await cluster.client(DemoCatalogue.publisher.identity)
        let dataset = try await publisher.dataset(named: DemoCatalogue.households)
        let fields = try [("district", other.district), ("commune", other.commune)].map { name, code in
            WriteOperation.Field(try dataset.field(named: name).id, .string(code))
        }
        try await publisher.update(Array(moving.taxCode.utf8), in: dataset.id, fields)
    }
}
