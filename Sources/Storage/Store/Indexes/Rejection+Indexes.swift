import Core
import Cryptography
import Records

/// The refusals of a write by a dataset's indexes.
extension Rejection {
    /// The refusal of a new key that is too long for an index entry.
    static func longKey(_ operation: EncodedOperation, at position: Int) -> Rejection {
        let (size, most) = (operation.key.count, Limits.indexedKeyBytes)
        let text = """
            the key has \(size) bytes, but a new key in a dataset with indexes has at most \(most): choose a shorter key
            """
        return Rejection(.invalid, operation: position, text: text)
    }

    /// The refusal of an operation whose unique values are taken.
    ///
    /// A session gives this answer to a retry with any operations, and the disclosure log must not take these for the
    /// ones that were tried. So for a session, `path` is the dataset's number and `text` the operation's SHA-256.
    ///
    /// - Parameter bytes: the command that `write` was read from.
    static func duplicate(_ write: EncodedWrite, at position: Int, field: FieldID?, in bytes: RawSpan) -> Rejection {
        guard write.header.session != .none else { return Rejection(.duplicate, operation: position, field: field) }
        let operation = write.operations[position]
        return Rejection(
            .duplicate, operation: position, field: field, path: String(operation.dataset.rawValue),
            text: digest(of: operation, in: bytes))
    }

    /// The dataset of a duplicate that a session has stored.
    package var dataset: DatasetID? { reason == .duplicate ? UInt32(path).map { DatasetID($0) } : nil }

    /// The operation of this command that was refused as a duplicate. Nil for a retry that has another one there.
    package func refusedOperation(of command: [UInt8]) -> WriteOperation? {
        guard let encoded = EncodedWrite(command), encoded.operations.indices.contains(operation),
            text.isEmpty || text == Self.digest(of: encoded.operations[operation], in: command.span.bytes)
        else { return nil }
        var decoded = try? Command(decoding: command)
        if case .byToken(_, let inner)? = decoded { decoded = inner }
        guard case .write(let write)? = decoded else { return nil }
        return write.operations[operation]
    }

    /// The digest of the operation's bytes, up to its last value.
    private static func digest(of operation: EncodedOperation, in bytes: RawSpan) -> String {
        var last: EncodedOperation.Field?
        while let field = operation.field(after: last, in: bytes) { last = field }
        // Kind u8, dataset u32 and the key's length u16 come before the key.
        let start = operation.key.lowerBound - 7
        let hash = SHA256()
        hash.update(bytes.extracting(start..<(last?.content ?? operation.key).upperBound))
        return Hex.encode(hash.finish().bytes)
    }
}
