import Compression
import Testing

/// zlib reads what ISA-L writes.
@Suite struct BlockDeflaterTests {
    /// Bytes of so many different values.
    private func bytes(_ count: Int, of values: UInt64) -> [UInt8] {
        var state: UInt64 = 1
        return (0..<count).map { _ in
            state = state &* 6_364_136_223_846_793_005 &+ 1
            return UInt8((state >> 40) % values)
        }
    }

    @Test(arguments: [700, 65_535, 65_536, 3 << 20], [1, 2, 16] as [UInt64])
    func aBlockComesBack(count: Int, values: UInt64) throws {
        let block: [UInt8] = bytes(count, of: values)
        var input: ArraySlice<UInt8> = try #require(BlockDeflater.compressed(block))[...]
        var stream: ZlibStream = .init(inflating: .zlib)
        var output: [UInt8] = []
        let step: ZlibStream.Step = stream.step(&input, appendingTo: &output, bytesMax: count)
        #expect(step.outcome == .ended && input.isEmpty && output == block)
    }

    @Test(arguments: [0, 1, 2, 5, 11, 300, 70_000]) func whatDoesNotShrinkIsLeft(count: Int) {
        #expect(BlockDeflater.compressed(bytes(count, of: 256)) == nil)
    }
}
