import Console
import Core
import KhoClient
import Localization

/// A dataset with personal data and without `person`, so that no number finds its records or its reads.
package struct UnsearchedDataset: Equatable, Sendable {
    /// The dataset's code.
    package let code: String
    let name: String

    /// Those among documents of the catalogue, ordered by code.
    package static func all(among datasets: [Document]) -> [UnsearchedDataset] {
        datasets.filter(isOne).map { Self(code: $0["code"]?.string ?? "", name: $0["name"]?.string ?? "") }
            .sorted { $0.code < $1.code }
    }

    /// Whether a document of the catalogue is of such a dataset.
    static func isOne(_ dataset: Document) -> Bool {
        let classes: [Document?] = (dataset["fields"]?.array ?? []).map { $0["sensitivity"] }
        return dataset["person"]?.string == nil
            && (classes + [dataset["keySensitivity"]]).contains { $0 == "personal" || $0 == "sensitive" }
    }

    /// The member that names them to programs; null if they are not known.
    package static func member(_ datasets: [UnsearchedDataset]?) -> Document.Member {
        let rows: [Document]? = datasets?.map { ["dataset": .string($0.code), "name": .string($0.name)] }
        return Document.Member(memberName, rows.map(Document.array) ?? .null)
    }

    static let memberName: String = "withoutPerson"

    /// Names them on the standard error. Whether their reads leave an answer incomplete is for the nodes to say.
    package static func advise(on datasets: [UnsearchedDataset]) {
        guard !datasets.isEmpty else { return }
        let list: String = datasets.map(\.code).joined(separator: ", ")
        StandardStreams.warn("these datasets have personal data but no member person: \(list)")
        StandardStreams.note("ask their owners; person: FIELD in a dataset's file names the field with the number")
    }
}
