import Core

/// A part of a list that fits a frame. Lists are in the order of their codes, and a cursor is a code: the objects'
/// numbers would tell how many others there are.
enum Page {
    /// Bytes of an answer beside its elements: the frame's header, the cursor and a few short members.
    static let surroundingBytes = 1_024

    /// The first items that fit, one at the least, and the cursor after them if more follow.
    static func of<Item>(
        _ items: some Sequence<Item>, bytesMax: Int, code: (Item) -> String, document: (Item) -> Document
    ) -> (documents: [Document], next: String?) {
        var documents: [Document] = []
        var last: String?
        var bytesLeft = min(bytesMax, Limits.stewardPageBytes) - surroundingBytes
        for item in items {
            let element = document(item)
            bytesLeft -= element.encoded().count
            guard bytesLeft >= 0 || documents.isEmpty else { return (documents, last) }
            documents.append(element)
            last = code(item)
        }
        return (documents, nil)
    }

    /// The items after the cursor, in the order of their codes' bytes.
    static func sorted<Item>(_ items: [Item], after cursor: String?, code: (Item) -> String) -> [Item] {
        let start = Array((cursor ?? "").utf8)
        let codes = items.indices.map { (code: Array(code(items[$0]).utf8), index: $0) }
        return codes.filter { start.lexicographicallyPrecedes($0.code) }
            .sorted { $0.code.lexicographicallyPrecedes($1.code) }.map { items[$0.index] }
    }

    /// A page as `{NAME: […], next?}`.
    static func document(_ name: String, _ page: (documents: [Document], next: String?)) -> Document {
        var members = [Document.Member(name, .array(page.documents))]
        if let next = page.next { members.append(.init("next", .string(next))) }
        return .object(members)
    }
}

extension Document {
    /// An object's members of these names, in the object's order. A member that is added to an object later is
    /// shown to nobody until it is named.
    func members(named names: [String]) -> [Member] { (members ?? []).filter { names.contains($0.name) } }
}
