import Core
import Records

@testable import HTTPGateway

/// The query of a public table: what a visitor types stays a literal, and the page's own address means the same.
let pageAddressTarget = FuzzTarget(
    name: "page-address", run: checkPageAddress,
    seeds: {
        [
            "q=lan+mai'&f.int64=-3&sort=-ma&in.string=a;b'c&column=timestamp&op=ne&value=31/12/2026+8:00",
            "q=a&in=string&lt.double=1e30&ge.date=2020-01-01&eq.bool=no&column=decimal&op=notin&value=1,5;2",
        ].map { Array($0.utf8) }
    })

private func checkPageAddress(_ bytes: [UInt8]) throws {
    let fields: [FieldDefinition] = ValueKind.allCases.enumerated().map { index, kind in
        FieldDefinition(id: FieldID(UInt16(index + 1)), name: "\(kind)", kind: kind, scale: kind == .decimal ? 2 : 0)
    }
    let published = PublishedDataset(
        id: DatasetID(1), code: "d", name: "", about: .init(), publisher: Publisher(code: "a", name: ""), keyName: "ma",
        schema: Schema(version: 1, fields: fields), figures: nil)
    let dataset = BrowsedDataset(published, of: OpenCatalogue([]))
    guard let target = try? RequestTarget("/?" + String(decoding: bytes, as: UTF8.self)),
        let choice = RecordChoice(target.query, of: dataset, in: .vietnamese), choice.failure == nil
    else { return }
    let address = try RequestTarget("/" + choice.parameters(of: dataset).query)
    guard RecordChoice(address.query, of: dataset)?.condition == choice.condition else {
        throw FuzzFinding(what: "the page's own address selects other records")
    }
    for condition in choice.conditions {
        _ = try Condition.parse(filter: condition.filter) { $0 == condition.column.name ? condition.column : nil }
    }
}
