import Catalogue
import Core
import Cryptography
import JSON

/// A token taken apart (RFC 7515, 7.1: header, claims and signature with points between them). Nothing of it is trusted
/// yet.
///
/// Keys, addresses and algorithms in the header are ignored: the issuer's registered keys decide.
package struct SignedToken: Sendable {
    /// The header, for display only.
    package let header: ClaimSet
    package let claims: ClaimSet
    package let signature: [UInt8]
    /// The first bytes of the token, which are signed: header and claims as they came.
    package let signedBytes: Int

    package enum Part: String, Sendable {
        case header, claims, signature
    }

    /// What keeps bytes from being a token.
    package enum Fault: Error, Equatable, Sendable {
        case tooLong(bytes: Int)
        case parts(Int)
        case base64(Part)
        case json(Part, InputError)
        /// The header has `crit`: a verifier that does not know what it names must refuse the token (RFC 7515, 4.1.11).
        case critical
    }

    package init(_ token: [UInt8]) throws(Fault) {
        guard token.count <= Limits.bindTokenBytes else { throw .tooLong(bytes: token.count) }
        let point = UInt8(ascii: ".")
        guard let first = token.firstIndex(of: point), let last = token.lastIndex(of: point), first < last,
            !token[first + 1..<last].contains(point)
        else {
            throw .parts(token.reduce(1) { $1 == point ? $0 + 1 : $0 })
        }
        func part(_ part: Part, _ range: Range<Int>) throws(Fault) -> [UInt8] {
            guard let bytes = Base64.decode(token.span.extracting(range)) else { throw .base64(part) }
            return bytes
        }
        func members(_ name: Part, _ range: Range<Int>) throws(Fault) -> ClaimSet {
            let bytes = try part(name, range)
            do throws(InputError) { return try ClaimSet(bytes) } catch { throw .json(name, error) }
        }
        signature = try part(.signature, last + 1..<token.count)
        header = try members(.header, 0..<first)
        guard !header.has("crit") else { throw .critical }
        claims = try members(.claims, first + 1..<last)
        signedBytes = last
    }

    /// SHA-256 of what is signed, where `token` is what this was made of.
    package func digest(of token: [UInt8], by hash: SHA256) -> Digest {
        hash.update(token.span.bytes.extracting(0..<signedBytes))
        return hash.finish()
    }
}

extension SignedToken {
    /// A token with these claims, a JSON object, signed with RS256 or ES256 as the key is.
    package static func make(claims: String, key: PrivateKey) -> String {
        let algorithm = key.kind == .p256 ? SignatureAlgorithm.es256 : .rs256
        let header = #"{"alg":"\#(algorithm.rawValue)","typ":"JWT"}"#
        let signed = Base64.encodeURL(Array(header.utf8)) + "." + Base64.encodeURL(Array(claims.utf8))
        return signed + "." + Base64.encodeURL(key.signature(of: SHA256.digest(of: Array(signed.utf8))))
    }
}
