import Foundation

/// The sources of the checkout that the tests were compiled in.
enum Sources {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../../Sources")

    /// The path of `vi.po`.
    static let translations = folder.appending(path: "Base/Resources/vi.po").path

    /// A string literal of one line.
    struct Literal {
        /// The code before it, from the last line that has some.
        var lead: String
        /// Its text, cut at its interpolations.
        var pieces: [String]
    }

    /// A file, by its path from `Sources`.
    static func text(_ path: String) throws -> String {
        try String(contentsOf: folder.appending(path: path), encoding: .utf8)
    }

    /// The texts of all string literals, cut at their interpolations, and the names of all enum cases.
    static func pieces() throws -> Set<String> { Set(try scan { _ in true }.flatMap(\.pieces)) }

    /// Those of the files that are chosen by their paths from `Sources`.
    static func literals(where isChosen: (String) -> Bool) throws -> [Literal] {
        try scan(where: isChosen).flatMap(\.literals)
    }

    /// The paths of all files and folders, from `Sources`.
    static func paths() throws -> [String] { try FileManager.default.subpathsOfDirectory(atPath: folder.path) }

    private static func scan(where isChosen: (String) -> Bool) throws -> [(pieces: [String], literals: [Literal])] {
        try paths().filter { $0.hasSuffix(".swift") && isChosen($0) }.map { path in
            try Data(contentsOf: folder.appending(path: path)).withUnsafeBytes { bytes in
                var scanner = Scanner(bytes: bytes.bindMemory(to: UInt8.self))
                scanner.code()
                return (scanner.pieces, scanner.literals)
            }
        }
    }

    /// As much of Swift's grammar as finds string literals.
    private struct Scanner {
        let bytes: UnsafeBufferPointer<UInt8>
        var pieces: [String] = []
        var literals: [Literal] = []
        var place = 0

        private mutating func skip(_ text: StaticString) -> Bool {
            let count = text.utf8CodeUnitCount
            guard let start = bytes.baseAddress, place + count <= bytes.count,
                memcmp(start + place, text.utf8Start, count) == 0
            else { return false }
            place += count
            return true
        }

        private mutating func restOfLine() -> String {
            let start = place
            while place < bytes.count, bytes[place] != 0x0A { place += 1 }
            return String(decoding: bytes[start..<place], as: UTF8.self)
        }

        /// Up to the end of the file, or past the bracket that closes an interpolation.
        mutating func code() {
            var brackets = 0
            while place < bytes.count {
                let byte = bytes[place]
                if byte == 0x2F, skip("//") {
                    _ = restOfLine()
                } else if byte == 0x22 || byte == 0x23 && bytes[place + 1] == 0x22 {
                    let isRaw = skip("#")
                    literal(isLong: skip("\"\"\"") || !skip("\""), isRaw: isRaw)
                } else if byte == 0x63, bytes[max(0, place - 1)] == 0x20, skip("case ") {
                    let start = place
                    pieces += restOfLine().split { !$0.isLetter && !$0.isNumber }.map(String.init)
                    place = start
                } else {
                    place += 1
                    brackets += byte == 0x28 ? 1 : byte == 0x29 ? -1 : 0
                    if brackets < 0 { return }
                }
            }
        }

        private mutating func literal(isLong: Bool, isRaw: Bool) {
            var piece: [UInt8] = []
            var whole = Literal(lead: lead(before: place - 1), pieces: [])
            func finishPiece() {
                whole.pieces.append(String(decoding: piece, as: UTF8.self))
                piece = []
            }
            while place < bytes.count {
                let byte = bytes[place]
                if byte == 0x22, isLong ? skip("\"\"\"") : isRaw ? skip("\"#") : skip("\"") { break }
                if byte == 0x5C, isRaw ? skip("\\#") : skip("\\") {
                    place += 1
                    switch bytes[place - 1] {
                    case 0x28:
                        finishPiece()
                        code()
                    case 0x6E: finishPiece()
                    case let escaped: piece.append(escaped)
                    }
                } else {
                    place += 1
                    byte == 0x0A ? finishPiece() : piece.append(byte)
                }
            }
            finishPiece()
            pieces += whole.pieces
            if !isLong { literals.append(whole) }
        }

        private func lead(before end: Int) -> String {
            let code = bytes[..<end].lastIndex { $0 != 0x20 && $0 != 0x0A } ?? 0
            return String(decoding: bytes[(bytes[..<code].lastIndex(of: 0x0A) ?? 0)..<end], as: UTF8.self)
        }
    }
}
