import AdminWire
import Catalogue
import Core
import Records
import Store

extension AdminService {
    /// Begins or continues the count over one dataset. The caller's right is checked before and after each step.
    func quality(_ request: QualityRequest, _ caller: AdminCaller) async throws(Failure) -> QualityStep {
        let stack = try stack()
        try await barrier(stack)
        let code = request.dataset
        let missing = Failure(.notFound, "there is no dataset \(code)")
        let found = try authorised(caller, stack) { view throws(StoreError) in view.catalogue.dataset(code: code) }
        guard let found else { throw missing }
        var step = QualityStep()
        if let job = request.job { step.job = job } else { step.job = try qualityJobs.begin(found) }
        let job = try await qualityJobs.step(step.job, in: stack.store)
        step.examined = Int64(job.questions.years.values.reduce(0, +))
        guard job.isDone else { return step }
        step.quality = try authorised(caller, stack) { view throws(StoreError) -> DatasetQuality? in
            // Another dataset may have taken its code meanwhile.
            guard view.catalogue.dataset(code: code)?.id == job.dataset.id else { return nil }
            return try Self.quality(of: job, view)
        }
        guard step.quality != nil else { throw missing }
        return step
    }

    private static func quality(
        of job: QualityJobs.Job, _ view: borrowing ReadView
    ) throws(StoreError) -> DatasetQuality {
        let (dataset, asked, catalogue) = (job.dataset, job.questions, view.catalogue)
        let owner = catalogue.agency(dataset.owner)
        var quality = DatasetQuality()
        (quality.dataset, quality.name) = (dataset.code, dataset.name)
        (quality.owner, quality.ownerName) = (owner?.code ?? "", owner?.name ?? "")
        quality.time = view.state.time.milliseconds
        quality.index = Int64(view.state.position.index.rawValue)
        quality.changedAt = (try view.figures(of: dataset.id).changedAt ?? asked.newest)?.milliseconds
        quality.lacks = lacks(of: dataset)
        quality.years = asked.years.sorted { $0.key < $1.key }.map { .init(year: Int64($0), records: Int64($1)) }
        quality.records = quality.years.reduce(0) { $0 + $1.records }
        var counts = asked.counts.map { Int64($0) }[...]
        for definition in dataset.schema.fields {
            var field = DatasetQuality.Field()
            (field.name, field.title, field.isRequired) = (definition.name, definition.title, definition.required)
            field.empty = counts.popFirst() ?? 0
            if let list = definition.codeList {
                (field.codeList, field.notInList) = (catalogue.dataset(list)?.code, counts.popFirst())
            }
            quality.fields.append(field)
        }
        return quality
    }

    /// Lists the missing members of `about`. Only open data needs a licence.
    private static func lacks(of dataset: Dataset) -> [String] {
        let about = dataset.about ?? AboutDataset()
        let members = [
            ("description", about.description == nil), ("keywords", about.keywords.isEmpty),
            ("frequency", about.frequency == nil), ("contact", about.contact == nil),
            ("source", about.source == nil),
            ("licence", about.licence == nil && dataset.sharing == .open),
        ]
        return members.filter(\.1).map(\.0)
    }
}
