import Catalogue
import Core
import KhoClient
import Records
import TestTLS
import Testing
import Transport

@testable import QueryService

/// The changing methods of STEWARD, over real sockets.
@Suite struct StewardChangeTests {
    @Test func aProposalThroughTheBusIsNarrowedAndThenIsTheRight() async throws {
        try await Stewarded.run { all in
            let gateway = try await all.world.client("bus")
            defer { gateway.close() }
            let token = String(decoding: all.bus.token(for: "stat", #","user":"can-bo-1""#), as: UTF8.self)
            let proposed = try await gateway.as(.token(token)).steward(
                .change(.propose), Stewarded.proposal(), endUser: "other")
            let code = try #require(proposed["code"]?.string)
            #expect(proposed["effect"] == "created" && proposed["agreement"]?["proposed"]?["endUser"] == "can-bo-1")
            // The line was told before the answer.
            let line = try #require(all.lines.last)
            #expect(line.principal == "consumer/stat/sys" && line.gateway == "gateway/ops/bus")
            #expect(line.endUser == "can-bo-1" && line.target == "agreement \(code)" && line.error == nil)
            #expect(line.index != nil && line.index == proposed["index"]?.int)

            let wider: Document = ["code": .string(code), "fields": ["owner"]]
            let refusal = try #require(try await all.own.refusal(of: .change(.approve), wider))
            #expect(refusal.code == .refused && refusal.path.hasPrefix("fields") && !refusal.detail.isEmpty)
            #expect(all.lines.last?.error == refusal.number)
            #expect(try await all.stat.describe(code: "houses")?.schema.fields.count == 2)

            let narrower: Document = ["code": .string(code), "where": "district = '219'"]
            let approved = try await all.own.steward(.change(.approve), narrower, endUser: "can-bo-2")
            #expect(approved["agreement"]?["where"] != nil && approved["agreement"]?["proposed"]?["endUser"] == nil)
            #expect(try await all.stat.describe(code: "houses")?.schema.fields.count == 3)
            let seen = try await all.stat.steward(.agreements, ["code": .string(code)])["agreements"]?.array?.first
            #expect(seen?["state"] == "approved" && seen?["decided"]?["by"] == "own/sys")
            #expect(seen?["where"] == nil && seen?["decided"]?["endUser"] == nil)
        }
    }

    @Test func whoeverIsNotTheRightStewardIsDeniedAsForNoAgreementAndChangesNothing() async throws {
        try await Stewarded.run { all in
            let code = try #require(try await all.stat.steward(.change(.propose), Stewarded.proposal())["code"])
            let (plain, gateway) = (try await all.world.client("near"), try await all.world.client("bus"))
            let administrator = try await all.world.client("admin")
            defer { for client in [plain, gateway, administrator] { client.close() } }
            let before = all.policyIndex
            let decisions: [(StewardMethod, Document)] = [
                (.change(.approve), ["code": code]), (.change(.refuse), ["code": code, "reason": "r"]),
                (.change(.suspend), ["code": "stat-all"]),
                (.change(.revoke), ["code": "stat-all"]),
                (.change(.pauseAgreement), ["code": "stat-all", "cancel": true]),
                (.change(.pauseDataset), ["code": "houses", "cancel": true]), (.change(.review), ["code": "houses"]),
                (.change(.confirm), ["code": "houses"]),
            ]
            let requests: [(StewardMethod, Document)] = [
                (.change(.propose), Stewarded.proposal()), (.change(.withdraw), ["code": code]),
            ]
            let outsiders = [all.tax, plain, gateway, gateway.as(.anonymous), administrator, all.own.as(.anonymous)]
            var cases = outsiders.map { ($0, decisions + requests) }
            cases.append((all.stat, decisions))
            cases.append((all.own, requests + [(.change(.approve), ["code": "none"])]))
            for (number, (client, calls)) in cases.enumerated() {
                for (method, body) in calls {
                    #expect(try await client.refusal(of: method, body) == WireError(.denied), "\(number): \(method)")
                }
            }
            #expect(all.policyIndex == before)
            #expect(all.lines.count { $0.error == 2003 } == cases.map(\.1.count).reduce(0, +))

            try await all.world.change(.principal, ["code": "sys", "agency": "own", "steward": false])
            #expect(try await all.own.refusal(of: .change(.approve), ["code": code]) == WireError(.denied))
        }
    }

    @Test func ofManyProposalsOneASecondIsTakenAndTheOthersCostReadersNothing() async throws {
        try await Stewarded.run { all in
            let raw = try await RawClient(all.world, as: "stat")
            defer { raw.close() }
            let handle = try await raw.greet()
            func propose(_ streams: Range<UInt32>) async throws -> [WireError?] {
                for stream in streams {
                    let body = Stewarded.proposal(purpose: "mục đích \(stream)")
                    try raw.send(StewardRequest(handle: handle, method: "agreement.propose", body: body), stream)
                }
                var errors: [WireError?] = []
                for stream in streams { errors.append(try await raw.answer(stream).error) }
                return errors
            }
            let first = try await propose(10..<510)
            #expect(first.count { $0 == nil } == 1)
            #expect(first.count { $0 == WireError(.throttled, retryAfterMilliseconds: 1_000) } == 499)
            let index = all.policyIndex
            #expect(all.lines.compactMap(\.index) == [Int64(index.rawValue)])
            all.clock.advance(milliseconds: 999)
            #expect(try await propose(600..<601) == [WireError(.throttled, retryAfterMilliseconds: 1)])
            #expect(all.policyIndex == index)
            // Another agency has its own turn.
            #expect(try await all.own.steward(.change(.review), ["code": "houses"])["index"] != nil)
            all.clock.advance(milliseconds: 1)
            #expect(try await propose(700..<710).count { $0 == nil } == 1)
        }
    }

    @Test func suspendingAndRevokingAreNeverThrottledAndRepeatingThemWritesNoEntry() async throws {
        try await Stewarded.run { all in
            // Takes the agency's turn, and the clock stands still.
            _ = try await all.own.steward(.change(.review), ["code": "houses"])
            let raw = try await RawClient(all.world, as: "own")
            defer { raw.close() }
            let handle = try await raw.greet()
            for stream in UInt32(10)..<60 {
                let body: Document = ["code": "stat-all", "reason": .string("lý do \(stream)")]
                try raw.send(StewardRequest(handle: handle, method: "agreement.suspend", body: body), stream)
            }
            for stream in UInt32(10)..<60 { #expect(try await raw.answer(stream).error == nil) }
            #expect(all.lines.count { $0.method == "agreement.suspend" && $0.index != nil } == 1)
            #expect(try await all.stat.describe(code: "houses") == nil)
            #expect(try await all.own.steward(.change(.revoke), ["code": "tax-all"])["state"] == "revoked")
            let index = all.policyIndex
            let again = try await all.own.steward(.change(.revoke), ["code": "tax-all"])
            #expect(again["effect"] == "unchanged" && again["index"] == nil && all.policyIndex == index)
        }
    }

    @Test func aChangeWhoseAuditLineIsNotOnTheDiskIsNoSuccess() async throws {
        try await Stewarded.run { all in
            let world = all.world
            let settings = QuerySettings(
                node: "n2", version: "0", clusterName: World.cluster, clusterID: ClusterID(high: 3, low: 4))
            let server = QueryServer(
                settings: settings, group: world.group, replica: world.replica, store: world.store,
                disclosures: world.disclosures, audit: { _ in }, auditDurably: { _ in false })
            let certificates = try Certificates.shared.get()
            let port = try await server.start(
                host: "127.0.0.1", port: 0, identity: RenewableIdentity(try certificates.identity("node")))
            let raw = try await RawClient(port: port, identity: try certificates.identity("own"), group: world.group)
            let handle = try await raw.greet()
            try raw.send(StewardRequest(handle: handle, method: "agreement.revoke", body: ["code": "stat-all"]), 10)
            try raw.send(StewardRequest(handle: handle, method: "agreement.revoke", body: ["code": "none"]), 11)
            let fault = try #require(try await raw.answer(10).error)
            #expect(fault.code == .internal && fault.detail.hasPrefix("the change was made"))
            #expect(fault.cause == .changeNotAudited)
            #expect(try await raw.answer(11).error == WireError(.denied))
            #expect(try await all.stat.describe(code: "houses") == nil)
            raw.close()
            await server.stop(withinMilliseconds: 200)
        }
    }
}
