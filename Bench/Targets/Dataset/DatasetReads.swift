import BenchLoad
import Core
import Records
import Wire

/// What a tester wants to read of a dataset that `kho-bench` did not load.
package struct DatasetReads: Sendable {
    /// The kind of request.
    package enum Request: Sendable, Equatable {
        /// A GET for each key.
        case get
        /// A SCAN of up to `limit` records for each filter.
        case scan(limit: Int)
    }

    /// The dataset's code.
    package let dataset: String
    package let request: Request
    /// The names of the fields to return; nil for all that the caller sees.
    package var fields: [String]?
    /// The purpose that each request states. Without one, no read may be logged.
    package var purpose: String?

    /// Creates unlogged reads of all visible fields.
    package init(dataset: String, request: Request) { (self.dataset, self.request) = (dataset, request) }

    /// The workload, whose text goes into results. It has nothing of the file, not even its name.
    package func workload() throws -> Workload {
        let (name, operations): (String, String) =
            switch request {
            case .get: ("keys", "get = 100")
            case .scan(let limit): ("filters", "scan = 100\n\n[scan]\nrecords = \(limit)")
            }
        let shown: String = fields?.joined(separator: ", ") ?? "all visible fields"
        let text: String = """
            name = "dataset-\(name)"
            about = "Reads \(shown) of \(dataset), by \(name) from a file."

            [operations]
            \(operations)

            """
        return try Workload(text, file: "--dataset")
    }

    /// The start of each request. Throws if the caller lacks a right, or if reads would be logged without a purpose.
    ///
    /// - Parameter filtered: the fields that the filters name.
    package func preamble(for described: DatasetDescription, filtered: FieldMask) throws -> RequestPreamble {
        guard described.actions.contains(request == .get ? .get : .scan) else {
            throw BenchError(
                "the certificate's principal may not \(request == .get ? "get" : "scan") records of \(dataset)",
                remedy: "ask the dataset's owner for an agreement with that action")
        }
        let readable: [FieldDefinition] = described.readableFields
        let asked: [FieldID]? = try fields?.map { name in
            guard let field = readable.first(where: { $0.name == name }) else {
                let known: String = readable.map(\.name).joined(separator: ", ")
                throw BenchError("\(dataset) shows no field \(name)", remedy: "--fields takes \(known)")
            }
            return field.id
        }
        let mask: FieldMask? = asked.map { FieldMask($0) }
        if purpose == nil { try checkUnlogged(described, asked: mask ?? .all, filtered: filtered) }
        return RequestPreamble(
            handle: 0, dataset: described.id, fields: mask, context: RequestContext(purpose: purpose ?? ""))
    }

    /// Decides by the description alone: a trial read would already be in a person's answer.
    private func checkUnlogged(_ described: DatasetDescription, asked: FieldMask, filtered: FieldMask) throws {
        func refusal(_ cause: String, alternative: String = "") -> BenchError {
            BenchError(
                "reads of \(dataset) \(cause). Logged reads count against daily limits, and stay in the answers "
                    + "that citizens get about their data. Nothing was read",
                remedy: "if the dataset's owner agrees, add --allow-logged-reads --purpose TEXT" + alternative)
        }
        func personal(among mask: FieldMask) -> String {
            described.readableFields.filter { $0.sensitivity >= .personal && mask.contains($0.id) }.map(\.name)
                .joined(separator: ", ")
        }
        guard !described.hasPersonalKey else { throw refusal("would be logged: its keys are personal") }
        guard personal(among: filtered).isEmpty else {
            throw refusal("would be logged: the filters name personal data (\(personal(among: filtered)))")
        }
        guard personal(among: asked).isEmpty else {
            let others: [String] = described.readableFields.filter { $0.sensitivity < .personal }.map(\.name)
            throw refusal(
                "would be logged: the answers have personal data (\(personal(among: asked)))",
                alternative: others.isEmpty ? "" : "\n  or read only --fields \(others.joined(separator: ","))")
        }
    }
}
