import Core
import Harness
import JSON
import KhoClient
import Records
import TestSupport
import Testing

/// Datasets of every class on the suite's cluster, with a copy of each record that was written.
///
/// Every key and value says who may see it: `OPENVALUE` everybody, and `CANARY` or `number` only a caller with a right.
/// Every text of an unlisted dataset's entry has `unlisted`. The stewards are the identities `owner` and `tax`.
struct CanaryProvince {
    typealias Rows = [String: [String: String]]

    /// In the fields called `capital`.
    static let number = "7391846250173"

    let served: ServedCluster
    /// By dataset and key.
    private(set) var records: [String: Rows] = [:]

    /// Only the open datasets, and the unlisted code list that one of them uses, have records.
    init() async throws {
        served = try #require(ServedCluster.current)
        func field(_ name: String, _ sensitivity: String, list: String? = nil) -> String {
            let (kind, more) = (name == "capital" ? "int64" : "string", list.map { ", codeList: \($0)" } ?? "")
            return "{name: \(name), kind: \(kind), sensitivity: \(sensitivity)\(more)}"
        }
        let listed = "listed: true, about: {description: D, frequency: daily}"
        try served.apply(
            "{kind: principal, agency: owner, code: owner, steward: true}",
            "{kind: principal, agency: tax, code: tax, steward: true, identities: {bus: tax}}",
            "{kind: rules, code: rules, review: 1 year, answer: 2 days, publish: [catalogue, statistics]}",
            "{kind: codeList, code: communes, owner: owner, class: open, fields: [\(field("name", "public"))]}",
            "{kind: codeList, code: unlisted-zones, name: Unlisted, owner: owner, class: sharedOnRequest, "
                + "fields: [\(field("unlisted_name", "public"))]}",
            "{kind: dataset, code: shops, owner: owner, class: open, keySensitivity: public, \(listed), "
                + "fields: [\(field("name", "public")), "
                + "\(field("commune", "public", list: "communes")), "
                + "\(field("zone", "public", list: "unlisted-zones")), "
                + "\(field("holder", "personal")), \(field("capital", "internal"))]}",
            "{kind: dataset, code: people, owner: owner, class: sharedOnRequest, keySensitivity: personal, "
                + "person: key, \(listed), fields: [\(field("name", "personal")), \(field("illness", "sensitive")), "
                + "\(field("zone", "internal", list: "unlisted-zones")), \(field("capital", "internal"))]}",
            "{kind: dataset, code: permits, owner: tax, class: sharedByDefault, \(listed), "
                + "fields: [\(field("name", "public"))]}",
            "{kind: agreement, code: tax-people, dataset: people, consumer: tax/tax, actions: [get, scan, count], "
                + "fields: [name, zone], where: \"zone = 'CANARY-Z1'\", purpose: p}")
        for name in ["owner", "tax"] { try served.cluster.makeConsumer(agency: name, system: name, name: name) }
        try await put("communes", (0..<2).map { ("OPENVALUE-C\($0)", ["name": "OPENVALUE-\($0)"]) })
        let zones = ["OPENVALUE-Z", "CANARY-Z1", "CANARY-Z2", "CANARY-Z3"]
        try await put("unlisted-zones", zones.map { ($0, ["unlisted_name": "CANARY-zone"]) })
        let shop = ["name": "OPENVALUE-shop", "zone": zones[0], "holder": "CANARY-holder", "capital": Self.number]
        let communes = [["commune": "OPENVALUE-C0"], ["commune": "OPENVALUE-C1"], [:]]
        try await put("shops", (0..<3).map { ("OPENVALUE-S\($0)", shop.merging(communes[$0]) { $1 }) })
    }

