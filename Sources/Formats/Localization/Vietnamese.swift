import Resources

/// The embedded `vi.po`, read at its first use.
enum Vietnamese {
    static let entries = POFile(UnsafeRawBufferPointer(start: kho_vietnamese_pointer(), count: kho_vietnamese_length))
        .entries

    /// Whole sentences, with values in them.
    static let sentences = PhraseTable(entries.filter { $0.context.isEmpty })

    /// Words that stand alone, as headings and states. A sentence never takes its parts from here.
    static let words = PhraseTable(entries.filter { $0.context == "word" })

    /// The pages and problem details of `kho-http`. They are found by template only.
    static let web = PhraseTable(entries.filter { $0.context == "web" })

    /// The translation of what stands alone in a table: a word, or findings that are joined by `; ` and `, `.
    static func cell(_ text: String) -> String? {
        words.translation(of: text) ?? sentences.translation(of: text, asFindings: true)
            ?? sentences.translation(of: text)
    }
}
