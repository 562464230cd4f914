import COpenSSL
import Core

/// The two forms of an ECDSA signature: that of tokens, and the DER that libcrypto takes.
package enum ECDSASignature {
    /// Bytes of r and of s.
    static let numberBytes = 32

    /// `SEQUENCE { r INTEGER, s INTEGER }` of r and s, 32 bytes each.
    static func der(_ raw: [UInt8]) -> [UInt8] {
        invariant(raw.count == 2 * numberBytes, "r and s have 32 bytes each")
        let signature = ECDSA_SIG_new()
        defer { ECDSA_SIG_free(signature) }
        let r = BN_bin2bn(raw, Int32(numberBytes), nil)
        let s = BN_bin2bn(Array(raw[numberBytes...]), Int32(numberBytes), nil)
        invariant(signature != nil && ECDSA_SIG_set0(signature, r, s) == 1, "libcrypto has no memory")
        return [UInt8](unsafeUninitializedCapacity: Int(i2d_ECDSA_SIG(signature, nil))) { buffer, count in
            var next = buffer.baseAddress
            count = Int(i2d_ECDSA_SIG(signature, &next))
        }
    }

    /// r and s of what libcrypto wrote.
    static func raw(_ der: [UInt8]) -> [UInt8] {
        let signature = der.withUnsafeBufferPointer { bytes in
            var next = bytes.baseAddress
            return d2i_ECDSA_SIG(nil, &next, bytes.count)
        }
        invariant(signature != nil, "a signature of libcrypto cannot be read")
        defer { ECDSA_SIG_free(signature) }
        return [ECDSA_SIG_get0_r(signature), ECDSA_SIG_get0_s(signature)].flatMap { number in
            var bytes = [UInt8](repeating: 0, count: numberBytes)
            invariant(BN_bn2binpad(number, &bytes, Int32(numberBytes)) == numberBytes, "r and s have 32 bytes each")
            return bytes
        }
    }
}
