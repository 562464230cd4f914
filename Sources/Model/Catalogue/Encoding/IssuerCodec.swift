import Core

extension Issuer: CatalogueObject {
    static var kind: ObjectKind { .issuer }
    var number: UInt32 { id.rawValue }

    func encoded() -> [UInt8] {
        var out = ByteWriter()
        out.write(UInt8(1))
        out.write(id.rawValue)
        out.write(active)
        out.write16(code)
        out.write16(issuer)
        out.write(UInt8(gateways.count))
        for gateway in gateways { out.write(gateway.rawValue) }
        switch consumer {
        case let .claim(name):
            out.write(UInt8(1))
            out.write16(name)
        case let .principal(id):
            out.write(UInt8(2))
            out.write(id.rawValue)
        }
        out.write(UInt8(require.count))
        for requirement in require {
            out.write16(requirement.claim)
            out.write16(requirement.value)
        }
        out.write(maxLifetimeSeconds)
        for claim in [endUserClaim, purposeClaim, caseClaim] { out.write16(claim ?? "") }
        out.write(UInt8(keys.count))
        for key in keys { key.encode(into: &out) }
        return out.bytes
    }

    init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            try reader.expectFormat()
            let id = IssuerID(try reader.readUInt32())
            let active = try reader.readBool()
            let code = try reader.readString16()
            let issuer = try reader.readString16()
            var gateways: [PrincipalID] = []
            for _ in 0..<(try reader.readUInt8()) { gateways.append(PrincipalID(try reader.readUInt32())) }
            let consumer: Consumer
            switch try reader.readUInt8() {
            case 1: consumer = .claim(try reader.readString16())
            case 2: consumer = .principal(PrincipalID(try reader.readUInt32()))
            default: throw .invalid(at: reader.position - 1, "unknown way to name a system")
            }
            var require: [Requirement] = []
            for _ in 0..<(try reader.readUInt8()) {
                require.append(Requirement(claim: try reader.readString16(), value: try reader.readString16()))
            }
            let maxLifetimeSeconds = try reader.readUInt32()
            let endUser = try reader.readString16(), purpose = try reader.readString16(),
                caseClaim = try reader.readString16()
            var keys: [Key] = []
            for _ in 0..<(try reader.readUInt8()) { keys.append(try Key(from: &reader)) }
            return Issuer(
                id: id, code: code, issuer: issuer, gateways: gateways, consumer: consumer, require: require,
                maxLifetimeSeconds: maxLifetimeSeconds, keys: keys, endUserClaim: endUser.isEmpty ? nil : endUser,
                purposeClaim: purpose.isEmpty ? nil : purpose, caseClaim: caseClaim.isEmpty ? nil : caseClaim,
                active: active)
        }
    }
}

extension Issuer.Key {
    fileprivate func encode(into out: inout ByteWriter) {
        out.write16(algorithm.rawValue)
        out.write(until.milliseconds)
        out.write16(publicKey)
        switch source {
        case .publicKey: out.write16([UInt8]())
        case let .certificate(bytes): out.write16(bytes)
        }
    }

    fileprivate init(from reader: inout ByteReader) throws(DecodingError) {
        algorithm = try reader.readName()
        until = LogTime(milliseconds: try reader.readInt64())
        publicKey = try reader.copiedBytes16()
        let certificate = try reader.copiedBytes16()
        source = certificate.isEmpty ? .publicKey : .certificate(certificate)
    }
}
