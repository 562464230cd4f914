import Core
import Inference
import KhoClient

/// The beginning and the end of an import's load.
extension Importer {
    func begin() async throws(ImportFailure) {
        if options.plannedWrite == nil { sender.skipsUnchanged = await sender.client.isOwner(of: dataset) }
        if options.isLoad {
            load = options.begunLoad
            do throws(KhoError) {
                if load == nil { load = try await RunningLoad(of: dataset.id, by: sender.client, options) }
            } catch { throw .client(error) }
            sender.mark = ImportMark(load: load?.number ?? LogIndex(0))
        }
        progress.load = load?.number
        progress.effect = load == nil ? .batches : .none
        journal?.note(progress)
    }

    /// Sends the deletions of a mirror. A load applies them first, since they may free unique values.
    func remove(_ mirror: MirrorPlan, after done: Int) async {
        guard let outcome = await write(mirror.removals(after: done), isRemoval: true) else { return }
        removed = done + outcome.written
        spared = outcome.rejects.map { mirror.surplus[$0.line - MirrorPlan.firstLine] }
    }

    /// Commits the load and takes its outcome, or aborts it after a failure.
    func finish(_ running: RunningLoad, _ surplus: [MirrorPlan.Surplus]) async {
        var load = running
        load.commit.omitsRows =
            load.commit.reliesOnDataset || options.omitsRows && (progress.unchanged > 0 || rows is StoredChanges)
        if options.begunLoad != nil { load.commit.reliesOnDataset = true }
        do throws(KhoError) {
            guard failure == nil else { throw .cancelled }
            progress.effect = .unknown
            journal?.note(progress)
            progress.noteWrite(at: try await load.sendCommit())
        } catch {
            if failure == nil { fail(error) }
            if error != .outcomeUnknown { progress.effect = .none }
            (progress.written, progress.unchanged) = (0, 0)
            return await load.abort()
        }
        progress.effect = .committed
        journal?.note(progress)
        do throws(KhoError) {
            let status = try await load.end()
            progress.noteWrite(at: status.lastIndex)
            var (page, taken) = (status.rejects, 0)
            while !page.isEmpty {
                for reject in page { take(reject, surplus) }
                taken += page.count
                page = taken < status.rejected ? try await load.rejects(from: taken) : []
            }
        } catch { fail(error) }
    }

    /// Takes back the count of a row that was staged and not written.
    private func take(_ reject: LoadStatus.Reject, _ surplus: [MirrorPlan.Surplus]) {
        let line = Int(reject.line)
        guard !surplus.indices.contains(line - MirrorPlan.firstLine) else {
            removed? -= 1
            return spared.append(surplus[line - MirrorPlan.firstLine])
        }
        if splitLines.remove(line) != nil {
            progress.partlyWritten -= 1
        } else {
            progress.written -= 1
            progress.rejected += 1
        }
        if reject.error.number == WireError.duplicate.number { duplicates += 1 }
        note([Reject(reject, column: reject.error.field.flatMap(sender.target.name))])
    }
}
