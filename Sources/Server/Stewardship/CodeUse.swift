import Access
import Catalogue
import Core
import Records
import Store

/// The method `codes.used`: which of the codes that a load would remove from a list other datasets still need.
///
///     request {dataset, codes?}        answer {isUsed, uses: [{dataset?, codes}]}
///
/// Only a principal that may mirror the list is told. It learns that a code is in use, but no record and no number, and
/// the dataset's name only if that is listed or it has a right there.
struct CodeUse: Sendable {
    private var isUsed: Bool = false
    private var successors: CodeSuccessors = CodeSuccessors()
    private var users: [(name: String?, questions: RecordQuestions)] = []

    init(_ body: Document, by id: PrincipalID, _ view: borrowing ReadView) {
        let catalogue = view.catalogue
        guard let principal = catalogue.principal(id),
            let list = body["dataset"]?.string.flatMap(catalogue.dataset(code:)),
            list.kind == .codeList
        else { return }
        func plan(_ dataset: Dataset, _ time: LogTime) -> AccessPlan {
            AccessPlan.compile(for: principal, dataset: dataset, in: catalogue, at: time)
        }
        let time = view.state.time
        guard plan(list, time).hidesNothing, plan(list, time).allows(.delete) else { return }
        // The list's own records may go together with the codes that they name.
        let datasets = catalogue.datasets(using: list.id).filter { $0.id != list.id }
        isUsed = !datasets.isEmpty
        successors = list.successors
        // A retired code may go. A current one is needed by the records of its predecessors too.
        let current = (body["codes"]?.array ?? []).compactMap(\.string).filter { code in
            list.successors.current(of: code).utf8.elementsEqual(code.utf8)
        }
        let sought = Set(current.flatMap(list.successors.family).map { Array($0.utf8) })
        guard !sought.isEmpty else { return }
        users = datasets.map { dataset in
            let fields = dataset.schema.codeLists.filter { $0.list == list.id }.map(\.field)
            let isKnown = dataset.listed || !plan(dataset, time).actions.isEmpty
            return (
                isKnown ? dataset.code : nil, RecordQuestions(dataset: dataset.id, fields.map { .isAmong($0, sought) })
            )
        }
    }

    /// Reads the datasets through, some hundred nanoseconds a record. Blocks.
    func answer(_ store: StateStore) throws(StoreError) -> Document {
        // Datasets without a name are one, so that their number is not told.
        var codes: [String: Set<String>] = [:]
        for (name, unasked) in users {
            var questions = unasked
            try questions.ask(store)
            for code in questions.found {
                codes[name ?? "", default: []].insert(successors.current(of: String(decoding: code, as: UTF8.self)))
            }
        }
        let uses = codes.sorted { $0.key < $1.key }.map { name, codes -> Document in
            ["dataset": name.isEmpty ? .null : .string(name), "codes": .array(codes.sorted().map(Document.string))]
        }
        return ["isUsed": .bool(isUsed), "uses": .array(uses)]
    }
}
