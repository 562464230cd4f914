/// The first part of the table: a province's requests, in Kho and in PostgreSQL.
enum ProvinceAims {
    private typealias Line = ComparisonPlan.Line
    private typealias Goal = ComparisonPlan.Goal

    private static let lease: String = "province", readIndex: String = "province-read-index"
    private static let standby: String = "postgres-standby"
    /// These share one load of data, which no other workload has.
    static let workloads: [String] = [lease, readIndex]

    /// Each aim with the runs that it needs. PostgreSQL has one way to read, so one run serves both of Kho's.
    static var goals: [(ComparisonPlan.Goal, [ComparisonPlan.Line])] {
        let (single, pipelined) = (LoadShape(connections: 64, depth: 1), LoadShape(connections: 16, depth: 16))
        let open = LoadShape(connections: LoadShape.openConnections, depth: LoadShape.openDepth, ratePerSecond: 2_000)
        let memory = Goal(name: "300 MB, of the query node's anonymous memory, province", atLeast: 1, unit: "×") {
            medians in workloads.compactMap { medians.queryNodeBytes[$0] }.max().map { [300e6 / max(1, $0)] } ?? []
        }
        let lone = LoadShape(connections: 1, depth: 1)
        return [
            ratio(readIndex, lone, atLeast: 0.7), ratio(readIndex, single, atLeast: 3),
            ratio(readIndex, pipelined, atLeast: 7), ratio(readIndex, open),
            ratio(readIndex, lone, atLeast: 1.5, against: standby), ratio(readIndex, single, against: standby),
            ratio(readIndex, pipelined, against: standby), ratio(readIndex, open, against: standby),
            ratio(lease, single, atLeast: 3), ratio(lease, pipelined, atLeast: 4), ratio(lease, open),
            (memory, [Line(target: "kho", workload: lease, shape: pipelined)]),
        ]
    }

    /// The ratio of the rates, or for an open load the inverse ratio of the p99s, so that more is better.
    private static func ratio(
        _ workload: String, _ shape: LoadShape, atLeast: Double = 0, against target: String = "postgres"
    ) -> (Goal, [Line]) {
        let own = Line(target: "kho", workload: workload, shape: shape)
        let peer = Line(target: target, workload: lease, shape: shape)
        let isOpen = shape.ratePerSecond != nil
        let name = "province, \(workload == lease ? "read lease" : "ReadIndex"), \(shape)"
        let figure = isOpen ? ", inverse of the p99 by number" : ""
        let goal = Goal(name: name + figure, atLeast: atLeast, unit: "×", peers: [peer]) {
            isOpen ? $0.ratios(peer, own, of: \.p99s) : $0.ratios(own, peer)
        }
        return (goal, [own, peer])
    }
}
