import Catalogue
import Core
import Cryptography

/// The issuers' keys as libcrypto has them, each read once.
struct IssuerKeys {
    private var keys: [IssuerID: [PublicKey?]] = [:]
    /// Signatures that were checked, good and bad.
    private(set) var signatures = 0

    /// Reads the keys again where they are needed, since issuers have changed.
    mutating func forget() { keys = [:] }

    /// The issuer's key in force that signed this. All are tried, since a token's own word for its key counts for
    /// nothing.
    mutating func signer(of signature: [UInt8], digest: Digest, issuer: Issuer, at milliseconds: Int64) -> Issuer.Key? {
        let own = keys[issuer.id] ?? issuer.keys.map { PublicKey(subjectPublicKeyInfo: $0.publicKey) }
        keys[issuer.id] = own
        for (registered, key) in zip(issuer.keys, own) where milliseconds < registered.until.milliseconds {
            guard let key, registered.algorithm.fits(key.kind) else { continue }
            signatures += 1
            if key.verifies(signature, of: digest) { return registered }
        }
        return nil
    }
}

extension SignatureAlgorithm {
    func fits(_ kind: SignatureKind) -> Bool {
        switch (self, kind) {
        case (.rs256, .rsa), (.es256, .p256): true
        case (.rs256, _), (.es256, _): false
        }
    }
}
