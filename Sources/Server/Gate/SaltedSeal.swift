import Core
import Cryptography

/// Seals what a client carries and may not read.
///
///     salt, 10 bytes | AES-GCM (nonce, text, tag) under HMAC-SHA256(the cluster's key, label | salt)
///
/// One key may seal 2^32 messages with random nonces (NIST SP 800-38D, 8.3), and the cluster's key never changes. So
/// each salt derives a key of its own.
struct SaltedSeal {
    /// The label keeps the kinds of message apart.
    let label: String
    /// Bytes of every sealed message. The text is padded with zeros, since its length would tell that of a key.
    let bytes: Int

    private static let saltBytes: Int = 10
    private static let hintRange: Range<Int> = saltBytes..<saltBytes + 4

    /// Bytes of the padded text.
    var plainBytes: Int { bytes - Self.saltBytes - AESGCM.nonceBytes - AESGCM.tagBytes }

    /// - Parameter hint: a number that everybody can read. It takes the place of the nonce's first four bytes.
    func seal(_ plain: [UInt8], key: [UInt8], associated: [UInt8], hint: UInt32? = nil) -> [UInt8] {
        let padded: [UInt8] = plain + repeatElement(0, count: max(0, plainBytes - plain.count))
        var random: [UInt8] = SystemRandom.bytes(Self.saltBytes + AESGCM.nonceBytes)
        if let hint { withUnsafeBytes(of: hint.bigEndian) { random.replaceSubrange(Self.hintRange, with: $0) } }
        let (salt, nonce) = (Array(random[..<Self.saltBytes]), Array(random[Self.saltBytes...]))
        return salt + AESGCM.seal(padded, key: derived(key, salt), nonce: nonce, associated: associated)
    }

    /// Returns the padded text; nil unless `sealed` is unaltered and was made with this key and these associated bytes.
    func open(_ sealed: [UInt8], key: [UInt8], associated: [UInt8]) -> [UInt8]? {
        open(sealed, key: key, associatedWithOneOf: CollectionOfOne(associated))
    }

    /// Like `open`, with the first associated bytes that fit.
    func open(_ sealed: [UInt8], key: [UInt8], associatedWithOneOf candidates: some Sequence<[UInt8]>) -> [UInt8]? {
        guard sealed.count == bytes else { return nil }
        let (salt, rest) = (Array(sealed[..<Self.saltBytes]), Array(sealed[Self.saltBytes...]))
        let key: [UInt8] = derived(key, salt)
        for associated in candidates {
            if let plain = AESGCM.open(rest, key: key, associated: associated) { return plain }
        }
        return nil
    }

    /// The hint, not yet authenticated. It is a random number if the message was sealed without one.
    func hint(of sealed: [UInt8]) -> UInt32? {
        sealed.count == bytes ? sealed[Self.hintRange].reduce(UInt32(0)) { $0 << 8 | UInt32($1) } : nil
    }

    private func derived(_ key: [UInt8], _ salt: [UInt8]) -> [UInt8] {
        HMACSHA256.authenticate(Array(label.utf8) + salt, key: key)
    }
}
