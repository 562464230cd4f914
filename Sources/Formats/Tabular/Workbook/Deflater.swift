import Compression

/// Compresses one part of a container after the other (raw deflate, RFC 1951). Takes some 270 KB.
struct Deflater: ~Copyable {
    /// What a container says of a part.
    struct Summary: Equatable {
        /// CRC-32 of the bytes before they were compressed.
        var checksum: UInt32 = 0
        var bytes = 0
        var compressedBytes = 0
    }

    /// For 60,000 households level 2 writes 7 % less than level 1, in the same time.
    private var stream: ZlibStream = .init(deflating: .raw, level: 2)
    /// The summary of the part so far.
    private(set) var summary = Summary()

    private static let stepBytes = 1 << 15

    /// Compresses the bytes. Some of the output may be appended only by a later call.
    mutating func write(_ bytes: [UInt8], into out: inout [UInt8]) {
        guard !bytes.isEmpty else { return }
        bytes.withUnsafeBytes { CRC32.update(&summary.checksum, with: $0) }
        summary.bytes += bytes.count
        let start: Int = out.count
        var input: ArraySlice<UInt8> = bytes[...]
        while stream.step(&input, appendingTo: &out, bytesMax: Self.stepBytes).written == Self.stepBytes {}
        summary.compressedBytes += out.count - start
    }

    /// Appends the end of the part, and is ready for another.
    mutating func finish(into out: inout [UInt8]) -> Summary {
        let start: Int = out.count
        var input: ArraySlice<UInt8> = []
        while stream.step(&input, appendingTo: &out, bytesMax: Self.stepBytes, isLast: true).outcome != .ended {}
        summary.compressedBytes += out.count - start
        stream.reset()
        defer { summary = Summary() }
        return summary
    }
}
