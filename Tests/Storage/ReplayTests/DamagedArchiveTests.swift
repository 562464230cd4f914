import Archive
import Core
import Cryptography
import Glibc
import Replay
import TestArchive
import Testing

@Suite struct DamagedArchiveTests {
    enum Damage: CaseIterable { case head, body, cut, emptied, renumbered, renamed, foreign, repeated }

    /// Returns the file's path afterwards.
    private func inflict(_ damage: Damage, on path: String, after previous: String, _ archive: TestArchive) throws
        -> String
    {
        var (bytes, new): ([UInt8], String) = (try FileAccess.bytes(path), path)
        let folder: String = "/" + path.split(separator: "/").dropLast().joined(separator: "/")
        switch damage {
        case .head: bytes[50] ^= 1
        case .body: bytes[bytes.count - 50] ^= 1
        case .cut: bytes.removeLast(28)
        case .emptied: bytes = []
        case .renumbered: new = "\(folder)/\(PieceName.log(first: LogIndex(91), last: LogIndex(99)))"
        case .renamed: new = folder + "/copy.piece"
        case .foreign: bytes = try FileAccess.bytes(TestArchive(beside: archive).piece(1...5))
        case .repeated: bytes = try FileAccess.bytes(previous)
        }
        unlink(path)
        try FileAccess.replace(new, bytes)
        return new
    }

    @Test(arguments: Damage.allCases, [1, 2])
    func aFaultyPieceIsNamedUnlessAnotherNodeHasIt(_ damage: Damage, _ place: Int) throws {
        let archive: TestArchive = try .forty()
        let paths: [String] = try [11...20, 21...30, 31...40].map { try archive.piece($0) }
        let path: String = try inflict(damage, on: paths[place], after: paths[place - 1], archive)
        let before: Int = 10 + 10 * place
        #expect(archive.failure() == "damaged \(path) after \(before)")
        #expect(archive.failure(at: archive.time(of: before + 5)) == "damaged \(path) after \(before)")
        try archive.replay(to: .index(LogIndex(UInt64(before))))
        try archive.piece(18...40, of: "n2")
        #expect(Set(try archive.replay().faults.map(\.path)) == [path])
    }

    @Test(arguments: [false, true])
    func aPieceThatWasStoredUnderASecondNameIsComparedWithTheFirst(_ isOfOtherHistory: Bool) throws {
        let archive = try TestArchive.forty()
        let path = try archive.piece(
            11...40, alter: changing(25) { if isOfOtherHistory { $0.payload.append(0) } })
        rename(path, path + "~0123456789abcdef")
        try archive.piece(11...40)
        #expect(try archive.archived().faults.isEmpty)
        #expect(try archive.archived().pieces.count { $0.first == LogIndex(11) } == 2)
        if isOfOtherHistory { #expect(archive.failure().hasPrefix("disagreement")) } else { try archive.replay() }
    }

    @Test func aDamagedBackupIsPassedOverForAnEarlierOne() throws {
        let archive: TestArchive = try .forty(backups: [10, 30])
        try archive.piece(11...40)
        let paths: [String] = [30, 10].map { "\(archive.folder)/\($0).kho" }
        try FileAccess.replace(paths[0], FileAccess.bytes(paths[0]).dropLast())
        #expect(try archive.replay().faults.map(\.path) == [paths[0]])
        try FileAccess.replace(paths[1], FileAccess.bytes(paths[1]).dropLast())
        #expect(archive.failure() == "damaged \(paths[0]) after 0")
    }

    private func changing(_ index: UInt64, _ change: @escaping (inout LogEntry) -> Void) -> (PieceItem) -> PieceItem {
        { item in
            guard case .entry(var entry) = item, entry.index == LogIndex(index) else { return item }
            change(&entry)
            return .entry(entry)
        }
    }

    @Test func piecesThatDisagreeStopTheReplayAtTheirIndex() throws {
        let archive: TestArchive = try .forty()
        try archive.piece(11...40)
        try archive.piece(22...30, of: "n2", alter: changing(23) { $0.kind = .time })
        #expect(archive.failure() == "disagreement at 23 of 2 files")
        try archive.replay(to: .index(LogIndex(22)))
    }

    @Test func aPieceMustFollowTheEntryThatItNames() throws {
        let archive: TestArchive = try .forty()
        try archive.piece(11...20, alter: changing(20) { $0.time = LogTime(milliseconds: $0.time.milliseconds + 1) })
        try archive.piece(21...40, alter: wrongDigest(at: 20, scheme: 200))
        #expect(archive.failure() == "disagreement at 20 of 2 files")
        #expect(
            try archive.account(after: LogIndex(10)).gaps.map(\.history).map {
                if case .preceding = $0 { true } else { false }
            } == [true])
    }

    @Test func aPieceMustContinueTermAndTime() throws {
        let archive: TestArchive = try .forty()
        archive.writesStamps = false
        try archive.piece(11...20, alter: changing(20) { $0.term = Term(2) })
        try archive.piece(21...40, alter: wrongDigest(at: 20, scheme: 200))
        #expect(archive.failure() == "disagreement at 20 of 2 files")
        try archive.piece(11...20, alter: changing(20) { $0.time = LogTime(milliseconds: archive.now) })
        #expect(archive.failure() == "disagreement at 21 of 2 files")
    }

    private func wrongDigest(at index: UInt64, scheme: UInt8? = nil) -> (PieceItem) -> PieceItem {
        { item in
            guard case .digest(LogIndex(index), let own, _) = item else { return item }
            return .digest(index: LogIndex(index), scheme: scheme ?? own, value: Digest(words: (1, 2, 3, 4)))
        }
    }

    @Test func someNodesDigestMustFit() throws {
        let archive: TestArchive = try .forty()
        try archive.piece(11...40, alter: wrongDigest(at: 25, scheme: 200))
        #expect(try archive.replay().comparedDigests == 5)
        let path: String = try archive.piece(11...40, alter: wrongDigest(at: 25))
        #expect(archive.failure() == "wrong digest at 25 after 20")
        try archive.replay(to: .index(LogIndex(24)))
        try archive.piece(26...30, of: "n2")
        #expect(try archive.replay().faults.map(\.path) == [path])
    }
}
