/// In which encoding a Vietnamese file is written. The raw values are those of the command line.
package enum TextEncoding: String, CaseIterable, Sendable {
    case utf8 = "utf-8"
    case utf16LittleEndian = "utf-16le"
    case utf16BigEndian = "utf-16be"
    /// Vietnamese Windows: a tone mark is a character of its own, after its letter.
    case windows1258 = "windows-1258"
    /// Western Windows. It has no letter for most Vietnamese sounds: programs write a question mark instead.
    case windows1252 = "windows-1252"
    /// The fonts .VnTime, .VnArial and their like, also called ABC: one byte a letter.
    ///
    /// It has capitals of ă, â, đ, ê, ô, ơ and ư only. Fonts such as .VnTimeH show the other small letters as capitals.
    /// The font is not in the text, so these come out small: `HÀ NỘI` as `Hà NộI`.
    case tcvn3 = "tcvn3"
    /// The fonts VNI-Times, VNI-Helve and their like: the marks appear after the letter.
    case vni
    /// UTF-8 that a program took for Windows-1252, Windows-1258 or Latin-1, and saved once more: `Há»“ng VÃ¢n`.
    case utf8Twice = "utf-8-twice"

    /// Whether the encoding leaves each letter as it is.
    package var isUnicode: Bool { self == .utf8 || self == .utf16LittleEndian || self == .utf16BigEndian }
}
