import Core
import Glibc
import TestSupport
import Transport

extension TestCertificates {
    /// Writes the contents of `sources`, one after the other, over `file`; all are in the folder.
    ///
    /// - Parameter missing: bytes that are left out at the end, as by a copy that is not complete.
    package func copy(_ sources: String..., to file: String, missing: Int = 0) throws {
        let bytes = try sources.flatMap { try FileAccess.bytes(path($0)) }.dropLast(missing)
        let descriptor = open(path(file), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw InVain("\(path(file)) cannot be written: errno \(errno)") }
        defer { close(descriptor) }
        try FileAccess.writeAll(Array(bytes), to: descriptor, path: path(file))
    }

    /// A cluster in the middle of a change of its authority: the authorities `old` and `new`, which have one name, and
    /// `both`. For each holder there are `old-NAME` and `new-NAME`.
    ///
    /// - Parameter holders: names, each with its URI.
    package static func changingAuthority(_ holders: KeyValuePairs<String, String>) throws -> TestCertificates {
        let all = try TestCertificates(authorities: [])
        for (authority, days) in [("old", 1), ("new", 3)] {
            try all.run(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=authority "
                    + "-keyout \(authority).key -out \(authority).pem -days \(days)")
            for (name, uri) in holders {
                try all.issue("\(authority)-\(name)", "URI:\(uri)", "IP:127.0.0.1", authority: authority)
            }
        }
        try all.copy("new.pem", "old.pem", to: "both.pem")
        return all
    }
}
