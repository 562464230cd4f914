import Tabular

extension LayoutSearch {
    /// Characters that values have, such as dates, numbers, codes and addresses.
    private static let valueSigns: Set<Unicode.Scalar> = Set(" \u{A0}\"'.-–—_/\\:@+()[]{}<>%&?=“”‘’".unicodeScalars)

    /// Throws if the first line has none of the usual separators, and another character divides it and nearly all lines
    /// below it alike. A usual one would cut such a file where its values have commas.
    func refuseOtherSeparator(_ form: TextForm) throws(FileRefusal) {
        guard options.separator == nil else { return }
        var blocks = TextBlocks(file, form, blockBytes: 1 << 16)
        var text: [UInt8] = []
        _ = try blocks.append(to: &text)
        let lines = text.split { $0 == 0x0A || $0 == 0x0D }.prefix(HeaderSearch.rowsMax)
            .map { String(decoding: $0, as: UTF8.self).unicodeScalars }
        guard lines.count > 1, let first = lines.first, !first.contains(where: Self.separators.contains) else { return }
        var tried = Self.valueSigns.union(["\u{FFFD}"])
        for sign in first.dropFirst().dropLast() where tried.insert(sign).inserted {
            let character = Character(sign)
            guard character.isPunctuation || character.isSymbol || sign.value < 0x20 else { continue }
            let count = first.count { $0 == sign }
            guard lines.count(where: { line in line.count { $0 == sign } == count }) * 10 >= lines.count * 8 else {
                continue
            }
            let shown = String(sign).showingHidden
            throw FileRefusal(
                "the cells seem to have the separator \(shown), which is not a usual one",
                remedy: "\(option: "separator", shown), or \(option: "separator", "comma") for a list of one column")
        }
    }
}
