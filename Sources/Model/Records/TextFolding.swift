// This SPI exposes the normalisation that the standard library uses for comparisons.
@_spi(_Unicode) import Swift

extension String {
    /// The text as somebody types it in a hurry: in small letters, without tone marks and other accents, `đ` as `d`.
    /// Everything that is neither letter nor digit is one blank. For finding, never for storing.
    package var folded: String {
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
