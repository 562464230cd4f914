import Core

/// Reads CSV (RFC 4180) as spreadsheets, databases and people write it: any separator, any line ends, quotation marks
/// inside a cell that does not begin with one. Bytes are compared, never characters, in which CR LF would be one. Holds
/// a block and a row.
package final class CSVRows: RowReader {
    /// Refuses what RFC 4180 does not know.
    private let isStrict: Bool
    /// The separator's first byte in UTF-8, and its others.
    private let separator: UInt8
    private let separatorRest: [UInt8]
    private var source: TextBlocks
    private var buffer: [UInt8] = []
    private var position = 0
    /// The line after the last row.
    package private(set) var line = 1
    private var isEnded = false
    /// Whether the file begins with a byte order mark. It is known after the first row.
    package var hasByteOrderMark: Bool { source.hasMark }

    package init(_ source: consuming TextBlocks, separator: Unicode.Scalar = ",", isStrict: Bool = false) {
        self.source = source
        self.separator = separator.utf8[0]
        separatorRest = Array(separator.utf8.dropFirst())
        self.isStrict = isStrict
    }

    /// The next row that is not an empty line.
    package func next(_ row: inout FileRow) throws(FileRefusal) -> Bool {
        while true {
            row.reset(line: line)
            var scan = Scan(separator: separator, rest: separatorRest, isStrict: isStrict, isLast: isEnded)
            let outcome = buffer.withUnsafeBytes { scan.row(in: $0, from: position, into: &row) }
            switch outcome {
            case let .row(end):
                position = end
                line += scan.lines
                if row.cells.count == 1, row.bytes.isEmpty, row.cells[0].kind == .text { continue }
                return true
            case .end: return false
            case .needsMore: try fill()
            case let .refused(message):
                throw FileRefusal(message, line: line + scan.lines)
            }
        }
    }

    /// Reads on, and keeps the row that has begun.
    private func fill() throws(FileRefusal) {
        buffer.removeFirst(position)
        position = 0
        guard buffer.count <= InputLimits.rowBytes else {
            throw FileRefusal(
                "the row has more than \(ByteSize.text(InputLimits.rowBytes)); is a closing quotation mark missing?",
                line: line)
        }
        isEnded = !(try source.append(to: &buffer, atLeast: buffer.count))
    }
}

extension CSVRows {
    private enum Outcome {
        case row(end: Int)
        case end
        /// The row continues beyond the buffer.
        case needsMore
        case refused(String)
    }

    /// Finds the cells of one row.
    private struct Scan {
        let separator: UInt8
        let rest: [UInt8]
        let isStrict: Bool
        /// Nothing comes after the buffer.
        let isLast: Bool
        /// Line ends that were passed.
        var lines = 0

        mutating func row(in text: UnsafeRawBufferPointer, from start: Int, into row: inout FileRow) -> Outcome {
            guard start < text.count else { return isLast ? .end : .needsMore }
            var offset = start
            while true {
                guard row.cells.count < InputLimits.cells else {
                    return .refused("the row has more than \(InputLimits.cells) cells")
                }
                var begin = offset
                if skipsBlanks { while begin < text.count, text[begin] == 0x20 { begin += 1 } }
                let cellStart = row.bytes.count
                if begin < text.count, text[begin] == 0x22 {
                    if let outcome = quotedCell(text, begin, &offset, &row) { return outcome }
                } else {
                    if let message = plainCell(text, &offset, &row) { return .refused(message) }
                }
                guard row.bytes.count - cellStart <= InputLimits.cellBytes else {
                    return .refused(
                        "cell \(row.cells.count) has more than \(ByteSize.text(InputLimits.cellBytes)); is a closing quotation mark missing?"
                    )
                }
                guard offset < text.count else { return isLast ? .row(end: offset) : .needsMore }
                let byte = text[offset]
                offset += 1
                if byte == separator {
                    offset += rest.count
                    continue
                }
                if byte == 0x0D {
                    guard offset < text.count || isLast else { return .needsMore }
                    if offset < text.count, text[offset] == 0x0A {
                        offset += 1
                    } else if isStrict {
                        return .refused("a carriage return without a line feed")
                    }
                }
                lines += 1
                return .row(end: offset)
            }
        }

