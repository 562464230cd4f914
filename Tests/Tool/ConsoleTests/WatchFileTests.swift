import Core
import Glibc
import Records
import Testing
import Wire

@testable import Console

/// The position file and the output of `kho watch`.
@Suite final class WatchFileTests {
    private let folder = "/tmp/kho-watch-\(SystemRandom.uint64())"
    private var path: String { folder + "/position" }
    private let subject = PositionFile.Subject(
        cluster: "c", principal: "consumer/a/s", dataset: "d", prefix: "2 4", fields: [("a", 1), ("b", 2)],
        fromNow: false)

    init() throws { try FileAccess.makeFolders(folder) }
    deinit { FileAccess.removeTree(folder) }

    private func position(_ change: (inout PositionFile.Subject) -> Void = { _ in }) throws -> [UInt8] {
        var other = subject
        change(&other)
        let file = try PositionFile(path, anew: "anew")
        defer { file.close() }
        return try file.position(for: other)
    }

    private func save(_ position: [UInt8]) throws {
        var file = try PositionFile(path, anew: "anew")
        defer { file.close() }
        try file.save(position, of: subject)
    }

    private func refusal(_ body: () throws -> Any) -> String {
        #expect(throws: CommandError.self) { _ = try body() }?.description ?? ""
    }

    @Test func aMissingOrEmptyFileHasNoPositionAndALinkStays() throws {
        #expect(try position() == [])
        try FileAccess.create(folder + "/target", [], mode: 0o600)
        #expect(symlink("target", path) == 0)
        #expect(try position() == [])
        try save([1, 255])
        #expect(try position() == [1, 255])
        var status = stat()
        #expect(lstat(folder + "/target", &status) == 0 && status.st_size > 0 && status.st_mode & 0o777 == 0o600)
    }

    @Test func aPositionOfAnotherSubjectIsRefusedWithWhatDiffers() throws {
        try save([7])
        let changes: [(String, (inout PositionFile.Subject) -> Void)] = [
            ("in cluster c, not in x", { $0.cluster = "x" }), ("in dataset d, not in x", { $0.dataset = "x" }),
            ("of consumer/a/s, not of x", { $0.principal = "x" }), ("another --prefix", { $0.prefix = "" }),
            ("other --fields", { $0.fields = nil }), ("other --fields", { $0.fields = [("a", 1)] }),
            ("made without --from-now", { $0.fromNow = true }),
        ]
        for (words, change) in changes {
            let text = refusal { try position(change) }
            #expect(text.contains(words) && text.contains("kho watch d --prefix '2 4' --fields a,b\n  try: anew"))
        }
        // Another order, a renamed field, and a field that was made again.
        #expect(try position { $0.fields = [("b", 2), ("a", 1)] } == [7])
        #expect(try position { $0.fields = [("a", 1), ("renamed", 2)] } == [7])
        #expect(try position { $0.fields = [("a", 1), ("b", 3)] } == [])
    }

    @Test func anotherFileIsRefusedAndStays() throws {
        for text in ["key,name\n", #"{"schema": "kho.export.state/2"}"#, #"{"schema": "kho.watch.position/1"}"#] {
            try FileAccess.replace(path, Array(text.utf8))
            #expect(refusal { try save([1]) }.contains("is not a position file"))
            #expect(try FileAccess.text(path) == text && !FileAccess.exists(path + ".kho-lock"))
        }
        #expect(refusal { try PositionFile(folder, anew: "") }.contains("is not a position file"))
        #expect(refusal { try PositionFile(folder + "/no/p", anew: "") }.contains("mkdir -p \(folder)/no/"))
    }

    @Test func aSecondRunIsRefusedAndLeavesTheLockAlone() throws {
        let first = try PositionFile(path, anew: "")
        for _ in 0..<2 { #expect(refusal { try position() }.contains("another kho watch is using")) }
        first.close()
        #expect(try position() == [])
    }

    @Test func linesThatAReaderLeavesInThePipeAreNotWritten() throws {
        var ends: [Int32] = [0, 0]
        try #require(pipe(&ends) == 0)
        defer { close(ends[1]) }
        // The reader ends when the line is there, without reading it.
        var reader = pthread_t()
        pthread_create(
            &reader, nil,
            { argument in
                var end = pollfd(fd: Int32(Int(bitPattern: argument)), events: Int16(POLLIN), revents: 0)
                poll(&end, 1, 60_000)
                close(end.fd)
                return nil
            }, UnsafeMutableRawPointer(bitPattern: Int(ends[0])))
        var output = try ConfirmedOutput(ends[1])
        #expect(#expect(throws: FileError.self) { try output.write([1, 2, 10]) }?.code == EPIPE)
        pthread_join(reader, nil)
    }

    @Test(arguments: [("", ""), ("{}\n", "{}\n"), ("{}\n{\"ke", "{}\n{\"ke\n")])
    func linesBeginOnANewLineOfAFile(_ left: String, _ kept: String) throws {
        try FileAccess.replace(path, Array(left.utf8))
        let descriptor = open(path, O_WRONLY | O_APPEND)
        defer { close(descriptor) }
        var output = try ConfirmedOutput(descriptor)
        for lines in ["", "1\n", "2\n"] { try output.write(Array(lines.utf8)) }
        #expect(try FileAccess.text(path) == kept + "1\n2\n")
    }

    @Test func wholeIsNotRepeatedForAnAnswerThatTellsNothing() throws {
        var lines = ChangeLines()
        func text(begins: Bool = false, _ keys: [[UInt8]] = [], isWhole: Bool = true) throws -> String {
            let answer = Changes(
                info: ReplyInfo(appliedIndex: LogIndex(1), policyIndex: LogIndex(1)), begins: begins,
                rows: keys.map { .init(key: $0, record: nil) }, isWhole: isWhole, position: [])
            return String(decoding: try lines.lines(of: answer, fields: []), as: UTF8.self)
        }
        let whole = "{\"whole\":true}\n"
        #expect(try [text(), text(), text(isWhole: false), text()] == [whole, "", "", ""])
        #expect(try text([[0xFF]], isWhole: false) == "{\"key\":\"0xff\",\"removed\":true}\n")
        #expect(try [text(), text(begins: true)] == [whole, "{\"begins\":true}\n" + whole])
    }
}
