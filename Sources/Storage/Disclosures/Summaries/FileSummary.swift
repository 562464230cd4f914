import Core

/// What a search must know of a compressed file without reading it. It is derived from that file, and never synced: a
/// reader that finds it damaged or out of date removes it, and `DisclosureLog.tidy` makes it again.
///
///     version u8 | length u32 | section: `Contents` | 64 × section: one stripe of each block | `ReaderSums`
///     section: CRC-32C u32 | bytes
struct FileSummary {
    /// One member of the gzip file: whole lines that can be inflated alone.
    struct Block: Equatable {
        /// Where it begins in the compressed file, and in the lines.
        let start: LogFileReader.Start
        /// `TermFilter.width`.
        var width: Int = 0
        /// The datasets that have a read without persons in it.
        var unnamed: [String] = []
    }

    /// The part that every reader needs.
    struct Contents: Equatable {
        /// The compressed file's size, and its last eight bytes, which have a checksum.
        var seal: [UInt8] = []
        /// Whether every line could be read. Otherwise the rest says nothing, and the file is read through.
        var isRegular: Bool = true
        var blocks: [Block] = []
        var end: LogFileReader.Start = LogFileReader.Start()
        var dropped: DroppedIDs = DroppedIDs()
    }

    private static let version: UInt8 = 1
    private static let openingBytes: Int = 5, checksumBytes: Int = 4

    let contents: Contents
    private let file: any OpenFile
    private let disk: any Disk
    private let stripesOffset: Int

    /// The summary of `NAME.jsonl.gz` is `NAME.summary`, which `*.jsonl*` does not match.
    static func name(of file: LogFile) -> String { file.plain.name.dropLast("jsonl".count) + "summary" }

    /// `Contents.seal` of a compressed file.
    static func seal(of file: any OpenFile) throws(DiskError) -> [UInt8] {
        let size = try file.size()
        var out = ByteWriter()
        out.write(UInt64(size))
        return try out.bytes + file.read(8, at: max(0, size - 8))
    }

    /// Opens the summary of a compressed file; nil if it has none that fits.
    init?(of name: LogFile, in folder: String, on disk: any Disk) {
        guard name.isCompressed, let file = try? disk.open(folder + "/" + Self.name(of: name), .read),
            let seal = try? Self.seal(of: disk.open(folder + "/" + name.name, .read))
        else { return nil }
        let opening = (try? file.read(Self.openingBytes, at: 0)) ?? []
        let length = opening.dropFirst().reduce(0) { $0 << 8 | Int($1) }
        guard opening.first == Self.version, let bytes = Self.section(length, at: Self.openingBytes, of: file),
            let contents = try? bytes.reading(Contents.init), contents.seal == seal
        else {
            try? disk.remove(file.path)
            return nil
        }
        self.contents = contents
        self.file = file
        self.disk = disk
        stripesOffset = Self.openingBytes + Self.checksumBytes + length
    }

    private var stripeBytes: Int { contents.blocks.reduce(0) { $0 + $1.width } * MemoryLayout<TermFilter.Cell>.size }

    private func offset(ofStripe stripe: Int) -> Int { stripesOffset + stripe * (Self.checksumBytes + stripeBytes) }

    /// Removes the summary.
    func discard() { try? disk.remove(file.path) }

    /// One stripe of all blocks; nil if it is damaged.
    func stripe(_ number: Int) -> [UInt8]? {
        let bytes = Self.section(stripeBytes, at: offset(ofStripe: number), of: file)
        if bytes == nil { discard() }
        return bytes
    }

    /// For each block, whether it may have the term; nil if the summary is damaged.
    func blocks(with term: Term) -> [Bool]? {
        stripe(TermFilter.stripe(of: term))?.withUnsafeBytes { stripe in
            let bits = TermFilter.bits(of: term)
            var first = 0
            return contents.blocks.map { block in
                defer { first += block.width }
                let offset = (first + TermFilter.cell(of: term, in: block.width)) * MemoryLayout<TermFilter.Cell>.size
                return stripe.loadUnaligned(fromByteOffset: offset, as: TermFilter.Cell.self) & bits == bits
            }
        }
    }

    /// The sums of the file's lines; nil if they are damaged.
    func sums() -> ReaderSums? {
        let start = offset(ofStripe: TermFilter.stripes)
        let sums = (try? file.read(max(0, file.size() - start), at: start)).flatMap(ReaderSums.init(decoding:))
        if sums == nil { discard() }
        return sums
    }

    /// The bytes of a summary's file.
    static func encoded(_ contents: Contents, stripes: [[UInt8]], _ sums: ReaderSums) -> [UInt8] {
        let head = contents.encoded()
        var out = ByteWriter()
        out.write(version)
        out.write(UInt32(head.count))
        for section in [head] + stripes {
            out.write(CRC32C.of(section.span.bytes))
            out.write(raw: section)
        }
        return out.bytes + sums.encoded()
    }

    private static func section(_ length: Int, at offset: Int, of file: any OpenFile) -> [UInt8]? {
        guard let size = try? file.size(), offset + checksumBytes + length <= size,
            let bytes = try? file.read(checksumBytes + length, at: offset), bytes.count == checksumBytes + length
        else { return nil }
        let section = Array(bytes[checksumBytes...])
        let checksum = bytes[..<checksumBytes].reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        return CRC32C.of(section.span.bytes) == checksum ? section : nil
    }
}

extension FileSummary.Contents {
    fileprivate func encoded() -> [UInt8] {
        var out = ByteWriter()
        func write(_ start: LogFileReader.Start) {
            out.write(UInt64(start.inFile))
            out.write(start.inLines)
        }
        out.write16(seal)
        out.write(isRegular)
        write(end)
        out.write(dropped.latest)
        out.write(UInt32(dropped.times.count))
        for (id, time) in dropped.times.sorted(by: { $0.key < $1.key }) {
            out.write(id)
            out.write(time)
        }
        for block in blocks {
            write(block.start)
            out.write(UInt32(block.width))
            out.write(UInt32(block.unnamed.count))
            for dataset in block.unnamed { out.write32(dataset) }
        }
        return out.bytes
    }

    fileprivate init(from reader: inout ByteReader) throws(DecodingError) {
        func start(_ reader: inout ByteReader) throws(DecodingError) -> LogFileReader.Start {
            try LogFileReader.Start(inFile: Int(clamping: reader.readUInt64()), inLines: reader.readUInt64())
        }
        self.init()
        seal = try reader.copiedBytes16()
        isRegular = try reader.readBool()
        end = try start(&reader)
        dropped.latest = try reader.readInt64()
        for _ in 0..<(try reader.readCount32(minimumSize: 16)) {
            let id = try reader.readUInt64()
            dropped.times[id] = try reader.readInt64()
        }
        while !reader.isAtEnd {
            var block = FileSummary.Block(start: try start(&reader), width: Int(try reader.readUInt32()))
            guard block.width > 0, block.start.inFile <= end.inFile, end.inFile < 1 << 53 else {
                throw .invalid(at: reader.position, "a block has no filter, or is outside its file")
            }
            for _ in 0..<(try reader.readCount32(minimumSize: 4)) { block.unnamed.append(try reader.readString32()) }
            blocks.append(block)
        }
    }
}
