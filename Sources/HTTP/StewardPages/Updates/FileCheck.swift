import Core
import HTTPGateway
import Imports
import Inference
import KhoClient
import Records
import Tabular

/// An uploaded file, and whether the records that it lacks are to go.
struct SentFile: Sendable {
    let content: UploadedFile
    let removesOthers: Bool

    /// When its download began, if it is one of Kho's workbooks.
    var downloadTime: Int64? { (try? Workbook(content.input()))?.exportTime }
}

/// What an import would do. The check page shows it, and its button carries out exactly this.
struct FileCheck: Sendable {
    /// Tells the page of this check from that of an earlier one.
    let id: String = Hex.encode(SystemRandom.bytes(8))
    let dataset: DatasetDescription
    /// The steward's answers, as `FileAnswers` writes them.
    let answers: [String]
    let assumptions: [OptionText]
    /// The fields that the file does not name.
    let kept: [FieldDefinition]
    let dryRun: FileUpload.Outcome
    /// Nil if other records stay, as they do beside any reject.
    let mirror: MirrorPlan?
    /// Nil unless a record was changed after the file was downloaded.
    let laterChange: (downloaded: Int64, changed: Int64)?
    /// It was confirmed, but no longer held when the import's turn came.
    var isOutdated: Bool = false

    /// An import reads keys, which the disclosure log has if they are personal.
    static var context: RequestContext {
        RequestContext(purpose: HTTPGateway.Words.of(.vietnamese).say("Update from a file"))
    }

    var deletions: Int { mirror?.surplus.count ?? 0 }
    var goodRows: Int { dryRun.progress.read - dryRun.progress.rejected }

    /// Reads the file and writes nothing. A refusal may be a question to the steward.
    static func of(
        _ file: SentFile, by upload: FileUpload, _ dataset: DatasetDescription, answers: [String], as caller: Caller
    ) async throws(Problem) -> Result<FileCheck, FileRefusal> {
        let content = try file.content.input()
        let input: OpenedFile
        do throws(FileRefusal) { input = try await upload.open(content) } catch { return .failure(error) }
        if file.removesOthers, let omission = input.records.omission { return .failure(omission) }
        let dryRun = await upload.run(input, isDryRun: true)
        switch dryRun.failure {
        case .file(let refusal)?: return .failure(refusal)
        case .client(let error)?: throw caller.problem(error)
        case .journal?, nil: break
        }
        var mirror: MirrorPlan?
        if file.removesOthers, dryRun.progress.read > 0, dryRun.progress.rejected == 0, let keys = input.keys {
            mirror = try await upload.surplus(beside: keys)
        }
        return .success(
            FileCheck(
                dataset: dataset, answers: answers, assumptions: input.assumptions, kept: input.kept, dryRun: dryRun,
                mirror: mirror, laterChange: try await change(after: file, in: dataset, as: caller)))
    }

    /// Whether its page still holds: the fields are the same, and no change has come of which it would have warned.
    func holds(for file: SentFile, in now: DatasetDescription, as caller: Caller) async throws(Problem) -> Bool {
        guard dataset.id == now.id, dataset.schema == now.schema else { return false }
        // One warning is enough: a dataset that is always being written could otherwise never be updated.
        guard laterChange == nil else { return true }
        return try await Self.change(after: file, in: now, as: caller) == nil
    }

    private static func change(after file: SentFile, in dataset: DatasetDescription, as caller: Caller)
        async throws(Problem) -> (downloaded: Int64, changed: Int64)?
    {
        guard let downloaded = file.downloadTime else { return nil }
        if let last = dataset.summary?.figures?.changedAt { return last >= downloaded ? (downloaded, last) : nil }
        // Only a dataset with a description keeps the time of its last change.
        do throws(KhoError) {
            let options = ReadOptions(fields: [], context: context)
            for try await record in caller.client.scan(dataset.id, Selection(), options) {
                if let time = record.modifiedTime?.milliseconds, time >= downloaded { return (downloaded, time) }
            }
        } catch { throw caller.problem(error) }
        return nil
    }
}

/// What an import has done.
struct UpdateResult: Sendable {
    /// Nil if it did not begin.
    var outcome: FileUpload.Outcome?
    /// Why it stopped; nil if it came to its end.
    var problem: Problem?
    let removesOthers: Bool
    let plannedDeletions: Int

    /// Imports the file as it was checked. Nil, and nothing is written, if the check no longer holds at its turn.
    init?(of file: SentFile, _ check: FileCheck, by upload: FileUpload, as caller: Caller, in uploads: UploadResources)
        async
    {
        removesOthers = file.removesOthers
        plannedDeletions = check.deletions
        do throws(Problem) {
            outcome = try await uploads.inTurn { () async throws(Problem) -> FileUpload.Outcome? in
                let now = try await caller.freshView(check.dataset.code).description
                guard try await check.holds(for: file, in: now, as: caller) else { return nil }
                let content = try file.content.input()
                do throws(FileRefusal) {
                    return await upload.run(try await upload.open(content), isDryRun: false, mirror: check.mirror)
                } catch { throw Problem(error, written: 0) }
            }
            if outcome == nil { return nil }
        } catch { problem = error }
        if case .client(let error)? = outcome?.failure {
            problem = Problem(error, hasToken: true)
            // That is advice for programs.
            problem?.detail = nil
        } else if outcome?.failure != nil {
            problem = Problem(.internal)
        }
    }
}
