import Core
import Localization

/// A dataset as the methods `catalogue` and `agency` describe it.
struct Dataset: Sendable {
    let document: Document

    var code: String { document.text("code") }
    var owner: String { document.text("owner") }
    var ownerName: String { document.filled("ownerName") ?? owner }
    var sharingClass: String { document.text("class") }
    var about: Document { document["about"] ?? .null }
    var key: Field { Field.key(of: document) }
    var fields: [Field] { document.list("fields").map(Field.init) }

    /// Like the next three, only `agency` tells it.
    var isListed: Bool { document["listed"]?.bool == true }
    var reviewed: Stamp? { document["reviewed"].map(Stamp.init) }
    var confirmed: Stamp? { document["confirmed"].map(Stamp.init) }
    var pause: Pause? { document["pause"].map(Pause.init) }

    /// The official name in both languages, as agreements and letters have it.
    var name: String { document.filled("name") ?? code }

    func description(in language: Language) -> String? {
        (language == .english ? about.filled("descriptionEnglish") : nil) ?? about.filled("description")
    }
}

/// A field or the key.
struct Field: Sendable {
    let document: Document

    var name: String { document.text("name") }
    /// The name, if it has no title.
    var title: String { document.filled("title") ?? name }
    var kind: String { document.text("kind") }
    var sensitivity: String { document.text("sensitivity") }

    /// The key of a dataset's document.
    static func key(of dataset: Document) -> Field {
        Field(document: [
            "name": .string(dataset.filled("key") ?? "key"), "title": .string(dataset.text("keyTitle")),
            "kind": "string", "sensitivity": .string(dataset.text("keySensitivity")),
        ])
    }
}
