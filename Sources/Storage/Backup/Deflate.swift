import Compression

/// zlib's format (RFC 1950), for blocks of 64 KiB and more. Its speed on one processor bounds that of a backup.
enum Deflate {
    /// False for a large input of which a sample does not shrink by half. Deflating is slowest where it gains least.
    static func isWorthwhile(_ bytes: [UInt8]) -> Bool {
        let sampleBytes: Int = 16 << 10
        guard bytes.count >= 4 * sampleBytes else { return true }
        let sample: [UInt8] = Array(bytes[(bytes.count / 2)...].prefix(sampleBytes))
        return (BlockDeflater.compressed(sample) ?? sample).count <= sampleBytes / 2
    }

    /// The bytes that were compressed, which are exactly `count`; nil if they are not. Takes no more memory than that.
    static func expanded(_ bytes: [UInt8], to count: Int) -> [UInt8]? {
        guard count > 0 else { return nil }
        var stream: ZlibStream = .init(inflating: .zlib)
        var (input, output): (ArraySlice<UInt8>, [UInt8]) = (bytes[...], [])
        let step: ZlibStream.Step = stream.step(&input, appendingTo: &output, bytesMax: count)
        return step.outcome == .ended && output.count == count && input.isEmpty ? output : nil
    }
}