        private var skipsBlanks: Bool { !isStrict && separator != 0x20 }

        @inline(__always)
        private func isSeparator(_ text: UnsafeRawBufferPointer, at offset: Int) -> Bool {
            text[offset] == separator && (separator < 0x80 || text[(offset + 1)...].starts(with: rest))
        }

        /// Takes the bytes up to a separator, a line's end or the end.
        private func plainCell(_ text: UnsafeRawBufferPointer, _ offset: inout Int, _ row: inout FileRow) -> String? {
            let start = offset
            offset = Self.skip(text, from: start, before: (separator, isStrict ? 0x22 : separator))
            while offset < text.count {
                let byte = text[offset]
                if isSeparator(text, at: offset) || byte == 0x0A || byte == 0x0D { break }
                if byte == 0x22, isStrict {
                    return
                        "a quotation mark inside an unquoted cell; put the cell in quotation marks and double this one"
                }
                offset += 1
            }
            row.append(.text, UnsafeRawBufferPointer(rebasing: text[start..<offset]))
            return nil
        }

        /// Passes bytes, eight at a time, up to one of these two or a byte that may end a line.
        private static func skip(_ text: UnsafeRawBufferPointer, from start: Int, before ends: (UInt8, UInt8)) -> Int {
            let ones: UInt64 = 0x0101_0101_0101_0101
            /// Marks the first byte that is below the limit, and perhaps later ones.
            func below(_ limit: UInt64, in word: UInt64) -> UInt64 { (word &- ones &* limit) & ~word & ones << 7 }
            var offset = start
            while offset &+ 8 <= text.count {
                let word = UInt64(littleEndian: text.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
                let found =
                    below(0x0E, in: word) | below(1, in: word ^ ones &* UInt64(ends.0))
                    | below(1, in: word ^ ones &* UInt64(ends.1))
                if found != 0 { return offset &+ found.trailingZeroBitCount >> 3 }
                offset &+= 8
            }
            return offset
        }

        /// Takes a cell in quotation marks, and checks that it ends after them. Nil if it does.
        private mutating func quotedCell(
            _ text: UnsafeRawBufferPointer, _ mark: Int, _ offset: inout Int, _ row: inout FileRow
        ) -> Outcome? {
            let start = row.bytes.count
            let firstLine = lines
            var isNeeded = false
            var from = mark + 1
            offset = from
            while offset < text.count {
                let byte = text[offset]
                offset += 1
                if isSeparator(text, at: offset - 1) { isNeeded = true }
                if byte == 0x0A || byte == 0x0D {
                    isNeeded = true
                    if byte == 0x0A || offset < text.count && text[offset] != 0x0A { lines += 1 }
                }
                guard byte == 0x22 else { continue }
                guard offset < text.count || isLast else { return .needsMore }
                if offset < text.count, text[offset] == 0x22 {
                    isNeeded = true
                    row.bytes += text[from..<offset]
                    offset += 1
                    from = offset
                    continue
                }
                row.bytes += text[from..<(offset - 1)]
                if skipsBlanks { while offset < text.count, text[offset] == 0x20 { offset += 1 } }
                guard offset + rest.count < text.count || isLast else { return .needsMore }
                if offset < text.count, !isSeparator(text, at: offset), text[offset] != 0x0A, text[offset] != 0x0D {
                    return .refused(
                        "text after the closing quotation mark of cell \(row.cells.count + 1); a mark inside is written twice"
                    )
                }
                row.cells.append(FileCell(kind: isNeeded ? .text : .quoted, start: start, end: row.bytes.count))
                return nil
            }
            guard isLast || offset - mark > InputLimits.cellBytes else { return .needsMore }
            lines = firstLine
            return .refused("the quotation mark that opens cell \(row.cells.count + 1) is never closed")
        }
    }
}
