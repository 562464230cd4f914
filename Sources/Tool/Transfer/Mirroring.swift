import ClusterAdmin
import Console
import Core
import Imports
import KhoClient
import Localization
import Tabular

/// `kho import --mirror`: removes the records that the file does not have. Half a file is the usual accident, so
/// somebody has to say how many records may go, before anything is written.
package struct Mirroring {
    /// The records to remove.
    package let plan: MirrorPlan

    private static let shownMax = 10

    /// Finds the records to remove, and throws unless their number is confirmed.
    package init(
        _ input: OpenedFile, _ dataset: DatasetDescription, _ client: KhoClient, file: String, timeout: Duration,
        isDryRun: Bool, removeAtMost: Int?
    )
        async throws
    {
        if let omission = input.records.omission {
            var error = CommandError(omission, file: file)
            error.details.append("--mirror would remove the records that are not read; nothing was written")
            throw error
        }
        // Nothing is removed then, and the import tells its cause.
        guard !input.lacksKeys else {
            plan = MirrorPlan()
            return
        }
        guard let keys = input.keys, keys.count > 0 else {
            throw CommandError.badData(
                "\(file) has no records: --mirror would remove all of \(dataset.code)",
                remedy: "kho delete \(dataset.code) --all, if that is meant")
        }
        do throws(KhoError) {
            plan = try await input.surplus(beside: keys, in: dataset, by: client, timeout: timeout)
        } catch { throw CommandError(error) }
        if !plan.newer.isEmpty {
            let count = HumanText.grouped(plan.newer.count)
            StandardStreams.note(
                input.isQuery
                    ? "records that the source lacks and that stay, being newer than the query: \(count)"
                    : "records that the file lacks and that stay, being newer than its download: \(count)")
        }
        let count = plan.surplus.count
        guard count > 0 else { return }
        let (records, total) = (HumanText.grouped(count), HumanText.grouped(plan.records))
        StandardStreams.note(
            input.isQuery
                ? "the source does not have \(records) of \(total) records of \(dataset.code):"
                : "the file does not have \(records) of \(total) records of \(dataset.code):")
        for surplus in plan.surplus.prefix(Self.shownMax) {
            StandardStreams.writeError(asItIs: "  \(HumanText.escaped(surplus.text))\n")
        }
        if count > Self.shownMax {
            StandardStreams.tell("  \(Message("and \(HumanText.grouped(count - Self.shownMax)) more"))")
        }
        if isDryRun { return }
        if let most = removeAtMost {
            guard count <= most else {
                throw CommandError.badData(
                    "\(records) records would be removed, and --remove-at-most allows \(HumanText.grouped(most)); nothing was written"
                )
            }
            return
        }
        try Confirmation.ask(
            for: count, "type the number of records to remove, \(count), to go on:", act: "removing records",
            remedy: "--remove-at-most \(count)")
    }

    /// The keys that the file does not have.
    package var keys: Document { plan.keys }

    /// Tells why records stay. Returns how many were removed; nil for a dry run.
    package func finish(_ summary: ImportSummary, isDryRun: Bool) -> Int? {
        guard !isDryRun else { return nil }
        if summary.removed == nil {
            StandardStreams.note("no record was removed, since a rejected row has no readable key")
        }
        if !summary.spared.isEmpty {
            StandardStreams.note(
                "\(HumanText.grouped(summary.spared.count)) records stay, since they changed meanwhile")
        }
        return summary.removed ?? 0
    }
}
