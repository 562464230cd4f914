import AdminWire
import Console
import Core
import Localization
import Records

/// The screen of `kho cluster status --watch` on a terminal. Its rates and events follow from successive statuses.
package struct LiveView {
    private static let eventsMax: Int = 5
    private static let columns: [Table.Column] = [
        .init("NAME", "name"), .init("ROLE", "role", .words), .init("STATE", "state", .words),
        .init("LAG", "lag", .count), .init("REQ/S", "requests", .count), .init("ERR/S", "errors", .count),
        .init("p99", "latency", alignment: .right), .init("SYNC p99", "syncMilliseconds99", .milliseconds),
    ]

    private var before: ClusterStatus?
    /// What each member said when it last answered, by its number.
    private var answered: [Int64: (starts: Int64, alarms: [String])] = [:]
    private var events: [(time: String, text: Message)] = []

    package init() {}

    /// Takes the next status, and returns the screen.
    ///
    /// - Parameter time: now, in milliseconds since 1970.
    package mutating func screen(
        _ status: ClusterStatus, at time: Int64, on terminal: Terminal, in localization: Localization = .current
    ) -> String {
        let report = status.statusReport
        let rows = report.body["nodes"]?.array ?? []
        let clock = String(Localization(.english).local(TimestampText.write(time)).dropFirst(11).prefix(8))
        let news = changes(to: status).map { (time: clock, text: $0) }
        events = (events + news).suffix(Self.eventsMax)
        defer { before = status }

        var table = Table(
            columns: Self.columns,
            rows: zip(status.nodes, rows).map { .object(($1.members ?? []) + load(of: $0, in: status)) },
            emphasis: ClusterStatus.emphasis)
        (table.localization, table.width) = (localization, terminal.columns)
        table.details = { row, localization in
            row["alarmText"]?.string.map { [localization.word(HumanText.escaped($0))] } ?? []
        }
        for member in ["lag", "syncMilliseconds99"]
        where table.rendered().split(separator: "\n").contains(where: { HumanText.width(String($0)) > terminal.columns }
        ) {
            table.columns.removeAll { $0.member == member }
        }
        let lines = events.map {
            HumanText.wrapped("\($0.time)  \(localization.text($0.text))", to: terminal.columns, indent: 10)
        }
        let parts = [
            "\(status.clusterName)  \(clock)\n",
            status.summaryText(colours: terminal.coloursOutput, localization, width: terminal.columns),
            table.rendered(colours: terminal.coloursOutput), lines.map { $0 + "\n" }.joined(),
        ]
        return parts.filter { !$0.isEmpty }.joined(separator: "\n")
    }

    /// What a query node has answered since the status before.
    private func load(of node: ClusterStatus.Node, in status: ClusterStatus) -> [Document.Member] {
        guard let before else { return [] }
        let requests = status.rate(of: { $0.reads + $0.writes + $0.errors }, node, since: before)
        let errors = status.rate(of: \.errors, node, since: before)
        let old = before.nodes.first { $0.member.node == node.member.node }?.replica?.requests?.latencies ?? []
        let counts = requests == nil ? [] : zip(node.replica?.requests?.latencies ?? [], old).map { $0 - $1 }
        return [
            .init("requests", requests.document), .init("errors", errors.document),
            .init("latency", Self.p99(counts).document),
        ]
    }

    /// The bound within which 99 % were answered.
    ///
    /// - Parameter counts: as `TimeHistogram.cumulative` has them.
    private static func p99(_ counts: [Int64]) -> String? {
        guard let all = counts.last, all > 0, let bucket = counts.firstIndex(where: { $0 * 100 >= all * 99 }) else {
            return nil
        }
        let bounds = TimeHistogram.bounds
        return bucket < bounds.count
            ? "≤ \((bounds[bucket] + 999) / 1_000) ms" : "> \(bounds[bounds.count - 1] / 1_000) ms"
    }

    private mutating func changes(to status: ClusterStatus) -> [Message] {
        var found: [Message] = []
        for node in status.nodes {
            let old = before?.nodes.first { $0.member.node == node.member.node }
            let state = status.state(of: node)
            if let before, state != old.map(before.state) {
                found.append(old == nil ? "\(node.name) has joined" : "\(node.name): \(Message.word(state))")
            }
            guard let identity = node.identity else { continue }
            let alarms = status.alarmNames(of: node)
            guard let last = answered.updateValue((identity.starts, alarms), forKey: node.member.node) else { continue }
            if last.starts != identity.starts { found.append("\(node.name) has restarted") }
            found += alarms.filter { !last.alarms.contains($0) }.map { "\(node.name) raises the alarm \($0)" }
            found += last.alarms.filter { !alarms.contains($0) }.map { "\(node.name) ends the alarm \($0)" }
        }
        if let before, let leader = status.leader?.name, leader != before.leader?.name {
            found.append("\(leader) has become the leader")
        }
        return found
    }
}
