/// Repairs UTF-8 that was read as text of Windows or Latin-1 and saved as UTF-8 once more: `Há»“ng VÃ¢n`.
///
/// Each character becomes the byte for which it was taken. Where these bytes are no UTF-8, the text is found wrong
/// later: a letter that was right before, or the `à` of a text whose no-break spaces a user made blanks.
struct TwiceDecoder: LetterDecoder {
    private var codes = FontCodes()
    /// How many bytes were found of a byte order mark that was misread as `ï»¿`. It is dropped.
    private var markBytes: Int? = 0

    mutating func decode(_ bytes: UnsafeRawBufferPointer, into out: inout [UInt8]) {
        var markBytes = markBytes
        codes.read(bytes) { Self.add($0 ?? [UInt8].noText, &markBytes, &out) }
        self.markBytes = markBytes
    }

    mutating func finish(into out: inout [UInt8]) {
        var markBytes = markBytes
        codes.finish { Self.add($0 ?? [UInt8].noText, &markBytes, &out) }
        if let count = markBytes, count < 3 { out.append(contentsOf: Self.mark[..<count]) }
        self.markBytes = nil
    }

    private static let mark: [UInt8] = [0xEF, 0xBB, 0xBF]

    @inline(__always)
    private static func add(_ byte: UInt8, _ markBytes: inout Int?, _ out: inout [UInt8]) {
        guard let count = markBytes else { return out.append(byte) }
        if byte == mark[count] {
            markBytes = count == 2 ? nil : count + 1
        } else {
            out.append(contentsOf: mark[..<count])
            out.append(byte)
            markBytes = nil
        }
    }
}
