import HTTPGateway
import Imports
import Inference
import KhoClient
import Tabular

/// What a clerk has sent to be checked.
struct Submission: Sendable {
    enum Content: Sendable {
        case file(UploadedFile)
        /// From the form of one record.
        case row(MappedRecord, VersionColumn?)
    }

    let content: Content
    /// Whether the records that a file lacks are to go.
    var removesOthers: Bool = false
    /// Her purpose, if she has come from a table of personal data.
    var purpose: RequestContext?
    /// The query of the table from which she has come.
    var back: String = ""
    /// The inputs of the form, and her terms when it was sent.
    var form: (typed: TypedRecord, terms: ImportTerms?)?

    var isFile: Bool { if case .file = content { true } else { false } }

    /// What leads back to the form. After an erasure or a change of rights, that has none of the stored values.
    func typed(for dataset: DatasetDescription) -> TypedRecord? {
        guard let (typed, terms) = form else { return nil }
        let now = dataset.importTerms
        return terms?.lastErasure == now?.lastErasure && terms?.versionKey == now?.versionKey
            ? typed : typed.withOnlyEdits
    }

    /// For the disclosure log, which has the records that the check reads.
    var context: RequestContext {
        purpose ?? RequestContext(purpose: HTTPGateway.Words.of(.vietnamese).say("Update from a file"))
    }
}

/// The row of a form, as an import reads it.
final class SingleRow: RecordSource {
    let versionColumn: VersionColumn?
    private var row: MappedRecord?

    init(_ row: MappedRecord, _ column: VersionColumn?) {
        self.row = row
        versionColumn = column
    }

    func next() -> (line: Int, outcome: RecordMapping.Outcome)? { row.take().map { ($0.line, .record($0)) } }
}
