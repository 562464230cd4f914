import Catalogue
import Core

extension CatalogueDifference {
    /// Members that say less than they would if nobody had set them, so that a file which leaves them out is no picture
    /// of the object.
    private static let telling: [ObjectKind: [(name: String, usual: Document)]] = [
        .dataset: [
            ("keySensitivity", "public"), ("person", .null), ("changes", .null), ("indexes", .null), ("listed", .null),
            ("successors", .null),
        ],
        .principal: [
            ("role", "consumer"), ("attributes", .object([])), ("identities", .object([])), ("active", true),
            ("steward", .null), ("clerk", .null), ("limited", .null),
        ],
        .rules: [("publish", .null), ("unnamed", .null)],
        .agreement: [
            ("where", .null), ("from", .null), ("until", .null), ("recordsADay", .null), ("caseRequired", .null),
            ("state", "approved"),
        ],
        .issuer: [("maxLifetime", 3_600), ("endUser", .null), ("purpose", .null), ("case", .null), ("active", true)],
    ]

    /// Adds a line for each such member that a document does not mention: it stays as somebody made it.
    ///
    /// - Parameter catalogue: after the change.
    package mutating func addKept(_ document: Document, in catalogue: Catalogue) {
        guard let object = catalogue.document(of: kind, code: code) else { return }
        for (name, usual) in Self.telling[kind] ?? [] where document[name] == nil {
            guard let value = object[name], value != usual else { continue }
            var text = value.string.map { name == "where" ? "" : " \($0)" } ?? value.bool.map { " \($0)" } ?? ""
            if name == "recordsADay", let limit = value.int { text = " \(limit)" }
            let line = Line("= \(name)\(text)", detail: "the file does not mention it")
            if !lines.contains(where: { $0.change == line.change }) { lines.append(line) }
        }
    }
}
