import Catalogue
import Core
import Disclosures
import Records
import Store
import TestSeed
import TestSupport
import Testing
import Wire

@testable import QueryService

extension Asker {
    /// A MATCH about a person of `World.logged`. The illness is right unless it is given.
    func question(_ key: String, illness: String = "illness-canary") -> Match {
        Match(preamble: preamble, key: Array(key.utf8), values: [.init("illness", illness), .init("district", "219")])
    }

    /// `yes`, `no`, or the number of the error.
    func verdict(on stream: UInt32) async throws -> String {
        let frame = try await client.answer(stream)
        return try frame.error.map { "\($0.number)" } ?? (Matched(decoding: frame.body).isYes ? "yes" : "no")
    }

    func verdict(_ question: Match) async throws -> String { try await verdict(on: try send(question)) }
}

/// MATCH, its limit and its stops, and agreements that require a case number.
@Suite(.serialized) struct MatchTests {
    init() async throws { try await awayFromMidnight(seconds: 60) }

    /// `nobody/sys` may ask about the people of district 219.
    private func world(limit: Int = 100) async throws -> (World, Asker) {
        let world = try await World.logged(houses: 3)
        try await world.grant("m", ["match"], "*", where: "district = '219'", limit: .int(Int64(limit)), on: "people")
        return (world, try await Asker(world, as: "nobody", about: "people"))
    }

    private func subject(_ key: String, in world: World) throws -> WrongAnswers.Subject {
        try world.store.withReadView { view throws(StoreError) in
            WrongAnswers.Subject(account: "m", key: Array(key.utf8), in: view.catalogue)
        }
    }

    @Test func aQuestionIsAnsweredAndLoggedAndShowsNothing() async throws {
        let (world, asker) = try await world()
        let yes: Matched = try await asker.answer(to: try asker.send(asker.question("p0")))
        asker.preamble.context.purpose = "counter"
        #expect(yes.isYes)
        #expect(try await asker.verdict(asker.question("p0", illness: "none")) == "no")
        let lines = try world.lines()
        #expect(lines.map(\.selection) == [[.init("answer", "yes")], [.init("answer", "no")]])
        #expect(lines.map(\.purpose) == ["test", "counter"] && lines.map(\.isUnstated) == [true, false])
        let line = try #require(lines.first)
        #expect(line.id == yes.info.disclosure && line.event == .asked && line.operation == "MATCH")
        #expect(line.right == ["m"] && line.fields == ["district", "illness"])
        #expect(line.keys.strings == ["p0"] && line.persons.strings == ["p0"])
        #expect(try await failure { try await asker.get("p0") }?.code == .denied)
        #expect(try await failure { try await asker.count(Selection()) }?.code == .denied)
        let reader = try await Asker(world, as: "near", about: "people")
        #expect(try await reader.error(of: reader.question("p0"))?.code == .denied)
        let owner = try await Asker(world, as: "own", about: "people")
        let alone = Match(preamble: owner.preamble, key: Array("p1".utf8), values: [.init("district", "220")])
        #expect(try await owner.verdict(alone) == "yes" && !asker.hasCanary)
        await world.stop()
    }

    @Test func aQuestionGivesExactlyTheFieldsOfItsAgreement() async throws {
        let (world, asker) = try await world()
        var errors: [WireError?] = []
        for names in [
            ["illness"], [], ["illness", "illness"], ["illness", "district", "other"], ["illness", "other"],
        ] {
            for key in ["p0", "p9"] {
                let values = names.map { Match.Pair($0, "219") }
                errors.append(
                    try await asker.error(of: Match(preamble: asker.preamble, key: Array(key.utf8), values: values)))
            }
        }
        #expect(errors.allSatisfy { $0 == errors[0] } && errors[0]?.code == .invalidRequest)
        #expect(try errors[0]?.detail.contains("district, illness") == true && world.lines().isEmpty)
        await world.stop()
    }

    /// The person `x` has another illness in one world, lives elsewhere in the second, and is absent from the third.
    @Test func worldsWithEqualAnswersGiveEqualBytesChargesAndStops() async throws {
        var random = SeededRandom(seed: TestSeed.value)
        let limit = Int.random(in: 9...12, using: &random)
        let keys = (Array(repeating: "x", count: 7) + ["p0", "p0", "p2"]).shuffled(using: &random) + ["x"]
        let script = (keys + Array(repeating: "p0", count: 5)).map { ($0, $0 == "x" || Bool.random(using: &random)) }
        var (expected, noes, charged) = ([String](), [String: Int](), 0)
        for (key, isRight) in script {
            let isYes = key != "x" && isRight
            let refusal = noes[key, default: 0] >= 5 ? "4004" : charged >= limit ? "4002" : nil
            expected.append(refusal ?? (isYes ? "yes" : "no"))
            if refusal == nil { charged += 1 }
            if refusal == nil, !isYes { noes[key, default: 0] += 1 }
        }
        var told: [(frames: [[UInt8]], lines: [DisclosureLine])] = []
        for (key, district, illness) in [("x", "219", "other"), ("x", "220", "ILLNESS-CANARY"), ("y", "219", "other")] {
            let (world, asker) = try await world(limit: limit)
            let fields: [WriteOperation.Field] = [
                .init(FieldID(1), .string(district)), .init(FieldID(2), .string(illness)),
            ]
            try await world.write(
                WriteOperation(kind: .put, dataset: asker.preamble.dataset, key: Array(key.utf8), fields: fields))
            var (verdicts, frames) = ([String](), [[UInt8]]())
            for (key, isRight) in script {
                let stream = try asker.send(isRight ? asker.question(key) : asker.question(key, illness: "wrong"))
                verdicts.append(try await asker.verdict(on: stream))
                frames.append(try await timeless(stream, of: asker))
            }
            var lines = try world.lines()
            for index in lines.indices { (lines[index].time, lines[index].id, lines[index].index) = (0, 0, 0) }
            #expect(verdicts == expected && lines.map(\.charge) == Array(repeating: 1, count: charged))
            told.append((frames, lines))
            await world.stop()
        }
        #expect(told.allSatisfy { $0 == told[0] })
    }

