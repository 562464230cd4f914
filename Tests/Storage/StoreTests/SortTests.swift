import Access
import Core
import Records
import Testing

@testable import Store

/// Orders that no index serves.
@Suite struct SortTests {
    typealias Asked = QuestionWorld.Asked
    typealias Right = QuestionWorld.Right

    private func row(day: Int, commune: String = "219") -> QuestionWorld.Row {
        [.string(commune), .null, .int64(Int64(day))]
    }

    @Test(arguments: QuestionWorld.names + ["fold(name)"])
    func anOrderIsTheSameWhileItsIndexComesAndGoes(_ column: String) throws {
        let world = try QuestionWorld(seed: 3, rights: [])
        try world.set(QuestionWorld.keys.map { ($0, world.row()) })
        for asked in [Asked(order: column), Asked(order: column + " DESC")] {
            try world.index([[column]])
            let indexed: QuestionWorld.Answer = try #require(try world.ask(asked, as: "a/sys")).0
            try world.index([])
            #expect(try SortedQuestion(asked, in: world).finish().answer == indexed && indexed.keys.count == 72)
            let mixed = SortedQuestion(asked, in: world)
            while !mixed.isOver {
                if world.chance(4) { try world.index(world.chance(3) ? [[column]] : []) }
                try mixed.step()
            }
            #expect(mixed.outcome.answer == indexed)
        }
    }

    @Test(arguments: ["day", "day DESC", "name DESC", "vi(name) DESC"], [1, 7])
    func recordsThatWithholdTheFieldComeLastInKeyOrder(_ order: String, _ rows: Int) throws {
        let rights = [Right(fields: ["commune"]), Right(fields: ["day", "name"], condition: "commune = '219'")]
        let world = try QuestionWorld(seed: 3, rights: rights)
        try world.set(QuestionWorld.keys.map { ($0, world.row()) })
        let others = QuestionWorld.keys.filter { world.rows[$0]?[0] != .string("219") }.sorted()
        let indexes = [["commune", "day"], ["commune", "name"]]
        var answers: [[String]] = []
        for choices in [[[]], [indexes], [[], indexes]] as [[[[String]]]] {
            let question = SortedQuestion(Asked(order: order), in: world, as: "b/sys")
            question.rows = rows
            try world.index(choices[0])
            while !question.isOver {
                if choices.count > 1, world.chance(4) { try world.index(world.pick(choices)) }
                try question.step()
            }
            answers.append(question.outcome.answer.keys)
        }
        #expect(answers[0].count == 72)
        #expect(Array(answers[0].suffix(others.count)) == others)
        #expect(answers[1] == answers[0])
        #expect(answers[2] == answers[0])
    }

    /// Twin worlds differ in what is hidden. Some of the sorts exceed their bound.
    @Test(arguments: [UInt64(1), 2])
    func randomSortsAreRightAndTheSameInTwinWorlds(_ part: UInt64) throws {
        var (answered, refused): (Int, Int) = (0, 0)
        for seed in part * 100..<part * 100 + 8 {
            var draws = RandomQuestions(seed: seed)
            let world = try QuestionWorld(seed: seed, rights: draws.rights())
            try world.index(draws.indexes())
            for _ in 0..<2 { try world.churn() }
            let plan: AccessPlan = try world.plan()
            let questions: [Asked] = (0..<24).compactMap { _ in
                var asked: Asked = draws.asked()
                (asked.action, asked.group) = (.scan, "")
                asked.order = world.pick(QuestionWorld.names + ["fold(name)", "vi(name)", "key"])
                asked.order += world.pick(["", " DESC"])
                return world.question(asked, plan)?.order == nil ? nil : asked
            }
            func outcomes() throws -> [SortedQuestion.Outcome] {
                try questions.enumerated().map { number, asked in
                    let question = SortedQuestion(asked, in: world, as: "b/sys")
                    if number % 3 == 0 { question.recordsMax = number }
                    return try question.finish()
                }
            }
            let first: [SortedQuestion.Outcome] = try outcomes()
            for (asked, outcome) in zip(questions, first) where outcome.refusal == nil {
                try #require(outcome.answer == (try world.expected(asked)), "seed \(seed): \(asked)")
            }
            try world.changeWhatIsHidden(from: .scan)
            try #require(try outcomes() == first, "seed \(seed)")
            answered += first.count { $0.answer.keys.count > 1 }
            refused += first.count { $0.refusal != nil }
        }
        #expect(answered >= 20 && refused >= 5, "\(answered), \(refused)")
    }

