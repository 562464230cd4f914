import Core
import HTTPGateway
import Imports
import Inference
import KhoClient
import Records
import Tabular

/// What an update would do. The check page shows it, and its button sends exactly these changes.
struct UpdateCheck: Sendable {
    /// Why there is no plan.
    enum Obstacle: Error {
        /// It may be a question to the clerk.
        case file(FileRefusal)
        /// A sentence of the importer, which has read nothing.
        case comparison(String)
        case problem(Problem)
    }

    /// Where the file has come from, as far as that calls for a warning.
    enum Origin: Sendable {
        case otherDataset(String)
        /// Its versions are of other rights, or have no digest for each cell.
        case foreign
        /// A workbook without versions, and when it was downloaded.
        case unversioned(Int64)
    }

    /// Tells the page of this check from that of an earlier one.
    let id: String = Hex.encode(SystemRandom.bytes(8))
    let dataset: DatasetDescription
    /// The clerk's answers, as `FileAnswers` writes them.
    var answers: [String] = []
    let outcome: FileUpload.Outcome
    /// Has the `StoredChanges`.
    let changes: UploadedFile
    private(set) var assumptions: [OptionText] = []
    /// The fields that the file does not name.
    private(set) var kept: [FieldDefinition] = []
    private(set) var origin: Origin?
    /// Whether the rows have versions with a digest for each cell.
    private(set) var knowsEditedCells: Bool = false
    /// The names of the codes in the plan's examples.
    private(set) var codes: CodeTable?
    /// Nil if other records stay, as they do beside any reject.
    private(set) var mirror: MirrorPlan?

    var plan: ImportPlan { outcome.summary?.plan ?? ImportPlan() }
    var deletions: Int { mirror?.surplus.count ?? 0 }

    /// Compares the rows with their records, and writes nothing.
    init(
        of sent: Submission, in dataset: DatasetDescription, by upload: FileUpload, as caller: Caller,
        _ uploads: UploadResources
    ) async throws(Obstacle) {
        self.dataset = dataset
        var options = upload.options
        options.isDryRun = true
        options.isPlan = true
        options.takesNames = true
        options.isFromSpreadsheet = true
        options.hasOnlyEdits = !sent.isFile
        let rows: any RecordSource
        var file: OpenedFile?
        switch sent.content {
        case .row(let row, let column): rows = SingleRow(row, column)
        case .file(let content):
            let input = try await Self.open(content, by: upload)
            if sent.removesOthers, let omission = input.records.omission { throw .file(omission) }
            origin = Self.origin(of: input, for: dataset)
            do throws(KhoError) { try input.prepare(&options, for: dataset, isMirror: sent.removesOthers) } catch {
                if case .node(let refusal) = error { throw .comparison(refusal.detail) }
                throw .problem(caller.problem(error))
            }
            assumptions = input.assumptions
            kept = input.kept
            rows = input.records
            file = input
        }
        do throws(Problem) { (outcome, changes) = try await upload.plan(rows, options, in: uploads) } catch {
            throw .problem(error)
        }
        if case .file(let refusal)? = outcome.failure { throw .file(refusal) }
        if case .client(let error)? = outcome.failure { throw .problem(caller.problem(error)) }
        knowsEditedCells = origin == nil && rows.versionColumn != nil
        let examples = plan.examples(.new, .changed, .removed, .conflict, .gone)
        if !examples.isEmpty { codes = await CodeTable(of: dataset, by: caller.client).keeping(codesOf: examples) }
        guard sent.removesOthers, outcome.progress.read > 0, outcome.progress.rejected == 0, let file,
            let keys = file.keys
        else { return }
        do throws(Problem) { mirror = try await upload.surplus(beside: keys, of: file) } catch { throw .problem(error) }
    }

    /// Whether the fields and the clerk's rights are as they were, and nobody whom it may show was erased.
    /// Each write has its own condition on its record.
    func holds(in now: DatasetDescription) -> Bool {
        dataset.id == now.id && dataset.schema == now.schema
            && dataset.importTerms?.versionKey == now.importTerms?.versionKey
            && dataset.writable == now.writable && dataset.sharing == now.sharing
            && dataset.importTerms?.lastErasure == now.importTerms?.lastErasure
    }

    private static func open(_ content: UploadedFile, by upload: FileUpload) async throws(Obstacle) -> OpenedFile {
        let file: InputFile
        do throws(Problem) { file = try content.input() } catch { throw .problem(error) }
        do throws(FileRefusal) { return try await upload.open(file) } catch { throw .file(error) }
    }

    private static func origin(of input: OpenedFile, for dataset: DatasetDescription) -> Origin? {
        if let other = input.otherSource { return .otherDataset(other.name) }
        guard let column = input.records.versionColumn else { return input.exportTime.map(Origin.unversioned) }
        return dataset.versionKey(of: column) == nil ? .foreign : nil
    }
}
