import Synchronization
import Transport

/// A client's certificate, key and authorities: the newest content of its files that fits together.
package final class ClientIdentity: Sendable {
    /// How often a client that is in use reads its files.
    package static let reloadSeconds = 5

    /// The identities of `shared`, by the files' paths.
    private static let known = Mutex<[(tls: KhoTLS, identity: ClientIdentity)]>([])

    let context: RenewableContext
    private let files: TLSFiles
    private let identity: RenewableIdentity
    /// The value of `fault`. Locked while the files are read, so that older content never replaces newer.
    private let lastFault = Mutex<String?>(nil)

    /// Reads the files. Throws `identity`.
    init(_ tls: KhoTLS) throws(KhoError) {
        files = TLSFiles(certificate: tls.certificate, key: tls.key, authority: tls.authority)
        do throws(TransportError) {
            identity = RenewableIdentity(try TLSIdentity(files: files))
            context = try identity.context { identity throws(TransportError) in
                try identity.clientContext(protocols: ["kho/1"], verifiesHost: tls.verifiesHost)
            }
        } catch { throw .identity(error.description) }
    }

    /// One identity for all clients of the process with these files. A command that makes a client for each call then
    /// goes on with the last good files while new ones are copied.
    static func shared(_ tls: KhoTLS) throws(KhoError) -> ClientIdentity {
        try known.withLock { known throws(KhoError) in
            if let found = known.first(where: { $0.tls == tls }) { return found.identity }
            let identity = try ClientIdentity(tls)
            known.append((tls, identity))
            return identity
        }
    }

    /// What new connections are made with.
    package var current: TLSIdentity { identity.current }

    /// Why the files, as they were read last, are not in use; nil if they are.
    package var fault: String? { lastFault.withLock { $0 } }

    /// Reads the files, and uses them from now on if they are new and fit. Blocks on the disk.
    func reload() {
        lastFault.withLock { fault in
            do throws(TransportError) { fault = try takeNew() } catch { fault = error.description }
        }
    }

    /// Returns or throws why the files are not used.
    private func takeNew() throws(TransportError) -> String? {
        let (content, old) = (try TLSContent(reading: files), identity.current)
        guard content != old.content else { return nil }
        let new = try TLSIdentity(files: files, content: content)
        // Sessions of writes and what is known of datasets belong to one principal.
        guard new.name == old.name else {
            return "\(files.certificate): names \(new.name), not \(old.name); restart the program to change its name"
        }
        // A client may have been given the nodes' authority alone, and not its own.
        guard new.namesTrustedIssuer || !old.namesTrustedIssuer else {
            throw .foreign(certificate: files.certificate, authority: files.authority)
        }
        try identity.renew(new)
        return nil
    }
}
