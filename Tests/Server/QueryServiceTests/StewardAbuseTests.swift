import Core
import KhoClient
import Records
import TestSupport
import TestTraits
import Testing
import Wire

@testable import QueryService

/// What stewards and listing must not do to the others.
@Suite struct StewardAbuseTests {
    /// The proposals come in 40 bursts, a second apart, and a reader asks in the middle of each.
    @Test(.slow) func ofTenThousandProposalsTwentyReachTheLogAndEveryReadIsAnswered() async throws {
        try await Stewarded.run { all in
            try await all.world.fill(10)
            let (flood, reader) = (try await Asker(all.world, as: "stat"), try await Asker(all.world, as: "tax"))
            let (commands, agreements) = (all.world.partners.commands, try all.agreements)
            var (taken, throttled, refused) = ([Int](), 0, 0)
            var policies: Set<LogIndex> = [all.policyIndex], policiesOfReads: Set<LogIndex> = []
            for burst in 0..<40 {
                let before = flood.client.frames.count
                var reads: [UInt32] = []
                for number in 0..<250 {
                    let body = Stewarded.proposal(purpose: "mục đích \(burst) \(number)")
                    let request = StewardRequest(handle: flood.preamble.handle, method: "agreement.propose", body: body)
                    try flood.client.send(request, UInt32(number + 1))
                    guard number % 25 == 0 else { continue }
                    reads.append(try reader.send(Get(preamble: reader.preamble, key: World.key(number / 25))))
                }
                for read in reads {
                    let reply: RecordReply = try await reader.answer(to: read)
                    #expect(reply.record != nil)
                    policiesOfReads.insert(reply.info.policyIndex)
                }
                _ = try await flood.client.wait { $0.count == before + 250 ? $0.last : nil }
                let errors = flood.client.frames.suffix(250).map(\.error)
                taken.append(errors.count { $0 == nil })
                throttled += errors.count { $0?.code == .throttled }
                refused += errors.count { $0?.code == .refused && $0?.detail.contains("20 proposals") == true }
                policies.insert(all.policyIndex)
                all.clock.advance(milliseconds: 1_000)
            }
            #expect(taken == (0..<40).map { $0 < 20 ? 1 : 0 })
            // The day's limit is reached with the first proposal of the twentieth burst.
            #expect(throttled == 19 * 249 && refused == 249 + 20 * 250)
            #expect(try all.world.partners.commands - commands == 20 && all.agreements - agreements == 20)
            #expect(policies.count == 1 + 20 && policiesOfReads.isSubset(of: policies))
        }
    }

    @Test func twoStewardsOfAnAgencyShareItsOneChangeASecond() async throws {
        try await Stewarded.run { all in
            try await all.world.change(
                .principal, ["code": "second", "agency": "stat", "steward": true, "identities": ["bus": "second"]])
            let gateway = try await Asker(all.world, as: "bus")
            let handle = try await gateway.client.bind(all.bus.token(for: "second"), gateway.newStream()).get().handle
            let second = StewardRequest(
                handle: handle, method: "agreement.propose", body: Stewarded.proposal(purpose: "another"))
            _ = try await all.stat.steward(.change(.propose), Stewarded.proposal())
            #expect(try await gateway.client.answer(gateway.send(second)).error?.code == .throttled)
            all.clock.advance(milliseconds: 1_000)
            #expect(try await gateway.client.answer(gateway.send(second)).error == nil)
        }
    }

    /// `owner` is hidden from `stat`, `nobody` has no right, and there is no field `ownez`.
    @Test func aFilterOnAListedHiddenFieldIsAnsweredAsBeforeAndAsOnNoField() async throws {
        let world = try await World.indexed([["owner"]])
        func errors(of name: String, naming field: String) async throws -> [String] {
            let asker = try await Asker(world, as: name)
            let (right, wrong) = ("\(field) = 'OWNER-CANARY-1!'", "\(field) = 'x'")
            let errors = [
                try await failure { try await asker.page(right) }, try await failure { try await asker.page(wrong) },
                try await failure { try await asker.page(order: field) },
                try await failure { try await asker.count(Selection(filter: right)) },
                try await failure { try await asker.count(by: field) },
            ]
            return try errors.map { try #require($0) }
                .map { "\($0.number) \($0.position ?? -1) \($0.path) \($0.detail)".replacing(field, with: "FIELD") }
        }
        var unlisted: [[String]] = []
        for name in ["stat", "nobody"] { unlisted.append(try await errors(of: name, naming: "owner")) }
        try await world.change(.dataset, ["code": "houses", "listed": true, "about": ["source": "s"]])
        for (name, before) in zip(["stat", "nobody"], unlisted) {
            let client = try await world.client(name)
            let listed = try await client.steward(.catalogue)["datasets"]?.array?.first?["fields"]?.array
            #expect(listed?.contains { $0["name"] == "owner" } == true)
            let described = try await client.describe(code: "houses")?.schema.fields.map(\.name)
            #expect(described == (name == "stat" ? ["name", "district"] : nil))
            client.close()
            #expect(try await errors(of: name, naming: "owner") == before)
            #expect(try await errors(of: name, naming: "ownez") == before)
        }
        await world.stop()
    }
}

extension Stewarded {
    fileprivate var agreements: Int {
        get throws { try world.store.withReadView { view in view.catalogue.agreements.count } }
    }
}