    /// Adds what the public must not notice: an unlisted dataset with agreements, and the records of closed datasets.
    /// Some of these are written twice or deleted, and one code leaves its list.
    mutating func addWhatIsHidden() async throws {
        let agreement = "kind: agreement, dataset: unlisted-files, consumer: tax/tax, actions: [get], fields: '*'"
        try served.apply(
            "{kind: dataset, code: unlisted-files, name: Unlisted, owner: owner, class: sharedOnRequest, person: key, "
                + "keySensitivity: personal, about: {description: unlisted, keywords: [unlisted]}, "
                + "fields: [{name: unlisted_note, title: Unlisted, kind: string, sensitivity: public}]}",
            "{code: unlisted-draft, \(agreement), purpose: unlisted, state: proposed}")
        try await put("unlisted-files", (0..<5).map { ("CANARY-F\($0)", ["unlisted_note": "CANARY-note"]) })
        try await put("permits", (0..<7).map { ("CANARY-T\($0)", $0 < 5 ? ["name": "CANARY-permit"] : [:]) }, as: "tax")
        func person(_ number: Int, _ version: Int) -> (String, [String: String]) {
            let all = [
                ("name", "CANARY-name"), ("illness", "CANARY-illness"), ("zone", "CANARY-Z\(1 + number % 3)"),
                ("capital", Self.number),
            ]
            let kept = zip(all, [11, 2, 5, 7]).filter { (number + version) % $0.1 != 0 }.map(\.0)
            return ("CANARY-P\(number)", Dictionary(uniqueKeysWithValues: kept))
        }
        try await put("people", (0..<200).map { person($0, 0) })
        try await put("people", (150..<230).map { person($0, 1) })
        try await delete("people", (40..<57).map { "CANARY-P\($0)" })
        try await delete("unlisted-zones", ["CANARY-Z3"])
    }

    // MARK: Writing

    private mutating func put(_ code: String, _ rows: [(String, [String: String])], as name: String = "owner")
        async throws
    {
        let writes = rows.map { key, row in
            KhoWrite.put(key, in: code, row.mapValues { Int64($0).map(Value.int64) ?? .string($0) })
        }
        try await send(writes, as: name)
        for (key, row) in rows { records[code, default: [:]][key] = row }
    }

    private mutating func delete(_ code: String, _ keys: [String]) async throws {
        try await send(keys.map { .delete($0, in: code) }, as: "owner")
        for key in keys { records[code]?[key] = nil }
    }

    private func send(_ writes: [KhoWrite], as name: String) async throws {
        let client = try client(name)
        defer { client.close() }
        _ = try await client.batch(writes)
    }

    // MARK: Asking

    func client(_ name: String) throws -> KhoClient { try served.client(name) }

    /// This month in Vietnam, as `2026-11`.
    static var month: String { String(CalendarDate(day: LocalDay(at: WallClock.now()).rawValue).text.prefix(7)) }

    /// Runs `kho`, which must succeed or report a finding.
    @discardableResult
    func kho(_ words: [String], as identity: String = "admin") throws -> CommandResult {
        let result = try served.cluster.run(words, as: identity)
        try #require(result.status == 0 || result.status == 2, "\(words): \(result.errors)")
        return result
    }

    func json(_ words: String..., as identity: String = "admin") throws -> Document {
        try JSONReader.document(Array(try kho(words + ["-o", "json"], as: identity).output.utf8), file: "kho")
    }

    /// A GET from a `kho-http` of the cluster, with the body as it was before it was cut into chunks.
    func fetch(_ target: String, as token: String? = nil, port: Int? = nil) async throws -> (status: Int, body: [UInt8])
    {
        let bytes = try await served.send(target, as: token, port: port).rest()
        let middle = try #require(bytes.firstRange(of: [13, 10, 13, 10]))
        let head = String(decoding: bytes[..<middle.lowerBound], as: UTF8.self).lowercased()
        let status = try #require(Int(head.split(separator: " ")[1]))
        var (rest, body) = (bytes[middle.upperBound...], [UInt8]())
        guard head.contains("transfer-encoding: chunked") else { return (status, Array(rest)) }
        while true {
            let end = try #require(rest.firstRange(of: [13, 10]))
            let size = try #require(Int(String(decoding: rest[..<end.lowerBound], as: UTF8.self), radix: 16))
            guard size > 0 else { return (status, body) }
            body += rest[end.upperBound...].prefix(size)
            rest = rest[end.upperBound...].dropFirst(size + 2)
        }
    }
}
