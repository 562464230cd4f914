import Console
import Core
import Localization

/// Tells a host that is not this machine's from a port that is taken.
enum HostCheck {
    /// Throws for the first host on which no port can be opened.
    static func expectOwn(_ hosts: [String], remedy: Message) throws(CommandError) {
        for host in hosts {
            guard let reason = Ports.obstacle(toListeningOn: Endpoint(host: host, port: 0)) else { continue }
            let message: Message =
                switch Ports.address(of: host) {
                case nil: "the host name \"\(host)\" is found neither in /etc/hosts nor in DNS"
                case host: "\(host) is not an address of this machine"
                case let address?:
                    "the host name \"\(host)\" leads to \(address), which is not an address of this machine"
                }
            throw CommandError(8109, message, details: [.verbatim(reason)], remedy: remedy, status: .configuration)
        }
    }

    /// Warns of a name that leads to the loopback interface, as a machine's own does on Debian.
    static func warnIfLocal(_ host: String) {
        guard host != "localhost", let address = Ports.address(of: host), address != host,
            address.hasPrefix("127.") || address == "::1"
        else { return }
        StandardStreams.warn(
            "the host name \"\(host)\" leads to \(address), which other machines cannot reach: see /etc/hosts")
    }
}
