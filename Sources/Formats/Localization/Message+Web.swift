extension Message {
    /// The message by its entry with the context `web`; in English if it has none.
    ///
    /// No pattern is tried, and every argument is copied unchanged. The result is plain text, which a page must escape.
    package func webText(in language: Language) -> String {
        guard language == .vietnamese, let pair = Vietnamese.web.pair(withTemplate: literals) else {
            return description
        }
        guard !arguments.isEmpty else { return pair.translation }
        var values: [[UInt8]] = Array(repeating: [], count: 10)
        for (mark, argument) in zip(pair.marks, arguments) { values[mark.number] = Array(argument.english.utf8) }
        return String(decoding: pair.filled(with: values), as: UTF8.self)
    }
}
