import Console
import KhoClient

/// When the newest certificate of each principal ends, as far as query nodes have seen it since their start.
struct ClientCertificates {
    private var ends: [String: String] = [:]

    static func ends(_ administration: Administration) async throws(CommandError) -> ClientCertificates {
        let look = try await ClusterLook.take(administration)
        let queries = look.nodes.filter { $0.servesClients && $0.answer != nil }
        let endpoints = queries.compactMap(\.endpoint)
        var found = ClientCertificates()
        for answer in await administration.askAll(endpoints, .nodeCertificates) {
            for row in (try? answer.get()) ?? [] {
                // Times in this form stand in the order of their texts.
                found.ends[row.principal] = max(row.end, found.ends[row.principal] ?? "")
            }
        }
        return found
    }

    /// The principals with another member; null of one that has not connected.
    func added(to principals: [Document]) -> [Document] {
        principals.map { principal in
            let name = "\(principal["agency"]?.string ?? "")/\(principal["code"]?.string ?? "")"
            let end = ends[name].map { Document.string($0) } ?? .null
            return .object((principal.members ?? []) + [.init("certificateEnd", end)])
        }
    }
}
