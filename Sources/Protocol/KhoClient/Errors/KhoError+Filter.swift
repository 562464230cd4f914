import Wire

extension KhoError {
    /// A refusal of this filter with the piece at its fault in `path`. Other errors stay as they are.
    ///
    /// The client adds the piece, because a node's answer is the same bytes for a hidden field and an unknown one.
    func citing(filter: String) -> KhoError {
        guard case .node(var error) = self, error.code == .invalidCondition, let position = error.position else {
            return self
        }
        error.path = Self.piece(at: filter.utf8.dropFirst(position))
        return .node(error)
    }

    /// The first token: a text in quotation marks, a run of symbols or a word. The rest may hold personal data.
    private static func piece(at rest: Substring.UTF8View) -> String {
        let scalars = String(decoding: rest, as: UTF8.self).unicodeScalars.prefix(pieceScalarsMax)
        let symbols = "=<>!(),".unicodeScalars
        guard let first = scalars.first else { return "" }
        guard first == "'" else {
            let isSymbol = symbols.contains(first)
            return String(scalars.prefix { $0 > " " && $0 != "'" && symbols.contains($0) == isSymbol })
        }
        let text = scalars.dropFirst().prefix { $0 >= " " && $0 != "'" }
        let isClosed = scalars.dropFirst(1 + text.count).first == "'"
        return "'" + String(text) + (isClosed ? "'" : "")
    }

    /// The length of a citation, enough to find the fault. The Java and Python clients cite as much.
    private static let pieceScalarsMax = 64
}
