import CKhoPlatform
import Core
import NIOCore
import NIOPosix

/// The event loops of a node. Peers have one to themselves, with the replica's loop on it: a word of theirs is what clients' requests wait for, and it must not
/// wait in turn until a loop is done with a stretch of these. Only the answers to read barriers that a loop for clients has asked for itself arrive on that loop.
package struct NodeLoops: Sendable {
    /// For clients and administrators.
    package let clients: any EventLoopGroup
    /// One loop, which the replica's loop shares.
    package let peers: any EventLoopGroup

    package init(clients: any EventLoopGroup, peers: any EventLoopGroup) {
        self.clients = clients
        self.peers = peers
    }

    /// Loops for clients that can be configured. Those beyond `PeerLane.readsMax` have no lane of their own, and ask
    /// for read barriers through the replica's loop.
    static let clientsMax = 256

    /// `System.coreCount` knows the limits of a cgroup, but not the affinity that `taskset` or systemd sets.
    package static var usableProcessors: Int {
        let lines = ((try? FileAccess.text("/proc/self/status")) ?? "").split(separator: "\n")
        let mask = lines.first { $0.hasPrefix("Cpus_allowed:") }?.drop { $0 != ":" } ?? ""
        let allowed = mask.compactMap { $0.hexDigitValue?.nonzeroBitCount }.reduce(0, +)
        return allowed > 0 ? min(allowed, System.coreCount) : System.coreCount
    }

    /// So many loops for clients, and one for peers.
    static func system(clients count: Int) -> NodeLoops {
        let peers = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let clients = MultiThreadedEventLoopGroup(numberOfThreads: count)
        for (name, loop) in [("kho-peers", peers.next())] + clients.makeIterator().enumerated().map({ ("kho-clients-\($0.offset)", $0.element) }) {
            loop.execute {
                kho_name_thread(name)
                kho_prefer_latency()
            }
        }
        return NodeLoops(clients: clients, peers: peers)
    }
}
