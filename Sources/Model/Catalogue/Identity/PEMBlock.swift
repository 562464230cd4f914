import Core

/// A block of PEM text (RFC 7468): `-----BEGIN LABEL-----`, base64, `-----END LABEL-----`.
struct PEMBlock: Equatable {
    var label: String
    var bytes: [UInt8]

    init(label: String, bytes: [UInt8]) { (self.label, self.bytes) = (label, bytes) }

    /// The one block of the text. The text around it, as `openssl x509 -text` writes it, does not count.
    init(_ text: String) throws(KeyError) {
        let lines = text.utf8.split { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") }.map { line in
            String(decoding: line, as: UTF8.self).utf8.filter { $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "\t") }
        }
        func offsets(_ word: String) -> [Int] {
            lines.indices.filter { lines[$0].starts(with: "-----\(word)".utf8) && lines[$0].suffix(5) == Self.dashes }
        }
        let (begins, ends) = (offsets("BEGIN"), offsets("END"))
        guard begins.count < 2 else {
            throw KeyError(
                message: "there are several PEM blocks; give each key separately, without its authority's certificate")
        }
        guard let begin = begins.first, let end = ends.first, begin < end, ends.count == 1 else {
            throw KeyError(
                message:
                    "expected PEM: a certificate or a public key, from -----BEGIN … to -----END …, each on its line")
        }
        // Without blanks: PUBLICKEY.
        label = String(decoding: lines[begin].dropFirst("-----BEGIN".utf8.count).dropLast(5), as: UTF8.self)
        guard !label.hasSuffix("PRIVATEKEY") else {
            throw KeyError(
                message: "this is a private key, which nobody but its owner may have; give its certificate, or its "
                    + "public key, which openssl pkey -pubout writes")
        }
        guard let bytes = Base64.decode(Array(lines[(begin + 1)..<end].joined()).span) else { throw .damaged }
        self.bytes = bytes
    }

    private static let dashes = Array("-----".utf8)

    /// The block as text, with lines of 64 characters.
    var text: String {
        let letters = Array(Base64.encode(bytes).utf8)
        let lines = stride(from: 0, to: letters.count, by: 64).map { start in
            String(decoding: letters[start..<min(start + 64, letters.count)], as: UTF8.self) + "\n"
        }
        return "-----BEGIN \(label)-----\n" + lines.joined() + "-----END \(label)-----\n"
    }
}
