import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Pauses in the state machine: which writes they refuse, and which positions they end.
@Suite struct PausedChangesTests {
    let world: Fixture

    init() throws { world = try Fixture.withChanges() }

    private func act(_ verb: String, _ document: Document, at time: Int64) throws {
        let act = StewardCommand(verb: try #require(StewardVerb(rawValue: verb)), document: document)
        let outcome = try world.apply(.act(act, actor: Fixture.admin), time: time)
        guard case .catalogueChanged? = outcome else { throw Fixture.Refused(outcome: outcome) }
    }

    /// Of `firms` or `g`, unless another code is given.
    private func pause(_ kind: ObjectKind, code: String? = nil, _ span: Range<Int64>?, at time: Int64) throws {
        let code = Document.string(code ?? (kind == .dataset ? "firms" : "g"))
        guard let span else { return try act("\(kind.name).pause", ["code": code, "cancel": true], at: time) }
        let (from, until) = (TimestampText.write(span.lowerBound), TimestampText.write(span.upperBound))
        try act(
            "\(kind.name).pause", ["code": code, "from": .string(from), "until": .string(until), "reason": "r"],
            at: time)
    }

    enum End: CaseIterable { case byTime, cancelled, replacedAndCancelled }

    @Test(arguments: [ObjectKind.dataset, .agreement], End.allCases)
    func noPositionFromBeforeTheEndOfAPauseIsGood(_ kind: ObjectKind, _ end: End) throws {
        try pause(kind, 5_000..<8_000, at: 1_000)
        try world.pass(to: 4_999)
        let before = world.end
        switch end {
        case .byTime: try world.pass(to: 8_000)
        case .cancelled: try pause(kind, nil, at: 5_000)
        case .replacedAndCancelled:
            try pause(kind, 20_000..<30_000, at: 9_000)
            try pause(kind, nil, at: 9_500)
        }
        try world.reopen()
        try world.replay()
        #expect(try !world.canContinue(after: before) && world.canContinue(after: world.end))
        #expect(try world.canContinue(after: before, as: "a/sys"), "the owner's copy goes on")
    }

    @Test(arguments: [ObjectKind.dataset, .agreement])
    func stampsAndAPauseThatNeverBeginsAreNoBreak(_ kind: ObjectKind) throws {
        let before = world.end
        try pause(kind, 5_000..<8_000, at: 1_000)
        try pause(kind, nil, at: 4_999)
        for verb in ["dataset.review", "dataset.confirm"] { try act(verb, ["code": "firms"], at: 6_000) }
        try world.edit(.agreement, ["code": "g", "reference": "12/STC"])
        try world.edit(.dataset, ["code": "firms", "listed": true, "about": ["source": "s"]])
        try world.pass(to: 9_000)
        #expect(try world.canContinue(after: before))
    }

    private func refusal(_ operation: WriteOperation, as path: String, at time: Int64) throws -> Rejection.Reason? {
        guard case .rejected(let rejection)? = try world.write([operation], as: path, time: time) else { return nil }
        return rejection.reason
    }

    @Test(arguments: [ObjectKind.dataset, .agreement])
    func aWriteIsJudgedByItsEntrysTime(_ kind: ObjectKind) throws {
        let put = try world.firm("1", "Sen", "219")
        try pause(kind, 5_000..<8_000, at: 1_000)
        try world.edit(.agreement, ["code": "g", "actions": ["scan", "write"], "fields": "*"])
        #expect(try refusal(put, as: "b/sys", at: 4_999) == nil)
        #expect(try refusal(put, as: "b/sys", at: 5_000) == .paused)
        #expect(try refusal(put, as: "a/sys", at: 5_000) == nil)
        try world.edit(.agreement, ["code": "g", "actions": ["scan"]])
        #expect(try refusal(put, as: "b/sys", at: 6_000) == .denied)
        try world.edit(.agreement, ["code": "g", "actions": ["scan", "write"]])
        #expect(try refusal(put, as: "b/sys", at: 7_999) == .paused)
        #expect(try refusal(put, as: "b/sys", at: 8_000) == nil)
    }

    @Test func aPausedCodeListStillChecksValues() throws {
        let rank: Document = ["name": "rank", "kind": "string", "sensitivity": "public", "codeList": "ranks"]
        try world.edit(
            .dataset,
            [
                "code": "ranks", "owner": "a", "class": "sharedOnRequest", "kind": "codeList",
                "fields": [Fixture.field("n")],
            ])
        try world.edit(.dataset, ["code": "staff", "owner": "b", "class": "sharedOnRequest", "fields": [rank]])
        try world.edit(
            .agreement,
            ["code": "h", "dataset": "ranks", "consumerAgency": "b", "actions": ["get"], "fields": "*", "purpose": "p"])
        try world.send(world.put("ranks", "r1", []))
        try pause(.dataset, code: "ranks", 5_000..<8_000, at: 1_000)
        #expect(try refusal(world.put("staff", "1", [(1, .string("r1"))]), as: "b/sys", at: 5_000) == nil)
        #expect(try refusal(world.put("staff", "1", [(1, .string("r2"))]), as: "b/sys", at: 5_000) == .schema)
    }
}
