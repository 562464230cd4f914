import Foundation
import Testing

@testable import BenchMeasure

@Suite struct FileMemoryTests {
    /// What the system was asked to let go is in memory after the first call, so that the second finds nothing missing.
    @Test func filesAreBroughtBackIntoMemory() throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("file-memory-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        try FileManager.default.createDirectory(at: folder.appendingPathComponent("n1/state"), withIntermediateDirectories: true)
        let wanted = folder.appendingPathComponent("n1/state/data.mdb").path
        let bytes = 3 << 20
        try Data(repeating: 7, count: bytes).write(to: URL(fileURLWithPath: wanted))
        try Data().write(to: folder.appendingPathComponent("n1/state/lock.mdb"))
        let files = FileMemory.files(below: folder.path) { $0.hasSuffix("/data.mdb") }
        #expect(files == [wanted])

        let descriptor = open(wanted, O_RDONLY)
        #expect(fsync(descriptor) == 0 && posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED) == 0)
        close(descriptor)
        #expect((0...bytes).contains(FileMemory.restore(files)))
        #expect(FileMemory.restore(files) == 0)
        #expect(FileMemory.restore([folder.path, folder.path + "/missing", folder.path + "/n1/state/lock.mdb"]) == 0)
    }
}
