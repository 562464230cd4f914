import Core
import Records

/// Records as CSV, as `CSVWriter` has it, made from their bytes without a `String` for each value. A withheld value is
/// `{"withheld":true}`.
package struct CSVRecords: Sendable {
    /// What the records that are written so far had.
    package struct State: Sendable {
        /// Whether these records prove the decimal separator.
        var provesForm = false
    }

    private let columns: RecordColumns
    private let dialect: CSVDialect
    /// The most bytes that a value's byte becomes.
    private let growth: Int

    package init(_ columns: RecordColumns, _ dialect: CSVDialect = CSVDialect()) {
        self.columns = columns
        self.dialect = dialect
        // A text may have to be written twice: as it is, then after as many more quotation marks. In a list that is
        // written as JSON an escape takes six bytes for one.
        growth = columns.fields.contains { $0.kind == .list } ? 6 : 2
    }

    /// Appends the names of the columns.
    package func writeHeader(into out: inout [UInt8]) {
        out += Array(CSVLines(dialect).header([columns.keyName] + columns.fields.map(\.name)).utf8)
    }

    /// Appends a record's line. Throws if the bytes are no record of this key, and appends nothing then.
    package func write(
        record: RawSpan, key: RawSpan, state: inout State, into out: inout [UInt8]
    ) throws(RecordError) {
        let view = try RecordView(record)
        try view.verify(key: key)
        let separator = dialect.separator.byte
        let most = growth * (record.byteCount + key.byteCount) + (columns.fields.count + 2) * CellContent.fixedTextBytes
        try out.append(addingCapacity: most) { (output: inout OutputSpan<UInt8>) throws(RecordError) in
            try output.withUnsafeMutableBufferPointer { (buffer, count) throws(RecordError) in
                guard let start = buffer.baseAddress else { return }
                var text = TextOutput(start)
                var found = state
                key.withUnsafeBytes { text.writeCell(key: $0, dialect) }
                try record.withUnsafeBytes { (bytes) throws(RecordError) in
                    var position = view.start
                    for field in columns.fields {
                        text.write(separator)
                        let content = try CellContent(view.slot(of: field.id, from: &position), in: bytes)
                        text.writeCell(content, dialect, &found)
                    }
                }
                text.write("\r\n")
                state = found
                count = text.end - start
            }
        }
    }
}

extension TextOutput {
    /// Writes a key as text; hexadecimal digits after `0x` where it is not UTF-8.
    fileprivate mutating func writeCell(key: UnsafeRawBufferPointer, _ dialect: CSVDialect) {
        guard CellContent.isText(key) else {
            write("0x")
            return write(hexadecimal: key)
        }
        writeCell(text: key, dialect)
    }

