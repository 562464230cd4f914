import Core
import Disclosures
import Foundation
import TestTLS
import Testing
import Wire

@testable import QueryService

/// Which reads get a line, and what it says.
@Suite(.serialized) struct DisclosureLineTests {
    @Test func aRecordWithAPersonalFieldHasItsLineAndNoOtherHas() async throws {
        let world = try await World.logged()
        let (near, tax) = (try await Asker(world, as: "near"), try await Asker(world, as: "tax"))
        #expect(try await tax.get(World.key(0)).info.disclosure == 0)
        #expect(try await near.get(World.key(0), fields: [1, 4]).info.disclosure == 0)
        // Hidden, and absent.
        for key in [World.key(1), World.key(99)] { #expect(try await near.get(key).info.disclosure == 0) }
        #expect(try world.lines().isEmpty)
        near.preamble.context.caseNumber = "HS-118"
        let info = try await near.get(World.key(3)).info
        let line = try #require(try world.lines().first)
        var expected = DisclosureLine(.read, principal: "consumer/near/sys")
        (expected.time, expected.node) = (line.time, "n1")
        (expected.id, expected.index) = (info.disclosure, info.appliedIndex.rawValue)
        (expected.dataset, expected.operation, expected.right) = ("houses", "GET", ["near-own"])
        (expected.fields, expected.caseNumber) = (["owner"], "HS-118")
        expected.assume(purposes: ["test"])
        (expected.keys, expected.persons) = (TextList(["h000003"]), TextList(["OWNER-CANARY-3!"]))
        #expect(try world.lines() == [expected] && (1..<1 << 63).contains(info.disclosure))
        await world.stop()
    }

    @Test func rightsAndFieldsAreThoseOfEachRecordAndAWithheldFieldIsNotShown() async throws {
        let world = try await World.logged()
        try await world.agree("stat-219", "stat/sys", on: "houses", where: "district = '219'")
        try await world.agree("stat-rich", "stat/sys", on: "houses", where: "capital >= 1006")
        let stat = try await Asker(world, as: "stat")
        let batches = try await stat.scan(batch: 4).batches
        let lines = try world.lines()
        #expect(Set(batches.map(\.info.disclosure) + lines.map(\.id)).count == 1 && batches.count == 3)
        #expect(
            lines.flatMap { line in line.keys.strings.map { "\($0) \(line.right.joined(separator: ","))" } }.sorted()
                == [
                    "h000000 stat-219", "h000003 stat-219", "h000006 stat-219,stat-rich", "h000007 stat-rich",
                    "h000008 stat-rich",
                ])
        await world.stop()
    }

    @Test func getsOfOneTurnShareALineIfOnlyTheirKeysDiffer() async throws {
        let world = try await World.logged { $0.turnMilliseconds = 60_000 }
        let owner = try await Asker(world, as: "own")
        var other = owner.preamble
        other.context.purpose = "other"
        owner.client.send(
            try (0..<8).flatMap {
                try RawClient.frame(
                    Get(preamble: $0 % 2 == 0 ? owner.preamble : other, key: World.key($0)), owner.newStream())
            })
        var ids: [UInt64] = []
        for stream in UInt32(1)...8 { ids.append(try await (owner.answer(to: stream) as RecordReply).info.disclosure) }
        let lines = try world.lines()
        #expect(lines.map(\.keys.count) == [4, 4] && lines.map(\.purpose) == ["", "other"])
        #expect(ids == (0..<8).map { lines[$0 % 2].id } && lines.allSatisfy { $0.right == ["owner"] })
        await world.stop()
    }

    @Test func aHiddenAndAnAbsentPersonGiveTheSameBytesButTheIDAndTheSameLine() async throws {
        let world = try await World.logged()
        let near = try await Asker(world, as: "near", about: "people")
        var replies = [try await near.get("p1"), try await near.get("p9")]
        var lines = try world.lines()
        #expect(replies.map(\.info.disclosure) == lines.map(\.id))
        #expect(
            lines.map(\.keys.strings) == [["p1"], ["p9"]] && lines.allSatisfy { $0.isNotFound && $0.persons == $0.keys }
        )
        for place in 0..<2 {
            (replies[place].info.disclosure, replies[place].info.appliedIndex) = (0, LogIndex(0))
            (lines[place].id, lines[place].time, lines[place].index) = (0, 0, 0)
            (lines[place].keys, lines[place].persons) = (TextList(), TextList())
        }
        #expect(replies[0] == replies[1] && lines[0] == lines[1] && lines[0].right == ["near-people"])
        // No record can have these keys.
        for key: [UInt8] in [[], [0xFF, 0x31]] { #expect(try await near.get(key).info.disclosure == 0) }
        // A personal key is shown without any field.
        #expect(try await near.get(Array("p0".utf8), fields: []).info.disclosure != 0)
        await world.stop()
    }

    @Test func aFilterOnAHiddenFieldIsInvalidAndHasNoLine() async throws {
        let world = try await World.logged()
        let tax = try await Asker(world, as: "tax")
        let selection = Selection(filter: "owner = 'x'")
        #expect(try await refusal { try await tax.count(selection) } == ErrorCode.invalidCondition.rawValue)
        #expect(try await tax.scan(selection).error?.code == .invalidCondition)
        #expect(try world.lines().isEmpty)
        await world.stop()
    }

