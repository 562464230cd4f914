/// The times that Kho has written into an English sentence.
///
/// Code writes them in UTC, since JSON and the nodes' logs have the same sentences. As with other figures, the form
/// decides together with the word before it. In doubt a time stays in UTC with its `Z`: it may be a record's key.
struct SentenceTimes {
    private static let leading: Set<Substring> = [
        "at", "until", "since", "before", "after", "from", "to", "of", "is", "was", "says", "expires", "moment",
    ]

    private var times: [String] = []

    init(in english: String) {
        guard english.utf8.contains(UInt8(ascii: "Z")) else { return }
        let words = english.split { " \n(→".contains($0) }
        // A cell that has nothing but a time, `old→new` or `first – last`.
        let isBare = words.allSatisfy { $0 == "–" || Notation.time(String($0)) != nil }
        var isExpected = isBare
        for word in words {
            let time = String(word.prefix { $0 != "Z" }) + "Z"
            if isExpected, word.hasPrefix(time), Notation.time(time) != nil {
                times.append(time)
            } else {
                // `keys[0].until` names a member.
                isExpected = isBare || Self.leading.contains(word.split(separator: ".").last ?? "")
            }
        }
    }

    /// The sentence or its translation, with these times as the clocks in Vietnam show them, and with their offset.
    func rewritten(in sentence: String, _ language: Language) -> String {
        var text = sentence
        for time in times {
            guard let whole = Notation.timeWithOffset(time, in: language), let short = Notation.time(time) else {
                continue
            }
            // A translation has most times in Vietnamese notation already.
            let found = text.ranges(of: short).first { range in
                !text[range.upperBound...].drop { $0 == "." || $0.isNumber }.hasPrefix(Notation.offset)
            }
            if let range = found ?? text.firstRange(of: time) { text.replaceSubrange(range, with: whole) }
        }
        return text
    }
}
