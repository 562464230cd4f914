/// The languages of what people read, by their codes of ISO 639-1. Output for programs is the same in each.
package enum Language: String, CaseIterable, Sendable {
    case vietnamese = "vi"
    case english = "en"

    /// The language's name in the language itself.
    package var ownName: String { self == .english ? "English" : "Tiếng Việt" }

    /// Reads `KHO_LANG` if it is set, else the locale of messages as POSIX finds it: `LC_ALL`, `LC_MESSAGES`, `LANG`.
    /// What is not Vietnamese is English.
    package init(variable: (String) -> String?) {
        func given(_ name: String) -> String? { variable(name).flatMap { $0.isEmpty ? nil : $0 } }
        if let chosen = given("KHO_LANG") {
            self = Self.isVietnamese(chosen) ? .vietnamese : .english
        } else {
            let locale = given("LC_ALL") ?? given("LC_MESSAGES") ?? given("LANG") ?? ""
            self = Self.isVietnamese(locale) && !Self.hasOwnLetters(locale) ? .vietnamese : .english
        }
    }

    /// Whether the locale is Vietnamese: `vi`, `vi_VN`, `vi_VN.UTF-8`.
    private static func isVietnamese(_ locale: String) -> Bool {
        let name = Array(locale.utf8)
        guard name.count >= 2, name[0] | 0x20 == UInt8(ascii: "v"), name[1] | 0x20 == UInt8(ascii: "i") else {
            return false
        }
        return name.count == 2 || "_-.@".utf8.contains(name[2])
    }

    /// Whether the terminal takes TCVN or another encoding: everything is written in UTF-8.
    private static func hasOwnLetters(_ locale: String) -> Bool {
        guard let point = locale.utf8.firstIndex(of: UInt8(ascii: ".")) else { return false }
        return !locale[point...].lowercased().hasPrefix(".utf")
    }
}
