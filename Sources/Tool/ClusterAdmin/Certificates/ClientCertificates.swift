import AdminWire
import Console
import KhoClient

/// The certificates of clients and administrators, as far as the nodes have seen them since their start.
package struct ClientCertificates: Sendable {
    /// One certificate for each principal, in the order of their names.
    private(set) var all: [ClientCertificate] = []
    /// The same by principal and role.
    private let joined: [String: ClientCertificate]
    /// The nodes that have told their state, but not their clients.
    package private(set) var unasked: [String] = []

    /// The certificates that the cluster accepts.
    package var active: [ClientCertificate] { all.filter { !$0.isLockedOut } }

    /// Joins what several nodes say: the newest certificate of each principal, and its latest connection.
    init(_ rows: [ClientCertificate] = [], unasked: [String] = []) {
        joined = Dictionary(rows.map { ("\($0.principal) \($0.role)", $0) }) { one, other in
            let last = other.seenTime > one.seenTime ? other : one
            var row = (other.startTime, other.seenTime) > (one.startTime, one.seenTime) ? other : one
            (row.lastSeen, row.lastIssuedBy) = (last.lastSeen, last.lastIssuedBy)
            return row
        }
        all = joined.sorted { $0.key < $1.key }.map(\.value)
        self.unasked = unasked
    }

    /// Asks all members for the certificates that they have seen.
    package static func ends(_ administration: Administration) async throws(CommandError) -> ClientCertificates {
        await ask(try await ClusterStatus.take(administration), administration)
    }

    /// Asks the members that have reported their status.
    static func ask(_ status: ClusterStatus, _ administration: Administration) async -> ClientCertificates {
        let nodes = status.nodes.filter { $0.answer != nil && $0.endpoint != nil }
        let answers = await administration.askAll(nodes.compactMap(\.endpoint), .nodeCertificates)
        let rows = answers.map { try? $0.get() }
        return ClientCertificates(
            rows.flatMap { $0 ?? [] }, unasked: zip(nodes, rows).filter { $0.1 == nil }.map(\.0.name))
    }

    /// What was seen of a principal of the catalogue; nil if it has not connected.
    package func of(_ principal: Document) -> ClientCertificate? {
        joined["\(Self.name(of: principal)) \(principal.text("role"))"]
    }

    /// The principal's name, as `agency/system`.
    package static func name(of principal: Document) -> String {
        "\(principal["agency"]?.string ?? "")/\(principal["code"]?.string ?? "")"
    }

    /// The principals with the member `certificateEnd`, which is null for one that has not connected.
    package func added(to principals: [Document]) -> [Document] {
        principals.map { .object(($0.members ?? []) + [.init("certificateEnd", (of($0)?.end).document)]) }
    }
}

/// Milliseconds since 1970; 0 where the node does not say.
extension ClientCertificate {
    /// The expiry.
    package var endTime: Int64 { Self.time(end) }
    fileprivate var startTime: Int64 { Self.time(start) }
    var seenTime: Int64 { Self.time(lastSeen) }

    private static func time(_ text: String?) -> Int64 { text.flatMap { TimestampText.parse($0) } ?? 0 }
}
