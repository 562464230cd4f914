import KhoClient

func example() async throws {
    let tls = KhoTLS(
        certificate: "certificates/owner.crt", key: "certificates/owner.key", authority: "certificates/ca.crt")
    let client = try await KhoClient.connect(endpoints: ["127.0.0.1:7430"], tls: tls)
    defer { client.close() }

    guard let dataset = try await client.describe(code: "ho-kinh-doanh"),
        let name = dataset.schema.field(named: "name")?.id,
        let commune = dataset.schema.field(named: "commune")?.id
    else { return print("no such dataset or field") }

    let key = Array("2400000009".utf8)
    try await client.put(key, in: dataset.id, [.init(name, .string("Quán Mai")), .init(commune, .string("viet-yen"))])

    let record = try await client.get(key, from: dataset.id).value
    print(record?[name]?.text ?? "not found")

    for try await each in client.scan(dataset.id, Selection(filter: "commune = 'viet-yen'")) {
        print(String(decoding: each.key, as: UTF8.self), each[name]?.text ?? "")
    }

    try await client.delete(key, in: dataset.id)
}
