import Testing

@testable import Core

@Suite struct ChecksumTests {
    @Test func crc32cOfTheStandardsExamples() {
        // RFC 3720 appendix B.4.
        #expect(CRC32C.of([UInt8](repeating: 0, count: 32)) == 0x8A91_36AA)
        #expect(CRC32C.of([UInt8](repeating: 0xFF, count: 32)) == 0x62A8_AB43)
        #expect(CRC32C.of(Array(UInt8(0)..<32)) == 0x46DD_794E)
        #expect(CRC32C.of(Array("123456789".utf8)) == 0xE306_9283)
    }

    /// Against the values of another program (xxHash 0.8.4 by way of Python), wherever the bytes are parted; 1,024 and more go another way than fewer.
    @Test func xxh3IsThatOfOthers() {
        let examples: [([UInt8], UInt128)] = [
            ([], 0x99aa_06d3_0147_98d8_6001_c324_468d_497f), (Array("123456789".utf8), 0x3311_9477_ede5_dcd5_e971_6427_681d_5860),
            ((0..<512).map { UInt8(truncatingIfNeeded: $0) }, 0x111d_5771_df64_cbcb_1059_105a_d19b_fa09),
            ((0..<3_000).map { UInt8(truncatingIfNeeded: $0 * 31) }, 0x1bfe_db06_260a_4d3b_b328_be5d_3d59_0204),
        ]
        for (bytes, hash) in examples {
            for cut in [0, 1, bytes.count / 2, bytes.count] where cut <= bytes.count {
                let whole = bytes.span.bytes
                #expect(XXH3.hash(whole.extracting(0..<cut), whole.extracting(cut..<bytes.count)) == hash, "\(bytes.count) bytes, parted at \(cut)")
            }
        }
        // On both sides of where the way changes.
        for count in 1_022...1_026 {
            let bytes = (0..<count).map { UInt8(truncatingIfNeeded: $0 * 7) }, whole = bytes.span.bytes
            #expect(XXH3.hash(whole.extracting(0..<20), whole.extracting(20..<count)) == XXH3.hash(whole, whole.extracting(0..<0)))
        }
    }
}

@Suite struct SystemDiskTests {
    /// A file that is written out has the bytes it had, in as many pieces as there are; one without bytes has none.
    @Test(arguments: [0, 1, Limits.writeOutBytes, 3 * Limits.writeOutBytes + 5])
    func whatIsWrittenOutIsThere(bytes: Int) throws {
        let path = "/tmp/kho-write-out-\(SystemRandom.uint64())"
        let file = try SystemDisk.shared.open(path, .replace)
        defer { try? SystemDisk.shared.remove(path) }
        let content = (0..<bytes).map { UInt8(truncatingIfNeeded: $0 &* 31) }
        try file.write(content, at: 0)
        try file.writeOut(haste: { .none })
        try file.syncData()
        #expect(try file.read(bytes + 1, at: 0) == content)
    }

    /// It ends after the piece at which somebody was found to be in a hurry.
    @Test func whoIsHurriedWritesOutNoMore() throws {
        let path = "/tmp/kho-write-out-\(SystemRandom.uint64())"
        let file = try SystemDisk.shared.open(path, .replace)
        defer { try? SystemDisk.shared.remove(path) }
        // More than one piece, however large they grow.
        try file.write([UInt8](repeating: 7, count: Limits.writeOutBytes + Limits.writeOutBytesMax), at: 0)
        func asked(hurriedAt hurry: Int) throws -> Int {
            var asked = 0
            try file.writeOut(haste: {
                asked += 1
                return asked >= hurry ? .great : .none
            })
            return asked
        }
        #expect(try (1...2).contains(asked(hurriedAt: 1)))
        #expect(try asked(hurriedAt: .max) > 2)
    }

    /// Three times as long as a stretch took where there is time; as long, and a second in all, once more waits to be written.
    @Test func theDiskRestsAsThereIsTime() {
        var pace = WriteOutPace()
        #expect(pace.rest(after: 5_000_000, .none) == 15_000_000 && pace.rest(after: 1 << 40, .great) == 0)
        pace = WriteOutPace()
        #expect(pace.rest(after: WriteOutPace.nothing, .none) == 0, "nothing was written")
        #expect(pace.rest(after: 1_000_000_000, .none) == 60_000_000 && pace.rest(after: 1_000_000_000, .some) == 20_000_000)
        var rested: UInt64 = 80_000_000
        for _ in 0..<1_000 { rested += pace.rest(after: 5_000_000, .some) }
        #expect(rested == Limits.writeOutRestMilliseconds * 1_000_000)
    }

    /// A slow disk is not left with more to sync at once because it rested.
    @Test(arguments: [(Haste.none, 2_000), (.some, 1_800)])
    func restsWhereThereIsTimeLeaveNothingToTheSync(haste: Haste, stretches: Int) {
        var pace = WriteOutPace(), count = 0
        while !pace.isOver {
            _ = pace.rest(after: 5_000_000, haste)
            count += 1
        }
        #expect(count == stretches)
    }

    /// What is written within some milliseconds, between two bounds.
    @Test func stretchesAreAsLargeAsTheDiskIsQuick() {
        var pace = WriteOutPace()
        for _ in 0..<9 { _ = pace.rest(after: 1_000, .none) }
        #expect(pace.stretch == Limits.writeOutBytesMax)
        _ = pace.rest(after: 3_000_000, .none)
        #expect(pace.stretch == Limits.writeOutBytesMax / 2)
        for _ in 0..<9 { _ = pace.rest(after: 3_000_000, .none) }
        #expect(pace.stretch == Limits.writeOutBytes)
    }

    /// Where no file without a name can be made nothing is asked of the disk, and nothing fails.
    @Test func aDisksCacheIsEmptiedWhereItCanBe() throws {
        let folder = "/tmp/kho-disk-cache-\(SystemRandom.uint64())"
        _ = try SystemDisk.shared.makeFolder(folder)
        defer { try? SystemDisk.shared.removeFolder(folder) }
        do {
            let cache = DiskCache(under: folder + "/data"), canBeEmptied = cache.canBeEmptied
            #expect(canBeEmptied)
            try cache.empty()
            #expect(try SystemDisk.shared.names(in: folder).isEmpty)
        }
        for path in ["/proc/data", folder + "/missing/data", "data"] {
            let cache = DiskCache(under: path), canBeEmptied = cache.canBeEmptied
            #expect(!canBeEmptied, "\(path)")
            try cache.empty()
        }
    }
}
