import Core
import Synchronization
import Transport

/// The certificates with which clients have connected to a port since the start: a client that does not renew its own
/// in time is cut off. Shared by all event loops; told once for a connection.
package final class CertificateEnds: Sendable {
    /// A certificate that a connection presented.
    package struct Presented: Sendable {
        package let peer: TLSPeer
        package let der: [UInt8]
        /// When it was presented, in milliseconds since 1970.
        package let time: Int64
    }

    /// What one client has presented.
    package struct Client: Sendable {
        /// The certificate that was issued last.
        package var newest: Presented
        /// The certificate of its latest connection.
        package var last: Presented

        fileprivate func merged(with other: Client) -> Client {
            func age(_ client: Client) -> (Int64, Int64) { (client.newest.peer.notBefore, client.newest.time) }
            return Client(
                newest: age(other) >= age(self) ? other.newest : newest,
                last: other.last.time >= last.time ? other.last : last)
        }
    }

    private let clients = Mutex<[CertificateName: Client]>([:])

    package init() {}

    /// Notes the other end of a connection whose handshake is complete, with its certificate.
    package func note(_ peer: TLSPeer, der: [UInt8]) {
        let presented = Presented(peer: peer, der: der, time: WallClock.now())
        let client = Client(newest: presented, last: presented)
        clients.withLock { clients in
            // As many as there can be principals.
            guard clients[peer.name] != nil || clients.count < Limits.catalogueObjects else { return }
            clients[peer.name] = clients[peer.name]?.merged(with: client) ?? client
        }
    }

    /// The clients of this port and of another one, in the order of their names.
    package func all(and other: CertificateEnds? = nil) -> [Client] {
        let more = other?.clients.withLock { $0 } ?? [:]
        return clients.withLock { $0 }.merging(more) { $0.merged(with: $1) }
            .map { (name: $0.key.description, client: $0.value) }
            .sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }.map(\.client)
    }
}
