import Catalogue
import Core
import Cryptography
import Foundation
import TestSupport
import TestTLS
import Tokens
import Wire

@testable import QueryService

/// A world's issuer `bus`, whose tokens call each consumer's system as its agency is called. The gateway `ops/bus` may
/// present them, and `ops/other` may not.
struct Bus {
    private let key: PrivateKey
    private let now: @Sendable () -> Int64

    /// - Parameter clock: that of the world, if it has one of its own.
    init(in world: World, clock: TestClock? = nil) async throws {
        key = try PrivateKey(pem: Self.file("signer.key"))
        now = { clock?.wallMilliseconds ?? WallClock.now() }
        for code in ["bus", "other"] {
            try await world.change(.principal, ["code": .string(code), "agency": "ops", "role": "gateway"])
        }
        try await world.change(
            .issuer,
            [
                "code": "bus", "issuer": "bus", "gateways": ["ops/bus"], "consumer": "sub", "require": ["aud": "kho"],
                "endUser": "user", "purpose": "why", "keys": try Self.keys("signer"),
            ])
        for name in World.consumers {
            try await world.change(
                .principal, ["code": "sys", "agency": .string(name), "identities": ["bus": .string(name)]])
        }
    }

    /// As an issuer's document has them.
    static func keys(_ names: String...) throws -> Document {
        .array(
            try names.map {
                ["until": "2099-12-31", "pem": .string(String(decoding: try file("\($0).pem"), as: UTF8.self))]
            })
    }

    private static func file(_ name: String) throws -> [UInt8] {
        Array(try Data(contentsOf: URL(fileURLWithPath: Certificates.shared.get().path(name))))
    }

    /// - Parameters:
    ///   - claims: others, as `,"user":"lan"`. They make another token of it.
    ///   - seconds: from now to its end.
    func token(for name: String, _ claims: String = "", endsIn seconds: Int64 = 600) -> [UInt8] {
        let end = now() / 1_000 + seconds
        return Array(
            SignedToken.make(claims: #"{"iss":"bus","aud":"kho","sub":"\#(name)","exp":\#(end)\#(claims)}"#, key: key)
                .utf8)
    }
}

extension RawClient {
    /// Presents a token; the answer.
    func bind(_ token: [UInt8], _ stream: UInt32, grace: UInt64 = 0) async throws -> Result<Bound, WireError> {
        try send(Bind(token: token, graceMilliseconds: grace), stream)
        let answer = try await answer(stream)
        if let error = answer.error { return .failure(error) }
        return .success(try Bound(decoding: answer.body))
    }
}
