/// Which values of a sentence are figures.
///
/// A relayed sentence has no types, and `7402` may be a count, a port or a record's key. So the value's form decides
/// together with the English words beside its mark. In doubt a value stays as it is.
extension PhraseTable.Pair {
    /// Units and nouns after which even a plain number is a quantity.
    private static let counted: Set<Substring> = [
        "%", "/s", "s", "ms", "µs", "seconds", "minutes", "hours", "days", "bits", "bytes", "characters", "cells",
        "rows", "lines", "fields", "values", "elements", "keys", "records", "entries", "objects", "datasets", "changes",
        "operations", "requests", "reads", "writes", "times", "connections", "clients", "files", "open", "backups",
        "certificates", "tokens", "acts", "households", "hidden", "more",
    ]
    /// Words before and after a time, a duration or a position in the log.
    private static let leading: Set<Substring> = [
        "at", "until", "since", "before", "after", "within", "than", "expires", "expired", "was", "took", "index",
    ]
    private static let trailing: Set<Substring> = ["ago", "left", "old"]

    /// The value of the mark at this index as the translation has it.
    func written(_ value: String, at index: Int) -> String {
        let before = index == 0 ? beginning : marks[index - 1].following
        // The new value of `old→new` is written as the old one is.
        if before == "→", index > 0 { return written(value, at: index - 1) }
        let word = before.split(separator: " ").last ?? ""
        // An option's value, a record's key, or a quotation.
        let isTyped = word.hasPrefix("--") || word == "record" || before.last.map { "\"'`=:".contains($0) } == true
        guard !isTyped else { return value }
        guard value.utf8.first.map({ (0x30...0x39).contains($0) }) == true else { return Self.named(value) }
        if isCounted(index), let number = Notation.number(value) { return number }
        if word == "until" || word == "was" && marks.contains(where: { $0.following.hasSuffix(" until ") }),
            let day = Notation.lastDay(value)
        {
            return day
        }
        let isMeasure = Self.leading.contains(word) || Self.trailing.contains(wordAfter(index))
        if isMeasure, let text = Notation.duration(value) ?? Notation.date(value) { return text }
        // A `%` may be anything that somebody wrote. Names and codes, which `@` stands for, have neither form.
        let isOwn = isMeasure || marks[index].kind == .word || marks[index].kind == .number
        if isOwn, let text = Notation.time(value) ?? Notation.groupedNumber(value) { return text }
        return Notation.measure(value) ?? value
    }

    /// The value, or the translation of the one name that Kho gives to a file, as in `standard input:3:5`.
    static func named(_ value: String) -> String {
        let name = "standard input"
        guard value == name || value.hasPrefix(name + ":") else { return value }
        return (Vietnamese.words.pair(withTemplate: [name])?.translation ?? name) + value.dropFirst(name.count)
    }

    /// Whether the mark's value is a quantity, as both numbers of `#1 of #2 records` are.
    private func isCounted(_ index: Int) -> Bool {
        if [" of ", " to "].contains(marks[index].following), index + 1 < marks.count { return isCounted(index + 1) }
        return Self.counted.contains(wordAfter(index))
    }

    private func wordAfter(_ index: Int) -> Substring {
        marks[index].following.drop { $0 == " " }.prefix { !" ,;:.)".contains($0) }
    }
}
