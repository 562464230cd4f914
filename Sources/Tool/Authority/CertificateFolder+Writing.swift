import Console
import Core
import Cryptography
import Glibc
import Localization

/// Changes of the folder. A change that fails leaves the earlier files as they were.
extension CertificateFolder {
    /// Waits for other commands that change the folder. The lock is taken before the authority is read.
    package func lock() -> ChangeLock.Held? { ChangeLock.take(of: certificate("ca")) }

    /// Writes both files, the key readable by its owner only. Files that exist are replaced only with `force`.
    package func write(_ issued: IssuedCertificate, name: String, force: Bool) throws(CommandError) {
        try expectReplaceable(name)
        if !force { try expectUnused(name) }
        do throws(FileError) { try FileAccess.makeFolders(path, mode: 0o750) } catch { throw .file(error) }
        var files = FileReplacement()
        let copy = name == "ca" || hasStrayKey(name) ? try keepKey(of: name, in: &files) : nil
        add(issued, name: name, to: &files)
        try write(files, replacing: force)
        tell(copy, ofKeyOf: name)
    }

    /// Replaces certificates and their keys, all or none. A key that is not that of the earlier certificate is kept.
    package func write(renewed: [(name: String, issued: IssuedCertificate)]) throws(CommandError) {
        var files = FileReplacement(), copies: [(name: String, path: String?)] = []
        var done: Set<String> = []
        for (name, issued) in renewed {
            try expectReplaceable(name)
            // Links can give one certificate several names.
            guard done.insert(SymbolicLinks.resolved(certificate(name)) ?? name).inserted else { continue }
            if hasStrayKey(name) { copies.append((name, try keepKey(of: name, in: &files))) }
            add(issued, name: name, to: &files)
        }
        try write(files)
        for copy in copies { tell(copy.path, ofKeyOf: copy.name) }
    }

    /// Writes the next authority: its certificate before those of `kept`, which are still trusted. The earlier key is
    /// kept. The certificate comes before the key, so that `ca.key` belongs to `ca.crt` at each moment.
    package func write(authority issued: IssuedCertificate, keeping kept: [String]) throws(CommandError) {
        try expectReplaceable("ca")
        var files = FileReplacement()
        let copy = try keepKey(of: "ca", in: &files)
        files.add(certificate("ca"), Array(([issued.certificate] + kept).joined().utf8), mode: 0o644)
        files.add(key("ca"), Array(issued.key.utf8), mode: 0o600)
        try write(files)
        tell(copy, ofKeyOf: "ca")
    }

    /// Leaves one authority's certificate in `ca.crt`.
    package func write(onlyAuthority text: String) throws(CommandError) {
        var files = FileReplacement()
        files.add(certificate("ca"), Array(text.utf8), mode: 0o644)
        try write(files)
    }

    /// Whether `write(authority:keeping:)` has died between the certificate and the key.
    package var hasUnfinishedAuthority: Bool {
        guard let key = Self.readKey(FileReplacement.part(of: key("ca"))), let first = try? authorities().first
        else { return false }
        return first.certificate.belongs(to: key)
    }

    /// Gives the key of an unfinished authority its name.
    package func finishAuthority() throws(CommandError) {
        let target = SymbolicLinks.file(at: key("ca"))
        do throws(FileError) { try StagedFile(target).commit() } catch {
            throw .file(FileError(operation: "rename", path: key("ca"), code: error.code))
        }
        do throws(FileError) { try FileAccess.syncName(of: target) } catch { throw .file(error) }
    }

    /// The private key in a file; nil if the file is missing, encrypted or no key.
    package static func readKey(_ path: String) -> KeyPair? { try? KeyPair(pem: FileAccess.bytes(path)) }

    /// The remedy when a file is in the way.
    package static func moveAside(_ file: String) -> Message {
        "mv \(shell: file) \(shell: Paths.unusedName(file + ".old", "")), then repeat the command"
    }

    private func expectUnused(_ name: String) throws(CommandError) {
        let files = [certificate(name), key(name)].filter(FileReplacement.exists)
        guard let first = files.first else { return }
        var remedy = Self.moveAside(first)
        if name == "ca", first == certificate(name) {
            remedy = "another --dir for a new cluster, or \(command("ca --next")) to change this cluster's authority"
        } else if files.count == 2 {
            remedy = "\(command("list")) shows whose it is; use another --name, or move both files away"
        }
        throw .file("\(first) already exists", remedy: remedy)
    }

    /// The key comes first: a renewal that dies before the certificate is still due.
    private func add(_ issued: IssuedCertificate, name: String, to files: inout FileReplacement) {
        files.add(key(name), Array(issued.key.utf8), mode: 0o600)
        files.add(certificate(name), Array(issued.certificate.utf8), mode: 0o644)
    }

    /// Adds a copy of the key under an unused name, and returns that name; nil if there is no key.
    private func keepKey(of name: String, in files: inout FileReplacement) throws(CommandError) -> String? {
        guard !FileAccess.isMissing(key(name)) else { return nil }
        let copy = Paths.unusedName(SymbolicLinks.file(at: key(name)) + ".old", "")
        do throws(FileError) { files.add(copy, try FileAccess.bytes(key(name)), mode: 0o600) } catch {
            throw .file(error)
        }
        return copy
    }

    private func tell(_ copy: String?, ofKeyOf name: String) {
        if let copy { StandardStreams.tell("\(key(name)): the earlier key is kept as \(copy)") }
    }

    private func write(_ files: FileReplacement, replacing: Bool = true) throws(CommandError) {
        do throws(FileError) { try files.write(in: path, replacing: replacing) } catch { throw .file(error) }
    }
}
