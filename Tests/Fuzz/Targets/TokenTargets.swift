import Core
@testable import Gate
import Records
@testable import Tokens
import Wire

/// Page tokens: sealed bytes that come back from clients. A token is not forged by chance, so bytes are also sealed before they are read.
let tokenTargets = [
    FuzzTarget(
        name: "page-token",
        run: { bytes in
            var order: String = String(decoding: bytes.dropFirst(32), as: UTF8.self)
            func read(_ sealed: [UInt8], _ selection: Selection = Selection(), by principal: UInt8 = 0, of dataset: UInt8 = 0) -> PageToken? {
                PageToken(
                    sealed, key: key, principal: PrincipalID(UInt32(principal)), dataset: DatasetID(UInt32(dataset)), selection: selection,
                    fields: nil, arrangement: order)
            }
            guard read(bytes) == nil else { throw FuzzFinding(what: "a forged token") }
            guard bytes.count >= 18 else { return }
            let number = bytes[..<8].reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            // A position is a record's key or part of an index's entry, and neither is longer.
            let place = Array(bytes[12...].prefix(Limits.recordKeyBytes))
            let token = PageToken(
                use: bytes[8] % 2 == 0 ? .scan : .count, principal: PrincipalID(UInt32(bytes[9])), dataset: DatasetID(UInt32(bytes[10])),
                rights: number, position: bytes[11] % 2 == 0 ? .at(place) : .after(place))
            var sealed = token.sealed(key: key, selection: Selection(), fields: nil, arrangement: order)
            guard read(sealed, by: bytes[9], of: bytes[10]) == token else { throw FuzzFinding(what: "a token is read as another") }
            guard read(sealed, Selection(prefix: [1]), by: bytes[9], of: bytes[10]) == nil else { throw FuzzFinding(what: "another selection's") }
            guard read(sealed, by: bytes[9] ^ 1, of: bytes[10]) == nil else { throw FuzzFinding(what: "another principal's") }
            order += "a"
            guard read(sealed, by: bytes[9], of: bytes[10]) == nil else { throw FuzzFinding(what: "another order's") }
            order.unicodeScalars.removeLast()
            sealed[Int(bytes[17]) % sealed.count] ^= 1 << (bytes[16] % 8)
            guard read(sealed, by: bytes[9], of: bytes[10]) == nil else { throw FuzzFinding(what: "an altered token") }
        }, seeds: { [Array(0..<40), []] }),
    // Signed tokens, which anybody behind a gateway sends.
    FuzzTarget(
        name: "signed-token",
        run: { bytes in
            guard let token = try? SignedToken(bytes) else { return }
            guard token.claims.members.count <= bytes.count, token.signedBytes + 1 + token.signature.count <= bytes.count else {
                throw FuzzFinding(what: "a token has more than its bytes")
            }
        },
        seeds: {
            let claims = Base64.encode(Array(#"{"iss": "a", "exp": "1798762500", "aud": ["kho", 1, {"b": null}]}"#.utf8))
            return ["e30.\(claims).AAAA", "eyJhbGciOiJub25lIn0.e30.", "..", "a.b.c.d.e"].map { Array($0.utf8) }
        }),
    // Their claims, without the base64 around them.
    FuzzTarget(
        name: "claims",
        run: { bytes in
            guard var claims = try? ClaimSet(bytes) else { return }
            let members = claims.members
            claims.lift("realm.roles")
            guard claims.members.starts(with: members) else { throw FuzzFinding(what: "lifting changes a claim") }
            for member in members { _ = claims.seconds(member.name) }
        },
        seeds: {
            [
                #"{"iss": "a\/b", "exp": 1798762500, "aud": ["kho", "\u00e9\ud83d\ude00"], "realm": {"roles": [true, null, -1.5e3]}}"#, #"{"a": 1, "\u0061": 1}"#, "{}",
                "{\"a\":[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]}",
            ].map { Array($0.utf8) }
        }),
]

private let key = [UInt8](repeating: 7, count: 32)
