/// What each error number of Kho means, what usually causes it and what to do: for `kho`'s errors, `kho help KHO-2003`,
/// docs/reference/errors.md and the error pages of `kho-http`. Commands and file names are in backquotes.
package enum ErrorGuide {
    /// One number, which never changes its meaning.
    package struct Entry: Equatable, Sendable {
        package var number: UInt16
        /// The meaning, in the words of the error itself where they are always the same.
        package var meaning: String
        /// The usual causes, the most frequent first.
        package var causes: [String]
        /// What to do, in the order in which to try it.
        package var remedies: [String]
        /// The line `try:` below a node's error in `kho`, unless the command knows better.
        package var hint: String?
        /// What a caller of `kho-http` does about a node's error.
        package var overHTTP: String

        init(
            _ number: UInt16, _ meaning: String, causes: [String], remedies: [String], hint: String? = nil,
            overHTTP: String = HTTPAdvice.changeRequest
        ) {
            self.number = number
            self.meaning = meaning
            self.causes = causes
            self.remedies = remedies
            self.hint = hint
            self.overHTTP = overHTTP
        }

        /// The error's name, such as `KHO-2003`.
        package var name: String { ErrorGuide.name(of: number) }
    }

    /// Advice for callers of `kho-http` that several errors share.
    enum HTTPAdvice {
        static let newToken = """
            The request has no token, or one that is not accepted or has expired. Get a new one and send the \
            request again. If new ones are refused too, the system is not registered, or the key that signs its \
            tokens is not: ask the data centre.
            """
        static let smallerRequest = "Ask for fewer records or fields at a time, or divide the batch."
        static let retryLater = """
            This is temporary. Nothing was done: send the request again after as many seconds as Retry-After says.
            """
        static let serviceFault =
            "The request is valid, but the service failed. Tell the data centre the time of the request."
        static let changeRequest = "The request has to be changed. “detail” of the answer says what is wrong."
    }

    /// Entries of one kind, as the pages show them.
    package struct Group: Sendable {
        package var title: String
        package var entries: [Entry]
    }

    /// Every number that a program of Kho prints, in order.
    package static let groups = [
        Group(title: "The protocol: client and node do not understand each other", entries: protocolErrors),
        Group(title: "Authentication and access", entries: rightErrors),
        Group(title: "The request", entries: requestErrors),
        Group(title: "Nodes that cannot answer now", entries: availabilityErrors),
        Group(title: "Sessions, and the rest", entries: sessionErrors),
        Group(title: "The command-line tool", entries: toolErrors),
        Group(title: "Nodes that do not start, or stop", entries: nodeErrors),
    ]

    /// The entry of a number; nil if no program prints it.
    package static func entry(_ number: UInt16) -> Entry? {
        groups.lazy.flatMap(\.entries).first { $0.number == number }
    }

    /// The number in a word as people copy it from an error: `KHO-2003`, `kho-2003:` or `2003`.
    package static func number(in word: String) -> UInt16? {
        var digits = Substring(word)
        if digits.lowercased().hasPrefix("kho-") { digits = digits.dropFirst(4) }
        if digits.last == ":" { digits.removeLast() }
        guard digits.utf8.count == 4, digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else { return nil }
        return UInt16(digits)
    }

    package static func name(of number: UInt16) -> String {
        let digits = String(number)
        return "KHO-" + String(repeating: "0", count: max(0, 4 - digits.utf8.count)) + digits
    }
}
