import Catalogue
import Core
import Records
import Replay
import Store
import TestArchive
import Testing

/// A moment at level 3 with the records a, b and c, an index and stored changes, and erasures after it.
@Suite struct LaterErasureTests {
    private let archive: TestArchive
    private let moment: LogIndex

    init() throws {
        archive = try TestArchive(level: .three)
        try archive.change(.dataset, ["code": "houses", "changes": true, "indexes": [["fields": ["name"]]]])
        for key in ["a", "b", "c"] { try archive.put(key, "secret-" + key) }
        moment = archive.last
        try archive.raise(to: .four)
        try archive.piece(1...archive.last.rawValue)
    }

    /// Archives the entries that the body makes.
    @discardableResult
    private func piece(_ body: () throws -> Void) throws -> String {
        let first: UInt64 = archive.last.next.rawValue
        try body()
        return try archive.piece(first...archive.last.rawValue)
    }

    /// Expects the keys whose values are anywhere in a snapshot of the restored moment.
    @discardableResult
    private func expect(left: [String]) throws -> LaterErasures {
        let erasures = try LaterErasures(archive.account(after: moment), in: archive.scratch)
        let replay: ArchiveReplay = try archive.replay(to: .index(moment))
        #expect(try replay.erase(erasures).map(\.records).reduce(0, +) == 3 - left.count)
        try replay.rescan()
        let image: SnapshotSource = try replay.store.exportSnapshot()
        var bytes: [UInt8] = []
        while let chunk = try image.nextChunk() { bytes += chunk }
        #expect(["a", "b", "c"].filter { bytes.firstRange(of: Array("secret-\($0)".utf8)) != nil } == left)
        return erasures
    }

    @Test func thoseBeforeTheNewestBackupCountAndDeletionsDoNot() throws {
        try piece {
            for key in ["a", "b"] { try archive.put(key, nil) }
            for key in ["a", "c", "c"] { try archive.erase(key) }
            try archive.put("c", "again")
        }
        try archive.backUp()
        try expect(left: ["b"])
        #expect(try archive.account(after: moment).gaps == [])
    }

    @Test func refusedAndRepeatedEntriesEraseNothing() throws {
        try piece {
            let agreement: Document = [
                "code": "t", "dataset": "houses", "consumer": "b/sys", "actions": ["get", "write"], "fields": "*",
                "purpose": "tests",
            ]
            try archive.change(.agreement, agreement)
            #expect(try archive.erase("a", as: "b/sys") == .rejected(Rejection(.denied)))
            #expect(try archive.put("a", nil, as: "b/sys") == .written(archive.last))
            #expect(try archive.erase("a", if: .present) == .rejected(Rejection(.conflict)))
            let owner: PrincipalID = try #require(try archive.catalogue.principal(path: "a/sys")).id
            try archive.apply(.openSession(owner))
            let session: SessionID = .init(archive.last.rawValue)
            for key in ["b", "c"] {
                let erasure: WriteOperation = .erasure(of: Array(key.utf8), in: try archive.catalogue.datasets[0].id)
                try archive.apply(
                    .write(
                        .init(
                            principal: owner, session: session, sequence: 1, policyIndex: moment, operations: [erasure])
                    ))
            }
        }
        try expect(left: ["a", "c"])
    }

    @Test func aDatasetThatWasMadeAgainIsTheSame() throws {
        try piece {
            try archive.erase("a")
            for key in ["b", "c"] { try archive.put(key, nil) }
            let old: DatasetID = try archive.catalogue.datasets[0].id
            try archive.change(.dataset, ["code": "houses"], verb: .delete)
            let field: Document = ["name": "name", "kind": "string", "sensitivity": "public"]
            try archive.change(.dataset, ["code": "houses", "owner": "a", "class": "open", "fields": [field]])
            #expect(try archive.catalogue.datasets[0].id != old)
            try archive.erase("b")
        }
        let erasures: LaterErasures = try expect(left: ["c"])
        #expect(try archive.replay(to: .index(moment)).erase(erasures).map(\.isByLaterDataset) == [false, true])
    }

    @Test func aDamagedPieceIsAGapAndThoseAfterItCount() throws {
        let path: String = try piece { try archive.erase("a") }, lost: LogIndex = archive.last
        try FileAccess.replace(path, FileAccess.bytes(path).dropLast())
        try piece { try archive.erase("b") }
        try archive.backUp()
        try piece { try archive.erase("c", if: .absent) }
        let erasures: LaterErasures = try expect(left: ["a", "c"])
        let gaps = try archive.account(after: moment).gaps
        #expect(gaps.map(\.indexes) == [lost...lost])
        #expect(gaps.flatMap(\.faults).map(\.path) == [path])
        #expect(erasures.presumed == 1)
        try archive.piece(lost.rawValue...lost.rawValue, of: "n2")
        try expect(left: ["c"])
        #expect(try archive.account(after: moment).gaps == [])
    }

    @Test func withoutAKnownDescentAllErasuresOfTheSameNameCount() throws {
        for (name, key) in [(archive.name, "a"), ("other", "b")] {
            let other: TestArchive = try TestArchive(name: name, beside: archive)
            try other.erase("c")
            other.now = archive.now
            try other.erase(key)
            try other.piece(1...other.last.rawValue)
        }
        #expect(try expect(left: ["b"]).strangers.count == 1)
    }

    @Test func belowLevelFourAnErasureStopsAsInOlderReleases() throws {
        #expect(throws: StoreError.self) { try TestArchive(level: .three).erase("a") }
    }
}
