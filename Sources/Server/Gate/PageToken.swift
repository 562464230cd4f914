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
    /// What the principal could do with the dataset when the token was made (`AccessPlan.rights`).
    let rights: UInt64
    let position: Position

    /// Bytes of every token: its length would tell that of a key which its bearer may not see.
    static let bytes: Int = 49 + Limits.recordKeyBytes

    // A `SaltedSeal` of: use u8, rights u64, place u16 (the key's bytes, and in the highest bit whether it goes on behind
    // the key), key, zeros. Principal, dataset, selection and fields are bound as associated bytes.
    private static let salted = SaltedSeal(label: "kho page token", bytes: bytes)
    private static let behind: UInt16 = 1 << 15

    /// - Parameters:
    ///   - key: the cluster's.
    ///   - arrangement: the order of a scan or the group of a count, as the request has it.
    func sealed(key: [UInt8], selection: Selection, fields: FieldMask?, arrangement: String = "") -> [UInt8] {
        let (isBehind, place) = switch position {
        case let .at(key): (false, key)
        case let .after(key): (true, key)
        }
        var out = ByteWriter(capacity: Self.salted.plainBytes)
        out.write(use.rawValue)
        out.write(rights)
        out.write(UInt16(place.count) | (isBehind ? Self.behind : 0))
        out.write(raw: place)
        let bound = Self.bound(principal, dataset) + Self.bound(selection, fields, arrangement)
        return Self.salted.seal(out.bytes, key: key, associated: bound)
    }

    /// Nil for anything but an unaltered token that was made under this key for this principal, dataset and selection.
    init?(
        _ sealed: [UInt8], key: [UInt8], principal: PrincipalID, dataset: DatasetID, selection: Selection, fields: FieldMask?,
        arrangement: String = ""
    ) {
        guard key.count == AESGCM.keyBytes, sealed.count == Self.bytes else { return nil }
        let bound = Self.bound(principal, dataset) + Self.bound(selection, fields, arrangement)
        guard let plain = Self.salted.open(sealed, key: key, associated: bound),
            let token = Self.token(plain, principal, dataset)
        else { return nil }
        self = token
    }

    private static func token(_ plain: [UInt8], _ principal: PrincipalID, _ dataset: DatasetID) -> PageToken? {
        try? plain.reading { reader throws(DecodingError) in
            guard let use = Use(rawValue: try reader.readUInt8()) else { throw .invalid(at: 0, "not a token") }
            let rights = try reader.readUInt64()
            let place = try reader.readUInt16()
            let key = try reader.copiedBytes(Int(place & ~behind))
            return PageToken(
                use: use, principal: principal, dataset: dataset, rights: rights,
                position: place & behind != 0 ? .after(key) : .at(key))
        }
    }

    init(use: Use, principal: PrincipalID, dataset: DatasetID, rights: UInt64, position: Position) {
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
