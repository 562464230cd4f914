import AdminWire
import Catalogue
import Core
import Records

extension Annex {
    /// The page of the scope's listed datasets whose codes follow `after`.
    init(of scope: ReportScope, after: String?, bytesMax: Int) {
        self.init()
        let all = scope.datasets
        if !scope.isPublished, after == nil { unlisted = all.filter { !$0.listed }.map(\.code) }
        let listed = Page.sorted(all.filter(\.listed), after: after, code: \.code).lazy.map { Entry($0, in: scope) }
        let page = Page.of(listed, bytesMax: bytesMax - document.encoded().count, code: \.code, document: \.document)
        (datasets, next) = (Array(listed.prefix(page.documents.count)), page.next)
    }
}

extension Annex.Entry {
    fileprivate init(_ dataset: Dataset, in scope: ReportScope) {
        self.init()
        let about = dataset.about
        (code, name, nameEnglish, reach) = (dataset.code, dataset.name, about?.nameEnglish, dataset.reach)
        if let agency = scope.catalogue.agency(dataset.owner), scope.names(agency: agency.code) {
            (owner, ownerName) = (agency.code, agency.name)
        }
        (description, descriptionEnglish) = (about?.description, about?.descriptionEnglish)
        (source, frequency) = (about?.source, about?.frequency?.rawValue)
        reviewed = dataset.reviewed.map { LocalDay(at: $0.time.milliseconds).dateText }
        fields = [Annex.Field(name: dataset.keyName, title: dataset.keyTitle ?? "", reach: reach)]
        for field in dataset.schema.fields {
            let isShown = dataset.sharing.showsUpTo.map { field.sensitivity <= $0 } ?? false
            fields.append(Annex.Field(name: field.name, title: field.title, reach: isShown ? reach : .sharedOnRequest))
        }
        if scope.isPublished { fields.removeAll { $0.reach != .open } }
    }
}
