import Compression
import Testing

@Suite struct GzipDeflaterTests {
    @Test(arguments: [0, 1, 70_000, 600_000], [1, 2, 3] as [UInt32])
    func zlibReadsWhatWasWrittenInParts(_ count: Int, _ level: UInt32) {
        // The second half does not compress, so its output fills several buffers.
        var noise: UInt64 = 1
        let text: [UInt8] = (0..<count).map { index in
            noise = noise &* 6_364_136_223_846_793_005 &+ 1
            return index < count / 2 ? UInt8(index % 251) : UInt8(noise >> 56)
        }
        var deflater = GzipDeflater(level: level)
        var file: [UInt8] = []
        for start in stride(from: 0, to: count, by: 250_000) {
            file += deflater.write(Array(text[start...].prefix(250_000)), isLast: false)
        }
        file += deflater.write([], isLast: true)
        var inflater = ZlibStream(inflating: .gzip)
        var (rest, read) = (file[...], [UInt8]())
        let step = inflater.step(&rest, appendingTo: &read, bytesMax: count + 1)
        #expect(step.outcome == .ended && rest.isEmpty && read == text)
    }
}