    @Test(arguments: [1, 100, 300, 999, 1_000], [false, true])
    func theFirstPositionsAreKeptInBoundedMemory(_ capacity: Int, _ isDescending: Bool) throws {
        let plan = try QuestionWorld(seed: 1, rights: []).plan("a/sys")
        let query = try Query(.scan, filter: "", order: isDescending ? "day DESC" : "day", through: plan)
        let column = SortColumn(try #require(query.order), plan.schema)
        var random = SeededRandom(seed: 1)
        let all: [[UInt8]] = (1_000..<2_000).map { Array(String($0).utf8) }
        for input in [all, all.reversed(), all.shuffled(using: &random)] {
            var (first, mostBytes) = (FirstPositions(capacity: capacity, by: column), 0)
            for position in input {
                first.add(position, keyBytes: 1)
                mostBytes = max(mostBytes, first.bytes.count)
            }
            first.sort()
            let expected: [[UInt8]] = isDescending ? all.reversed() : all
            #expect(first.entries.map { Array(first.bytes[$0.position]) } == Array(expected[..<capacity]))
            #expect(first.isCut == (capacity < 1_000) && mostBytes < 4 * max(2 * capacity, 256))
        }
    }

    @Test func aRecordThatHasMovedOrGoneSinceItWasSelectedIsSkipped() throws {
        let right = Right(fields: ["day", "name"], condition: "commune = '219'")
        let world = try QuestionWorld(seed: 1, rights: [right])
        try world.set((0..<9).map { ("k\($0)", row(day: $0)) })
        let question = SortedQuestion(Asked(filter: "name IS NULL", order: "day"), in: world, as: "b/sys")
        question.examinedMax = 6
        try question.step()
        try world.set([
            ("k0", nil), ("k1", row(day: 99)), ("k2", row(day: 2, commune: "220")),
            ("k3", [.string("219"), .string("x"), .int64(3)]),
        ])
        #expect(try question.finish().answer.keys == ["k4", "k5", "k6", "k7", "k8", "k1"])
    }

    @Test func theBoundCountsTheVisibleRecordsThatAreRead() throws {
        let world = try QuestionWorld(seed: 1, rights: [Right(fields: ["day"], condition: "commune = '219'")])
        try world.set((10..<70).map { ("k\($0)", row(day: $0, commune: $0 % 2 == 0 ? "219" : "220")) })
        func least(_ filter: String) throws -> Int? {
            try (0...60).first { bound in
                let question = SortedQuestion(Asked(filter: filter, order: "key DESC"), in: world, as: "b/sys")
                question.recordsMax = bound
                return try question.finish().refusal == nil
            }
        }
        #expect(try ["", "day < 20", "key STARTS WITH 'k1'"].map(least) == [30, 30, 5])
        try world.index([["commune", "day"]])
        #expect(try least("day < 20") == 5)
    }

    @Test func onlyASelectedKeyCanBeTooLong() throws {
        let world = try QuestionWorld(seed: 1, rights: [Right(fields: ["day"], condition: "commune = '219'")])
        let key = String(repeating: "k", count: 393)
        try world.set([(key, row(day: 1)), (key + "k", row(day: 2, commune: "220"))])
        #expect(try SortedQuestion(Asked(order: "day"), in: world).finish().refusal == .longKey)
        #expect(try SortedQuestion(Asked(order: "day"), in: world, as: "b/sys").finish().answer.keys == [key])
        #expect(try SortedQuestion(Asked(filter: "day = 1", order: "day"), in: world).finish().answer.keys == [key])
        #expect(try SortedQuestion(Asked(order: "key DESC"), in: world).finish().answer.keys == [key + "k", key])
    }

    @Test(arguments: [("name", "z"), ("name DESC", "a")])
    func anIndexGoesOnFromAPositionThatIsLongerThanItsEntries(_ order: String, _ last: String) throws {
        let world = try QuestionWorld(seed: 1, rights: [])
        let key = String(repeating: "k", count: Limits.sortedKeyBytes)
        try world.set(["a", key, "z"].map { ($0, [.string("219"), .string(QuestionWorld.long + "mm")]) })
        let question = SortedQuestion(Asked(filter: "commune = '219'", order: order), in: world)
        question.rows = 2
        try question.step()
        try world.set([(key, nil)])
        try world.index([["commune", "name"]])
        #expect(try question.finish().answer.keys.dropFirst() == [key, last])
    }
}
