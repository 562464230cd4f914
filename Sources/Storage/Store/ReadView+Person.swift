import Catalogue
import Core
import LMDB
import Records

extension ReadView {
    /// The number of the person that a record is about, for the disclosure log alone. Nil if the dataset names no
    /// person, or the record is absent, has no number, or was written after `index`.
    package func personForLog(
        of key: [UInt8], in dataset: Dataset, unchangedSince index: LogIndex = LogIndex(.max)
    ) throws(StoreError) -> String? {
        guard let person = dataset.person else { return nil }
        guard case .field(let field) = person else { return String(decoding: key, as: UTF8.self) }
        let whole = Applier.key(dataset.id, key)
        let bytes = try lmdbBorrowing(reader.transaction) { [databases] transaction throws(LMDBError) in
            try transaction.copied(databases.records, whole)
        }
        guard let bytes else { return nil }
        do throws(RecordError) {
            let record = try RecordView(bytes.span.bytes)
            try record.verify(key: key.span.bytes)
            guard record.modifiedAt <= index, let slot = record.slot(of: field), slot.length >= 0 else { return nil }
            return record.content(slot).withUnsafeBytes { text in
                // Cut as the lines of reads are.
                var end = min(text.count, Limits.recordKeyBytes)
                while end > 0, end < text.count, UTF8.isContinuation(text[end]) { end -= 1 }
                return String(decoding: text[..<end], as: UTF8.self)
            }
        } catch { throw .corruptRecord(dataset: dataset.id) }
    }
}
