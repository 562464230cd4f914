import Catalogue
import Core
import Records
import Store
import TestSupport
import Testing
import Wire

@testable import QueryService

/// What WATCH tells, and when a copy begins anew.
@Suite(.serialized) struct WatchTests {
    private let firstCopy = ["begins", "h000000", "h000003", "h000006"]

    @Test func aRecordThatMovesAwayComesAsItsKeyAloneAndBackAsARecord() async throws {
        let world = try await World.watched()
        let near = try await Follower(world, as: "near", rows: 2)
        #expect(try await near.catchUp() == firstCopy)
        #expect(near.request.position.count == 600)
        try await world.write(world.house(3, in: "220"))
        #expect(try await near.catchUp() == ["-h000003"])
        try await world.write(world.house(3, in: "219"), world.removal(World.key(0)))
        #expect(try await near.catchUp() == ["h000003", "-h000000"])
        #expect(try await near.copy == near.scanned())
        await world.stop()
    }

    @Test func aRecordNeverSeenAHiddenFieldAndTheSameFileAgainTellNothing() async throws {
        let world = try await World.watched()
        let (near, tax) = (try await Follower.whole(world, as: "near"), try await Follower.whole(world, as: "tax"))
        try await world.fill(9)
        // Outside its district, the tax agency does not see the capital.
        try await world.write(world.house(1, in: "220", owner: "another", capital: 5))
        #expect(try await tax.catchUp() == [])
        try await world.write(world.house(20, in: "220"))
        try await world.write(world.removal(World.key(20)), world.removal(World.key(2)))
        #expect(try await near.catchUp() == [])
        await world.stop()
    }

    @Test func aFieldThatBecomesWithheldIsAChange() async throws {
        let world = try await World.watched()
        let tax = try await Follower(world, as: "tax")
        tax.request.preamble = tax.asker.preamble([4])
        try await tax.catchUp()
        try await world.write(
            world.house(0, in: "220"), world.house(1, in: "221"), world.house(3, in: "219", name: "x"))
        #expect(try await tax.catchUp() == ["h000000"])
        #expect(tax.copy[World.key(0)]?[3] == .withheld)
        await world.stop()
    }

    @Test func aPrefixNarrowsAndFromNowLeavesTheFirstCopyOut() async throws {
        let world = try await World.watched(houses: 20)
        let stat = try await Follower(world, as: "stat")
        (stat.request.prefix, stat.request.fromNow) = (Array("h00001".utf8), true)
        #expect(try await stat.catchUp() == ["begins"])
        for round in 0..<3 {
            try await world.write(world.house(2, in: "\(round)"), world.house(12, in: "\(round)"))
        }
        #expect(try await stat.catchUp() == ["h000012"], "an answer tells a key once")
        await world.stop()
    }

    @Test func suspendedAndApprovedAgainBeginsAnewWithNoKeyOfTheGap() async throws {
        let world = try await World.watched()
        let near = try await Follower.whole(world, as: "near")
        try await world.change(.agreement, ["code": "near-own"], .suspend)
        #expect(try await refusal { try await near.ask() } == ErrorCode.denied.rawValue)
        try await world.write(world.house(30, in: "219"))
        try await world.write(world.removal(World.key(30)))
        try await world.change(.agreement, ["code": "near-own"], .approve)
        #expect(try await near.catchUp() == firstCopy)
        await world.stop()
    }

    @Test func aConditionChangedAndChangedBackBeginsAnewAndAnotherAgencysAgreementDoesNot() async throws {
        let world = try await World.watched()
        let (near, stat) = (try await Follower.whole(world, as: "near"), try await Follower.whole(world, as: "stat"))
        try await world.change(.agreement, ["code": "near-own", "where": "capital > 0"])
        try await world.write(world.house(30, in: "219"))
        try await world.write(world.removal(World.key(30)))
        try await world.change(.agreement, ["code": "near-own", "where": "district = '219'"])
        #expect(try await near.catchUp() == firstCopy)
        #expect(try await stat.catchUp() == ["-h000030"])
        await world.stop()
    }

    @Test func watchWithoutScanAndTheReverseAreDeniedBeforeNoChangesIsTold() async throws {
        let world = try await World.logged()
        let stat = try await Follower(world, as: "stat")
        #expect(try await refusal { try await stat.ask() } == ErrorCode.denied.rawValue)
        try await world.change(.agreement, ["code": "stat-all", "actions": ["get", "watch"]])
        #expect(try await refusal { try await stat.ask() } == ErrorCode.denied.rawValue)
        try await world.change(.agreement, ["code": "stat-all", "actions": ["scan", "watch"]])
        #expect(try await refusal { try await stat.ask() } == 3_008)
        await world.stop()
    }

    @Test func aPositionOfAnotherPrincipalPrefixOrFieldsOrTamperedWithIsInvalid() async throws {
        let world = try await World.watched()
        let (stat, tax) = (try await Follower.whole(world, as: "stat"), try await Follower(world, as: "tax"))
        let good = stat.request
        tax.request.position = good.position
        #expect(try await refusal { try await tax.ask() } == ErrorCode.invalidToken.rawValue)
        let changes: [(inout Watch) -> Void] = [
            { $0.prefix = [104] }, { $0.preamble.fields = FieldMask([FieldID(1)]) }, { $0.position.removeLast() },
            { $0.position[0] ^= 1 }, { $0.position[20] ^= 1 }, { $0.position[300] ^= 1 }, { $0.position[599] ^= 1 },
        ]
        for change in changes {
            stat.request = good
            change(&stat.request)
            #expect(try await refusal { try await stat.ask() } == ErrorCode.invalidToken.rawValue)
        }
        stat.request = good
        #expect(try await stat.catchUp() == [])
        await world.stop()
    }