    @Test func aCountByAPersonalNumberOrAKeyPrefixIsAsked() async throws {
        let world = try await World.logged()
        let (houses, people) = (try await Asker(world, as: "near"), try await Asker(world, as: "near", about: "people"))
        #expect(try await houses.count(Selection(prefix: Array("h0".utf8), filter: "capital > 0")).info.disclosure == 0)
        #expect(try await people.count(Selection(filter: "district = '219'")).info.disclosure == 0)
        let ids = [
            try await houses.count(Selection(filter: "owner = '0248'")).info.disclosure,
            try await people.count(Selection(prefix: Array("p2".utf8))).info.disclosure,
        ]
        let lines = try world.lines()
        #expect(lines.map(\.id) == ids && lines.allSatisfy { $0.event == .asked && $0.operation == "COUNT" })
        #expect(lines.map(\.selection) == [[.init("filter", "owner = '0248'")], [.init("prefix", "p2")]])
        #expect(lines.map(\.fields) == [["owner"], []])
        await world.stop()
    }

    @Test func aQueryWhoseBoundsHoldOneVisibleRecordNamesItsPersonWhateverTheFilter() async throws {
        let world = try await World.logged()
        let near = try await Asker(world, as: "near")
        // It sees every third house.
        for (from, to) in [(3, 4), (1, 6), (1, 3), (0, 6)] {
            _ = try await near.count(Selection(from: World.key(from), to: World.key(to), filter: "owner = 'x'"))
        }
        _ = try await near.scan(Selection(prefix: World.key(3), filter: "owner = 'x'"))
        let (lines, person) = (try world.lines(), ["OWNER-CANARY-3!"])
        #expect(lines.map(\.persons.strings) == [person, person, [], [], person])
        #expect(lines.map(\.charge) == [1, 1, 1, 1, 1])
        await world.stop()
    }

    /// Also in steps of two records, so that one answer has lines of several turns.
    @Test(arguments: [2, Limits.scanExaminedRecords])
    func aScanOfPublicFieldsWithAPersonalFilterIsAskedAndReadWithItsKeys(_ examined: Int) async throws {
        let world = try await World.logged { ($0.examinedMax, $0.stepMilliseconds) = (examined, 60_000) }
        let near = try await Asker(world, as: "near")
        let batches = try await near.scan(Selection(filter: "owner < 'OWNER-CANARY-5'"), fields: [1]).batches
        let lines = try world.lines()
        #expect(!near.hasCanary && batches.count == 1 && lines.allSatisfy { $0.id == batches[0].info.disclosure })
        #expect(lines.map(\.event) == [.asked] + lines.dropFirst().map { _ in .read })
        #expect(lines.flatMap(\.keys.strings) == ["h000000", "h000003"] && lines.allSatisfy { $0.fields == ["owner"] })
        await world.stop()
    }

    @Test func whatATokenSaysIsSignedAndARequestCannotChangeIt() async throws {
        let world = try await World.logged()
        let bus = try await Bus(in: world)
        let gateway = try await Asker(world, as: "bus")
        let token = bus.token(for: "near", #","user":"h02.0173""#)
        gateway.preamble.handle = try await gateway.client.bind(token, gateway.newStream()).get().handle
        gateway.preamble.context = RequestContext(purpose: "a\nb", endUser: "somebody else")
        _ = try await gateway.multiGet([World.key(0), World.key(1), World.key(6)])
        let line = try #require(try world.lines().first)
        #expect(line.principal == "consumer/near/sys" && line.gateway == "gateway/ops/bus")
        #expect(line.endUser == "h02.0173" && line.purpose == "a\nb" && line.signed == ["endUser"])
        #expect(line.keys.strings == ["h000000", "h000006"] && line.operation == "MULTIGET")
        await world.stop()
    }

    @Test func valuesAreOnlyInKeysPersonsAndSelections() async throws {
        let world = try await World.logged()
        for dataset in ["houses", "people"] {
            let owner = try await Asker(world, as: "own", about: dataset)
            _ = try await owner.scan()
            #expect(owner.hasCanary)
        }
        let lines = try world.lines()
        #expect(lines.flatMap(\.keys.strings).count == 13)
        for var line in lines {
            line.persons = TextList()
            var bytes: [UInt8] = []
            line.write(into: &bytes)
            let text = String(decoding: bytes, as: UTF8.self)
            #expect(!text.contains("CANARY") && !text.contains("house ") && !text.contains("\"219\""))
        }
        await world.stop()
    }

    @Test func allReadsAreCountedAlsoAcrossAChangeOfTheCatalogue() async throws {
        let world = try await World.logged()
        let tax = try await Asker(world, as: "tax")
        _ = try await (tax.get(World.key(0)), tax.get(World.key(99)), tax.count(Selection()))
        try await world.change(.agency, ["code": "later"])
        _ = try await tax.multiGet([World.key(1), World.key(2), World.key(98)])
        var scan = Scan(preamble: tax.preamble, selection: Selection(), limit: 5, batchRecords: 2, credit: 9)
        for _ in 0..<2 {
            var out = ByteWriter()
            let stream = tax.newStream()
            try out.writeFrame(scan, stream: stream, flags: FrameHeader.download)
            tax.client.send(out.bytes)
            scan.token = try await tax.batches(of: stream).batches.last?.token ?? []
        }
        _ = try await Asker(world, as: "near").get(World.key(0))
        let everybody = try await Asker(world, as: "near", about: "units")
        everybody.preamble.handle = try await everybody.client.bind(Array(Bind.anonymous.utf8), 99).get().handle
        _ = try await everybody.get("none")
        await world.server.flushCounts()
        world.disclosures.stop()
        var sums: [String: ReadCounts] = [:]
        for line in try world.lines(counts: true) {
            sums["\(line.owner) \(line.dataset) \(line.principal)", default: ReadCounts()] += line.counts
        }
        #expect(
            sums == [
                "own houses consumer/tax/sys": ReadCounts(requests: 5, records: 12, notFound: 2, downloads: 1),
                "own units anonymous": ReadCounts(requests: 1, notFound: 1),
                "own houses consumer/near/sys": ReadCounts(requests: 1, records: 1),
            ])
        await world.stop()
    }
}
