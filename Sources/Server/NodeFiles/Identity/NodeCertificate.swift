import Core
import Transport

/// The certificate, key and authority that a node's configuration names.
package enum NodeCertificate {
    static func files(_ configuration: NodeConfiguration) -> TLSFiles {
        let files = configuration.tls
        return TLSFiles(certificate: files.certificate, key: files.key, authority: files.ca)
    }

    /// Makes the checks of a node's start, and returns their warnings. Blocks on the disk.
    package static func check(_ configuration: NodeConfiguration) throws(NodeError) -> [String] {
        try read(configuration).warnings
    }

    /// Reads the files, which must fit together. Blocks on the disk.
    static func read(_ configuration: NodeConfiguration) throws(NodeError) -> TLSIdentity {
        try identity(configuration, try content(configuration))
    }

    static func content(_ configuration: NodeConfiguration) throws(NodeError) -> TLSContent {
        do throws(TransportError) { return try TLSContent(reading: files(configuration)) } catch {
            throw .transport(error)
        }
    }

    /// The identity that the files hold: a certificate for this node, valid now, with its key, issued by the authority.
    /// Blocks for some milliseconds.
    ///
    /// - Parameter cluster: whose certificate it must be; nil for any.
    static func identity(
        _ configuration: NodeConfiguration, _ content: TLSContent, of cluster: String? = nil
    ) throws(NodeError) -> TLSIdentity {
        let files = files(configuration)
        let identity: TLSIdentity
        do throws(TransportError) { identity = try TLSIdentity(files: files, content: content) } catch {
            throw .transport(error)
        }
        let name = identity.name
        let expected = "kho://\(cluster ?? name.cluster)/node/-/\(configuration.name)"
        guard name.description.utf8.elementsEqual(expected.utf8) else {
            throw .wrongCertificate(path: files.certificate, says: name.description, expected: expected)
        }
        do throws(TransportError) { try identity.checkAuthority() } catch { throw .transport(error) }
        return identity
    }
}
