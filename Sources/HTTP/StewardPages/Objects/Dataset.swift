import AdminWire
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
    var key: SeenField { SeenField(keyOf: document) }
    var fields: [SeenField] { document.list("fields").map { SeenField($0) } }

    /// Like the next three, only `agency` tells it.
    var isListed: Bool { document["listed"]?.bool == true }
    var reviewed: SeenStamp? { SeenStamp("reviewed", of: document) }
    var confirmed: SeenStamp? { SeenStamp("confirmed", of: document) }
    var pause: SeenPause? { SeenPause("pause", of: document) }

    /// The official name in both languages, as agreements and letters have it.
    var name: String { document.filled("name") ?? code }

    /// The actions that a request or an offer can have.
    var actions: [String] {
        let optional = ["watch": document["changes"] == true, "probe": document["unique"] != nil]
        return ["match", "get", "scan", "count", "watch", "write", "add", "probe"].filter { optional[$0] ?? true }
    }

    func description(in language: Language) -> String? {
        (language == .english ? about.filled("descriptionEnglish") : nil) ?? about.filled("description")
    }
}
