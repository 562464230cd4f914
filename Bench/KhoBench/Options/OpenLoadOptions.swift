import ArgumentParser

/// `--connections`
struct OpenLoadOptions: ParsableArguments {
    @Option(
        help: """
            Connections of an open load. A query node serves each on one event loop, and a bus often has only one. \
            (default: \(LoadShape.openConnections))
            """)
    var connections: Int?

    func validate() throws {
        guard let connections, !LoadShape.connectionCounts.contains(connections) else { return }
        throw ValidationError("--connections is from 1 to \(LoadShape.connectionCounts.upperBound), not \(connections)")
    }

    /// An open shape with these connections. Fewer ones get more requests in flight each. A closed shape is kept.
    func applied(to shape: LoadShape) -> LoadShape {
        guard let connections, shape.ratePerSecond != nil else { return shape }
        let depth = max(LoadShape.openDepth, LoadShape.openConnections * LoadShape.openDepth / connections)
        return LoadShape(
            connections: connections, depth: min(depth, LoadShape.depths.upperBound), ratePerSecond: shape.ratePerSecond
        )
    }
}
