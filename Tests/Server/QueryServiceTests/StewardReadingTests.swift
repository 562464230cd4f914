import AdminWire
import Catalogue
import Core
import KhoClient
import TestTLS
import Testing

/// The reading methods of STEWARD, over real sockets.
@Suite struct StewardReadingTests {
    private func codes(_ answer: Document, _ list: String) -> [String] {
        (answer[list]?.array ?? []).compactMap { $0["code"]?.string }
    }

    @Test func anyRegisteredSystemFindsListedDatasetsAndNothingElse() async throws {
        try await Stewarded.run { all in
            let field: Document = ["name": "unit", "kind": "string", "sensitivity": "internal", "codeList": "units"]
            try await all.world.change(
                .dataset,
                [
                    "code": "farms", "owner": "own", "class": "sharedOnRequest", "listed": true,
                    "about": ["keywords": ["Trang trại"]], "fields": [field],
                ])
            let client = try await all.world.client("nobody")
            defer { client.close() }
            let answer = try await client.steward(.catalogue)
            #expect(codes(answer, "datasets") == ["farms", "houses"] && answer["next"] == nil)
            let farms = try #require(answer["datasets"]?.array?.first)
            #expect(
                farms.members?.map(\.name) == [
                    "code", "name", "owner", "ownerName", "class", "kind", "key", "keySensitivity", "about", "fields",
                ])
            #expect(farms["fields"]?.array?.first?.members?.map(\.name) == ["name", "title", "kind", "sensitivity"])
            #expect(answer.encoded().firstRange(of: Array("units".utf8)) == nil)

            let searches = [("KINH ho dang", ["houses"]), ("trại", ["farms"]), ("kinh trai", []), ("units", [])]
            for (words, found) in searches {
                let answer = try await client.steward(.catalogue, CatalogueQuery(words: words).document)
                #expect(codes(answer, "datasets") == found, "\(words)")
            }
            let most = String(repeating: "a", count: Limits.catalogueWordsBytes)
            #expect(try await client.refusal(of: .catalogue, ["words": .string(most)]) == nil)
            #expect(try await client.refusal(of: .catalogue, ["words": .string(most + "a")])?.path == "words")
            #expect(try await client.refusal(of: .catalogue, ["after": 7])?.path == "after")
            // Listing gives no right.
            #expect(try await client.describe(code: "houses") == nil)
            #expect(try await client.refusal(of: .agreements) == WireError(.denied))
            for method in [StewardMethod.catalogue, .agreements] {
                #expect(try await client.as(.anonymous).refusal(of: method) == WireError(.denied))
            }
        }
    }

    @Test func unlistedDatasetsAndHiddenRecordsChangeNoByteOfAnAnswer() async throws {
        var heard: [[[UInt8]]] = []
        try await Stewarded.run { all in
            for hasMore in [false, true] {
                let fields: Document = [["name": "name", "kind": "string", "sensitivity": "internal"]]
                if hasMore {
                    try await all.world.fill(7)
                    try await all.world.change(
                        .dataset, ["code": "mat", "owner": "own", "class": "sharedOnRequest", "fields": fields])
                    var drafts = ["m2", "m3", "m4", "m5"].map { ($0, "stat/sys", "proposed") }
                    drafts += ["suspended", "ended", "revoked"].map { ("m-" + $0, "stat/sys", $0) }
                    for (code, consumer, state) in drafts + [("m1", "tax/sys", "approved")] {
                        try await all.world.change(
                            .agreement,
                            [
                                "code": .string(code), "dataset": "mat", "consumer": .string(consumer),
                                "actions": ["get"], "fields": ["name"], "purpose": "p", "state": .string(state),
                            ])
                    }
                    for code: Document in ["m3", "m4"] {
                        try await all.world.change(.agreement, ["code": code], .suspend)
                    }
                    for code: Document in ["m4", "m5"] {
                        try await all.world.change(.agreement, ["code": code], .revoke)
                    }
                }
                let raw = try await RawClient(all.world, as: "stat")
                defer { raw.close() }
                let handle = try await raw.greet()
                let requests: [(StewardMethod, Document)] = [
                    (.catalogue, .null), (.catalogue, ["words": "mat"]), (.catalogue, ["after": "mat"]),
                    (.agreements, .null), (.agreements, ["dataset": "mat"]), (.agreements, ["code": "m1"]),
                    (.change(.propose), Stewarded.proposal("mat")), (.change(.propose), Stewarded.proposal("mar")),
                    (.change(.approve), ["code": "m1"]), (.change(.withdraw), ["code": "m1"]),
                    (.change(.withdraw), ["code": "m2"]),
                    (.change(.review), ["code": "mat"]), (.change(.pauseDataset), ["code": "mat", "cancel": true]),
                ]
                var frames: [[UInt8]] = []
                for (place, (method, body)) in requests.enumerated() {
                    let stream = UInt32(place + 10)
                    try raw.send(StewardRequest(handle: handle, method: method.rawValue, body: body), stream)
                    let frame = try await raw.answer(stream)
                    #expect(frame.error == (method.changes ? WireError(.denied) : nil), "\(method) \(body)")
                    frames.append(frame.bytes)
                }
                heard.append(frames)
            }
        }
        #expect(heard[0] == heard[1])
    }

    @Test func aConsumerNeverSeesAConditionAndAThirdAgencySeesNothing() async throws {
        try await Stewarded.run { all in
            let owners = try await all.own.steward(.agreements)
            #expect(codes(owners, "agreements") == ["near-own", "stat-all", "tax-all", "tax-own"])
            #expect(owners["agreements"]?.array?.last?["where"] != nil)
            let consumers = try await all.tax.steward(.agreements)
            #expect(codes(consumers, "agreements") == ["tax-all", "tax-own"])
            let conditional = try #require(consumers["agreements"]?.array?.last)
            #expect(conditional["where"] == nil && conditional["inForce"] == true && conditional["term"] == "current")
            #expect(consumers.encoded().firstRange(of: Array("$principal".utf8)) == nil)
            #expect(codes(try await all.stat.steward(.agreements, ["code": "tax-own"]), "agreements") == [])
            #expect(codes(try await all.stat.steward(.agreements, ["dataset": "houses"]), "agreements") == ["stat-all"])
            // The consumer reads why, also where the dataset is unlisted.
            try await all.world.change(.dataset, ["code": "houses", "listed": false])
            _ = try await all.own.steward(.change(.revoke), ["code": "stat-all", "reason": "hết hạn"])
            let stopped = try await all.stat.steward(.agreements)["agreements"]?.array?.first
            #expect(stopped?["decided"]?["reason"] == "hết hạn")
        }
    }

    @Test func pagesFitTheClientsFrameAndHaveEveryDatasetOnce() async throws {
        try await Stewarded.run { all in
            let names = (10..<22).map { "d\($0)" }
            for name in names.reversed() {
                try await all.world.change(
                    .dataset,
                    [
                        "code": .string(name), "owner": "own", "class": "sharedOnRequest", "listed": true,
                        "about": ["description": .string(String(repeating: "x", count: 1_000))],
                        "fields": [["name": "name", "kind": "string", "sensitivity": "public"]],
                    ])
            }
            let raw = try await RawClient(all.world, as: "nobody")
            defer { raw.close() }
            let handle = try await raw.greet(frameBytes: 4_096)
            var (query, found, stream) = (CatalogueQuery(), [String](), UInt32(10))
            repeat {
                stream += 1
                try raw.send(StewardRequest(handle: handle, method: "catalogue", body: query.document), stream)
                let frame = try await raw.answer(stream)
                try #require(frame.error == nil && frame.bytes.count <= 4_096 && stream < 30)
                let page = try StewardReply(decoding: frame.body).body
                found += codes(page, "datasets")
                query.after = page["next"]?.string
            } while query.after != nil
            #expect(found == names + ["houses"] && stream > 14)
        }
    }

    @Test func badRequestsFailAloneAndManyReadingsAreAllAnswered() async throws {
        try await Stewarded.run { all in
            let raw = try await RawClient(all.world, as: "stat")
            defer { raw.close() }
            let handle = try await raw.greet()
            let large = Document.string(String(repeating: "x", count: Limits.stewardRequestBytes))
            let requests: [(StewardRequest, ErrorCode)] = [
                (.init(handle: handle, method: "later"), .unsupported),
                (.init(handle: 99, method: "catalogue"), .unknownHandle),
                (.init(handle: handle, method: "catalogue", body: large), .tooLarge),
                (.init(handle: handle, method: "catalogue", body: [1]), .invalidRequest),
                (.init(handle: handle, endUser: String(repeating: "x", count: 201), method: "catalogue"), .badBody),
            ]
            for (place, (request, code)) in requests.enumerated() {
                try raw.send(request, UInt32(place + 10))
                #expect(try await raw.answer(UInt32(place + 10)).error?.code == code)
            }
            for stream in UInt32(100)..<150 {
                try raw.send(StewardRequest(handle: handle, method: "catalogue"), stream)
            }
            for stream in UInt32(100)..<150 { #expect(try await raw.answer(stream).error == nil) }
        }
    }
}
