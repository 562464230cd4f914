import Core
import Glibc
import JSON
import Localization

/// The file in which `kho watch` keeps how far it has printed, and of what. Locked from `init` until `close`; owned by
/// one task.
///
///     {"schema": "kho.watch.position/1", "cluster": …, "principal": …, "dataset": …, "prefix": …,
///      "fields": null or {NAME: NUMBER, …}, "fromNow": …, "position": base64url}
package struct PositionFile: Sendable {
    /// What a position is bound to. A node can only say that it does not fit; this says why.
    package struct Subject: Sendable {
        package var cluster: String, principal: String, dataset: String, prefix: String
        /// The selected fields; nil for all.
        package var fields: [(name: String, number: Int64)]?
        /// The records that were there at the beginning were left out.
        package var fromNow: Bool

        package init(
            cluster: String, principal: String, dataset: String, prefix: String,
            fields: [(name: String, number: Int64)]?, fromNow: Bool
        ) {
            (self.cluster, self.principal, self.dataset) = (cluster, principal, dataset)
            (self.prefix, self.fields, self.fromNow) = (prefix, fields, fromNow)
        }
    }

    /// The path as the user gave it.
    package let path: String
    /// The path after symbolic links.
    private let target: String
    private let lock: ChangeLock.Held
    /// The remedy of a file that is of no use.
    private let anew: Message
    private var saved: (subject: Subject, position: [UInt8])?

    private static let schema = "kho.watch.position/1"
    /// The largest size in bytes, more than a file with 255 fields has.
    private static let bytesMax = 1 << 17

    /// Takes the lock and reads the file. One that is missing or empty has no position.
    ///
    /// - Throws: if the file is in use, is anything else, or could not be replaced.
    package init(_ path: String, anew: Message) throws(CommandError) {
        (self.path, self.anew, target) = (path, anew, SymbolicLinks.file(at: path))
        // First without the lock, whose file is not to be made beside a device or in a stranger's folder.
        _ = try Self.read(path, anew)
        let folder = SymbolicLinks.split(target).folder
        guard access(folder, W_OK | X_OK) == 0 else {
            let error = FileError(operation: "write", path: folder, code: errno)
            let make: Message = "mkdir -p \(shell: folder), then repeat the command"
            throw .file(error, remedy: error.code == ENOENT ? make : nil)
        }
        let held: ChangeLock.Held?
        do throws(FileError) { held = try ChangeLock.takeIfFree(of: path) } catch { throw .file(error) }
        guard let held else {
            throw CommandError(
                8003, "another kho watch is using \(path)",
                remedy: "wait until it ends, or give each reader a position file of its own", status: .tryAgain)
        }
        lock = held
        do throws(CommandError) { saved = try Self.read(path, anew) } catch {
            held.release()
            throw error
        }
    }

    /// Releases the lock. To be called once.
    package func close() { lock.release() }

    /// The subject of the saved position; nil if there is none.
    package var subject: Subject? { saved?.subject }

    /// The position to go on from; empty for none. Throws if it is of another subject.
    package func position(for subject: Subject) throws(CommandError) -> [UInt8] {
        guard let (old, position) = saved else { return [] }
        func differ(_ a: String, _ b: String) -> Bool { !a.utf8.elementsEqual(b.utf8) }
        let hasSameNumbers = old.fields?.map(\.number).sorted() == subject.fields?.map(\.number).sorted()
        let difference: Message
        if differ(old.cluster, subject.cluster) {
            difference = "\(path) has a position in cluster \(old.cluster), not in \(subject.cluster)"
        } else if differ(old.dataset, subject.dataset) {
            difference = "\(path) has a position in dataset \(old.dataset), not in \(subject.dataset)"
        } else if differ(old.principal, subject.principal) {
            difference = "\(path) has a position of \(old.principal), not of \(subject.principal)"
        } else if differ(old.prefix, subject.prefix) {
            difference = "\(path) has a position for another --prefix"
        } else if !hasSameNumbers, old.fields?.map(\.name).sorted() != subject.fields?.map(\.name).sorted() {
            difference = "\(path) has a position for other --fields"
        } else if old.fromNow, !subject.fromNow {
            difference = "\(path) has a position that was made with --from-now"
        } else if !old.fromNow, subject.fromNow {
            difference = "\(path) has a position that was made without --from-now"
        } else {
            // The same names with other numbers are fields that were made again: a new copy begins.
            return hasSameNumbers ? position : []
        }
        var command = Message("kho watch \(shell: old.dataset)").description
        if !old.prefix.isEmpty { command += Message(" --prefix \(shell: old.prefix)").description }
        if let fields = old.fields { command += " --fields " + fields.map(\.name).joined(separator: ",") }
        if old.fromNow { command += " --from-now" }
        throw .badData(difference, details: ["it was written by: \(command)"], remedy: anew)
    }

    /// Replaces the file by one rename, durably.
    package mutating func save(_ position: [UInt8], of subject: Subject) throws(CommandError) {
        let fields = subject.fields.map { Document.object($0.map { .init($0.name, .int($0.number)) }) }
        let document: Document = [
            "schema": .string(Self.schema), "cluster": .string(subject.cluster),
            "principal": .string(subject.principal), "dataset": .string(subject.dataset),
            "prefix": .string(subject.prefix), "fields": fields ?? .null, "fromNow": .bool(subject.fromNow),
            "position": .string(Base64.encodeURL(position)),
        ]
        var old = stat()
        let isThere = stat(target, &old) == 0
        do throws(FileError) {
            let bytes = Array((JSONWriter.indented(document) + "\n").utf8)
            try FileAccess.replaceShared(target, bytes, mode: isThere ? old.st_mode & 0o777 : 0o640)
        } catch { throw .file(error) }
        // A trial by root leaves the file to the service that it belongs to.
        if isThere, geteuid() == 0 { lchown(target, old.st_uid, old.st_gid) }
        saved = (subject, position)
    }

    private static func read(
        _ path: String, _ anew: Message
    ) throws(CommandError) -> (subject: Subject, position: [UInt8])? {
        var status = stat()
        guard stat(path, &status) == 0 else {
            guard errno == ENOENT else { throw .file(FileError(operation: "open", path: path, code: errno)) }
            return nil
        }
        let foreign = CommandError.badData(
            "\(path) is not a position file of kho watch, and is not overwritten", remedy: anew)
        guard status.st_mode & S_IFMT == S_IFREG, status.st_size <= bytesMax else { throw foreign }
        for stream in [STDOUT_FILENO, STDERR_FILENO] {
            var other = stat()
            guard fstat(stream, &other) == 0, (other.st_dev, other.st_ino) == (status.st_dev, status.st_ino) else {
                continue
            }
            throw .usage("\(path) cannot be both the position file and the output", remedy: anew)
        }
        let bytes: [UInt8]
        do throws(FileError) { bytes = try FileAccess.bytes(path) } catch { throw .file(error) }
        if bytes.isEmpty { return nil }
        guard let document = try? JSONReader.document(bytes, file: path), document["schema"]?.string == schema,
            let cluster = document["cluster"]?.string, let principal = document["principal"]?.string,
            let dataset = document["dataset"]?.string, let prefix = document["prefix"]?.string,
            let text = document["position"]?.string.map({ Array($0.utf8) }), let position = Base64.decode(text.span)
        else { throw foreign }
        let fields = document["fields"]?.members?.map { (name: $0.name, number: $0.value.int ?? 0) }
        let subject = Subject(
            cluster: cluster, principal: principal, dataset: dataset, prefix: prefix, fields: fields,
            fromNow: document["fromNow"]?.bool == true)
        return (subject, position)
    }
}
