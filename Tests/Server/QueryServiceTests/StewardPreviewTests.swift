import Catalogue
import Core
import KhoClient
import Testing

/// The methods `preview` and `agency`, and what `agreements` tells each side, over real sockets.
@Suite struct StewardPreviewTests {
    private func preview(_ verb: StewardVerb, _ body: Document) -> Document {
        ["verb": .string(verb.rawValue), "body": body]
    }

    @Test func aPreviewShowsTheResultAndTheOtherRightsAndWritesNothing() async throws {
        try await Stewarded.run { all in
            try await all.world.change(.dataset, ["code": "houses", "class": "open"])
            try await all.world.change(.agreement, ["code": "tax-all", "actions": ["write"], "from": "2099-01-01"])
            let before: LogIndex = all.policyIndex
            let body: Document = ["code": "tax-own", "fields": ["capital"], "actions": ["get"]]
            let answer: Document = try await all.own.steward(.preview, preview(.approve, body))
            #expect(all.policyIndex == before && all.lines.isEmpty)
            let grants: [Document] = answer["otherGrants"]?.array ?? []
            try #require(grants.count == 2)
            #expect(
                grants[0] == ["class": "open", "actions": ["get", "scan", "count"], "fields": ["name", "district"]])
            #expect(grants[1]["agreement"] == "tax-all" && grants[1]["inForce"] == false)
            #expect(answer["selfOpening"] == [["opens": "tax-own", "writes": ["tax-all"], "fields": ["district"]]])
            // The clock stands still, so this also shows that the preview took no turn.
            let guarded: Document = .object((body.members ?? []) + [.init("seen", try #require(answer["seen"]))])
            let done: Document = try await all.own.steward(.change(.approve), guarded)
            for name in ["actions", "fieldDetails", "where", "key", "keySensitivity", "state"] {
                #expect(try #require(answer["agreement"]?[name]) == done["agreement"]?[name])
            }
        }
    }

    @Test func theFilterSelectsWhatTheSystemReadsAlsoWithMissingAttributes() async throws {
        try await Stewarded.run { all in
            try await all.world.fill(12)
            let near: KhoClient = try await all.world.client("near")
            defer { near.close() }
            let leaves: [String] = [
                "district = $principal.district", "district = $principal.none", "district IN ('220', $principal.none)",
            ]
            var conditions: [String] = leaves.flatMap { [$0, "\($0) AND capital > 1004", "\($0) OR capital > 1004"] }
            conditions += conditions.map { "NOT (\($0))" }
            for condition in conditions {
                try await all.world.change(.agreement, ["code": "near-own", "where": .string(condition)])
                let answer: Document = try await all.own.steward(.preview, preview(.approve, ["code": "near-own"]))
                let system: Document = try #require(answer["systems"]?.array?.first)
                var said: Int = 0
                if system["records"] != "none" {
                    said = try await all.own.dataset("houses").count(where: try #require(system["filter"]?.string))
                }
                #expect(try await near.dataset("houses").count() == said, "\(condition)")
            }
        }
    }

    @Test func anOwnerReadsNoAttributeThatTheStoredConditionDoesNotName() async throws {
        try await Stewarded.run { all in
            for name in ["district", "none"] {
                let body: Document = ["code": "stat-all", "where": .string("name = $principal.\(name)")]
                let system: Document? = try await all.own.steward(.preview, preview(.approve, body))["systems"]?.array?
                    .first
                #expect(system?["records"] == "unknown" && system?["filter"] == nil)
            }
        }
    }

    @Test func aConsumerNeverGetsSeenOrTheConditionAndCannotTestAGuess() async throws {
        try await Stewarded.run { all in
            let code: Document = try #require(
                try await all.stat.steward(.change(.propose), Stewarded.proposal())["code"])
            var answers: [Document] = [try await all.stat.steward(.preview, preview(.withdraw, ["code": code]))]
            let approved: Document = try await all.own.steward(
                .change(.approve), ["code": code, "where": "name = 'CANARY'"])
            let seen: Document = try #require(approved["agreement"]?["seen"])
            answers.append(try await all.stat.steward(.agreements))
            answers.append(try await all.stat.steward(.agency))
            answers.append(try await all.stat.steward(.change(.propose), Stewarded.proposal()))
            answers.append(try await all.stat.steward(.preview, preview(.propose, Stewarded.proposal())))
            #expect(answers.last?["agreement"]?["someRecords"] == true)
            let bytes: [UInt8] = Document.array(answers).encoded()
            for word in ["seen", "where", "CANARY", "otherGrants"] {
                #expect(bytes.firstRange(of: Array(word.utf8)) == nil)
            }
            for verb in StewardVerb.allCases {
                var refusals: [WireError?] = []
                for guess: Document in [seen, "0"] {
                    let body: Document = ["code": verb.subject == .dataset ? "houses" : code, "seen": guess]
                    refusals.append(try await all.stat.refusal(of: .change(verb), body))
                    refusals.append(try await all.stat.refusal(of: .preview, preview(verb, body)))
                }
                #expect(refusals.allSatisfy { $0 == refusals[0] })
                #expect(refusals[0]?.code == (verb.takesSeen ? .denied : .refused))
            }
        }
    }

    @Test func aFormerConsumerLearnsNothingNewOfAnUnlistedDataset() async throws {
        try await Stewarded.run { all in
            try await all.world.change(.dataset, ["code": "houses", "listed": false])
            #expect(try await all.stat.steward(.agreements)["agreements"]?.array?.first?["key"] == "key")
            _ = try await all.own.steward(.change(.revoke), ["code": "stat-all"])
            let before: Document = try await all.stat.steward(.agreements)
            try await all.world.change(.dataset, ["code": "houses", "name": "New", "keyTitle": "New"])
            #expect(try await all.stat.steward(.agreements) == before && before["agreements"]?.array?.count == 1)
        }
    }

    @Test func agencyHasItsOwnDatasetsAndOnlyASignedName() async throws {
        try await Stewarded.run { all in
            let (gateway, plain) = (try await all.world.client("bus"), try await all.world.client("near"))
            defer { for client in [gateway, plain] { client.close() } }
            let own: Document = try await all.own.steward(.agency, endUser: "unsigned")
            #expect(own["endUser"] == nil && own["systems"]?.array?.count == 1)
            #expect(own["datasets"]?.array?.map { $0["listed"] } == [true, false])
            #expect(try await all.own.steward(.agency, ["after": "houses"])["datasets"]?.array?.count == 1)
            let token: String = String(decoding: all.bus.token(for: "stat", #","user":"Lan""#), as: UTF8.self)
            let signed: Document = try await gateway.as(.token(token)).steward(.agency, endUser: "other")
            #expect(signed["endUser"] == "Lan" && signed["otherGateway"] == nil)
            #expect(signed["datasets"] == [])
            let second: Document = [
                "code": "second", "issuer": "second", "gateways": ["ops/bus"], "consumer": "sub", "endUser": "user",
                "require": ["aud": "kho"], "keys": try Bus.keys("signer"),
            ]
            try await all.world.change(.issuer, second)
            #expect(try await gateway.as(.token(token)).steward(.agency)["otherGateway"] == nil)
            try await all.world.change(.principal, ["code": "new", "agency": "near", "identities": ["second": "n"]])
            #expect(try await gateway.as(.token(token)).steward(.agency)["otherGateway"] == "ops/bus")
            try await all.world.change(.issuer, ["code": "bus", "gateways": ["ops/bus", "ops/other"]])
            #expect(try await gateway.as(.token(token)).steward(.agency)["otherGateway"] == "ops/other")
            for client in [plain, gateway, gateway.as(.anonymous)] {
                #expect(try await client.refusal(of: .agency) == WireError(.denied))
                #expect(
                    try await client.refusal(of: .preview, preview(.review, ["code": "houses"])) == WireError(.denied))
            }
            #expect(try await all.own.refusal(of: .preview, ["verb": "due", "body": .null])?.path == "verb")
        }
    }
}
