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
        package var acts: [AuditAct] = []
        /// Why acts may be missing.
        package var gaps: [String] = []
        /// Why it has not told all that it has.
        package var failure: String?
        /// What it knows of the files of former members.
        var known: [ListedGap] = []

        /// Whether the time of a listed act may be wrong.
        package var hasDoubtfulTimes: Bool { acts.contains { $0.logTime != nil } }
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
        let former: [Part] = parts.flatMap(\.known).distinct.map { Part(node: $0.node, gaps: [$0.text]) }
        return AuditTrail(parts: (parts + former).sorted { $0.node < $1.node })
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
            var (runs, count): ([AuditPage.Run], Int64) = ([], 0)
            repeat {
                let page = try await client.call(.nodeAudit, request)
                part.acts += page.acts.filter(wanted)
                part.known += page.known ?? []
                part.gaps += page.gaps.filter { page.known?.map(\.text).contains($0) != true }
                (runs, count) = (runs + (page.runs ?? []), page.count ?? count)
                request.from = page.next
            } while request.from != nil
            part.gaps += holes(in: runs, upTo: count, request)
        } catch {
            part.failure = CommandError(error).headline.description
        }
        return part
    }

    /// Names the acts of a node that are in none of its files, and can be of the period.
    static func holes(in runs: [AuditPage.Run], upTo count: Int64, _ request: AuditRequest) -> [String] {
        var end = AuditPage.Run()
        (end.first, end.last, end.from) = (count &+ 1, count, .max)
        var (holes, last, time): ([String], Int64, Int64) = ([], 0, .min)
        for run in (runs + [end]).sorted(by: { $0.first < $1.first }) where run.last > last {
            if run.first - 1 > last, run.from >= request.since ?? .min, time < request.until ?? .max {
                holes.append(
                    "its audit files lack the acts \(last + 1) to \(run.first - 1): a file was removed, moved or cut")
            }
            (last, time) = (run.last, run.until)
        }
        return holes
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
