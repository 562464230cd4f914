import Core
import Records

/// What is taken out of a key as somebody registers it: a certificate (RFC 5280, 4.1), or a public key alone.
struct RegisteredKey {
    /// The one algorithm that the key is for.
    let algorithm: SignatureAlgorithm
    /// The SubjectPublicKeyInfo.
    let publicKey: [UInt8]
    let source: Issuer.Key.Source
    /// When the certificate itself expires; nil for a public key, and for a certificate without an end.
    private(set) var certificateEnd: LogTime?

    init(pem: String) throws(KeyError) {
        let block = try PEMBlock(pem)
        switch block.label {
        case "CERTIFICATE":
            let certificate = try Certificate(block.bytes)
            guard !certificate.isForLocalhost else {
                throw KeyError(
                    message:
                        "this certificate is for CN=localhost, as software is shipped with it, so everybody may have "
                        + "its private key and could sign as any system; have the issuer sign with a key of its own")
            }
            publicKey = certificate.publicKey
            source = .certificate(block.bytes)
            certificateEnd = certificate.end
        case "PUBLICKEY":
            publicKey = block.bytes
            source = .publicKey
        case "RSAPUBLICKEY":
            throw KeyError(
                message: "expected PUBLIC KEY; openssl rsa -RSAPublicKey_in -pubout makes it of an RSA PUBLIC KEY")
        default: throw KeyError(message: "expected a CERTIFICATE or a PUBLIC KEY")
        }
        algorithm = try Self.algorithm(of: publicKey)
    }

    // MARK: Keys

    private static let rsa: [UInt8] = [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x01, 0x01]
    private static let ellipticCurve: [UInt8] = [0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x02, 0x01]
    private static let p256: [UInt8] = [0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x03, 0x01, 0x07]

    /// What the SubjectPublicKeyInfo is for. Throws for a key that is too weak, and for those that nobody checks here.
    private static func algorithm(of publicKey: [UInt8]) throws(KeyError) -> SignatureAlgorithm {
        var all = DERReader(publicKey[...])
        var info = DERReader(try all.next(DERReader.Tag.sequence).content)
        try all.expectEnd()
        var kind = DERReader(try info.next(DERReader.Tag.sequence).content)
        let bits = try info.next(DERReader.Tag.bitString).content
        try info.expectEnd()
        // No unused bits before the key.
        guard bits.first == 0 else { throw .damaged }
        let name = try kind.next(DERReader.Tag.identifier).content
        let key = bits.dropFirst()
        if name.elementsEqual(rsa) {
            guard try kind.next(DERReader.Tag.null).content.isEmpty, kind.isAtEnd else { throw .damaged }
            try checkRSA(key)
            return .rs256
        }
        guard name.elementsEqual(ellipticCurve) else {
            throw KeyError(message: "expected an RSA key or one on the curve P-256")
        }
        guard kind.nextTag == DERReader.Tag.identifier, try kind.next().content.elementsEqual(p256), kind.isAtEnd else {
            throw KeyError(message: "expected a key on the curve P-256 (prime256v1), since ES256 has no other")
        }
        // 4 and both coordinates (SEC 1, 2.3.3).
        guard key.first == 4, key.count == 65 else {
            throw KeyError(
                message: "expected an uncompressed point; openssl ec -pubin -conv_form uncompressed makes it")
        }
        return .es256
    }

    private static func checkRSA(_ key: ArraySlice<UInt8>) throws(KeyError) {
        var all = DERReader(key)
        var numbers = DERReader(try all.next(DERReader.Tag.sequence).content)
        try all.expectEnd()
        let modulus = try positive(numbers.next(DERReader.Tag.integer))
        let exponent = try positive(numbers.next(DERReader.Tag.integer))
        try numbers.expectEnd()
        let bits = modulus.count * 8 - (modulus.first?.leadingZeroBitCount ?? 0)
        guard (2_048...4_096).contains(bits) else {
            throw KeyError(message: "an RSA key has 2,048 to 4,096 bits, and this one has \(bits)")
        }
        // OpenSSL takes no longer one beside a large modulus.
        guard exponent.count <= 8, exponent.elementsEqual([1]) == false, exponent.last.map({ $0 % 2 == 1 }) == true,
            modulus.last.map({ $0 % 2 == 1 }) == true
        else { throw .damaged }
    }

    /// An integer's bytes, without the zero that makes it positive.
    private static func positive(_ integer: DERReader.Element) throws(KeyError) -> ArraySlice<UInt8> {
        guard let first = integer.content.first, first < 0x80 else { throw .damaged }
        return first == 0 ? integer.content.dropFirst() : integer.content
    }
}

/// The parts of a certificate that say which key it is about, whose, and until when.
private struct Certificate {
    let publicKey: [UInt8]
    let isForLocalhost: Bool
    let end: LogTime?

    init(_ bytes: [UInt8]) throws(KeyError) {
        var all = DERReader(bytes[...])
        var certificate = DERReader(try all.next(DERReader.Tag.sequence).content)
        try all.expectEnd()
        var fields = DERReader(try certificate.next(DERReader.Tag.sequence).content)
        if fields.nextTag == DERReader.Tag.version { _ = try fields.next() }
        _ = try fields.next(DERReader.Tag.integer)
        // The signature's algorithm, and who signed.
        _ = try fields.next(DERReader.Tag.sequence)
        _ = try fields.next(DERReader.Tag.sequence)
        var validity = DERReader(try fields.next(DERReader.Tag.sequence).content)
        _ = try validity.next()
        end = Self.time(try validity.next())
        isForLocalhost = try Self.isLocalhost(try fields.next(DERReader.Tag.sequence).content)
        publicKey = Array(try fields.next(DERReader.Tag.sequence).whole)
    }

    private static let commonName: [UInt8] = [0x55, 0x04, 0x03]

    /// Whether the subject's common name is `localhost`, in whatever kind of string and case.
    private static func isLocalhost(_ subject: ArraySlice<UInt8>) throws(KeyError) -> Bool {
        var names = DERReader(subject)
        while !names.isAtEnd {
            var set = DERReader(try names.next(DERReader.Tag.set).content)
            while !set.isAtEnd {
                var name = DERReader(try set.next(DERReader.Tag.sequence).content)
                let isCommonName = try name.next(DERReader.Tag.identifier).content.elementsEqual(commonName)
                // Some kinds of string have letters of two or four bytes.
                let letters = try name.next().content.filter { $0 != 0 }.map { $0 | 0x20 }
                if isCommonName, letters == Array("localhost".utf8) { return true }
            }
        }
        return false
    }

    /// Parses `YYMMDDhhmmssZ` or `YYYYMMDDhhmmssZ`; nil for another, and for one that means that there is no end.
    private static func time(_ element: DERReader.Element) -> LogTime? {
        var digits = String(decoding: element.content, as: UTF8.self)
        if element.tag == DERReader.Tag.utcTime { digits = (digits < "5" ? "20" : "19") + digits }
        let parts = Array(digits.utf8)
        guard parts.count == 15 else { return nil }
        func part(_ start: Int, _ count: Int) -> String {
            String(decoding: parts[start..<start + count], as: UTF8.self)
        }
        let date = "\(part(0, 4))-\(part(4, 2))-\(part(6, 2))"
        return TimestampText.parse("\(date)T\(part(8, 2)):\(part(10, 2)):\(part(12, 2))Z").map {
            LogTime(milliseconds: $0)
        }
    }
}
