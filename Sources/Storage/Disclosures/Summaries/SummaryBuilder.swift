import Core
import Glibc

/// Makes the `FileSummary` of a compressed file from its lines. It needs 2 bytes for each term, and 8 in the open block.
struct SummaryBuilder {
    private(set) var contents: FileSummary.Contents = FileSummary.Contents()
    private(set) var stripes: [[UInt8]] = Array(repeating: [], count: TermFilter.stripes)
    private(set) var sums: ReaderSums = ReaderSums()
    /// Those of the open block.
    private var terms: [Term] = []
    private var unnamed: [[UInt8]] = []
    /// Recent terms of the open block, by their last bits. Most repeat those of the lines before.
    private var recent: [UInt64] = Array(repeating: 0, count: 4_096)

    init() {}

    /// Reads a compressed file through. Returns nil if that is cancelled.
    init?(reading file: LogFile, in folder: String, on disk: any Disk, isCancelled: () -> Bool) throws(DiskError) {
        let seal = try FileSummary.seal(of: disk.open(folder + "/" + file.name, .read))
        let lines = try LogFileReader(file, in: folder, on: disk)
        do throws(DiskError) {
            while try lines.next({ add($0, inBlockAt: lines.member) }) != nil { if isCancelled() { return nil } }
        } catch {
            guard error.errno == EBADMSG else { throw error }
            contents.isRegular = false
        }
        if lines.restBytes > 0 { contents.isRegular = false }
        finish(at: lines.end, seal: seal)
    }

    /// Takes the next line.
    mutating func add(_ bytes: UnsafeRawBufferPointer, inBlockAt start: LogFileReader.Start) {
        if contents.blocks.last?.start != start {
            endBlock()
            contents.blocks.append(FileSummary.Block(start: start))
        }
        guard let line = RawLine(bytes), sums.add(line) else { return contents.isRegular = false }
        contents.dropped.take(bytes)
        guard !line.event.equals("counts") else { return }
        add(termsOf: line.id)
        add(termsOf: line.principal)
        add(termsOf: line.dataset)
        add(termsOf: line.right)
        add(termsOf: line.selection)
        add(termsOf: line.keys)
        add(termsOf: line.persons)
        if LineMatcher.mayFold(line.selection) { add(foldedWordsOf: bytes) }
        guard line.isRead, line.persons.isEmpty else { return }
        let isKnown = unnamed.contains { $0.withUnsafeBytes(line.dataset.hasSameBytes) }
        if !isKnown { unnamed.append(Array(line.dataset)) }
    }

    /// Ends the summary after the last line.
    mutating func finish(at end: LogFileReader.Start, seal: [UInt8]) {
        endBlock()
        contents.end = end
        contents.seal = seal
    }

    /// Whether a summary says the same; nil if it is damaged.
    func agrees(with summary: FileSummary) -> Bool? {
        let stored = (0..<TermFilter.stripes).compactMap(summary.stripe)
        guard stored.count == stripes.count, let storedSums = summary.sums() else { return nil }
        return summary.contents == contents && stored == stripes && storedSums == sums
    }

    private mutating func add(termsOf json: UnsafeRawBufferPointer) { Term.forEach(in: json) { add($0) } }

    @inline(__always)
    private mutating func add(_ term: Term) {
        let slot = Int(term.hash & 4_095)
        // A term whose hash is 0 is never left out.
        guard recent[slot] != term.hash || term.hash == 0 else { return }
        recent[slot] = term.hash
        terms.append(term)
    }

    private mutating func add(foldedWordsOf bytes: UnsafeRawBufferPointer) {
        guard let line = DisclosureLine(parsing: Array(bytes)) else { return contents.isRegular = false }
        for word in LineMatcher.foldedLiterals(in: line.selection).joined() { add(Term(word.utf8)) }
    }

    private mutating func endBlock() {
        guard let last = contents.blocks.indices.last else { return }
        let filter = TermFilter(terms)
        for stripe in stripes.indices {
            filter.cells[stripe * filter.width..<(stripe + 1) * filter.width].withUnsafeBytes { stripes[stripe] += $0 }
        }
        contents.blocks[last].width = filter.width
        contents.blocks[last].unnamed = unnamed.map { String(decoding: $0, as: UTF8.self) }
        terms.removeAll(keepingCapacity: true)
        unnamed = []
        recent = Array(repeating: 0, count: recent.count)
    }
}
