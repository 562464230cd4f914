import Glibc
import KhoClient

// kho-calls ADDRESS CERTIFICATES. ../README.md describes its input and output.

/// Makes one call, and returns the number of its rows.
func call(
    _ name: String, _ argument: String, on dataset: KhoDataset, of client: KhoClient, order: String, limit: Int?
) async throws -> Int {
    var keys: [String] { argument.split(separator: "," as Character).map(String.init) }
    var rows = 0
    switch name {
    case "get": return try await dataset.get(argument) == nil ? 0 : 1
    case "many": return try await dataset.getMany(keys).count { $0 != nil }
    case "count": return try await dataset.count(where: argument)
    case "groups": return try await dataset.countBy("commune").map(\.records).reduce(0, +)
    case "scan": for try await _ in dataset.scan(where: argument, order: order, limit: limit) { rows += 1 }
    case "changes":
        var answer: KhoChanges<String, KhoRecord>?
        while answer?.isWhole != true {
            answer = try await dataset.changes(since: answer?.position, prefix: argument)
            rows += answer?.rows.count ?? 0
        }
    default:
        let sheet = Int.random(in: 0..<1 << 40)
        let writes: [KhoWrite] = keys.map { .update($0, in: dataset.code, ["sheet": sheet]) }
        try await client.batch(writes)
        return writes.count
    }
    return rows
}

/// Answers the lines of the standard input. It is not on the main actor, as a server's tasks are not.
@concurrent func serve(_ client: KhoClient) async throws {
    while let words = readLine()?.split(separator: "\t", omittingEmptySubsequences: false).map(String.init) {
        let dataset = client.dataset(words[1])
        let limit = Int(words[3]).flatMap { $0 > 0 ? $0 : nil }
        var rows = 0
        for argument in words[4...] {
            rows += try await call(words[0], argument, on: dataset, of: client, order: words[2], limit: limit)
        }
        print(rows)
        fflush(nil)
    }
}

let files: String = CommandLine.arguments[2]
let client: KhoClient = try await KhoClient.connect(
    endpoints: [CommandLine.arguments[1]],
    tls: KhoTLS(certificate: "\(files)/tax.crt", key: "\(files)/tax.key", authority: "\(files)/ca.crt"))
try await serve(client)
client.close()
