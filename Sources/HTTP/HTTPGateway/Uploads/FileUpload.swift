import Configuration
import Core
import Glibc
import Imports
import Inference
import KhoClient
import Localization
import Reports
import Tabular

/// A file on its way from the disk into a dataset, as `kho import` brings it there.
package struct FileUpload: Sendable {
    /// What an import has done, also if it has stopped early.
    package struct Outcome: Sendable {
        package var progress: ImportProgress = ImportProgress()
        /// The first `rejectsMax` faults. A line may have several.
        package var rejects: [Reject] = []
        /// Nil if the import has stopped.
        package var summary: ImportSummary?
        package var failure: ImportFailure?
        /// Whether its load, or else its last batch, may or may not be written.
        package var isUncertain: Bool = false
        package var removed: Int = 0
        /// The keys of a mirror's surplus that has changed meanwhile, and stays.
        package var spared: [String] = []

        /// Nothing is done yet.
        package init() {}
    }

    /// The faults that an outcome lists.
    package static let rejectsMax: Int = 10_000
    private static let timeout: Duration = .seconds(Limits.webRequestSeconds)

    private let view: DatasetView
    private let caller: Caller
    private let arguments: ImportArguments
    private let context: RequestContext

    package init(view: DatasetView, caller: Caller, arguments: ImportArguments, context: RequestContext) {
        self.view = view
        self.caller = caller
        self.arguments = arguments
        self.context = context
    }

    /// Imports the file, and answers as `/v1` does.
    func write(_ file: InputFile, attempt: Int = 1) async throws(Problem) -> WebResponse {
        // Hours may have passed since the caller was identified.
        do throws(KhoError) { try await caller.confirm() } catch { throw problem(.client(error), written: 0) }
        let input: OpenedFile
        do throws(FileRefusal) {
            input = try await open(file)
            try input.requireRecords(in: view.description)
            if !arguments.overwrites { try input.requireCurrent(in: view.description) }
        } catch { throw Problem(error, written: 0) }
        var options = options
        do throws(KhoError) { try input.prepare(&options, for: view.description) } catch {
            throw problem(.client(error), written: 0)
        }
        let outcome = await run(input.records, options)
        if let summary = outcome.summary { return answer(summary, input) }
        if outcome.failure?.isOutdatedLoad == true, attempt < ImportFailure.attemptsMax {
            let again = FileUpload(
                view: try await caller.viewForImport(view.description.code), caller: caller, arguments: arguments,
                context: context)
            return try await again.write(file, attempt: attempt + 1)
        }
        var problem = outcome.failure.map { self.problem($0, written: outcome.progress.written) } ?? Problem(.internal)
        if case .client(let error)? = outcome.failure, problem.status != .unauthorized {
            problem.detail = Problem.stoppedUpload(error, outcome.progress)
        }
        throw outcome.isUncertain ? problem.ofUnknownUpload : problem
    }

    /// Reads the whole file once, to find out how it is written.
    package func open(_ file: InputFile) async throws(FileRefusal) -> OpenedFile {
        do throws(FileRefusal) {
            return try await OpenedFile(file, arguments.hints, for: view.description, isWhole: arguments.isWhole) {
                try? await caller.client.describe(code: $0)
            } codeDigits: {
                await CodeDigits(of: view.description, by: caller.client)
            }
        } catch {
            let missing = error.unknownField.map(MissingRight.init(field:))
            await caller.client.report(missing, in: view.description.code, context: context)
            throw error
        }
    }

    /// Finds the records that have none of these keys, and are older than the file's download.
    package func surplus(beside keys: KeyHashes, of input: OpenedFile) async throws(Problem) -> MirrorPlan {
        do throws(KhoError) {
            return try await input.surplus(
                beside: keys, in: view.description, by: caller.client, timeout: Self.timeout, context: context)
        } catch { throw caller.problem(error) }
    }

    /// What its arguments say.
    package var options: ImportOptions {
        var options = ImportOptions()
        options.isDryRun = arguments.isDryRun
        options.isWhole = arguments.isWhole
        options.overwrites = arguments.overwrites
        options.readmitted = arguments.readmitted
        options.context = context
        options.timeout = Self.timeout
        return options
    }

    /// Makes the plan that the options ask for, and a file of its `StoredChanges`.
    package func plan(
        _ rows: any RecordSource, _ options: ImportOptions, in resources: UploadResources
    ) async throws(Problem) -> (outcome: Outcome, changes: UploadedFile) {
        let file = try UploadedFile(in: resources, isPlan: true)
        var failure: Problem?
        let outcome = await run(rows, options) { changes throws(FileError) in
            do throws(Problem) { try file.write(StoredChanges.block(of: changes)) } catch {
                failure = error
                throw FileError(operation: "write", path: "a temporary file", code: ECANCELED)
            }
        }
        if let failure { throw failure }
        return (outcome, file)
    }

    /// Writes the records, and removes the mirror's surplus.
    package func run(
        _ rows: any RecordSource, _ options: ImportOptions, mirror: MirrorPlan? = nil,
        takeChanges: @escaping ([RecordChange]) throws(FileError) -> Void = { _ in }
    ) async -> Outcome {
        let journal = Journal()
        let importer = Importer(rows, into: view.description, by: caller.client, options, journal: journal)
        importer.takeChanges = takeChanges
        do throws(ImportFailure) {
            let summary = try await importer.run(mirror: mirror)
            journal.outcome.removed = summary.removed ?? 0
            journal.outcome.spared = summary.spared.map(\.text)
            journal.outcome.summary = summary
        } catch {
            journal.outcome.failure = error
            journal.outcome.isUncertain = importer.hasUnknownOutcome || journal.outcome.progress.effect == .unknown
        }
        return journal.outcome
    }

    private final class Journal: ImportJournal {
        var outcome: Outcome = Outcome()
        func write(_ rejects: [Reject]) {
            outcome.rejects += rejects.prefix(FileUpload.rejectsMax - outcome.rejects.count)
        }
        func note(_ progress: ImportProgress) { outcome.progress = progress }
    }

    // MARK: Answering

    /// The import's summary. With rejected records it has the status 422, and still says what was written.
    private func answer(_ summary: ImportSummary, _ input: OpenedFile) -> WebResponse {
        let progress = summary.progress
        var members: [Document.Member] = [
            .init("read", .int(Int64(progress.read))), .init("written", .int(Int64(progress.written))),
            .init("unchanged", .int(Int64(progress.unchanged))), .init("rejected", .int(Int64(progress.rejected))),
        ]
        if input.versions(of: view.description) != nil { members.append(.init("outdated", 0)) }
        if progress.partlyWritten > 0 { members.append(.init("partlyWritten", .int(Int64(progress.partlyWritten)))) }
        if arguments.isDryRun { members.append(.init("dryRun", true)) }
        if let load = progress.load { members.append(.init("load", .int(Int64(load.rawValue)))) }
        members.append(.init("assumed", .array(input.assumptions.map { .string($0.form) })))
        for (name, fields) in [("kept", input.kept), ("cleared", input.cleared)] where !fields.isEmpty {
            members.append(.init(name, .array(fields.map { .string($0.name) })))
        }
        members.append(.init("rejects", .array(Self.rejects(summary.rejects))))
        var result = Completeness()
        if progress.rejected > 0 { result.doubt("\(String(progress.rejected)) records were rejected") }
        var response = WebResponse(type: "application/json", lines: .object(members))
        if !result.isComplete { response.status = .unprocessableEntity }
        return response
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
            problem.detail =
                problem.status == .unauthorized
                ? "invalid_token: the token is no longer accepted; send the file again with a new token"
                : Problem.stoppedUpload(error, ImportProgress())
            return problem
        }
    }
}

extension Problem {
    /// The `detail` of an upload that the cluster has stopped.
    static func stoppedUpload(_ error: KhoError, _ progress: ImportProgress) -> String {
        var cause = "the upload has stopped"
        if case let .node(error) = error, !error.detail.isEmpty,
            [WireError.catalogueChanged.number, WireError.loadOutdated.number].contains(error.number)
                || error.field != nil
        {
            cause = error.detail
        }
        if case let .node(error) = error, let end = error.endOfPause { cause = "sharing is paused until \(end)" }
        let done: String =
            switch progress.effect {
            case .none: "nothing was written"
            case .committed: "the cluster writes the whole file by itself"
            case .batches where progress.written > 0: "at least \(progress.written) records are written"
            case .batches, .unknown: "some records may be written"
            }
        let load = progress.effect == .committed ? progress.load.map { ", as load \($0.rawValue)" } ?? "" : ""
        return "\(cause); \(done)\(load); the same file may be sent again"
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
    package init(_ refusal: FileRefusal, written: Int) {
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
