import Core
import Localization
import Records
import Wire

/// An agency that publishes data.
package struct Publisher: Hashable, Sendable {
    /// The agency's code in the catalogue, which addresses use.
    package var code: String
    package var name: String
}

/// A dataset as pages and the catalogue of open data tell it to one reader, who is mostly the public.
package struct PublishedDataset: Equatable, Sendable {
    package var id: DatasetID
    package var code: String
    package var name: String
    package var about: AboutDataset
    package var publisher: Publisher
    /// What the records' key is called.
    package var keyName: String
    /// The key's heading for people; nil where that is its name.
    package var keyTitle: String?
    /// The fields that the reader sees.
    package var schema: Schema
    /// The dataset's statistics; nil if something is hidden from the public, since they would reveal it.
    package var figures: DatasetSummary.Figures?
    /// The columns by which everybody can sort it, as `licence_date` or `fold(name)`.
    package var orders: [String] = []
    /// The pause that is announced or in force.
    package var pause: DatasetSummary.Pause?
    /// The rights under which it was described.
    package var policy = LogIndex(0)
    package var actions: DatasetActions = [.get, .scan, .count]
    /// Whether the reader sees a personal key or field.
    package var isPersonal: Bool = false
    /// The day of the owner's last confirmation; nil beside `figures`.
    var confirmedOn: LocalDay?
    /// The retired codes of a code list.
    var successors: CodeSuccessors = CodeSuccessors()

    /// When it was last changed, or else the start of the day of its confirmation, in milliseconds since 1970.
    var renewedAt: Int64? { figures?.changedAt ?? confirmedOn?.start }

    package func name(in language: Language) -> String {
        language == .english ? about.nameEnglish ?? name : name
    }

    package func description(in language: Language) -> String? {
        language == .english ? about.descriptionEnglish ?? about.description : about.description
    }
}

extension PublishedDataset {
    /// Returns nil unless the dataset is open and the caller may scan it.
    package init?(_ dataset: DatasetDescription) {
        guard dataset.sharing == .open, dataset.actions.contains(.scan) else { return nil }
        self.init(seen: dataset)
    }

    /// Any dataset, with the fields that its reader may read.
    package init(seen dataset: DatasetDescription) {
        let fields = dataset.schema.fields.filter { !dataset.writeOnly.contains($0.id) }
        self.init(
            id: dataset.id, code: dataset.code, name: dataset.name, about: dataset.summary?.about ?? AboutDataset(),
            publisher: Publisher(code: dataset.owner, name: dataset.summary?.ownerName ?? dataset.owner),
            keyName: dataset.keyName, keyTitle: dataset.keyTitle,
            schema: Schema(version: dataset.schema.version, fields: fields),
            figures: dataset.summary?.figures, orders: dataset.summary?.orders ?? [], pause: dataset.summary?.pause,
            policy: dataset.describedAt, actions: dataset.actions,
            isPersonal: dataset.hasPersonalKey || fields.contains { $0.sensitivity >= .personal },
            confirmedOn: dataset.summary?.confirmedOn, successors: dataset.summary?.successors ?? CodeSuccessors())
    }
}

extension Language {
    /// What an address of a page in the language begins with.
    package var path: String { self == .english ? "/en" : "" }
    package var other: Language { self == .english ? .vietnamese : .english }
}

/// All open datasets as of one moment.
package struct OpenCatalogue: Equatable, Sendable {
    /// The datasets by publisher, then by name.
    package let datasets: [PublishedDataset]
    /// What a search looks at in each of them, folded.
    private let texts: [String]

    package init(_ datasets: [PublishedDataset]) {
        self.datasets = datasets.sorted {
            // In the order of the agencies' codes, which does not change with their names.
            ($0.publisher.code, $0.code) < ($1.publisher.code, $1.code)
        }
        texts = self.datasets.map { dataset in
            let about = dataset.about
            let names = [dataset.code, dataset.name, dataset.publisher.name]
            let prose = [about.nameEnglish, about.description, about.descriptionEnglish].compactMap(\.self)
            return Fold.text(
                (names + prose + about.keywords + dataset.schema.fields.map(\.title)).joined(separator: " "))
        }
    }

    /// The distinct publishers, in the order of the datasets.
    var publishers: [Publisher] {
        datasets.reduce(into: []) { if $0.last != $1.publisher { $0.append($1.publisher) } }
    }

    package func dataset(code: some StringProtocol) -> PublishedDataset? {
        datasets.first { $0.code.utf8.elementsEqual(code.utf8) }
    }

    /// The datasets that have each word of the query somewhere in what is said about them, whatever its case and tone
    /// marks. Everything for a query without words.
    package func matching(_ query: String) -> [PublishedDataset] {
        let words = Fold.text(query).split(separator: " ")
        return zip(datasets, texts).filter { _, text in words.allSatisfy { text.contains($0) } }.map(\.0)
    }
}
