import Catalogue
import Core
import Records

/// Makes the digest of a record's key and values alone, as an export shows them. Unlike the stored digest, it is the
/// same when the record is written again, also to a dataset that was deleted and made anew.
///
/// It is XXH3 over the key and a sum, modulo 2¹²⁸ and little-endian, of XXH3 over `name | 0 | kind u8 | content` of
/// each field of the schema that has a value. Null counts as absent.
struct ContentDigestion {
    /// By the field's number: what precedes its content. Empty for a field that the schema does not have.
    private var labels: [[UInt8]] = []

    init(_ dataset: Dataset) {
        for field in dataset.schema.fields {
            let index = Int(field.id.rawValue)
            while labels.count <= index { labels.append([]) }
            labels[index] = Array(field.name.utf8) + [0, field.kind.rawValue]
        }
    }

    /// - Parameter key: without the dataset's number.
    func digest(key: RawSpan, _ record: borrowing RecordView) -> RecordsDigest {
        var sum: UInt128 = 0
        record.forEachSlot { slot in
            let index = Int(slot.id.rawValue)
            guard slot.length >= 0, index < labels.count, !labels[index].isEmpty else { return }
            let label = labels[index]
            sum &+= XXH3.hash(label.span.bytes, record.content(slot))
        }
        let words = InlineArray<1, UInt128>(repeating: sum.littleEndian)
        return RecordsDigest(key: key, record: words.span.bytes)
    }
}
