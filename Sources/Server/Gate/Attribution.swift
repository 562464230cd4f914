import Wire

/// Through whom, for whom and why a request is made.
package struct Attribution: Hashable {
    let gateway: String
    /// As the token says, or else the request.
    let context: RequestContext
    /// The index of `signed` in `signedLists`.
    private let signedBits: Int

    /// Every value of `signed`, so that a request allocates none.
    private static let signedLists: [[String]] = (0..<8).map { (bits: Int) in
        ["purpose", "case", "endUser"].enumerated().filter { bits >> $0.offset & 1 == 1 }.map(\.element)
    }

    /// - Parameters:
    ///   - gateway: empty if the certificate's own principal asks.
    ///   - signed: what the caller's token says.
    ///   - said: what the request says.
    package init(gateway: String, signed: RequestContext, said: RequestContext) {
        func bit(_ value: Int, for text: String) -> Int { text.isEmpty ? 0 : value }
        (self.gateway, context) = (gateway, signed.completed(by: said))
        signedBits = bit(1, for: signed.purpose) | bit(2, for: signed.caseNumber) | bit(4, for: signed.endUser)
    }

    /// Whether it names a case.
    var hasCase: Bool { !context.caseNumber.unicodeScalars.allSatisfy(\.properties.isWhitespace) }

    /// The names of the context's members that come from the token.
    var signed: [String] { Self.signedLists[signedBits] }

    /// Hashes what tells requests apart. A case rarely has two purposes, and Vietnamese text is slow to hash.
    package func hash(into hasher: inout Hasher) {
        hasher.combine(context.caseNumber.isEmpty ? context.purpose : context.caseNumber)
        hasher.combine(context.endUser)
    }
}
