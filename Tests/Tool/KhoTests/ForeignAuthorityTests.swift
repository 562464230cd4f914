import Console
import Core
import Foundation
import TestTraits
import Testing

@testable import Authority
@testable import kho

/// Authorities that this build did not make: those of releases, and those that openssl made.
extension CertificateTests {
    private static let releases = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../Released")

    /// openssl's text of a certificate without what is random: serial number, dates, key, its identifier, signature.
    private func form(_ path: String) throws -> [Substring] {
        let options = "no_serial,no_validity,no_pubkey,no_sigdump"
        var lines = try openssl("x509", "-in", path, "-noout", "-text", "-nameopt", "show_type", "-certopt", options)
            .output.split(separator: "\n")
        lines.remove(at: try #require(lines.firstIndex { $0.contains("Subject Key Identifier") }) + 1)
        return lines
    }

    @Test(.needs("xz"), arguments: ["161b7b3", "f771e61"]) func aReleasesAuthorityIssuesWhatItIssuedThen(
        release: String
    ) async throws {
        try await withFolder { kept in
            try FileAccess.makeFolders(kept.path)
            let archive = Self.releases.appending(path: "\(release)/data.tar.xz").path
            let words = ["tar", "-xf", archive, "-C", kept.path, "--strip-components=2", "./certificates"]
            try Process.run(URL(filePath: "/usr/bin/env"), arguments: words).waitUntilExit()
            let authority = try kept.authority(), new = CertificateFolder(kept.path + "/new")
            let old = try kept.all().filter { ["ca", "n1", "admin"].contains($0.name) }
            #expect(old.count == 3)
            for (file, info) in old {
                let now = info.notBefore + 3_600_000
                let issued =
                    try info.name.map { try authority.issue($0, hosts: info.hosts, days: 1, now: now) }
                    ?? CertificateAuthority.make(cluster: authority.cluster, days: 1, now: now)
                try new.write(issued, name: file, force: false)
                #expect(try form(new.certificate(file)) == form(kept.certificate(file)))
                #expect(authority.signed(info))
                guard file != "ca" else { continue }
                let verified = try openssl(
                    "verify", "-x509_strict", "-attime", "\(now / 1_000)", "-CAfile", kept.certificate("ca"),
                    new.certificate(file))
                #expect(verified.status == 0, "\(verified.output)")
            }
        }
    }

    @Test(arguments: [("rsa", "rsa_keygen_bits:2048"), ("ec", "group:P-384"), ("ed25519", nil)])
    func anAuthorityWithAnotherKindOfKeyIssues(algorithm: String, option: String?) async throws {
        try await withFolder { folder in
            try FileAccess.makeFolders(folder.path)
            let (key, certificate) = (folder.key("ca"), folder.certificate("ca"))
            _ =
                try option.map { try openssl("genpkey", "-algorithm", algorithm, "-pkeyopt", $0, "-out", key) }
                ?? openssl("genpkey", "-algorithm", algorithm, "-out", key)
            _ = try openssl(
                "req", "-x509", "-key", key, "-subj", "/CN=ca", "-addext", "subjectAltName=URI:kho://c", "-out",
                certificate)
            try await kho("cert", "node", "--name", "n1", "--host", "h", "--dir", folder.path)
            let verified = try openssl("verify", "-CAfile", certificate, folder.certificate("n1"))
            #expect(verified.status == 0, "\(verified.output)")

            let encrypted = try openssl("pkey", "-in", key, "-aes256", "-passout", "pass:secret").output
            for (text, message) in [(encrypted, "ca.key is encrypted"), ("", "ca.key is not a private key (PEM)")] {
                try FileAccess.replace(key, Array(text.utf8))
                let error = #expect(throws: CommandError.self) { try folder.authority() }
                #expect(error?.message.description == message)
            }
        }
    }
}
