import Core
import Replay
import TestArchive
import Testing

@testable import Undo

/// An undo without `--since`.
@Suite struct RunChoiceTests {
    @Test func aNumberChoosesTheWritesOfItsRun() async throws {
        let archive = try TestArchive()
        defer { withExtendedLifetime(archive) {} }
        try archive.put("a", "old")
        archive.now += 61_000
        for key in ["a", "b"] { try archive.put(key, "wrong") }
        archive.now += 61_000
        try archive.put("c", "later")
        try archive.flush()
        let search = try WriteSearch(
            archive.archived(), dataset: "houses", period: WritePeriod(since: .time(.zero)), in: archive.scratch)
        let choice = RunChoice(search.runs, by: nil)
        for answer in ["", "0", "4", "yes"] { #expect(choice.run(numbered: answer)?.writer == nil) }
        #expect(RunChoice(search.runs, by: "b/sys").run(numbered: "1")?.writer == nil)
        let run = try #require(choice.run(numbered: " 2"))
        #expect(try await archive.plan(run.period, by: run.writer).lines() == ["update a old", "delete b"])
    }
}
