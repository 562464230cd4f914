import AdminClient
import AdminWire
import Console
import Core
import KhoClient
import Localization
import Records

/// A backup that a node has begun. The node is told how it ends, since only a stored one counts.
package struct BegunBackup {
    let client: AdminClient
    /// The node's description of the backup.
    package let start: BackupStart

    /// The cluster whose state it holds.
    let cluster: ClusterID

    /// Asks the node to begin a backup.
    package init(_ client: AdminClient, node: String) async throws(CommandError) {
        self.client = client
        do throws(KhoError) {
            _ = try await client.node()
            start = try await client.call(.nodeBackup, BackupRequest())
        } catch { throw Self.failure(error, node: node) }
        guard let id = ClusterID(start.origin.clusterID) else { throw .bug("cluster id \(start.origin.clusterID)") }
        cluster = id
    }

    /// Why no backup begins. A node keeps the backup of a killed command for 30 s, since its client may connect again.
    static func failure(_ error: KhoError, node: String) -> CommandError {
        // Whatever the node has begun, no file was written.
        var failure = CommandError(error == .outcomeUnknown ? .timedOut : error, target: .verbatim(node))
        if case .node(let wire) = error, wire.code == .throttled {
            failure.remedy = "repeat the command when that backup has ended; if it was killed, that takes up to 30 s"
        }
        return failure
    }

    /// Why the backup lacks what the cluster has written since; nil if it does not.
    package var staleness: Message? {
        let origin = start.origin
        guard !origin.isCurrent else { return nil }
        let time = TimestampText.write(origin.time)
        return origin.isMember
            ? "\(start.name) does not follow a leader, so its data is of \(time)"
            : "\(start.name) was removed from the cluster, so its data is of \(time)"
    }

    /// Tells the node that the file is on the disk under its name. A backup that may lack writes is in doubt.
    package func confirm() async {
        guard start.origin.isCurrent else { return }
        if start.mayLackWrites {
            let time: String = TimestampText.write(start.origin.time)
            StandardStreams.doubt(
                "\(start.name) has not caught up with a leader: the backup may lack writes after \(time); take another")
        }
        let answer = try? await client.call(.nodeBackupEnd, BackupEndRequest(backup: start.backup, isStored: true))
        guard answer?.isCounted != true else { return }
        StandardStreams.warn("the backup is stored, but \(start.name) has not noted it: health and metrics omit it")
    }

    /// Frees the node for the next backup, which it would otherwise refuse for 30 s.
    package func abandon() async {
        let request = BackupEndRequest(backup: start.backup, isStored: false)
        _ = try? await client.call(.nodeBackupEnd, request, deadline: .milliseconds(500))
    }

    /// The command's answer for a stored backup, with further members.
    package func report(_ outcome: BackupDownload.Outcome, file: String, _ more: [Document.Member] = []) -> Report {
        var members: [Document.Member] = [
            .init("name", .string(start.name)), .init("file", .string(file)),
            .init("appliedIndex", .int(start.appliedIndex)), .init("entries", .int(start.entries)),
            .init("bytes", .int(Int64(outcome.bytes))), .init("sha256", .string(outcome.digest)),
        ]
        members += more
        let origin = start.origin
        members += [
            .init("cluster", .string(origin.cluster)), .init("clusterID", .string(origin.clusterID)),
            .init("dataTime", .string(TimestampText.write(origin.time))), .init("stale", .bool(!origin.isCurrent)),
        ]
        if start.mayLackWrites { members.append(.init("mayLackWrites", .bool(true))) }
        return Report(schema: "kho.node.backup/1", body: .object(members), completeness: .init())
    }
}
