import ClusterAdmin
import Console
import Core
import Imports
import Inference
import KhoClient
import Records
import Tabular

/// What the nodes did with a plan.
package struct UndoOutcome: Sendable {
    package internal(set) var restored: Int = 0
    package internal(set) var deleted: Int = 0
    /// Those of the plan, and then those of the nodes.
    package internal(set) var rejects: [UndoReject]
    /// Rejects whose unique values other records have.
    var duplicates: Int = 0
    /// The log indexes of the undo's own writes.
    var indexes: ClosedRange<UInt64>?
}

/// Feeds steps to an `Importer`, each as the line of its number, and collects their rejects. Owned by one task.
package final class UndoSender: RecordSource, ImportJournal {
    /// The deletions, the other steps, and three more tries of their rejects.
    private static let passesMax: Int = 5

    private let steps: [UndoPlan.Step]
    private let spool: RecordSpool
    private var line: Int = 0
    private var rejects: [UndoReject] = []

    private init(_ steps: [UndoPlan.Step], from spool: RecordSpool) { (self.steps, self.spool) = (steps, spool) }

    /// Sends the plan's writes. After an error, some of them may have taken effect.
    ///
    /// - Parameter progress: is told how many are settled.
    package static func send(
        _ plan: UndoPlan, by client: KhoClient, timeout: Duration, progress: @escaping (Int) -> Void = { _ in }
    ) async throws(CommandError) -> UndoOutcome {
        var outcome: UndoOutcome = .init(rejects: plan.rejects)
        // Deletions first: they free unique values.
        var passes: [[UndoPlan.Step]] = [true, false].map { deletes in
            plan.steps.filter { ($0.kind == .delete) == deletes }
        }
        for pass in 0..<passesMax where pass < passes.count {
            let (steps, deletes): ([UndoPlan.Step], Bool) = (passes[pass], pass == 0)
            let sender: UndoSender = .init(steps, from: plan.spool),
                done: Int = deletes ? 0 : plan.changes - steps.count
            var options: ImportOptions = .init()
            options.timeout = timeout
            options.isLoad = false
            options.plannedWrite = { [id = plan.dataset.id, known = plan.erasuresKnownThrough] record in
                steps[record.line - 1].operation(in: id, record.values, noErasureAfter: known)
            }
            let importer: Importer = .init(sender, into: plan.dataset, by: client, options, journal: sender) {
                progress(done + $0)
            }
            let summary: ImportSummary
            do throws(ImportFailure) { summary = try await importer.run() } catch { throw failure(error) }
            if deletes {
                outcome.deleted = summary.progress.written
            } else {
                outcome.restored += summary.progress.written
            }
            // One real duplicate fails the importer's last batch, and with it the records that only exchange values.
            if summary.duplicates > 1, summary.progress.written > 0, sender.rejects.count <= Limits.batchOperations,
                passes.count < passesMax
            {
                let keys: Set<[UInt8]> = Set(sender.rejects.map(\.key))
                passes.append(steps.filter { keys.contains($0.key) })
            } else {
                outcome.rejects += sender.rejects
                outcome.duplicates += summary.duplicates
            }
            if let first = summary.progress.firstIndex {
                outcome.indexes = (outcome.indexes?.lowerBound ?? first)...summary.progress.index
            }
        }
        return outcome
    }

    private static func failure(_ cause: ImportFailure) -> CommandError {
        switch cause {
        case .journal(let error): return .file(error)
        case .file(let refusal): return refusal.cause.map { .file($0) } ?? .bug(.relayed(refusal.message))
        case .client(.node(let refusal)) where refusal.code == .refused:
            return CommandError(
                refusal.number,
                "a record of the dataset was erased during the undo, which stopped so as not to restore it",
                status: .tryAgain)
        case .client(let cause):
            var error: CommandError = .init(cause)
            if cause.retry == .later || cause == .outcomeUnknown { error.status = .tryAgain }
            return error
        }
    }

    package func next() throws(FileRefusal) -> (line: Int, outcome: RecordMapping.Outcome)? {
        guard line < steps.count else { return nil }
        let step: UndoPlan.Step = steps[line]
        line += 1
        do throws(FileError) {
            let values: [(FieldID, Value)] = step.values(of: try spool.record(at: step.before, key: step.key))
            return (line, .record(MappedRecord(line: line, key: step.key, values: values)))
        } catch { throw FileRefusal(error) }
    }

    package func write(_ refused: [Reject]) {
        rejects += refused.map {
            UndoReject(key: steps[$0.line - 1].key, cause: .refused(field: $0.column, $0.rule, $0.message))
        }
    }

    /// Saves nothing: a repeated undo finds in the archive what is done.
    package func note(_ progress: ImportProgress) {}
}
