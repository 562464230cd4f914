import Core
import Glibc
import Synchronization

/// A few numbers in the data directory that are overwritten in place: `number u64… | CRC-32C u32`.
///
/// They say how far a log had come, so that its loss is noticed. A failure to write them stops nothing.
package final class CounterFile: Sendable {
    private let path: String
    private let descriptor = Mutex<Int32>(-1)
    private let isDirty = Atomic<Bool>(false)

    /// Makes no file before the first `write`.
    package init(path: String) { self.path = path }

    deinit { descriptor.withLock { if $0 >= 0 { close($0) } } }

    /// Returns the numbers; nil unless the file has so many and fits its checksum.
    package func read(count: Int) -> [UInt64]? {
        guard let bytes = try? FileAccess.bytes(path) else { return nil }
        return try? bytes.reading { reader throws(DecodingError) -> [UInt64]? in
            var numbers: [UInt64] = []
            for _ in 0..<count { numbers.append(try reader.readUInt64()) }
            return try reader.readUInt32() == CRC32C.of(Array(bytes.dropLast(4))) ? numbers : nil
        }
    }

    /// Replaces the numbers, by one system call. They survive the process, and after `sync` a power cut.
    package func write(_ numbers: [UInt64]) {
        let bytes = Self.encoded(numbers)
        descriptor.withLock { descriptor in
            if descriptor < 0 { descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o640) }
            _ = pwrite(descriptor, bytes, bytes.count, 0)
        }
        isDirty.store(true, ordering: .releasing)
    }

    /// The file's content.
    static func encoded(_ numbers: [UInt64]) -> [UInt8] {
        var out = ByteWriter(capacity: 64)
        for number in numbers { out.write(number) }
        out.write(CRC32C.of(out.bytes))
        return out.bytes
    }

    /// Whether numbers were written since the last `sync`.
    package var needsSync: Bool { isDirty.load(ordering: .acquiring) }

    /// Blocks for the disk, and does not hold up `write`.
    package func sync() { if isDirty.exchange(false, ordering: .acquiring) { fdatasync(descriptor.withLock { $0 }) } }
}
