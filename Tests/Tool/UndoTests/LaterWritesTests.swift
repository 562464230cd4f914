import Core
import TestArchive
import Testing

@testable import Undo

@Suite struct LaterWritesTests {
    @Test func aKeyThatWasDeletedAndUsedAgainIsFound() throws {
        let archive = try TestArchive()
        defer { withExtendedLifetime(archive) {} }
        try archive.put("earlier", nil)
        for key in ["earlier", "corrected", "reused"] { try archive.put(key, "old") }
        let moment = archive.last
        try archive.put("reused", nil)
        for key in ["corrected", "reused"] { try archive.put(key, "new") }
        try archive.flush()
        let later = try LaterWrites(to: archive.live().description.id, after: moment, in: archive.archived())
        #expect(later.deleted.map { String(decoding: $0, as: UTF8.self) } == ["reused"])
        #expect(later.changed.map { String(decoding: $0, as: UTF8.self) }.sorted() == ["corrected", "reused"])
    }
}
