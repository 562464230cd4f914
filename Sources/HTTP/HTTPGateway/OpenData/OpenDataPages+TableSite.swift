import Localization
import Reports

extension OpenDataPages: TableSite {
    package var isPublic: Bool { true }
    package var posted: HTML? { nil }

    package func address(of dataset: PublishedDataset, in language: Language) -> String {
        "\(root(language))/datasets/\(dataset.code)"
    }

    package func api(of dataset: PublishedDataset) -> String? { "\(base.text)/v1/datasets/\(dataset.code)" }

    package func frame(_ page: TablePage, of dataset: PublishedDataset, in language: Language) -> HTML {
        self.page(
            title: page.title, path: "/datasets/\(dataset.code)\(page.path)", query: page.query,
            trail: trail(to: dataset, in: language), isIndexed: page.isIndexed, isWide: page.isWide, in: language,
            page.content)
    }

    /// The breadcrumbs of the pages below the dataset's own.
    func trail(to dataset: PublishedDataset, in language: Language) -> [(title: String, path: String)] {
        [
            (dataset.publisher.name, "/agencies/\(dataset.publisher.code)"),
            (dataset.name(in: language), "/datasets/\(dataset.code)"),
        ]
    }
}
