import Console
import Core
import Localization
import Replay
import Store

extension CommandError {
    /// Why an archive was not read or replayed. A fault of the archive has exit status 2.
    ///
    /// - Parameter option: the command's option that takes a moment, if another moment is a remedy.
    package init(_ error: ReplayError, option: String? = nil) {
        let copy: Message = "another copy of the archive"
        func earlier(_ index: LogIndex?) -> Message {
            guard let option, let index, index > LogIndex(0) else { return copy }
            return "another copy of the archive, or \("\(option) \(index)") for the data before the fault"
        }
        switch error {
        case .file(let error): self = .file(error)
        case .empty(let folder):
            self = .badData(
                "\(folder) has no backup and no piece of an archive",
                remedy: "the directory that holds pieces/ and the backups; check that it is mounted")
        case .wrongKey(let folder):
            self = .badData(
                "the archive \(folder) was encrypted with another key",
                remedy: "--backup-key with the key that the node had when the backup was made")
        case .noSuchCluster(let name, let clusters):
            self = .usage("the archive has no cluster \(name)", remedy: "another archive, or one of these clusters")
            details = clusters.map(\.line)
        case .severalClusters(let clusters):
            self = .usage("the archive has several clusters for this moment", remedy: "--cluster-id with one of these")
            details = clusters.map(\.line)
            if let last = clusters.last, clusters.dropLast().allSatisfy({ last.descent?[$0.id] != nil }) {
                details.append("cluster \(last.id.description) was founded last")
            }
        case .outside(let moment, let before, let after, let end):
            self = Self.outside(moment, before: before, after: after, end: end)
            if let option, let nearest = before ?? after { remedy = .verbatim("\(option) \(nearest.index)") }
        case .misdated(let moment, let stretch):
            let (first, last): (Moment, Moment) = (.index(stretch.start.index.next), .index(stretch.end.index))
            let range: String = "--since \(stretch.start.index.next) --until \(stretch.end.index)"
            self = .checkFailed(
                "\(moment.phrase) cannot be found, since the log's time did not follow the clocks then",
                details: [
                    "the last entry before that is \(stretch.start.phrase)",
                    "the entries from \(first.phrase) through \(last.phrase) may have wrong times",
                ], remedy: "a log index in place of the time; kho archive writes \(range) lists those writes")
        case .damaged(let fault, let last):
            self = .checkFailed(fault.sentence, remedy: ArchiveFault.remedy(for: [fault], otherwise: earlier(last)))
        case .disagreement(let index, let paths):
            self = .checkFailed(
                "two files of the archive disagree at \(Moment.index(index).phrase)",
                details: paths.map(Message.verbatim), remedy: earlier(index.previous))
        case .wrongDigest(let index, let verified, let paths):
            self = .checkFailed(
                "no node's digest fits the replayed data at \(Moment.index(index).phrase)",
                details: paths.map(Message.verbatim), remedy: earlier(verified))
        case .shortage(let shortage): self = CommandError(shortage)
        case .diskFull(let path):
            self = .file(
                "no space is left on the disk of \(path); the data needs as much as it takes on a node",
                remedy: "--scratch with a directory that has more free space")
        case .store(.laterLevel), .store(.unknownCommand), .store(.unknownFormat):
            self = .badData(
                "the archive was written by a later release of Kho", remedy: "the release of kho that the nodes ran")
        case .store(let error): self = .file(Message(error), remedy: "--scratch with a directory on another disk")
        }
    }

    private static func outside(
        _ moment: Moment, before: ArchivePoint?, after: ArchivePoint?, end: ArchivePoint
    ) -> CommandError {
        var details: [Message] = []
        if let before { details.append("the nearest earlier moment is \(before.phrase)") }
        if let after { details.append("the nearest later moment is \(after.phrase)") }
        if before == nil, let after, after.index > LogIndex(0) {
            details.append("if this is a node's folder, a mount of the off-site store may have earlier backups")
        }
        if after == nil, before != end { details.append("the archive ends with \(end.phrase)") }
        let message: Message =
            switch (before, after) {
            case (nil, nil): "the archive has no backup of this cluster, with which a replay could begin"
            case (nil, _): "\(moment.phrase) is before the beginning of the archive"
            case (end, _): "\(moment.phrase) is after the end of the archive"
            case (_, nil): "\(moment.phrase) is in or after a gap that no backup follows"
            default: "\(moment.phrase) is in a gap of the archive"
            }
        return .checkFailed(message, details: details, remedy: "kho archive list, which shows what can be restored")
    }
}

extension ArchivedCluster {
    /// What tells it from the archive's other clusters.
    package var line: Message { "cluster \(name) (\(id.description)) ends with \(end.phrase)" }
}

extension ArchiveFault: MessageError {
    package var sentence: Message { "\(path): \(reason)" }

    /// Names the key first if it does not open one of the files: it may be a copy from before a rotation.
    package static func remedy(for faults: [ArchiveFault], otherwise: Message) -> Message {
        let lacksKey: Bool = faults.contains { [.backup(.wrongKey), .piece(.frames(.wrongKey))].contains($0.cause) }
        guard lacksKey else { return otherwise }
        return "--backup-key with a file that has the keys of all rotations, or else \(otherwise)"
    }

    /// What is wrong, without the path.
    package var reason: Message {
        switch cause {
        case .piece(let error): Message(error)
        case .backup(let error): Message(error)
        case .content(let reason): "the backup does not contain a complete state: \(Message.relayed(reason))"
        case .otherCluster(let id): "it is a piece of another cluster, \(id.description)"
        case .digest(let index): "its digest at \(Moment.index(index).phrase) is wrong, and another node's fits"
        }
    }

    /// Warns of the first ten faults, and counts the rest.
    package static func warn(of faults: [ArchiveFault]) {
        for fault in faults.prefix(10) { StandardStreams.warn(fault.sentence) }
        if faults.count > 10 { StandardStreams.warn("and \(faults.count - 10) more") }
    }
}

extension ArchiveReplay {
    /// Warns of the files that were passed over, besides those that the inventory had found.
    package func warnOfFaults() { ArchiveFault.warn(of: faults.filter { !cluster.faults.contains($0) }) }
}
