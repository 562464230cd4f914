import Catalogue
import Core
import Cryptography
import Foundation
import Testing

@testable import Tokens

/// Tests/Vectors/tokens: a catalogue, and tokens that were signed by libraries of others.
struct Vectors: Decodable, Sendable {
    var catalogue: [JSON]
    var tokens: [Vector]

    struct Vector: Decodable, Sendable, CustomTestStringConvertible {
        var name: String
        var gateway: String
        /// Seconds since 1970.
        var at: Int64
        var token: String
        var verdict: Verdict

        struct Verdict: Decodable, Equatable, Sendable {
            // Who asks, and the second at which the token ends;
            var principal: String?
            var endUser: String?
            var ends: Int64?
            // or the issuer and the rule that refuses it.
            var issuer: String?
            var number: UInt8?
        }

        var testDescription: String { name }
    }

    static let shared: Vectors = {
        let file = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .appendingPathComponent("../Vectors/tokens/tokens.json")
        do { return try JSONDecoder().decode(Vectors.self, from: Data(contentsOf: file)) } catch {
            Issue.record(error, "\(file.path)")
            return Vectors(catalogue: [], tokens: [])
        }
    }()

    /// The token of this name, as bytes.
    static func token(_ name: String) throws -> [UInt8] {
        Array(try #require(shared.tokens.first { $0.name == name }, "\(name)").token.utf8)
    }
}

/// A value of a JSON file.
enum JSON: Decodable, Sendable {
    case bool(Bool), int(Int64), string(String), array([JSON]), object([String: JSON])

    init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if let value = try? container.decode(Bool.self) {
            self = .bool(value)
        } else if let value = try? container.decode(Int64.self) {
            self = .int(value)
        } else if let value = try? container.decode(String.self) {
            self = .string(value)
        } else if let value = try? container.decode([JSON].self) {
            self = .array(value)
        } else {
            self = .object(try container.decode([String: JSON].self))
        }
    }

    var document: Document {
        switch self {
        case let .bool(value): .bool(value)
        case let .int(value): .int(value)
        case let .string(value): .string(value)
        case let .array(values): .array(values.map(\.document))
        case let .object(members):
            .object(members.sorted { $0.key < $1.key }.map { Document.Member($0.key, $0.value.document) })
        }
    }
}

/// The vectors' catalogue, and the means to change it.
struct World {
    private(set) var catalogue = Catalogue()
    private var index: UInt64 = 1

    init() throws {
        _ = catalogue.genesis(
            clusterName: "test", tokenKey: [], administratorAgency: "ops", administrator: "admin", at: LogIndex(1))
        catalogue.raise(to: .newest, at: LogIndex(2))
        for object in Vectors.shared.catalogue {
            guard case let .object(members) = object.document else { continue }
            let kind = try #require(members.first { $0.name == "kind" }?.value.string.flatMap { ObjectKind(name: $0) })
            try change(kind, .object(members.filter { $0.name != "kind" }))
        }
    }

    mutating func change(_ kind: ObjectKind, _ document: Document, verb: CatalogueChange.Verb = .apply) throws {
        index += 1
        _ = try catalogue.apply(CatalogueChange(verb: verb, kind: kind, document: document), at: LogIndex(index + 1))
    }

    func principal(_ path: String) throws -> PrincipalID { try #require(catalogue.principal(path: path), "\(path)").id }

    /// Judges a token as the vectors write a verdict.
    func verdict(
        _ verifier: inout TokenVerifier, _ token: [UInt8], from gateway: String = "so-tttt/lgsp",
        at seconds: Int64 = World.now
    ) throws -> Vectors.Vector.Verdict {
        switch verifier.verify(token, from: try principal(gateway), in: catalogue, at: seconds * 1_000) {
        case let .success(token):
            let principal = try #require(catalogue.principal(token.principal))
            return .init(
                principal: catalogue.path(of: principal.id), endUser: token.endUser, ends: token.endsAt / 1_000)
        case let .failure(refusal):
            return .init(
                issuer: try refusal.issuer.map { try #require(catalogue.issuer($0)).code },
                number: refusal.rule.rawValue)
        }
    }

    static let now: Int64 = 1_798_761_700
}