    @Test func aNameThatPassesToAnotherFieldBeginsACopyOfThatNameAnew() async throws {
        let world = try await World.watched(houses: 1)
        let owner = try await Follower(world, as: "own")
        owner.request.preamble = owner.asker.preamble([4])
        try await owner.catchUp()
        let kept: [Document] = [["name": "name"], ["name": "district"], ["name": "owner"]]
        try await world.change(.dataset, ["code": "houses", "removed": ["capital"]])
        let again: Document = ["name": "capital", "kind": "int64", "sensitivity": "internal"]
        try await world.change(.dataset, ["code": "houses", "fields": .array(kept + [again])])
        owner.request.preamble = owner.asker.preamble([5])
        #expect(try await owner.catchUp() == ["begins", "h000000"])
        await world.stop()
    }

    @Test func aPrincipalThatWasRegisteredAgainBeginsAnew() async throws {
        let world = try await World.watched(houses: 1)
        let position = try await Follower.whole(world, as: "own").request.position
        try await world.change(.principal, ["code": "sys", "agency": "own"], .delete)
        try await world.change(.principal, ["code": "sys", "agency": "own"])
        try await world.change(.principal, ["code": "sys", "agency": "own"], .activate)
        let again = try await Follower(world, as: "own")
        again.request.position = position
        #expect(try await again.catchUp() == ["begins", "h000000"])
        await world.stop()
    }

    @Test func anAnswerEndsByBytesAndARecordThatFitsNoFrameIsAnError() async throws {
        let world = try await World.watched(houses: 0)
        let owner = try await Follower.whole(world, as: "own")
        let small = try await Asker(world, as: "own", frameBytes: 30_000)
        for (number, bytes) in [12_000, 12_000, 12_000, 40_000].enumerated() {
            try await world.write(world.house(number, in: "219", name: String(repeating: "x", count: bytes)))
        }
        var request = Watch(preamble: small.preamble, position: owner.request.position)
        for rows in [2, 1] {
            let answer: Changes = try await small.answer(to: try small.send(request))
            #expect(answer.rows.count == rows && !answer.isWhole)
            request.position = answer.position
        }
        #expect(try await small.client.answer(try small.send(request)).error?.code == .tooLarge)
        #expect(try await owner.ask().rows.count == 4)
        await world.stop()
    }

    @Test(arguments: [1, 2] as [UInt64])
    func inRandomHistoriesEachWholeCopyEqualsAScan(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let world = try await World.watched { $0.examinedMax = 3 }
        var followers: [Follower] = []
        for name in ["stat", "tax", "near"] { followers.append(try await Follower(world, as: name, rows: 2)) }
        var wholes = 0
        for round in 0..<120 {
            let number = Int.random(in: 0..<12, using: &random)
            switch Int.random(in: 0..<12, using: &random) {
            case 0:
                let district: Document = round % 2 == 0 ? "219" : "220"
                try await world.change(
                    .principal, ["code": "sys", "agency": "tax", "attributes": ["district": district]])
            case 1...3: try await world.write(world.removal(World.key(number)))
            default:
                let district = Bool.random(using: &random) ? "219" : "220"
                try await world.write(world.house(number, in: district, capital: round % 3))
            }
            for follower in followers where Bool.random(using: &random) {
                guard try await follower.ask().isWhole else { continue }
                wholes += 1
                #expect(try await follower.copy == follower.scanned(), "round \(round)")
            }
        }
        #expect(wholes > 30)
        await world.stop()
    }

    @Test func twinWorldsThatDifferInHiddenRecordsAndFieldsGiveTheSameAnswers() async throws {
        var heard: [[[String]]] = []
        for isBusy in [false, true] {
            // Small steps, and no end by time: where an answer ends must not depend on what was examined.
            let world = try await World.watched(houses: 0) { ($0.examinedMax, $0.stepMilliseconds) = (2, .infinity) }
            try await world.change(.agreement, ["code": "near-own", "fields": ["name", "district"]])
            let near = try await Follower(world, as: "near", rows: 2)
            var (random, answers) = (SeededRandom(seed: 3), [[String]]())
            var districts: [Int: String] = [:]
            for round in 0..<60 {
                let number = 2 * Int.random(in: 0..<8, using: &random)
                let district = Int.random(in: 0..<3, using: &random) == 0 ? "220" : "219"
                districts[number] = district
                try await world.write(world.house(number, in: district))
                if isBusy {
                    try await world.write(
                        world.house(number, in: district, owner: "\(round)"), world.house(number + 1, in: "\(round)"))
                    if round % 3 == 0 { try await world.write(world.removal(World.key(number + 1))) }
                    if round == 30 { try await world.change(.agreement, ["code": "stat-all", "where": "capital > 5"]) }
                }
                guard round > 10, round % 3 == 0 else { continue }
                let answer = try await near.ask()
                let values = try answer.rows.map { row in try row.record.map { try Follower.values($0, key: row.key) } }
                answers.append(answer.told + ["\(values)", "\(answer.isWhole)"])
            }
            #expect(Set(districts.values).count == 2 && Set(answers.compactMap(\.last)).count == 2)
            heard.append(answers)
            await world.stop()
        }
        #expect(heard[0] == heard[1])
    }
}
