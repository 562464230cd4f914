import KhoClient

func example() async throws {
    let tls = KhoTLS(
        certificate: "certificates/owner.crt", key: "certificates/owner.key", authority: "certificates/ca.crt")
    let client = try await KhoClient.connect(endpoints: ["127.0.0.1:7430"], tls: tls)
    defer { client.close() }

    guard var dataset = try await client.describe(code: "ho-kinh-doanh") else { return print("no such dataset") }
    func field(_ name: String, of dataset: DatasetDescription) throws -> FieldID {
        guard let field = dataset.schema.field(named: name) else { throw KhoError.invalid("no field \(name)") }
        return field.id
    }

    let key = Array("2400000009".utf8)
    try await client.write(to: &dataset) { dataset in
        let fields: [WriteOperation.Field] = [
            .init(try field("name", of: dataset), .string("Quán Mai")),
            .init(try field("commune", of: dataset), .string("viet-yen")),
        ]
        return [WriteOperation(kind: .put, dataset: dataset.id, key: key, fields: fields)]
    }
    let name = try field("name", of: dataset)

    let record = try await client.get(key, from: dataset.id).value
    print(record?[name]?.text ?? "not found")

    for try await each in client.scan(dataset.id, Selection(filter: "commune = 'viet-yen'")) {
        print(String(decoding: each.key, as: UTF8.self), each[name]?.text ?? "")
    }

    try await client.delete(key, in: dataset.id)
}
