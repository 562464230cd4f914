// This SPI exposes the normalisation that the standard library uses for comparisons.
@_spi(_Unicode) import Swift

extension String {
    /// A title in a file as imports compare it: in small letters, without tone marks and other accents, `đ` as `d`.
    /// Everything that is neither letter nor digit is one blank.
    ///
    /// Field names are derived from it. Unlike `Fold`, it drops footnote marks as in `STT¹`, control characters and the
    /// bullets of symbol fonts, and ignores case in every script.
    package var plainTitle: String {
        var out = String.UnicodeScalarView()
        var isBehindBlank = true
        for scalar in _nfd {
            let properties = scalar.properties
            switch properties.generalCategory {
            case .nonspacingMark, .enclosingMark, .format: continue
            case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter, .decimalNumber:
                for small in properties.lowercaseMapping.unicodeScalars
                where small.properties.generalCategory != .nonspacingMark {
                    out.append(small == "đ" ? "d" : small)
                }
                isBehindBlank = false
            default:
                if !isBehindBlank { out.append(" ") }
                isBehindBlank = true
            }
        }
        if out.last == " " { out.removeLast() }
        return String(out)
    }
}
