import Compression
import Testing

@Suite struct ZlibStreamTests {
    private let text: [UInt8] = (0..<2_000).flatMap { "line \($0)\n".utf8 }

    /// Takes small steps while they make progress.
    private func run(
        _ stream: inout ZlibStream, _ bytes: [UInt8]
    ) -> (output: [UInt8], rest: [UInt8], outcome: ZlibStream.Outcome) {
        var (input, output): (ArraySlice<UInt8>, [UInt8]) = (bytes[...], [])
        while true {
            let step: ZlibStream.Step = stream.step(&input, appendingTo: &output, bytesMax: 100, isLast: true)
            #expect(step.written <= 100)
            if step.outcome != .progressed { return (output, Array(input), step.outcome) }
        }
    }

    @Test(arguments: [ZlibStream.Format.raw, .zlib, .gzip])
    func inflatingEndsWithTheStreamAndCanStartAgain(_ format: ZlibStream.Format) {
        var deflater = ZlibStream(deflating: format, level: 2)
        var inflater = ZlibStream(inflating: format)
        for text in [text, [], text] {
            let result = run(&inflater, run(&deflater, text).output + [7])
            #expect(result.output == text)
            #expect(result.rest == [7])
            #expect(result.outcome == .ended)
            deflater.reset()
            inflater.reset()
        }
    }

    @Test func cutDataStallsAndChangedDataIsDamaged() {
        var deflater = ZlibStream(deflating: .gzip, level: 2)
        var inflater = ZlibStream(inflating: .gzip)
        var bytes: [UInt8] = run(&deflater, text).output
        let cut = run(&inflater, bytes.dropLast())
        #expect(cut.outcome == .stalled)
        inflater.reset()
        bytes[bytes.count - 5] ^= 1
        let changed = run(&inflater, bytes)
        #expect(changed.outcome == .damaged)
    }

    @Test func aChecksumContinuesAcrossAnEmptyBuffer() {
        var checksum: UInt32 = 0
        for part in ["1234", "56789"] {
            Array(part.utf8).withUnsafeBytes { CRC32.update(&checksum, with: $0) }
            CRC32.update(&checksum, with: UnsafeRawBufferPointer(start: nil, count: 0))
        }
        #expect(checksum == 0xCBF4_3926)
    }
}
