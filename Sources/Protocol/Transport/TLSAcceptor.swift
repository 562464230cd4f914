import NIOSSL

/// Gives each accepted connection its TLS context.
///
/// TLS checks no certificate when it resumes a session, and NIOSSL can neither refuse sessions nor show their chain.
/// But each context has its own ticket keys. So a port that demands certificates makes a context for each connection,
/// and every client's whole chain is checked at every handshake.
package final class TLSAcceptor: Sendable {
    private let configuration: TLSConfiguration
    /// The context of a port that asks for no certificate, whose clients may resume their sessions.
    private let shared: NIOSSLContext?

    /// Throws if the library refuses the configuration. It must name no files, since event loops use it.
    package init(_ configuration: TLSConfiguration) throws {
        let first: NIOSSLContext = try NIOSSLContext(configuration: configuration)
        self.configuration = configuration
        shared = configuration.certificateVerification == .none ? first : nil
    }

    /// Returns the context for one connection.
    package func context() throws -> NIOSSLContext { try shared ?? NIOSSLContext(configuration: configuration) }
}
