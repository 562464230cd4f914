import Configuration
import Core
import Imports
import Inference
import KhoClient
import Tabular

/// A file on its way from the disk into a dataset, as `kho import` brings it there.
struct FileUpload: Sendable {
    let view: DatasetView
    let caller: Caller
    let arguments: ImportArguments
    let context: RequestContext

    func write(_ file: InputFile) async throws(Problem) -> WebResponse {
        // Hours may have passed since the caller was identified.
        do throws(KhoError) { try await caller.confirm() } catch { throw problem(.client(error), written: 0) }
        let input: OpenedFile
        do throws(FileRefusal) {
            input = try await OpenedFile(file, arguments.hints, for: view.description, isWhole: arguments.isWhole) {
                await CodeDigits(of: view.description, by: caller.client, context: context)
            }
        } catch { throw Problem(error, written: 0) }
        var options = ImportOptions()
        (options.isDryRun, options.isWhole, options.context) = (arguments.isDryRun, arguments.isWhole, context)
        options.timeout = .seconds(Limits.webRequestSeconds)
        let progress = Progress()
        let importer = Importer(input.records, into: view.description, by: caller.client, options, journal: progress)
        do throws(ImportFailure) { return answer(try await importer.run(), input) } catch {
            let problem = problem(error, written: progress.written)
            throw importer.hasUnknownOutcome ? problem.ofUnknownUpload : problem
        }
    }

    /// What an import that ends too early has written.
    private final class Progress: ImportJournal {
        private(set) var written = 0
        func write(_ rejects: [Reject]) {}
        func save(_ progress: ImportProgress, isLast: Bool) { written = progress.written }
    }

    // MARK: Answering

    /// The import's summary. It is a success even if records were rejected: the others are written, which an error
    /// would hide.
    private func answer(_ summary: ImportSummary, _ input: OpenedFile) -> WebResponse {
        let progress = summary.progress
        var members: [Document.Member] = [
            .init("read", .int(Int64(progress.read))), .init("written", .int(Int64(progress.written))),
            .init("rejected", .int(Int64(progress.rejected))),
        ]
        if arguments.isDryRun { members.append(.init("dryRun", true)) }
        members.append(.init("assumed", .array(input.assumptions.map { .string($0.form) })))
        for (name, fields) in [("kept", input.kept), ("cleared", input.cleared)] where !fields.isEmpty {
            members.append(.init(name, .array(fields.map { .string($0.name) })))
        }
        members.append(.init("rejects", .array(Self.rejects(summary.rejects))))
        return WebResponse(type: "application/json", lines: .object(members))
    }

    private static func rejects(_ rejects: RejectGroups) -> [Document] {
        var all = rejects.groups.map { group in
            var members: [Document.Member] = group.column.map { [.init("column", .string($0))] } ?? []
            members += [
                .init("message", .string(group.message)), .init("records", .int(Int64(group.records))),
                .init("firstLine", .int(Int64(group.firstLine))),
            ]
            return Document.object(members)
        }
        if rejects.others > 0 { all.append(["message": "other causes", "records": .int(Int64(rejects.others))]) }
        return all
    }

    private func problem(_ failure: ImportFailure, written: Int) -> Problem {
        switch failure {
        case let .file(refusal): return Problem(refusal, written: written)
        case .journal: return Problem(.internal)
        case let .client(error):
            var problem = caller.problem(error, view)
            problem.operation = nil
            problem.written = written
            if problem.status != .unauthorized {
                problem.detail = Problem.stoppedUpload(error, written: written)
            } else {
                problem.detail =
                    "invalid_token: the token is no longer accepted; send the file again with a new token"
            }
            return problem
        }
    }
}

extension Problem {
    /// The `detail` of an upload that the cluster has stopped. Batches after the counted ones may be written too.
    static func stoppedUpload(_ error: KhoError, written: Int) -> String {
        var cause = "the upload has stopped"
        if case let .node(error) = error, !error.detail.isEmpty,
            error.number == WireError.catalogueChanged.number || error.field != nil
        {
            cause = error.detail
        }
        if case let .node(error) = error, let end = error.endOfPause { cause = "sharing is paused until \(end)" }
        let done = written > 0 ? "at least \(written) records are written" : "some records may be written"
        return "\(cause); \(done); the same file may be sent again"
    }

    /// The problem where it is not known whether a batch was written. A 503 then has the code that says so.
    var ofUnknownUpload: Problem {
        var problem = status == .serviceUnavailable ? Problem(.outcomeUnknown) : self
        problem.written = written
        let way = status == .unauthorized ? detail : nil
        problem.detail =
            (way ?? "the upload has stopped, and the same file may be sent again")
            + "; it is not known whether its last records were written"
        return problem
    }

    /// The problem of a file that is refused, at once or partway.
    init(_ refusal: FileRefusal, written: Int) {
        if let cause = refusal.cause {
            self = .noDisk("\(cause)")
            self.written = written
            return
        }
        let location = [refusal.column, refusal.line > 0 ? "line \(refusal.line)" : nil].compactMap { $0 }
        let done = written > 0 ? "the records before it are written" : "nothing was written"
        self.init(
            .refused,
            detail: (location.isEmpty ? "" : location.joined(separator: ", ") + ": ") + refusal.message + "; " + done)
        column = refusal.column
        line = refusal.line > 0 ? refusal.line : nil
        remedy = refusal.remedy?.form
        self.written = written
    }
}
