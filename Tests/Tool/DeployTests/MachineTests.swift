import Core
import NodeFiles
import Testing

@testable import Deploy

/// What a machine knows of the clusters that were replaced.
@Suite struct MachineTests {
    private let clusters: [ClusterID] = (1...3).map { ClusterID(high: 0, low: $0) }

    /// The numbers are indexes of `clusters`.
    private func former(in own: Int, predecessors: [Int], noted: [Int]) throws -> [Int] {
        let folder = try TemporaryFolder(prefix: "kho-machine")
        defer { folder.remove() }
        let text = noted.map { "\(clusters[$0])\n" }.joined()
        var machine = Machine(
            node: ClusterFile.Node(name: "n1", site: "main", host: "10.1.0.11", isQuery: false),
            report: MachineReport("file \(MachineReport.replaced) \(Hex.encode(Array(text.utf8)))"))
        machine.identity = try NodeIdentity.open(in: folder.path, clusterName: "c", name: "n1", mayBegin: true)
        machine.identity?.place = .init(cluster: clusters[own], node: NodeID(1), firstMembership: .empty)
        for index in predecessors { machine.fences.add(.init(clusters[index], addresses: [])) }
        return machine.formerClusters.compactMap { id in clusters.firstIndex { $0.description == id } }
    }

    @Test func anInterruptedRecoveryHasReplacedNothing() throws {
        #expect(try former(in: 1, predecessors: [1], noted: [0, 1]) == [])
    }

    @Test func aNewClusterReplacesAllThatWereKnownBeforeIt() throws {
        #expect(try former(in: 2, predecessors: [0], noted: [0, 1]) == [0, 1])
    }
}
