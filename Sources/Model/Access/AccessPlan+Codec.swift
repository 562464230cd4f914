import Catalogue
import Core
import Records

/// The grants of a plan as bytes. A committed load keeps them, so that a revocation cannot stop it halfway.
///
///     for each grant: is the owner's u8 | actions u8 | count u16, field u16 … | condition bytes32, empty for none
extension AccessPlan {
    /// Equal for two plans that judge every write alike. The owner's grant covers all others.
    package var encodedGrants: [UInt8] {
        var out = ByteWriter()
        for grant in grants where grant.source == .owner || !isOwner {
            out.write(grant.source == .owner)
            out.write(grant.actions.byte)
            out.write(UInt16(grant.fields.count))
            for field in grant.fields.fields { out.write(field.rawValue) }
            out.write32(grant.condition?.encoded() ?? [])
        }
        return out.bytes
    }

    static func grants(decoding bytes: [UInt8]) throws(DecodingError) -> [Grant] {
        try bytes.reading { reader throws(DecodingError) in
            var grants: [Grant] = []
            while !reader.isAtEnd {
                let source: Source = try reader.readBool() ? .owner : .agreement(code: "")
                let actions = Actions(byte: try reader.readUInt8())
                var fields: [FieldID] = []
                for _ in 0..<(try reader.readCount16(minimumSize: 2)) {
                    fields.append(FieldID(try reader.readUInt16()))
                }
                let encoded = try reader.copiedBytes32()
                let condition = encoded.isEmpty ? nil : try Condition(decoding: encoded, isSubstituted: true)
                grants.append(Grant(actions: actions, fields: FieldMask(fields), condition: condition, source: source))
            }
            return grants
        }
    }
}
