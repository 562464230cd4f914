import AdminClient
import AdminWire
import Configuration
import Console
import Core
import KhoClient
import Localization
import Records
import Reports

/// The slow and refused requests of a cluster. Each is in the request log of the node that got it.
package struct RequestTrail: Sendable {
    /// What one query node has told.
    package struct Part: Sendable {
        package let node: String
        var lines: [RequestLine] = []
        /// The times of the period at which it stood still or was down.
        var outages: [RequestLine] = []
        /// The time up to which it may have dropped lines of the period.
        package var droppedUntil: String?
        /// Why it has not told all that it has.
        package var failure: String?
    }

    /// By the nodes' names.
    package let parts: [Part]

    /// Asks all query nodes at the same time.
    package static func take(
        _ administration: Administration, _ request: RequestLogRequest
    ) async throws(CommandError) -> RequestTrail {
        let status = try await ClusterStatus.take(administration).warningOfOtherClusters()
        let parts: [Part] = await withTaskGroup(of: Part.self) { group in
            for node in status.nodes where node.servesClients {
                group.addTask { await part(of: node, administration, request) }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
        return RequestTrail(parts: parts.sorted { $0.node < $1.node })
    }

    private static func part(
        of node: ClusterStatus.Node, _ administration: Administration, _ request: RequestLogRequest
    ) async -> Part {
        var (part, request) = (Part(node: node.name, failure: node.trouble), request)
        guard part.failure == nil, let endpoint = node.endpoint else { return part }
        do throws(KhoError) {
            let client = try AdminClient(
                endpoints: [endpoint.description], tls: administration.tls, settings: administration.settings)
            defer { client.close() }
            repeat {
                let page = try await client.call(.nodeRequests, request)
                part.lines += page.requests
                part.outages += page.outages ?? []
                (part.droppedUntil, request.from) = (part.droppedUntil ?? page.droppedUntil, page.next)
            } while request.from != nil
        } catch {
            part.failure = CommandError(error).headline.description
        }
        return part
    }

    /// Whether no node has a line.
    package var isEmpty: Bool { parts.allSatisfy(\.lines.isEmpty) }

    /// A warning for each time at which a node served nobody. Calls that met it are in no line.
    package var outageWarnings: [Message] {
        parts.flatMap { part in
            part.outages.map { line -> Message in
                let end = TimeOption.phrase(TimestampText.parse(withOffset: line.time) ?? 0)
                let seconds = (line.milliseconds + 999) / 1_000
                return line.outage == .stall
                    ? "\(part.node) stood still for about \(seconds) s until \(end)"
                    : "\(part.node) was down for about \(seconds) s until \(end)"
            }
        }
    }

    private var outages: Document {
        .array(
            parts.flatMap { part in
                part.outages.map { line -> Document in
                    [
                        "node": .string(part.node), "outage": .string(line.operation), "until": .string(line.time),
                        "milliseconds": .int(line.milliseconds),
                    ]
                }
            })
    }

    private var completeness: Completeness {
        Completeness(
            parts.compactMap { part in
                part.failure.map { .relayed("\(part.node): \($0)") }
                    ?? part.droppedUntil.map { "\(part.node) may have dropped its lines up to \($0) for lack of space" }
            })
    }

    private var lines: [(node: String, line: RequestLine)] {
        parts.flatMap { part in part.lines.map { (node: part.node, line: $0) } }.sorted { $0.line.time < $1.line.time }
    }

    /// All lines, oldest first.
    package var list: Report {
        let rows = lines.map { node, line in
            Document.object(
                (line.document.members ?? []) + [
                    .init("node", .string(node)), .init("milliseconds", .int(line.milliseconds)),
                    .init("cause", .string(line.cause)),
                ])
        }
        return Report(
            schema: "kho.requests/1", body: ["requests": .array(rows), "outages": outages],
            rows: "requests",
            columns: [
                .init("TIME", "time", .time), .init("NODE", "node"), .init("CONSUMER", "consumer"),
                .init("OPERATION", "operation"), .init("DATASET", "dataset"), .init("CASE", "case"),
                .init("COUNT", "count", .count), .init("MS", "milliseconds", .count), .init("QUEUE", "queue", .count),
                .init("BARRIER", "barrier", .count), .init("WORK", "work", .count), .init("SYNC", "sync", .count),
                .init("EXAMINED", "examined", .count), .init("BY INDEX", "index"), .init("ERROR", "error"),
                .init("CAUSE", "cause", .words),
            ], completeness: completeness)
    }

    /// A row for each consumer and cause, the most frequent first.
    package var sums: Report {
        let groups = Dictionary(grouping: lines) { [$0.line.consumer, $0.line.error ?? "", $0.line.cause] }
        let rows = groups.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { key, group -> Document in
            let nodes = Set(group.map(\.node)).sorted().joined(separator: ",")
            let count: Int64 = group.reduce(0) { $0 &+ $1.line.count }
            let slowest: Int64 = group.map(\.line.milliseconds).max() ?? 0
            return [
                "consumer": .string(key[0]), "nodes": .string(nodes), "requests": .int(count), "slowest": .int(slowest),
                "error": key[1].isEmpty ? .null : .string(key[1]), "cause": .string(key[2]),
            ]
        }
        let sorted = rows.sorted { $0["requests"]?.int ?? 0 > $1["requests"]?.int ?? 0 }
        return Report(
            schema: "kho.requests.sum/1", body: ["sums": .array(sorted), "outages": outages],
            rows: "sums",
            columns: [
                .init("CONSUMER", "consumer"), .init("NODE", "nodes"), .init("REQUESTS", "requests", .count),
                .init("SLOWEST MS", "slowest", .count), .init("ERROR", "error"), .init("CAUSE", "cause", .words),
            ], completeness: completeness)
    }
}

extension RequestLine {
    /// Why it was refused, or else what has taken most of its time. A cancelled request is listed for its time.
    var cause: String {
        if let reason, error != "KHO-\(ErrorCode.cancelled.rawValue)" { return reason }
        let longest = max(queue, barrier, work, sync)
        let cause: Message =
            if longest == sync, ["put", "update", "delete", "batch", "openSession", "steward"].contains(operation) {
                "waited for the storage nodes and this node to store the write"
            } else if longest == sync {
                "waited for this node's disk to sync the disclosure log"
            } else if longest == barrier {
                "waited for the storage nodes, or for this node to catch up"
            } else if longest == queue, work < queue / 2 {
                "waited behind other requests"
            } else if examined ?? 0 < 1_000 {
                "read slowly from this node's disk or memory"
            } else if index == nil {
                "read many records without an index"
            } else {
                "read many records by an index"
            }
        return cause.description
    }
}
