import Core
import Cryptography
import Records
import Wire

/// Where a scan or a count goes on. Sealed under the cluster's key: it holds the key of a record that its bearer may not see, and is worth
/// something only to the principal it was made for, for the same selection, fields and order or group, while rights are what they were.
struct PageToken: Equatable {
    /// `withheld` is an ordered scan among the records that withhold its field. Release 0.8.0 refuses such a token,
    /// whose position it would misread.
    enum Use: UInt8 { case scan = 1, count = 2, withheld = 3 }

    /// Where to go on: a key, or in an ordered scan the order's column and the key, as an index has them.
    enum Position: Equatable {
        case at([UInt8])
        case after([UInt8])
    }

    let use: Use
    let principal: PrincipalID
    let dataset: DatasetID
    /// What must be as it was when the token was made.
    enum Rights: Equatable {
        /// The whole catalogue, as release 0.1.0 has it.
        case policy(LogIndex)
        /// What the principal may do with the dataset (`AccessPlan.rights`).
        case plan(UInt64)
    }

    let rights: Rights
    let position: Position

    /// Bytes of every token: its length would tell that of a key which its bearer may not see.
    static let bytes = AESGCM.nonceBytes + firstPlainBytes + AESGCM.tagBytes

    // Two forms, of the same length. Selection and fields are bound as associated bytes in both.
    //
    // With a plan's rights: a `SaltedSeal` of: use u8, rights
    // u64, place u16 (the key's bytes, and in the highest bit whether it goes on behind the key), key, zeros. Principal and
    // dataset are bound as associated bytes.
    //
    // As release 0.1.0 has it, with a policy's index: what AES-GCM makes, under the cluster's own key, of: format u8 (1), use u8,
    // principal u32, dataset u32, policy index u64, after u8, key bytes16, zeros. A key may seal 2^32 messages with random nonces
    // (NIST SP 800-38D, 8.3), and this one is never changed.

    private static let firstPlainBytes = 21 + Limits.recordKeyBytes
    private static let salted = SaltedSeal(label: "kho page token", bytes: bytes)
    private static let behind: UInt16 = 1 << 15

    /// - Parameters:
    ///   - key: the cluster's.
    ///   - arrangement: the order of a scan or the group of a count, as the request has it.
    func sealed(key: [UInt8], selection: Selection, fields: FieldMask?, arrangement: String = "") -> [UInt8] {
        let bound = Self.bound(selection, fields, arrangement)
        switch rights {
        case let .policy(index): return sealedAsFirst(index, key: key, bound)
        case let .plan(rights):
            let (isBehind, place) = switch position {
            case let .at(key): (false, key)
            case let .after(key): (true, key)
            }
            var out = ByteWriter(capacity: Self.salted.plainBytes)
            out.write(use.rawValue)
            out.write(rights)
            out.write(UInt16(place.count) | (isBehind ? Self.behind : 0))
            out.write(raw: place)
            return Self.salted.seal(out.bytes, key: key, associated: Self.bound(principal, dataset) + bound)
        }
    }

    private func sealedAsFirst(_ index: LogIndex, key: [UInt8], _ bound: [UInt8]) -> [UInt8] {
        var out = ByteWriter(capacity: Self.firstPlainBytes)
        out.write(UInt8(1))
        out.write(use.rawValue)
        out.write(principal.rawValue)
        out.write(dataset.rawValue)
        out.write(index.rawValue)
        switch position {
        case let .at(key):
            out.write(false)
            out.write16(key)
        case let .after(key):
            out.write(true)
            out.write16(key)
        }
        out.write(raw: [UInt8](repeating: 0, count: max(0, Self.firstPlainBytes - out.count)))
        return AESGCM.seal(out.bytes, key: key, nonce: SystemRandom.bytes(AESGCM.nonceBytes), associated: bound)
    }

    /// Nil for anything but an unaltered token that was made under this key for this principal, dataset and selection.
    init?(
        _ sealed: [UInt8], key: [UInt8], principal: PrincipalID, dataset: DatasetID, selection: Selection, fields: FieldMask?,
        arrangement: String = ""
    ) {
        guard key.count == AESGCM.keyBytes, sealed.count == Self.bytes else { return nil }
        let bound = Self.bound(selection, fields, arrangement)
        let token: PageToken?
        if let plain = Self.salted.open(sealed, key: key, associated: Self.bound(principal, dataset) + bound) {
            token = Self.token(plain, principal, dataset)
        } else {
            token = AESGCM.open(sealed, key: key, associated: bound).flatMap(Self.firstToken)
        }
        guard let token, token.principal == principal, token.dataset == dataset else { return nil }
        self = token
    }

    private static func token(_ plain: [UInt8], _ principal: PrincipalID, _ dataset: DatasetID) -> PageToken? {
        try? plain.reading { reader throws(DecodingError) in
            guard let use = Use(rawValue: try reader.readUInt8()) else { throw .invalid(at: 0, "not a token") }
            let rights = Rights.plan(try reader.readUInt64())
            let place = try reader.readUInt16()
            let key = try reader.copiedBytes(Int(place & ~behind))
            return PageToken(
                use: use, principal: principal, dataset: dataset, rights: rights,
                position: place & behind != 0 ? .after(key) : .at(key))
        }
    }

    private static func firstToken(_ plain: [UInt8]) -> PageToken? {
        try? plain.reading { reader throws(DecodingError) in
            guard try reader.readUInt8() == 1, let use = Use(rawValue: try reader.readUInt8()) else {
                throw .invalid(at: 0, "not a token")
            }
            let principal = PrincipalID(try reader.readUInt32())
            let dataset = DatasetID(try reader.readUInt32())
            let rights = Rights.policy(LogIndex(try reader.readUInt64()))
            let isAfter = try reader.readBool()
            let key = try reader.copiedBytes16()
            return PageToken(
                use: use, principal: principal, dataset: dataset, rights: rights, position: isAfter ? .after(key) : .at(key))
        }
    }

    init(use: Use, principal: PrincipalID, dataset: DatasetID, rights: Rights, position: Position) {
        self.use = use
        self.principal = principal
        self.dataset = dataset
        self.rights = rights
        self.position = position
    }

    private static func bound(_ principal: PrincipalID, _ dataset: DatasetID) -> [UInt8] {
        var out = ByteWriter(capacity: 8)
        out.write(principal.rawValue)
        out.write(dataset.rawValue)
        return out.bytes
    }

    /// What the token is worth something for.
    private static func bound(_ selection: Selection, _ fields: FieldMask?, _ arrangement: String) -> [UInt8] {
        var out = ByteWriter()
        selection.encode(into: &out)
        // All fields and none are not the same.
        out.write(fields != nil)
        for field in fields?.fields ?? [] { out.write(field.rawValue) }
        if !arrangement.isEmpty {
            // No field has this number.
            out.write(UInt16.max)
            out.write16(arrangement)
        }
        return out.bytes
    }
}
