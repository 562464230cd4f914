import AdminClient
import Core
import KhoClient
import Synchronization

/// A client of the administration port that is made for the first call, and closed when this is released.
final class KeptConnection: Sendable {
    private let made: Mutex<AdminClient?> = Mutex(nil)

    deinit { made.withLock { $0 }?.close() }

    func client(of endpoints: [Endpoint], tls: KhoTLS, settings: KhoSettings) throws(KhoError) -> AdminClient {
        try made.withLock { made throws(KhoError) in
            if let made { return made }
            let client = try AdminClient(endpoints: endpoints.map(\.description), tls: tls, settings: settings)
            made = client
            return client
        }
    }
}