    @inline(__always)
    fileprivate mutating func writeCell(_ content: CellContent, _ dialect: CSVDialect, _ state: inout CSVRecords.State)
    {
        let separator = dialect.separator.byte
        switch content {
        case .null: break
        case .withheld: write(#""{""withheld"":true}""#)
        case .masked: write(#""{""masked"":true}""#)
        case let .bool(value):
            state.provesForm = true
            value ? write("true") : write("false")
        case let .int64(value): write(value)
        case let .double(value): writeNumber(separator, &state.provesForm) { $0.write(value.description) }
        case let .decimal(value): writeNumber(separator, &state.provesForm) { $0.write(value) }
        case let .date(value):
            state.provesForm = true
            write(value)
        case let .timestamp(value):
            state.provesForm = true
            write(timestamp: value)
        case let .string(text): writeCell(text: text, dialect)
        case let .bytes(bytes): bytes.isEmpty ? write(#""""#) : write(hexadecimal: bytes)
        case let .list(elements): writeCell(list: elements, dialect)
        }
    }

    /// Writes a number that may have a fraction, with a decimal comma where the comma separates no cells.
    @inline(__always)
    private mutating func writeNumber(
        _ separator: UInt8, _ isProven: inout Bool, _ number: (inout TextOutput) -> Void
    ) {
        let start = end
        number(&self)
        if separator != UInt8(ascii: ",") {
            var place = start
            while place < end {
                if place.pointee == UInt8(ascii: ".") { place.pointee = UInt8(ascii: ",") }
                place += 1
            }
        }
        if !isProven { isProven = proveForm(from: start) }
    }

    /// Puts a number that could be thousands into quotation marks, by which an import knows that it is a fraction.
    /// Other fractions say it themselves; so do dates, times and truth values, as only a Kho export writes them all.
    @inline(never)
    private mutating func proveForm(from start: UnsafeMutablePointer<UInt8>) -> Bool {
        let number = NumberText(UnsafeRawBufferPointer(start: start, count: end - start))
        if number.isAmbiguous { quote(from: start) }
        return number.hasSign
    }

    @inline(__always)
    private mutating func writeCell(text: UnsafeRawBufferPointer, _ dialect: CSVDialect) {
        let start = end
        let found = copy(text, dialect.separator.byte)
        protect(from: start, dialect)
        let cell = UnsafeRawBufferPointer(start: start, count: end - start)
        if found.hasSpecial || MisreadText.isWord(cell) || found.mayBeDamaged && LetterDamage.of(cell) != nil {
            quote(from: start)
        }
    }

    /// Writes the elements with `|` between them, or an array of JSON.
    private mutating func writeCell(list: UnsafeRawBufferPointer, _ dialect: CSVDialect) {
        let separator = dialect.separator.byte
        let start = end
        var found = FoundSigns()
        var place = 0
        while let element = CellContent.element(of: list, at: &place) {
            let isFirst = place == element.count + 2
            if !isFirst { write(UInt8(ascii: "|")) }
            found.join(copy(element, separator))
        }
        let text = UnsafeRawBufferPointer(start: start, count: end - start)
        let isPlain = ListText.isPlain(list, joined: text) && !(found.mayBeDamaged && LetterDamage.of(text) != nil)
        if !isPlain {
            rewind(to: start)
            write(ListText.json(list))
        }
        protect(from: start, dialect)
        if found.hasSpecial || !isPlain || end == start { quote(from: start) }
    }

    /// Puts an `Apostrophe` before the text that is written from there on, if it needs one.
    @inline(__always)
    private mutating func protect(from start: UnsafeMutablePointer<UInt8>, _ dialect: CSVDialect) {
        let text = UnsafeRawBufferPointer(start: start, count: end - start)
        guard dialect.escapes(text) else { return }
        UnsafeMutableRawPointer(start + 1).copyMemory(from: start, byteCount: text.count)
        start.pointee = Apostrophe.byte
        skip(1)
    }

    /// Appends the bytes, and says what is among them.
    @inline(__always)
    private mutating func copy(_ text: UnsafeRawBufferPointer, _ separator: UInt8) -> FoundSigns {
        var found = FoundSigns()
        guard text.count >= 8 else {
            var word: UInt64 = 0
            for byte in text {
                write(byte)
                word = word << 8 | UInt64(byte)
            }
            found.look(at: word, separator)
            return found
        }
        let target = UnsafeMutableRawPointer(end)
        var i = 0
        // Eight at a time; the last eight are whole too, so some bytes are copied twice.
        while true {
            let word = text.loadUnaligned(fromByteOffset: i, as: UInt64.self)
            target.storeBytes(of: word, toByteOffset: i, as: UInt64.self)
            found.look(at: word, separator)
            if i == text.count - 8 { break }
            i = min(i + 8, text.count - 8)
        }
        skip(text.count)
        return found
    }

    /// Puts what is written from there on into quotation marks, and doubles those inside.
    @inline(never)
    private mutating func quote(from start: UnsafeMutablePointer<UInt8>) {
        let count = end - start
        let marks = UnsafeMutableBufferPointer(start: start, count: count).count { $0 == 0x22 }
        var (from, to) = (count - 1, count + marks + 1)
        start[to] = 0x22
        while from >= 0 {
            to -= 1
            start[to] = start[from]
            if start[from] == 0x22 {
                to -= 1
                start[to] = 0x22
            }
            from -= 1
        }
        start[0] = 0x22
        skip(marks + 2)
    }
}

/// What is among a text's bytes, found while they are copied.
private struct FoundSigns {
    private var special: UInt64 = 0
    private var questionMarks: UInt64 = 0
    private var high: UInt64 = 0
    private var vietnamese: UInt64 = 0

    /// Whether the text has the separator, a quotation mark or a line end.
    var hasSpecial: Bool { special != 0 }
    /// Letters are damaged in few ways, and none makes one that begins with 0xE1, as most Vietnamese texts have.
    var mayBeDamaged: Bool { questionMarks != 0 || vietnamese == 0 && high & 0x8080_8080_8080_8080 != 0 }

    /// - Parameter word: eight bytes, zeros among them for none.
    @inline(__always)
    mutating func look(at word: UInt64, _ separator: UInt8) {
        special |= word.marks(of: separator) | word.marks(of: 0x22) | word.marks(of: 0x0A) | word.marks(of: 0x0D)
        questionMarks |= word.marks(of: 0x3F)
        vietnamese |= word.marks(of: 0xE1)
        high |= word
    }

    mutating func join(_ other: FoundSigns) {
        special |= other.special
        questionMarks |= other.questionMarks
        vietnamese |= other.vietnamese
        high |= other.high
    }
}

extension UInt64 {
    /// Not zero if one of the eight bytes has this value.
    @inline(__always)
    fileprivate func marks(of byte: UInt8) -> UInt64 {
        let zeroes = self ^ (0x0101_0101_0101_0101 &* UInt64(byte))
        return (zeroes &- 0x0101_0101_0101_0101) & ~zeroes & 0x8080_8080_8080_8080
    }
}
