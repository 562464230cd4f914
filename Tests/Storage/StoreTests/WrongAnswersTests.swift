import Catalogue
import Core
import Testing

@testable import Store

/// The cluster's count of questions that were answered with no.
@Suite struct WrongAnswersTests {
    private func subject(_ account: String, _ key: String, in world: Fixture) throws -> WrongAnswers.Subject {
        WrongAnswers.Subject(account: account, key: Array(key.utf8), in: try world.catalogue)
    }

    private func count(_ subject: WrongAnswers.Subject, on day: LocalDay, in world: Fixture) throws -> UInt8 {
        try world.store.withReadView { view throws(StoreError) in try view.wrongAnswers(to: subject, on: day) }
    }

    @Test func theyAreCountedByDayAgreementAndKeyAndForgotten() throws {
        let world = try Fixture.world(at: .newest)
        let days = (0..<3).map { LocalDay(rawValue: Fixture.today.rawValue + $0) }
        let subjects = try [("g", "CANARY"), ("g", "other"), ("gC", "ANARY")].map { try subject($0, $1, in: world) }
        let command = Command.wrongAnswers(.init(day: days[0], subjects: [subjects[0], subjects[1], subjects[0]]))
        #expect(try Command(decoding: command.encoded()) == command)
        #expect(!String(decoding: command.encoded(), as: UTF8.self).contains("CANARY"))
        try world.apply(command, time: days[0].start)
        try world.apply(
            .wrongAnswers(.init(day: days[1], subjects: Array(repeating: subjects[0], count: 300))), time: days[1].start
        )
        try world.reopen()
        try world.replay()
        #expect(try subjects.map { try count($0, on: days[0], in: world) } == [2, 1, 0])
        try world.apply(.wrongAnswers(.init(day: days[2], subjects: [subjects[0]])), time: days[2].start)
        #expect(try days.map { try count(subjects[0], on: $0, in: world) } == [0, 255, 1])
    }

    @Test func levelSevenDoesNotKnowTheCommand() throws {
        let world = try Fixture.world(at: .seven)
        let command = Command.wrongAnswers(.init(day: Fixture.today, subjects: [try subject("g", "k", in: world)]))
        #expect(throws: StoreError.unknownCommand(world.store.applied.position.index.next)) { try world.apply(command) }
    }
}
