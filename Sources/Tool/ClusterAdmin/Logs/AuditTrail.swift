import AdminClient
import AdminWire
import Configuration
import Console
import Core
import KhoClient
import Localization

/// The administrative acts of a cluster. Each is in the audit file of the node that answered it.
package struct AuditTrail: Sendable {
    /// What one member has told.
    package struct Part: Sendable {
        /// The member's name.
        package var node: String
        /// The member's entries, in the order of its files.
        var acts: [AuditAct] = []
        /// Why acts may be missing.
        package var gaps: [String] = []
        /// Why it has not told all that it has.
        package var failure: String?
    }

    /// The members' answers, by name.
    package var parts: [Part]

    /// Asks all members at the same time, and keeps the acts that `wanted` accepts.
    package static func take(
        _ administration: Administration, _ request: AuditRequest,
        keeping wanted: @escaping @Sendable (AuditAct) -> Bool
    ) async throws(CommandError) -> AuditTrail {
        let status = try await ClusterStatus.take(administration).warningOfOtherClusters()
        let parts = await withTaskGroup(of: Part.self) { group in
            for node in status.nodes { group.addTask { await part(of: node, administration, request, wanted) } }
            return await group.reduce(into: []) { $0.append($1) }
        }
        return AuditTrail(parts: parts.sorted { $0.node < $1.node })
    }

    private static func part(
        of node: ClusterStatus.Node, _ administration: Administration, _ request: AuditRequest,
        _ wanted: (AuditAct) -> Bool
    ) async -> Part {
        var part = Part(node: node.name, failure: node.trouble), request = request
        guard part.failure == nil, let endpoint = node.endpoint else { return part }
        do throws(KhoError) {
            let client = try AdminClient(
                endpoints: [endpoint.description], tls: administration.tls, settings: administration.settings)
            defer { client.close() }
            repeat {
                let page = try await client.call(.nodeAudit, request)
                part.acts += page.acts.filter(wanted)
                part.gaps += page.gaps
                request.from = page.next
            } while request.from != nil
        } catch {
            if case .node(let refusal) = error, refusal.code == .unsupported {
                part.failure = "its release cannot list its acts"
            } else {
                part.failure = CommandError(error).headline.description
            }
        }
        return part
    }

    /// All acts by their time. Each node's own order is kept, and acts with an entry in the log come in the log's
    /// order, whatever the nodes' clocks say.
    package var acts: [AuditAct] {
        var queues = parts.map { Queue($0.acts) }
        var merged: [AuditAct] = []
        while true {
            queues.removeAll { $0.rest.isEmpty }
            guard var next = queues.indices.min(by: { queues[$0].time < queues[$1].time }) else { return merged }
            while let earlier = queues.firstIndex(where: { $0.hasEntry(before: queues[next].rest.first) }) {
                next = earlier
            }
            merged.append(queues[next].removeFirst())
        }
    }

    /// The acts of one node that are not merged yet.
    private struct Queue {
        var rest: ArraySlice<AuditAct>
        /// The remaining acts that have an entry in the log.
        private var entries: ArraySlice<AuditAct>

        init(_ acts: [AuditAct]) { (rest, entries) = (acts[...], acts.filter { $0.index != nil }[...]) }

        var time: String { rest.first?.time ?? "" }

        /// Whether its next entry is an earlier one of the same log.
        func hasEntry(before act: AuditAct?) -> Bool {
            guard let log = act?.clusterID, let index = act?.index, let entry = entries.first else { return false }
            return entry.clusterID == log && entry.index ?? .max < index
        }

        mutating func removeFirst() -> AuditAct {
            if rest.first?.index != nil { entries.removeFirst() }
            return rest.removeFirst()
        }
    }
}
