import Core

/// The texts that cells of all sheets have by their numbers. Programs write them in the order in which cells first have
/// them, so reading a sheet goes through them once, and back to the frequent ones at their beginning.
final class SharedTextTable {
    /// Only one text is read at a time.
    @exclusivity(unchecked) private var texts = PagedBytes()
    /// The end offset of each text; a part has less than 4 GiB.
    private var ends: [UInt32] = []

    /// The most texts, which take 64 MB of memory. A sheet can have more cells, but hardly as many different texts.
    fileprivate static let countMax = 1 << 24

    /// - Parameter part: nil in a workbook without texts.
    init(_ part: consuming InflatedPart?) throws(FileRefusal) {
        guard let part else { return }
        try XMLStream(part, SharedTextHandler(self)).finish()
        do throws(FileError) { try texts.finish() } catch { throw FileRefusal(error) }
    }

    /// Appends the text of this number to the bytes; false if there is none.
    func append(_ number: Int, to bytes: inout [UInt8]) throws(FileRefusal) -> Bool {
        guard ends.indices.contains(number) else { return false }
        let start = number == 0 ? 0 : Int(ends[number - 1])
        do throws(FileError) { try texts.read(start..<Int(ends[number]), into: &bytes) } catch {
            throw FileRefusal(error)
        }
        return true
    }

    fileprivate func add(_ text: [UInt8]) throws(FileRefusal) {
        do throws(FileError) { try texts.append(text) } catch { throw FileRefusal(error) }
        guard let end = UInt32(exactly: texts.count), ends.count < Self.countMax else {
            throw FileRefusal("the workbook has more than 16,777,216 texts, or 4 GiB of them", remedy: "divide it")
        }
        ends.append(end)
    }
}

private final class SharedTextHandler: XMLHandler {
    private let table: SharedTextTable
    @exclusivity(unchecked) private var bytes: [UInt8] = []
    @exclusivity(unchecked) private var text = RichText()
    private var isInText = false

    init(_ table: SharedTextTable) { self.table = table }

    override func begin(_ name: XMLName, _ attributes: XMLAttributes) {
        if isInText { return text.begin(name, attributes, at: bytes.count) }
        if case "si" = name {
            isInText = true
            bytes.removeAll(keepingCapacity: true)
        }
    }

    override func end() {
        guard isInText, text.end(&bytes) else { return }
        isInText = false
        do throws(FileRefusal) { try table.add(bytes) } catch { refuse(error) }
    }

    override func text(_ bytes: UnsafeRawBufferPointer) {
        guard text.isOpen else { return }
        self.bytes.append(contentsOf: bytes)
        if self.bytes.count > InputLimits.cellBytes {
            refuse(FileRefusal("a text of the workbook has more than 1 MiB", remedy: "no cell of Excel holds so much"))
        }
    }
}
