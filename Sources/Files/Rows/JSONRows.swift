import Core

/// Reads objects of JSON: one a line, or one after the other, in a list or without. Holds a block and an object.
package final class JSONRows: RowReader {
    /// Where the objects stand.
    package enum Layout: Equatable, Sendable {
        /// One a line. A line that is wrong does not keep the next from being read.
        case lines
        /// With or without commas and line ends between them; the text before the first one is so many bytes long.
        case sequence(start: Int)
    }

    private let layout: Layout
    private var source: TextBlocks
    private var buffer: [UInt8] = []
    private var position = 0
    private var line = 1
    private var isEnded = false
    private var cells = JSONObjectCells()
    /// Of the last object.
    private var number = 0

    package var names: [String] { cells.names }

    package init(_ source: consuming TextBlocks, _ layout: Layout) {
        self.source = source
        self.layout = layout
    }

    package func next(_ row: inout FileRow) throws(FileRefusal) -> Bool {
        switch layout {
        case .lines: return try nextLine(&row)
        case let .sequence(start): return try nextObject(&row, start)
        }
    }

    /// Reads on, and keeps what is not read.
    private func fill() throws(FileRefusal) {
        buffer.removeFirst(position)
        position = 0
        guard buffer.count <= InputLimits.lineBytes else {
            throw FileRefusal("the record has more than \(ByteSize.text(InputLimits.lineBytes))", line: line)
        }
        isEnded = !(try source.append(to: &buffer, atLeast: buffer.count))
    }

    // MARK: Lines

    private func nextLine(_ row: inout FileRow) throws(FileRefusal) -> Bool {
        while true {
            guard let end = buffer[position...].firstIndex(of: 0x0A) ?? (isEnded ? buffer.count : nil) else {
                try fill()
                continue
            }
            guard position < buffer.count else { return false }
            let text = position..<end
            row.reset(line: line)
            position = min(end + 1, buffer.count)
            line += 1
            let isEmpty = buffer[text].allSatisfy { $0 == 0x20 || $0 == 0x09 || $0 == 0x0D }
            if isEmpty { continue }
            row.fault = buffer.withUnsafeBytes { bytes in
                let start = line == 2 && bytes[text].starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0
                return cells.read(UnsafeRawBufferPointer(rebasing: bytes[text].dropFirst(start)), into: &row)
            }
            return true
        }
    }

    // MARK: Objects

    private func nextObject(_ row: inout FileRow, _ start: Int) throws(FileRefusal) -> Bool {
        if line == 1, position == 0, buffer.isEmpty { try skip(start) }
        while true {
            while position < buffer.count, [0x20, 0x0A, 0x0D, 0x09, UInt8(ascii: ",")].contains(buffer[position]) {
                if buffer[position] == 0x0A { line += 1 }
                position += 1
            }
            if position == buffer.count {
                if isEnded { return false }
                try fill()
                continue
            }
            if buffer[position] == UInt8(ascii: "]") {
                try checkEnd()
                return false
            }
            guard buffer[position] == UInt8(ascii: "{") else {
                throw FileRefusal("expected an object with members", line: line)
            }
            let start = position
            let end = buffer.withUnsafeBytes { bytes -> Int? in
                var cursor = TextCursor(bytes)
                cursor.position = start
                return cursor.skipNested() ? cursor.position : nil
            }
            guard let end else {
                guard !isEnded else { throw FileRefusal("the object is not closed, or a string in it", line: line) }
                try fill()
                continue
            }
            // A whole list may stand in one line. Each object has a number of its own, by which an import knows how far it is.
            number = max(line, number + 1)
            row.reset(line: number)
            let fault = buffer.withUnsafeBytes {
                cells.read(UnsafeRawBufferPointer(rebasing: $0[start..<end]), into: &row)
            }
            if let fault { throw FileRefusal(fault, line: line) }
            line += buffer[start..<end].reduce(0) { $1 == 0x0A ? $0 + 1 : $0 }
            position = end
            return true
        }
    }

    /// Behind the list may stand other members of the object around it, but no more records: nobody would read them.
    private func checkEnd() throws(FileRefusal) {
        while !isEnded { try fill() }
        let isEnd = buffer.withUnsafeBytes { bytes in
            var cursor = TextCursor(bytes)
            cursor.position = position + 1
            cursor.skipSpace()
            if cursor.take(UInt8(ascii: ",")), cursor.listOfObjects() != nil { return false }
            _ = cursor.take(UInt8(ascii: "}"))
            cursor.skipSpace()
            return cursor.isAtEnd
        }
        guard isEnd else {
            throw FileRefusal(
                "behind the list of records stands more than its end", line: line,
                remedy: "put all records into one list, or one object a line")
        }
    }

    private func skip(_ start: Int) throws(FileRefusal) {
        while buffer.count < start, !isEnded { try fill() }
        position = min(start, buffer.count)
        line += buffer[..<position].reduce(0) { $1 == 0x0A ? $0 + 1 : $0 }
    }
}
