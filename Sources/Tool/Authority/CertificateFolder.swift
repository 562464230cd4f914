import Console
import Core
import Glibc
import Localization

/// The folder of `--dir`: `ca.crt`, `ca.key` and `NAME.crt`, `NAME.key` of each certificate that was issued.
package struct CertificateFolder {
    package let path: String
    /// The default of `--dir`.
    package static let usualPath = "certificates"

    package init(_ path: String) { self.path = path }

    package func certificate(_ name: String) -> String { "\(path)/\(name).crt" }
    package func key(_ name: String) -> String { "\(path)/\(name).key" }

    /// A command of `kho cert` for this folder, to paste.
    package func command(_ words: String) -> String {
        path == Self.usualPath ? "kho cert \(words)" : Message("kho cert \(words) --dir \(shell: path)").description
    }

    /// The certificates in `ca.crt`.
    package func authorities() throws(CommandError) -> [CertificateInfo] {
        guard !FileAccess.isMissing(certificate("ca")) else { throw noAuthority }
        var all: [CertificateInfo] = []
        for block in CertificateInfo.blocks(try text(certificate("ca"))) { all.append(try CertificateInfo(pem: block, file: certificate("ca"))) }
        return all
    }

    private var noAuthority: CommandError {
        if path == Self.usualPath, CertificateFolder("secrets").isDeployed {
            return .file("\(path) contains no authority (ca.crt, ca.key)", remedy: .verbatim("--dir secrets"))
        }
        return .file("\(path) contains no authority (ca.crt, ca.key)", remedy: "--dir with the directory of the certificates (kho start: kho-data/certificates), or for a new cluster kho cert ca --cluster NAME --dir \(shell: path)")
    }

    package func authority() throws(CommandError) -> CertificateAuthority {
        guard !FileAccess.isMissing(certificate("ca")) else { throw noAuthority }
        guard !FileAccess.isMissing(key("ca")) else {
            throw .file("\(key("ca")) does not exist", remedy: "run the command where ca.key is; if that key is lost, \(command("ca --next"))")
        }
        return try CertificateAuthority(certificate: try text(certificate("ca")), key: try text(key("ca")))
    }

    /// The authority, for the steps that lead to the newest one in `ca.crt`. Throws if `ca.key` is an older one's.
    package func newestAuthority() throws(CommandError) -> CertificateAuthority {
        let authority = try authority()
        guard !authority.isSuperseded else {
            throw .certificate(
                "\(key("ca")) is the key of the old authority, not of the new one in ca.crt",
                remedy: hasUnfinishedAuthority
                    ? .verbatim(command("ca --next"))
                    : "copy ca.key from the directory in which kho cert ca --next was run; if that key is lost, remove the new authority from ca.crt and begin again")
        }
        return authority
    }

    /// The older authority of `ca.crt`, if it is still valid and `kho cert ca --next` has kept its key.
    package func supersededAuthority() -> CertificateAuthority? {
        let (folder, name) = SymbolicLinks.split(SymbolicLinks.file(at: key("ca")))
        let copies = ((try? SystemDisk.shared.names(in: folder)) ?? []).filter { $0.hasPrefix(name + ".old") }
        let all = copies.compactMap {
            try? CertificateAuthority(certificate: text(certificate("ca")), key: text("\(folder)/\($0)"))
        }
        return all.first { $0.isSuperseded && $0.listed.end > WallClock.now() }
    }

    /// Whether it is the secrets directory of `kho deploy`, which keeps no certificate of a machine.
    package var isDeployed: Bool {
        SymbolicLinks.resolved(path)?.hasSuffix("/secrets") == true && FileAccess.exists(path + "/backup.key")
    }

    /// The names of the `.crt` files, sorted.
    func names() throws(CommandError) -> [String] {
        guard let folder = opendir(path) else {
            let error = FileError(operation: "open", path: path, code: errno)
            throw .file(error, remedy: error.code == ENOENT ? "--dir with the directory of the certificates (kho start: kho-data/certificates), or for a new cluster kho cert ca --cluster NAME --dir \(shell: path)" : nil)
        }
        defer { closedir(folder) }
        var names: [String] = []
        while let entry = readdir(folder) {
            let name = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
            if name.hasSuffix(".crt") { names.append(String(name.dropLast(4))) }
        }
        return names.sorted()
    }

    /// The certificates that can be read.
    package func readable() -> [CertificateInfo] {
        ((try? names()) ?? []).compactMap { try? CertificateInfo(pem: text(certificate($0)), file: $0) }
    }

    /// Every certificate, by name.
    package func all() throws(CommandError) -> [(name: String, info: CertificateInfo)] {
        var all: [(name: String, info: CertificateInfo)] = []
        for name in try names() {
            let file = certificate(name), pem = try text(file)
            do throws(CommandError) { all.append((name, try CertificateInfo(pem: pem, file: file))) } catch {
                throw .certificate(error.message, remedy: name == "ca" ? "copy the current ca.crt here" : Self.moveAside(file))
            }
        }
        return all
    }

    private func text(_ path: String) throws(CommandError) -> String {
        do throws(FileError) {
            return try FileAccess.text(path)
        } catch {
            throw .file(error)
        }
    }
}
