/// The answer of `node.backup`.
package struct BackupStart: AdminObject {
    /// The node's name.
    package var name = ""
    /// The number by which the pieces are asked for.
    package var backup: Int64 = 0
    package var appliedIndex: Int64 = 0
    /// Entries of the state that the backup will hold.
    package var entries: Int64 = 0

    package init() {}
    package init(name: String, backup: Int64, appliedIndex: Int64, entries: Int64) {
        (self.name, self.backup, self.appliedIndex, self.entries) = (name, backup, appliedIndex, entries)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("backup", &backup)
        coder.required("appliedIndex", &appliedIndex)
        coder.required("entries", &entries)
    }
}

/// The request of `node.backup.piece`.
package struct BackupPieceRequest: AdminRequestBody {
    package var backup: Int64 = 0
    /// Counted from 0. The last piece that was sent may be asked for again.
    package var piece: Int64 = 0

    package init() {}
    package init(backup: Int64, piece: Int64) {
        (self.backup, self.piece) = (backup, piece)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("backup", &backup)
        coder.required("piece", &piece)
    }
}

/// The answer of `node.backup.piece`. The bytes are the reply's attachment.
package struct BackupPiece: AdminObject {
    package var piece: Int64 = 0
    /// Entries of the state in this piece and those before it.
    package var entries: Int64 = 0
    /// Sent with the last piece.
    package var whole: Whole?

    package init() {}
    package init(piece: Int64, entries: Int64, whole: Whole? = nil) {
        (self.piece, self.entries, self.whole) = (piece, entries, whole)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("piece", &piece)
        coder.required("entries", &entries)
        coder.group(&whole, marker: "bytes")
    }

    /// The size and the checksum of the complete file.
    package struct Whole: AdminObject {
        package var bytes: Int64 = 0
        package var sha256 = ""

        package init() {}
        package init(bytes: Int64, sha256: String) {
            (self.bytes, self.sha256) = (bytes, sha256)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("bytes", &bytes)
            coder.required("sha256", &sha256)
        }
    }
}
