import AdminWire
import Console
import Core
import Disclosures
import Localization
import Reports

/// Why a search or a verification has not seen everything.
package struct LogGap: Sendable {
    /// A node's name, or the folder of a copy.
    package var node: String
    /// What is missing, in English.
    package var reason: String
    /// Nothing of the node's log was read, so the gap is in no other log.
    var isSilence: Bool = false
    /// It fails no command: it hides no read, or a verification meets a recorded loss.
    package var isWarning: Bool = false
    /// The loss as the cluster describes it; nil for a node or a file that may be readable next time.
    package var loss: ListedGap?

    /// A gap in the log of this node.
    package init(node: String, reason: String, isSilence: Bool = false) {
        (self.node, self.reason, self.isSilence) = (node, reason, isSilence)
    }

    /// A gap that the cluster knows of.
    init(_ known: ListedGap) { (node, reason, loss) = (known.node, known.text, known) }

    /// A log that no node answers for, from what each node says of it.
    init(absent views: [LogPiece.Log]) {
        isWarning = views.contains(where: \.isOfFormerStorage)
        (node, isSilence) = (views[0].node, true)
        reason =
            isWarning
            ? "the log \(views[0].log) has left with this storage node; it had administrators' searches and no reads"
            : "no node answers for the log \(views[0].log)"
        loss = views.compactMap(\.loss).distinct.first
    }

    /// A gap for each file of a copy that may lack its last lines, unless it begins after these days.
    package static func openFiles(of copy: LogFolder, on days: ClosedRange<LocalDay>) -> [LogGap] {
        copy.openFilesWithoutJournal.filter { copy.day(of: $0) ?? days.upperBound <= days.upperBound }.map { file in
            let reason =
                "\(file.name) was still open; after a power cut, its last lines may be only in its .journal file"
            return LogGap(node: copy.path, reason: reason)
        }
    }

    /// The gap as one that counts, without its recorded loss.
    package var plain: LogGap { LogGap(node: node, reason: reason) }

    /// Whether `reason` names days and a cause, and no later search can close the gap.
    package var isFinal: Bool { loss != nil && !isSilence }

    /// The gap as a line for people.
    package var message: Message {
        let line: Message = "\(node): \(Message.relayed(reason))"
        guard let record = loss?.record else { return line }
        return "\(line) (recorded: \(record))"
    }

    fileprivate var document: Document {
        let members: [Document.Member] = [.init("node", .string(node)), .init("reason", .string(reason))]
        return .object(members + (loss?.record.map { [.init("recorded", .string($0))] } ?? []))
    }
}

extension [LogGap] {
    /// The member `gaps` of a document, and `warnings` if there are any.
    package var members: [Document.Member] {
        let gaps: [Document] = filter { !$0.isWarning }.map(\.document)
        let warnings: [Document] = filter(\.isWarning).map(\.document)
        return [.init("gaps", .array(gaps))] + (warnings.isEmpty ? [] : [.init("warnings", .array(warnings))])
    }

    /// What a search or a verification with these gaps lacks.
    package var completeness: Completeness {
        let gaps: [LogGap] = filter { !$0.isWarning }
        return Completeness(
            gaps.map(\.message),
            remedy: gaps.contains(where: \.isSilence)
                ? "repeat the command when all nodes answer, or search a copy of the log with --files"
                : "pass this on with the answer, or choose other days with --since and --until")
    }

    /// Prints the gaps that fail no command.
    package func warn() { for gap in self where gap.isWarning { StandardStreams.warn(gap.message) } }
}

extension LogWalk {
    /// Walks to the end in this process.
    package func run(at node: String, _ take: ([Document]) -> Void) -> [LogGap] {
        var gaps: [LogGap] = []
        while true {
            let step = step()
            take(step.rows)
            gaps += step.gaps.map { LogGap(node: node, reason: $0) }
            if step.isLast { return gaps }
        }
    }
}
