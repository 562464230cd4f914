import AdminWire
import Archive
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization
import Records
import Recovery
import Replay
import Wire

/// What `kho dataset undo` says before and after it writes.
package struct UndoReport {
    private static let shownRejects: Int = 10

    private let plan: UndoPlan
    private let deletions: Int
    /// The first and the last write that is undone.
    private let first: ArchivePoint, last: ArchivePoint

    package init(_ plan: UndoPlan) {
        self.plan = plan
        deletions = plan.steps.count { $0.kind == .delete }
        first = plan.runs.all.first?.first ?? plan.end
        last = plan.runs.all.map(\.last).max { $0.index < $1.index } ?? plan.end
    }

    /// What to do after an interruption. It names indexes, since a moment such as `6h` moves.
    package var wayToFinish: Message {
        let options: String = "--since \(first.index) --until \(last.index)"
        return "a part may be undone; repeat the command with \(options) for the rest"
    }

    /// Says what would change, and what cannot be restored.
    package func announce() {
        let writers: String = plan.runs.principals.joined(separator: ", ")
        StandardStreams.note("the archive was replayed through \(plan.end.phrase)")
        StandardStreams.note("the first write to undo is \(first.phrase)")
        StandardStreams.note("the last write to undo is \(last.phrase)")
        StandardStreams.note("runs of writes: \(HumanText.grouped(plan.runs.all.count)), by \(writers)")
        let counts: [String] = [plan.changes - deletions, deletions, plan.unchanged, plan.rejects.count]
            .map { HumanText.grouped($0) }
        StandardStreams.note(
            "records: \(counts[0]) to restore, \(counts[1]) to delete, \(counts[2]) unchanged, \(counts[3]) not undone")
        if plan.mayRepeatEarlierRun {
            StandardStreams.note(
                """
                if a wrong import ran twice, even in part, undo one period over both runs; kho archive writes lists them
                """)
        }
        if plan.erased > 0 { StandardStreams.note("records that stay erased: \(HumanText.grouped(plan.erased))") }
        if !plan.isCurrent {
            StandardStreams.doubt(
                """
                the archive lacks the cluster's later writes, so the two cannot be compared; records written since \
                are kept, but those deleted again may come back
                """)
        }
        for (field, count) in plan.droppedValues.sorted(by: { $0.key < $1.key }) {
            StandardStreams.doubt(
                """
                field \(field) was deleted, so its values are not restored in \(HumanText.grouped(count)) records; \
                kho node extract with --at and --fields has them
                """)
        }
        for (list, codes) in plan.missingCodes.sorted(by: { $0.key < $1.key }) { announce(codes, of: list) }
    }

    /// Refuses to bring back a record that may have been deleted at a person's request.
    package func checkUnmarkedDeletions() throws(CommandError) {
        guard plan.hasUnmarkedDeletions, plan.steps.contains(where: { $0.kind == .put }) else { return }
        throw .checkFailed(LaterErasures.unmarked, remedy: "kho node extract with --at, then kho import --exact")
    }

    /// Refuses to undo rows that a later import may have confirmed; if that is allowed, says what is left to do.
    package func checkLaterImports(areOverridden: Bool) throws(CommandError) {
        guard !plan.confirmations.isEmpty else { return }
        let imports: [Message] = plan.confirmations.suffix(Self.shownRejects).map {
            "an import by \($0.principal), at \($0.first.phrase)"
        }
        guard areOverridden else {
            throw .checkFailed(
                "a later import may have found rows unchanged, and this undo may take them back; nothing was written",
                details: imports, remedy: "--despite-later-imports, and then import the later files again")
        }
        StandardStreams.warn("import these files again afterwards, since their unchanged rows may be undone too:")
        for line in imports { StandardStreams.tell("  \(line)") }
    }

    /// Has a node write the undo into its audit file. Throws if it does not confirm that.
    package func audit(by client: KhoClient) async throws(CommandError) {
        var notice = UndoNotice()
        notice.dataset = plan.dataset.code
        notice.since = Int64(clamping: first.index.rawValue)
        notice.until = Int64(clamping: last.index.rawValue)
        notice.records = Int64(plan.changes)
        do throws(KhoError) { _ = try await client.steward(.undo, notice.document) } catch {
            var failure = CommandError(error)
            failure.details.append("the undo could not be audited; nothing was written")
            throw failure
        }
    }

    /// For a period that was chosen as one run: its principal may have written by other connections meanwhile.
    package func expectOneRun() throws(CommandError) {
        guard plan.runs.all.count > 1 else { return }
        let options: String = "--since \(first.index) --until \(last.index) --by \(plan.runs.all[0].principal)"
        throw .usage(
            "this principal has other runs in the same period; nothing was written",
            remedy: "\(options) undoes all of them")
    }

    private func announce(_ codes: [String: Int], of list: String) {
        StandardStreams.doubt("these codes have left the list \(list), so their records cannot be restored:")
        for (code, count) in codes.sorted(by: { $0.key < $1.key }) {
            StandardStreams.tell("  \(code): \(Message("\(HumanText.grouped(count)) records"))")
        }
        StandardStreams.note(
            """
            to restore them, have the list's owner add the codes (\("kho put \(list) CODE FIELD=VALUE")), repeat the \
            undo, and have the codes deleted again; the records then keep them
            """)
    }

    /// Names the first records that were not undone. They make the result incomplete.
    package func tell(_ rejects: [UndoReject], file: String?) {
        guard !rejects.isEmpty else { return }
        let what: Message = "records that are not undone: \(HumanText.grouped(rejects.count))"
        StandardStreams.doubt(file.map { "\(what); see \($0)" } ?? what)
        for reject in rejects.prefix(Self.shownRejects) {
            StandardStreams.tell("  \(reject.keyText): \(reject.sentence)")
        }
        if rejects.count > Self.shownRejects, file == nil { StandardStreams.note("--rejects FILE lists each record") }
    }

    /// The counts of the outcome; without one, those of a dry run.
    package func report(_ outcome: UndoOutcome?) -> Report {
        let rejects: [UndoReject] = outcome?.rejects ?? plan.rejects, kept: Int = rejects.count(where: \.isKept)
        let codes: [Document] = plan.missingCodes.sorted { $0.key < $1.key }.flatMap { list, codes in
            codes.sorted { $0.key < $1.key }.map { code, count -> Document in
                ["list": .string(list), "code": .string(code), "records": .int(Int64(count))]
            }
        }
        let counts: [(String, Int)] = [
            ("restored", outcome?.restored ?? plan.changes - deletions), ("deleted", outcome?.deleted ?? deletions),
            ("unchanged", plan.unchanged), ("erased", plan.erased), ("kept", kept), ("rejected", rejects.count - kept),
            ("first_index", Int(outcome?.indexes?.lowerBound ?? 0)),
            ("last_index", Int(outcome?.indexes?.upperBound ?? 0)),
        ]
        var members: [Document.Member] = [.init("dataset", .string(plan.dataset.code))]
        members += counts.map { .init($0, .int(Int64($1))) }
        members += [.init("dry_run", .bool(outcome == nil)), .init("missing_codes", .array(codes))]
        var omitted: Set<String> = outcome == nil ? ["missing_codes"] : ["missing_codes", "dry_run"]
        if outcome?.indexes == nil { omitted.formUnion(["first_index", "last_index"]) }
        return Report(schema: "kho.dataset.undo/1", body: .object(members), omittedInText: omitted)
    }

    /// Says what is left to do.
    package func conclude(_ outcome: UndoOutcome) {
        let code: String = plan.dataset.code
        if outcome.duplicates > 0 {
            StandardStreams.note(
                """
                other records have the unique values of \(HumanText.grouped(outcome.duplicates)) records: correct \
                those, or have the index declared without unique, and repeat the undo
                """)
        }
        let day: String = LocalDay(at: first.time.milliseconds).folderName
        let search: String = "kho disclosure search --dataset \(code) --since \(day)"
        StandardStreams.note("an administrator can list who was shown wrong personal data: \(search)")
    }
}
