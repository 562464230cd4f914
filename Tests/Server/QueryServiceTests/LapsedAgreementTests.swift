import Catalogue
import Core
import KhoClient
import Records
import Store
import TestTLS
import Testing
import Wire

@testable import QueryService

/// What DESCRIBE tells a principal whose agreement is out of force, and what it tells nobody else.
@Suite(.serialized) struct LapsedAgreementTests {
    private static let past: Document = "2020-01-01T00:00:00Z"

    /// Adds an agreement of `nobody/sys` on `houses`. The members of `terms` replace the usual ones.
    private func agree(_ code: String, _ terms: Document = [:], in world: World) async throws {
        let usual: Document = [
            "code": .string(code), "dataset": "houses", "actions": ["get"], "fields": ["name"], "purpose": "p",
            "consumer": "nobody/sys",
        ]
        var kept: [Document.Member] = (usual.members ?? []).filter { terms[$0.name] == nil }
        if terms["consumerAgency"] != nil { kept.removeAll { $0.name == "consumer" } }
        try await world.change(.agreement, .object(kept + (terms.members ?? [])))
    }

    @Test func theStateOfTheNewestAgreementIsToldWhileNoRightIsLeft() async throws {
        try await Stewarded.run { all in
            let world = all.world
            let client = try await world.client("nobody")
            defer { client.close() }
            func lapse(of client: KhoClient) async throws -> AgreementLapse? {
                try await client.lookUp(code: "houses").lapse
            }
            #expect(try await lapse(of: client) == nil)
            try await agree("a", ["until": Self.past], in: world)
            #expect(try await lapse(of: client) == .expired)
            try await agree("b", ["consumerAgency": "nobody"], in: world)
            #expect(try await lapse(of: client) == nil)
            try await world.change(.agreement, ["code": "b"], .suspend)
            #expect(try await lapse(of: client) == .suspended)
            try await agree("short", ["until": Self.past], in: world)
            #expect(try await lapse(of: client) == .suspended)
            try await world.change(.agreement, ["code": "short"], .suspend)
            try await world.change(.agreement, ["code": "b"], .approve)
            try await world.change(.agreement, ["code": "b", "until": Self.past])
            #expect(try await lapse(of: client) == .expired)
            try await agree("last", in: world)
            try await world.change(.agreement, ["code": "last", "state": "ended"])
            #expect(try await lapse(of: client) == .ended)
            try await world.change(.agreement, ["code": "last"], .revoke)
            try await agree("c", ["state": "proposed"], in: world)
            #expect(try await lapse(of: client) == .revoked)

            #expect(try await client.describe(code: "houses") == nil)
            let error = await #expect(throws: KhoError.self) { try await client.dataset("houses").get("1") }
            let detail = "the caller's agreement for dataset \"houses\" was revoked"
            #expect(error == KhoError.node(WireError(.denied, detail: detail)))

            // `tax` has a second agreement.
            try await world.change(.agreement, ["code": "tax-all"], .revoke)
            #expect(try await lapse(of: all.tax) == nil)
            #expect(try await lapse(of: client.as(.anonymous)) == nil)

            try await world.change(.principal, ["code": "gate", "agency": "nobody", "role": "gateway"])
            let catalogue = try world.store.withReadView { view throws(StoreError) in view.catalogue }
            let gateway = try #require(catalogue.principal(path: "nobody/gate"))
            let (houses, time) = (try world.dataset("houses"), world.store.applied.time)
            #expect(AgreementLapse(of: gateway.id, in: houses, catalogue, at: time) == nil)
        }
    }

    /// The worlds differ in records, in the owner's reason, and in a dataset to which `nobody` never had a right.
    @Test func twinWorldsAnswerTheSameBytes() async throws {
        var heard: [[[UInt8]]] = []
        for hasMore in [false, true] {
            try await Stewarded.run { all in
                let world = all.world
                try await agree("had", in: world)
                _ = try await all.own.steward(.change(.suspend), ["code": "had", "reason": hasMore ? "CANARY" : "r"])
                if hasMore {
                    try await world.fill(7)
                    let fields: Document = [["name": "name", "kind": "string", "sensitivity": "internal"]]
                    try await world.change(
                        .dataset, ["code": "mat", "owner": "own", "class": "sharedOnRequest", "fields": fields])
                    for state in ["proposed", "suspended", "ended", "revoked"] {
                        try await agree(state, ["dataset": "mat", "state": .string(state)], in: world)
                    }
                    for verb: CatalogueChange.Verb in [.suspend, .revoke] {
                        try await agree("draft-\(verb)", ["dataset": "mat", "state": "proposed"], in: world)
                        try await world.change(.agreement, ["code": .string("draft-\(verb)")], verb)
                        try await agree("early-\(verb)", ["dataset": "mat", "from": "2998-01-01T00:00:00Z"], in: world)
                        try await world.change(.agreement, ["code": .string("early-\(verb)")], verb)
                    }
                    try await agree("later", ["dataset": "mat", "from": "2999-01-01T00:00:00Z"], in: world)
                    try await agree("other", ["dataset": "mat", "consumer": "tax/sys", "until": Self.past], in: world)
                }
                // Nor is anything told when the terms of the agreements that were stopped early would begin.
                let catalogue = try world.store.withReadView { view throws(StoreError) in view.catalogue }
                if let hidden = catalogue.dataset(code: "mat") {
                    let nobody = try #require(catalogue.principal(path: "nobody/sys"))
                    let time = try #require(catalogue.agreement(code: "early-revoke")?.from)
                    #expect(AgreementLapse(of: nobody.id, in: hidden.id, catalogue, at: time) == nil)
                }
                let raw = try await RawClient(world, as: "nobody")
                defer { raw.close() }
                let handle = try await raw.greet()
                var frames: [[UInt8]] = []
                for (place, code) in ["houses", "mat", "none"].enumerated() {
                    let stream = UInt32(place + 10)
                    try raw.send(Describe(preamble: RequestPreamble(handle: handle), code: code), stream)
                    // Without the info: every answer tells the log indexes.
                    frames.append(Array(try await raw.answer(stream).body.dropFirst(32)))
                }
                #expect(frames[0].last == AgreementLapse.suspended.rawValue)
                #expect(frames[1] == frames[2])
                heard.append(frames)
            }
        }
        #expect(heard[0] == heard[1])
    }
}
