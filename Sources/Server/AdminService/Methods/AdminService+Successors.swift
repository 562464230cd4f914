import Catalogue
import Core
import Records
import Store

extension AdminService {
    /// Throws if other successors would leave records with a code that leads to none of its list. No commune would
    /// see them. A file does that by a mistyped successor, or by leaving out the pairs of an earlier merger.
    func expectListedSuccessors(_ plan: Plan, _ stack: any AdministeredStack) async throws(Failure) {
        for (position, step) in plan.steps.enumerated() {
            guard let old = step.dataset, let list = plan.outcome.dataset(old.id), old.successors != list.successors
            else { continue }
            let stranded = try view(stack) { view throws(StoreError) in try view.codes(strandedBy: list, since: old) }
            guard !stranded.isEmpty else { continue }
            for dataset in plan.outcome.datasets(using: list.id) {
                let fields = dataset.schema.codeLists.filter { $0.list == list.id }.map(\.field)
                let questions = RecordQuestions(dataset: dataset.id, fields.map { .isAmong($0, stranded) })
                let found = try await answers(to: questions, stack).found.map { String(decoding: $0, as: UTF8.self) }
                guard !found.isEmpty else { continue }
                throw Self.refused(
                    position, "successors",
                    "records of \(dataset.code) have codes that would lead to none of the list: "
                        + "\(found.sorted().abridged()); keep the earlier successors in the file, and import new codes first"
                )
            }
        }
    }
}
