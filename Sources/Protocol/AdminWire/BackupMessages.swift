/// The request of `node.backup`.
package struct BackupRequest: AdminRequestBody {
    package init() {}

    /// Without `confirms`, a node of release 0.8.0 would not wait for `node.backup.end`.
    package mutating func codeMembers(_ coder: inout MemberCoder) {
        var confirms = true
        coder.required("confirms", &confirms)
    }
}

/// The answer of `node.backup`.
package struct BackupStart: AdminObject {
    /// The node's name.
    package var name = ""
    /// The number by which the pieces are asked for.
    package var backup: Int64 = 0
    package var appliedIndex: Int64 = 0
    /// Entries of the state that the backup will hold.
    package var entries: Int64 = 0
    package var origin: Origin = Origin()
    /// No leader confirmed the state when the backup began, so it may lack acknowledged writes.
    package var mayLackWrites = false

    package init() {}
    package init(
        name: String, backup: Int64, appliedIndex: Int64, entries: Int64, origin: Origin, mayLackWrites: Bool = false
    ) {
        (self.name, self.backup, self.appliedIndex, self.entries) = (name, backup, appliedIndex, entries)
        (self.origin, self.mayLackWrites) = (origin, mayLackWrites)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("backup", &backup)
        coder.required("appliedIndex", &appliedIndex)
        coder.required("entries", &entries)
        origin.codeMembers(&coder)
        coder.flag("mayLackWrites", &mayLackWrites)
    }

    /// The cluster and the moment that the data is from.
    package struct Origin: AdminObject {
        package var cluster = ""
        package var clusterID = ""
        /// The time of the last entry, in milliseconds since 1970.
        package var time: Int64 = 0
        /// False if the node has its own removal in its log.
        package var isMember = false
        /// Whether the data is at most 30 s behind the cluster's. Only then can the backup count.
        package var isCurrent = false

        package init() {}
        package init(cluster: String, clusterID: String, time: Int64, isMember: Bool, isCurrent: Bool) {
            (self.cluster, self.clusterID, self.time) = (cluster, clusterID, time)
            (self.isMember, self.isCurrent) = (isMember, isCurrent)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("cluster", &cluster)
            coder.required("clusterID", &clusterID)
            coder.required("time", &time)
            coder.required("member", &isMember)
            coder.required("current", &isCurrent)
        }
    }
}

/// The request of `node.backup.piece`.
package struct BackupPieceRequest: AdminRequestBody {
    package var backup: Int64 = 0
    /// The piece's number, counted from 0. The last piece that was sent may be asked for again.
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
    /// The file's size and checksum, sent with the last piece.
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

/// The request of `node.backup.end`.
package struct BackupEndRequest: AdminRequestBody {
    package var backup: Int64 = 0
    /// The whole file is synced and has its name. False aborts the backup.
    package var isStored = false

    package init() {}
    package init(backup: Int64, isStored: Bool) {
        (self.backup, self.isStored) = (backup, isStored)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("backup", &backup)
        coder.required("stored", &isStored)
    }
}

/// The answer of `node.backup.end`.
package struct BackupEnd: AdminObject {
    /// False for a backup that is stale, incomplete or unknown to this process.
    package var isCounted = false

    package init() {}
    package init(isCounted: Bool) { self.isCounted = isCounted }

    package mutating func codeMembers(_ coder: inout MemberCoder) { coder.required("counted", &isCounted) }
}

/// What `node.status` says of the node's backups.
package struct BackupStatus: AdminObject {
    /// Whether its configuration names a backup key.
    package var hasKey = false
    /// The age of the data in its newest stored backup, by its own clock; nil if it knows of none.
    package var ageSeconds: Int64?
    /// Of the keys in its key file, the sealing one first; nil if it reads none.
    package var fingerprints: [String]?
    /// The path of its key file, if that is missing, unreadable or invalid.
    package var unreadableKey: String?
    /// Whether its state has a record.
    package var hasRecords: Bool = false
    /// Whether its configuration says that the cluster needs no backup.
    package var isWaived: Bool = false

    package init() {}
    package init(hasKey: Bool, ageSeconds: Int64?) {
        (self.hasKey, self.ageSeconds) = (hasKey, ageSeconds)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("key", &hasKey)
        coder.required("ageSeconds", &ageSeconds)
        coder.optional("fingerprints", &fingerprints)
        coder.optional("unreadableKey", &unreadableKey)
        coder.flag("hasRecords", &hasRecords)
        coder.flag("waived", &isWaived)
    }
}
