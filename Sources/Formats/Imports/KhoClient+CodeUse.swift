import Core
import KhoClient
import Wire

extension KhoClient {
    /// Throws if the dataset is a code list, and records of other datasets need one of these codes.
    func expectUnused(_ codes: [String], of list: DatasetDescription, timeout: Duration) async throws(KhoError) {
        func ask(_ codes: ArraySlice<String>, _ deadline: Duration) async throws(KhoError) -> Document {
            let body: Document = ["dataset": .string(list.code), "codes": .array(codes.map(Document.string))]
            do throws(KhoError) { return try await steward(.codesUsed, body, deadline: deadline) } catch {
                // A node of the last release, during an upgrade.
                guard error.isNode(WireError(.unsupported)) else { throw error }
                return .null
            }
        }
        // The keys of any other dataset are not sent.
        guard !codes.isEmpty, try await ask([], timeout)["isUsed"] == true else { return }
        var rest = codes[...]
        while !rest.isEmpty {
            var bytes = 0
            let part = rest.prefix { code in
                bytes += code.utf8.count + 8
                return bytes < Limits.stewardRequestBytes / 2
            }
            rest = rest.dropFirst(part.count)
            // The node reads every record that can have such a code.
            let uses = (try await ask(part, max(timeout, .seconds(600)))["uses"]?.array ?? []).map { use in
                "\(use["dataset"]?.string ?? "?"): \((use["codes"]?.array ?? []).compactMap(\.string).abridged())"
            }
            guard !uses.isEmpty else { continue }
            throw .node(.codesInUse(uses.abridged()))
        }
    }
}
