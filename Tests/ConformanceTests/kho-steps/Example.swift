import KhoClient

func example() async throws {
    let tls = KhoTLS(
        certificate: "certificates/owner.crt", key: "certificates/owner.key", authority: "certificates/ca.crt")
    let client = try await KhoClient.connect(endpoints: ["127.0.0.1:7400"], tls: tls)
    defer { client.close() }
    let shops = client.dataset("ho-kinh-doanh")

    try await shops.put("2400000009", ["name": "Quán Mai", "commune": "viet-yen"])

    let record = try await shops.get("2400000009")
    print(try record?["name"].text ?? "not found")

    for try await each in shops.scan(where: "commune = 'viet-yen'") {
        print(each.key, try each["name"].text ?? "")
    }

    try await shops.delete("2400000009")
}