    /// The answer's bytes, without what depends on the clock and on entries that nodes propose by themselves.
    private func timeless(_ stream: UInt32, of asker: Asker) async throws -> [UInt8] {
        let frame = try await asker.client.answer(stream)
        if let error = frame.error {
            return Array("\(error.number) \(error.retry) \(error.detail)".utf8)
        }
        var answer = try Matched(decoding: frame.body)
        #expect(answer.info.disclosure != 0)
        answer.info = ReplyInfo(
            appliedIndex: LogIndex(0), policyIndex: LogIndex(0), schemaVersion: answer.info.schemaVersion)
        var out = ByteWriter()
        answer.encode(into: &out)
        return out.bytes
    }

    @Test func questionsAtOnceGetExactlyTheLimit() async throws {
        let (world, asker) = try await world(limit: 7)
        var verdicts: [String] = []
        let streams = try (0..<12).map { try asker.send(asker.question($0 % 2 == 0 ? "p0" : "absent\($0)")) }
        for stream in streams { verdicts.append(try await asker.verdict(on: stream)) }
        #expect(try verdicts.count { $0 == "4002" } == 5 && world.lines().count == 7)
        await world.stop()
    }

    @Test(arguments: ["p0", "p9"]) func guessesAtOnceStopAfterFiveNoes(_ key: String) async throws {
        let (world, asker) = try await world()
        let askers = [asker, try await Asker(world, as: "nobody", about: "people")]
        for guess in 0..<8 { for asker in askers { _ = try asker.send(asker.question(key, illness: "\(guess)")) } }
        var verdicts: [String] = []
        for asker in askers { for stream in UInt32(1)...8 { verdicts.append(try await asker.verdict(on: stream)) } }
        #expect(verdicts.count { $0 == "no" } == 5 && verdicts.count { $0 == "4004" } == 11)
        let error = try #require(try await asker.error(of: asker.question(key)))
        #expect(error.number == 4_004 && error.retry == .never && error.retryAfterMilliseconds > 0)
        #expect(try await asker.verdict(asker.question("p2")) == "yes")
        let (subject, day) = (try subject(key, in: world), LocalDay(at: WallClock.now()))
        try await until("the cluster has counted them") {
            (try? world.store.withReadView { view throws(StoreError) in try view.wrongAnswers(to: subject, on: day) })
                == 5
        }
        await world.stop()
    }

    @Test func theNoesOfAnotherNodeCountOnTheirDay() async throws {
        let (world, asker) = try await world()
        let today = LocalDay(at: WallClock.now())
        for (key, day) in [("p0", today), ("p2", LocalDay(rawValue: today.rawValue - 1))] {
            let subjects = Array(repeating: try subject(key, in: world), count: 4)
            try await world.apply(.wrongAnswers(WrongAnswers(day: day, subjects: subjects)))
            #expect(try await asker.verdict(asker.question(key, illness: "wrong")) == "no")
            #expect(try await asker.verdict(asker.question(key)) == (day == today ? "4004" : "yes"))
        }
        await world.stop()
    }

    @Test func aRequiredCaseIsAskedForBeforeAnyRecordIsRead() async throws {
        let (world, asker) = try await world()
        for code: Document in ["m", "near-people", "near-own"] {
            try await world.change(.agreement, ["code": code, "caseRequired": true])
        }
        let reader = try await Asker(world, as: "near", about: "people")
        for caseNumber in ["", " ", "HS-118"] {
            let expected: UInt16? = caseNumber == "HS-118" ? nil : 3_015
            #expect(try world.lines().isEmpty)
            for one in [asker, reader] { one.preamble.context.caseNumber = caseNumber }
            for key in ["p0", "p1", "p9"] {
                #expect(try await asker.error(of: asker.question(key))?.number == expected)
                #expect(try await refusal { try await reader.get(key) } == expected)
                #expect(try await refusal { try await reader.multiGet([Array(key.utf8)]) } == expected)
            }
            #expect(try await reader.scan().error?.number == expected)
            #expect(try await refusal { try await reader.count(Selection(filter: "illness = 'x'")) } == expected)
        }
        let houses = try await Asker(world, as: "near")
        #expect(try await houses.get(World.key(0), fields: [1]).record != nil, "what is not personal needs no case")
        await world.stop()
    }
}
