import AdminWire
import Catalogue
import Core
import Glibc
import Records

/// The method `catalogue`: what every registered system may know of listed datasets.
struct ListedDatasets {
    let catalogue: Catalogue

    /// One page of the list: `{datasets, next?}`.
    func page(_ query: CatalogueQuery, for asker: Asker, bytesMax: Int) throws(StewardError) -> Document {
        guard asker != .anonymous else { throw .denied }
        let text = query.words ?? ""
        guard text.utf8.count <= Limits.catalogueWordsBytes else {
            throw .invalid("words", "expected at most \(Limits.catalogueWordsBytes) bytes of text")
        }
        let words = Fold.text(text).utf8.split(separator: 0x20).map { String(decoding: $0, as: UTF8.self) }
        let listed = Page.sorted(catalogue.datasets.filter(\.listed), after: query.after, code: \.code)
        let found = listed.lazy.filter { words.isEmpty || has($0, words) }
        let page = Page.of(found, bytesMax: bytesMax, code: \.code) { document($0, for: asker) }
        return Page.document("datasets", page)
    }

    /// Whether all folded words occur in what is shown of the dataset.
    private func has(_ dataset: Dataset, _ words: [String]) -> Bool {
        let about = dataset.about ?? AboutDataset()
        var said = [dataset.code, dataset.name, ownerName(of: dataset)]
        said += [about.nameEnglish, about.description, about.descriptionEnglish].compactMap { $0 }
        said += about.keywords + dataset.schema.fields.map(\.title)
        return Fold.text(said.joined(separator: " ")).withCString { text in
            words.allSatisfy { strstr(text, $0) != nil }
        }
    }

    private func ownerName(of dataset: Dataset) -> String { catalogue.agency(dataset.owner)?.name ?? "" }

    /// The dataset's entry, without a field's code list, which may be unlisted.
    private func document(_ dataset: Dataset, for asker: Asker) -> Document {
        let members: [Document.Member] = entry(of: dataset, fieldsWith: [])
        guard asker == .administrator, let day = dataset.entered else { return .object(members) }
        return .object(members + [.init("entered", .string(CalendarDate(day: day.rawValue).text))])
    }

    /// The members of the dataset's entry, with these further members of each field.
    func entry(of dataset: Dataset, fieldsWith further: [String]) -> [Document.Member] {
        let whole = catalogue.document(of: dataset)
        var members = whole.members(named: ["code", "name", "owner"])
        members.append(.init("ownerName", .string(ownerName(of: dataset))))
        members += whole.members(named: ["class", "kind", "key", "keyTitle"])
        members.append(.init("keySensitivity", .string(dataset.keySensitivity.name)))
        members += whole.members(named: ["person", "changes", "about"])
        let fields = (whole["fields"]?.array ?? []).map { field in
            Document.object(field.members(named: ["name", "title", "kind", "sensitivity"] + further))
        }
        return members + [.init("fields", .array(fields))]
    }
}
