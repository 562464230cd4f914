import Core

/// The texts of all cells, in a part of their own: a cell has its text's number. The sheet comes before them, so they
/// wait compressed.
struct SharedTexts: ~Copyable {
    /// The part's next bytes.
    private var xml = Array(
        (WorkbookParts.declaration + #"<sst xmlns="\#(WorkbookParts.namespace)">"#).utf8)
    private var deflater = Deflater()
    private var waiting = Spool()
    private var count = 0
    private var recent = RecentTexts()
    /// The texts that were longer than a cell may be, and that `tooLongWord` has replaced.
    private(set) var tooLongCount: Int = 0
    var tooLongWord: WithheldWord = .tooLong
    /// What else keeps the workbook from going on.
    private(set) var failure: RecordWriterError?
    private let bytesMax: Int

    /// - Parameter bytesMax: of the part.
    init(bytesMax: Int) { self.bytesMax = bytesMax }

    /// The text's number.
    ///
    /// - Parameter text: well-formed UTF-8.
    mutating func number(of text: UnsafeRawBufferPointer) -> Int {
        if let number = recent.number(of: text) { return number }
        guard text.fitsCell else {
            tooLongCount += 1
            return number(of: tooLongWord.rawValue)
        }
        // An escape takes seven bytes for one.
        xml.append(addingCapacity: 7 * text.count + 64) { (output: inout OutputSpan<UInt8>) in
            output.withUnsafeMutableBufferPointer { buffer, count in
                guard let start = buffer.baseAddress else { return }
                var out = TextOutput(start)
                // Without the attribute, blanks at the ends would go.
                let hasBlanks = text.first.map { $0 <= 0x20 } ?? false || text.last.map { $0 <= 0x20 } ?? false
                hasBlanks ? out.write(#"<si><t xml:space="preserve">"#) : out.write("<si><t>")
                out.write(xml: text)
                out.write("</t></si>")
                count = out.end - start
            }
        }
        if xml.count >= WorkbookLimits.pieceBytes { flush() }
        recent.insert(text, count)
        count += 1
        return count - 1
    }

    mutating func number(of text: String) -> Int { Array(text.utf8).withUnsafeBytes { number(of: $0) } }

    /// Ends the part, whose bytes `next` returns from then on.
    mutating func finish() -> Deflater.Summary {
        xml += Array("</sst>".utf8)
        flush()
        var end: [UInt8] = []
        let summary = deflater.finish(into: &end)
        wait(end)
        return summary
    }

    /// The next compressed bytes; nil at the end.
    mutating func next() throws(RecordWriterError) -> [UInt8]? {
        do throws(FileError) { return try waiting.next() } catch { throw .temporaryFile(error) }
    }

    private mutating func flush() {
        var compressed: [UInt8] = []
        deflater.write(xml, into: &compressed)
        xml.removeAll(keepingCapacity: true)
        // Their part comes last, and the records until then would be written for nothing.
        guard deflater.summary.bytes <= bytesMax else {
            failure = .workbookTooLarge
            return
        }
        wait(compressed)
    }

    private mutating func wait(_ bytes: [UInt8]) {
        do throws(FileError) { try waiting.append(bytes) } catch { failure = .temporaryFile(error) }
    }
}

/// Short texts that were written lately, such as codes: each is written once, or seldom more often.
private struct RecentTexts {
    private static let slots = 1 << 12
    /// A slot holds a length and that many bytes.
    private static let slotBytes = 32
    private var texts = [UInt8](repeating: 0, count: slots * slotBytes)
    private var numbers = [Int](repeating: -1, count: slots)

    func number(of text: UnsafeRawBufferPointer) -> Int? {
        guard text.count < Self.slotBytes else { return nil }
        let slot = Self.slot(of: text)
        let start = slot * Self.slotBytes
        guard numbers[slot] >= 0, Int(texts[start]) == text.count else { return nil }
        return texts.withUnsafeBytes { $0[(start + 1)..<(start + 1 + text.count)].elementsEqual(text) }
            ? numbers[slot] : nil
    }

    mutating func insert(_ text: UnsafeRawBufferPointer, _ number: Int) {
        guard text.count < Self.slotBytes else { return }
        let slot = Self.slot(of: text)
        numbers[slot] = number
        texts[slot * Self.slotBytes] = UInt8(text.count)
        texts.withUnsafeMutableBytes { texts in
            UnsafeMutableRawBufferPointer(rebasing: texts[(slot * Self.slotBytes + 1)...]).copyMemory(from: text)
        }
    }

    /// The text's slot, by FNV-1a.
    private static func slot(of text: UnsafeRawBufferPointer) -> Int {
        let hash = text.reduce(0xCBF2_9CE4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        return Int(truncatingIfNeeded: hash >> 20) & (slots - 1)
    }
}

extension UnsafeRawBufferPointer {
    /// Whether the text fits into a cell of Excel, which counts units of UTF-16.
    fileprivate var fitsCell: Bool {
        // No character has more units than bytes.
        if count <= WorkbookLimits.cellCharacters { return true }
        let units = reduce(0) { $0 + ($1 & 0xC0 == 0x80 ? 0 : $1 >= 0xF0 ? 2 : 1) }
        return units <= WorkbookLimits.cellCharacters
    }
}

extension TextOutput {
    /// Writes text between XML tags. What XML does not allow is written as Excel does, `_x000B_`, and so is the first
    /// character of a text that looks like that.
    ///
    /// - Parameter text: well-formed UTF-8.
    mutating func write(xml text: UnsafeRawBufferPointer) {
        for (offset, byte) in text.enumerated() {
            switch byte {
            case UInt8(ascii: "&"): write("&amp;")
            case UInt8(ascii: "<"): write("&lt;")
            case UInt8(ascii: ">"): write("&gt;")
            case 0x09, 0x0A: write(byte)
            // A carriage return would be read as a line feed.
            case 0..<0x20: write(excel: 0, byte)
            case UInt8(ascii: "_") where text.hasEscape(at: offset): write(excel: 0, byte)
            // U+FFFE and U+FFFF, of which two bytes are written already.
            case 0xBE where offset >= 2 && text[offset - 1] == 0xBF && text[offset - 2] == 0xEF,
                0xBF where offset >= 2 && text[offset - 1] == 0xBF && text[offset - 2] == 0xEF:
                rewind(to: end - 2)
                write(excel: 0xFF, byte | 0x40)
            default: write(byte)
            }
        }
    }

    private mutating func write(excel high: UInt8, _ low: UInt8) {
        write("_x")
        for byte in [high, low] {
            for digit in [byte >> 4, byte & 15] {
                write(digit + (digit < 10 ? UInt8(ascii: "0") : UInt8(ascii: "A") - 10))
            }
        }
        write("_")
    }
}

extension UnsafeRawBufferPointer {
    /// Whether an escape of Excel's is there: `_x`, four hexadecimal digits, `_`.
    fileprivate func hasEscape(at offset: Int) -> Bool {
        guard offset + 7 <= count, self[offset + 1] == UInt8(ascii: "x"), self[offset + 6] == UInt8(ascii: "_") else {
            return false
        }
        return self[(offset + 2)..<(offset + 6)].allSatisfy { digit in
            (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(digit)
                || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(digit | 0x20)
        }
    }
}
