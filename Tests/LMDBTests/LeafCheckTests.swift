import Core
import Glibc
import Testing

@testable import LMDB

@Suite struct LeafCheckTests {
    let folder = Folder()

    private func count(_ environment: Environment, _ database: Database) throws -> Int {
        let reader = try environment.beginRead()
        let cursor = try reader.cursor(database)
        var (leaves, count) = (LeafCheck(reader), 0)
        while try cursor.next() {
            try leaves.visit(cursor.key)
            count += 1
        }
        return count
    }

    @Test(arguments: [-1, 1, 1 << 20], [true, false])
    func aLeafWithAnotherNumberIsDamage(shift: Int, readsPages: Bool) throws {
        let environment = try Environment(
            folder: folder.path, options: .init(mapBytes: 1 << 20, readsPages: readsPages), mark: folder.path + "/mark")
        let database = try environment.openDatabase("records")
        var writer = try environment.beginWrite()
        for byte: UInt8 in 0..<200 { try writer.put(database, [byte], [UInt8](repeating: byte, count: 100)) }
        try writer.commit()
        #expect(try count(environment, database) == 200)
        // The leaf with the key 150.
        let (descriptor, pageBytes) = (try environment.fileDescriptor(), environment.pageBytes)
        var page = [UInt8](repeating: 0, count: pageBytes)
        for number in 2..<64 where pread(descriptor, &page, pageBytes, off_t(number * pageBytes)) == pageBytes {
            guard page.count(where: { $0 == 150 }) >= 100 else { continue }
            var other = UInt64(number + shift)
            #expect(pwrite(descriptor, &other, 8, off_t(number * pageBytes)) == 8)
        }
        if readsPages {
            let error = #expect(throws: LMDBError.self) { try count(environment, database) }
            #expect(error?.isDamage == true)
        } else {
            #expect(try count(environment, database) == 200)
        }
    }
}
