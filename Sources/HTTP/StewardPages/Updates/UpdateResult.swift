import HTTPGateway
import Imports
import Inference
import KhoClient

/// What the button has done. It keeps no value of a record, unless a form was not written.
struct UpdateResult: Sendable {
    /// With the rejects of the check.
    private(set) var outcome: FileUpload.Outcome = FileUpload.Outcome()
    /// Why it stopped; nil if it came to its end.
    private(set) var problem: Problem?
    /// The rows that the check had accepted, and a node has refused.
    private(set) var refused: Int = 0
    /// The conflicts that she has not chosen.
    let leftOut: Int
    /// Whether other records were to be deleted, and the check's rejects have prevented that.
    let omitsDeletions: Bool
    /// Like the next two, as in the `Submission`.
    let isFile: Bool
    let purpose: RequestContext?
    let back: String
    /// A form that is not written, or only in part.
    private(set) var unfinished: Submission?

    /// Sends the changes of the check.
    init(
        of sent: Submission, _ check: UpdateCheck, writing chosen: ChosenChanges, by upload: FileUpload,
        in uploads: UploadResources
    )
        async
    {
        let plan = check.plan
        leftOut = plan.count(.gone) + (chosen.hasAllConflicts ? 0 : plan.count(.conflict)) - chosen.lines.count
        isFile = sent.isFile
        omitsDeletions = sent.removesOthers && check.mirror == nil
        purpose = sent.purpose
        back = sent.back
        do throws(Problem) {
            outcome = try await uploads.inTurn { () async throws(Problem) -> FileUpload.Outcome in
                var options = upload.options
                options.omitsRows = plan.unchanged > 0
                return await upload.run(
                    StoredChanges(try check.changes.input(), writing: chosen), options, mirror: check.mirror)
            }
        } catch { problem = error }
        if case .client(let error)? = outcome.failure {
            problem = Problem(error, hasToken: true)
            // That is advice for programs.
            problem?.detail = nil
        } else if outcome.failure != nil {
            problem = Problem(.internal)
        }
        if plan.count(.removed) > 0 { swap(&outcome.removed, &outcome.progress.written) }
        refused = outcome.progress.rejected
        outcome.progress.unchanged = plan.unchanged
        outcome.progress.rejected += check.outcome.progress.rejected
        // Those that are news to her come first.
        outcome.rejects = Array((outcome.rejects + check.outcome.rejects).prefix(FileUpload.rejectsMax))
        if !isFile, problem != nil || refused + leftOut > 0 { unfinished = sent }
    }
}
