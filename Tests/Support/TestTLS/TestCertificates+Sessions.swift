import Core
import TestSupport

extension TestCertificates {
    /// Whether a port resumes the session of a client with this certificate.
    ///
    /// - Parameters:
    ///   - options: more options of `openssl s_client`.
    ///   - request: a text after which the server closes the connection.
    package func isSessionResumed(port: Int, as name: String, options: String, request: String) throws -> Bool {
        try FileAccess.replace(path("request"), Array(request.utf8), mode: 0o600)
        let client: String = "s_client -connect 127.0.0.1:\(port) -cert \(name).pem -key \(name).key -ign_eof"
        // The exit status depends on how the server closes, so only the client's report counts.
        for way in ["out", "in"] { try? run("\(client) \(options) -sess_\(way) session <request") }
        let report: String = String(decoding: try FileAccess.bytes(path("openssl.log")), as: UTF8.self)
        guard report.contains("Reused, TLS") || report.contains("New, TLS") else { throw InVain(report) }
        return report.contains("Reused, TLS")
    }
}
