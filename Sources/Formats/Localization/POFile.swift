import Glibc

/// The translated entries of a gettext PO file (GNU gettext manual, "The Format of PO Files").
///
/// It reads Kho's own file, which `msgfmt --check` has checked, so it reports no errors. Plural forms are not read:
/// Vietnamese has none. The header, fuzzy entries and entries without a translation are left out.
struct POFile {
    struct Entry: Equatable {
        /// The entry's `msgctxt`; empty for none.
        var context = ""
        var id = ""
        var translation = ""
    }

    private(set) var entries: [Entry] = []
    private var entry = Entry()
    private var isFuzzy = false
    /// The keyword that a line with only a string continues.
    private var keyword = Keyword.context

    private enum Keyword { case context, id, translation }

    init(_ bytes: UnsafeRawBufferPointer) {
        guard var line = bytes.baseAddress else { return }
        let end = line + bytes.count
        while line < end {
            let length = memchr(line, 0x0A, end - line).map { UnsafeRawPointer($0) - line } ?? end - line
            if length > 0 { read(line, length) }
            line += length + 1
        }
        finishEntry()
    }

    private mutating func read(_ line: UnsafeRawPointer, _ length: Int) {
        func begins(_ word: StaticString) -> Bool {
            length >= word.utf8CodeUnitCount && memcmp(line, word.utf8Start, word.utf8CodeUnitCount) == 0
        }
        if !begins("\"") {
            if keyword == .translation { finishEntry() }
            guard !begins("#") else {
                isFuzzy = isFuzzy || begins("#,") && Self.text(line, length).contains("fuzzy")
                return
            }
            keyword = begins("msgid") ? .id : begins("msgstr") ? .translation : .context
        }
        guard let quote = memchr(line, 0x22, length).map({ UnsafeRawPointer($0) + 1 }) else { return }
        var end = line + length - 1
        while end > quote, end.load(as: UInt8.self) != 0x22 { end -= 1 }
        let text = Self.unescaped(quote, max(0, end - quote))
        switch keyword {
        case .context: entry.context += text
        case .id: entry.id += text
        case .translation: entry.translation += text
        }
    }

    private mutating func finishEntry() {
        if !isFuzzy, !entry.id.isEmpty, !entry.translation.isEmpty { entries.append(entry) }
        (entry, isFuzzy, keyword) = (Entry(), false, .context)
    }

    private static func unescaped(_ start: UnsafeRawPointer, _ length: Int) -> String {
        guard length > 1, let mark = memchr(start, 0x5C, length - 1).map(UnsafeRawPointer.init) else {
            return text(start, length)
        }
        let escaped = text(mark + 1, 1), rest = mark + 2
        return text(start, mark - start) + (escaped == "n" ? "\n" : escaped == "t" ? "\t" : escaped)
            + unescaped(rest, start + length - rest)
    }

    private static func text(_ start: UnsafeRawPointer, _ length: Int) -> String {
        String(decoding: UnsafeRawBufferPointer(start: start, count: length), as: UTF8.self)
    }
}
