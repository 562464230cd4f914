import Core
import Records

extension WebService {
    /// Repairs what a visitor has typed into a page's address, if that address would be refused as too long, as not
    /// UTF-8 or for a stray `%`. Addresses of `/v1` stay as they are: a program must not get another query's answer.
    package func repaired(_ uri: String) -> String {
        let bytes = uri.utf8
        guard !bytes.starts(with: "/v1/".utf8), let mark = bytes.firstIndex(of: UInt8(ascii: "?")),
            bytes.count > Limits.webURLBytes || (try? RequestTarget(uri)) == nil
        else { return uri }
        let path = String(decoding: bytes[..<mark], as: UTF8.self)
        guard let target = try? RequestTarget(path), base.local(target).path[0] != "v1" else { return uri }
        let parameters: [String] = Array(bytes[mark...].dropFirst()).split(separator: UInt8(ascii: "&")).map { part in
            if part.starts(with: "q=".utf8) {
                return "q=" + TypedValue.searchText(Self.decodedLeniently(part.dropFirst(2))).percentEncoded
            }
            guard part.starts(with: "value=".utf8) else { return String(decoding: part, as: UTF8.self) }
            // A value that is too long stays so, and the form says that.
            let value = TextRules.normalised(Self.decodedLeniently(part.dropFirst(6)))
            return "value=" + value.shortened(toBytes: 2 * Limits.webQuestionBytes).percentEncoded
        }
        return path + "?" + parameters.joined(separator: "&")
    }

    /// A `%` without two hexadecimal digits stands for itself, and bytes that are not UTF-8 become U+FFFD.
    private static func decodedLeniently(_ encoded: ArraySlice<UInt8>) -> String {
        let percent = UInt8(ascii: "%")
        let pieces = encoded.map { $0 == UInt8(ascii: "+") ? UInt8(ascii: " ") : $0 }
            .split(separator: percent, omittingEmptySubsequences: false)
        var bytes = Array(pieces[0])
        for piece in pieces.dropFirst() {
            let digits = piece.prefix(2).compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
            bytes.append(digits.count == 2 ? UInt8(digits[0] * 16 + digits[1]) : percent)
            bytes += piece.dropFirst(digits.count == 2 ? 2 : 0)
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
