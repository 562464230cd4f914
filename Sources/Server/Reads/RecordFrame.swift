import Access
import Core
import Records
import Store
import Wire

/// What answers one read by a key, written straight from the store into the bytes that go out.
extension ByteWriter {
    /// Appends the frame that answers a GET: its head, the answer's info, whether the record is found, and what the plan shows of it.
    ///
    /// - Parameter place: where the record was found, if it was looked for ahead.
    /// - Returns: false if the frame would have more bytes than `max`, header included; nothing is appended then, nor if it throws.
    package mutating func writeRecordFrame(
        stream: UInt32, info: ReplyInfo, _ key: RawSpan, at place: RecordLocation, fields: FieldMask?, through plan: AccessPlan, _ view: borrowing ReadView,
        max: Int = Limits.frameBytes
    ) throws(StoreError) -> Bool {
        let start = beginFrame(.record, stream: stream, info)
        let isFound: Bool
        do throws(StoreError) { isFound = try writeRecord(key, at: place, fields: fields, through: plan, view) } catch {
            cancelFrame(at: start)
            throw error
        }
        do throws(FrameError) { try endFrame(at: start, max: max) } catch { return false }
        plan.countGet(isFound: isFound)
        return true
    }

    /// Appends whether the record is found, and what the plan shows of it: `found u8`, then the record with its length.
    ///
    /// - Returns: whether it is found.
    package mutating func writeRecord(
        _ key: RawSpan, at place: RecordLocation = .unknown, fields: FieldMask?, through plan: AccessPlan, _ view: borrowing ReadView
    ) throws(StoreError) -> Bool {
        let found: Void? = try view.get(key, at: place, through: plan) { record in write(found: record, fields: fields) }
        if found == nil { write(false) }
        return found != nil
    }

    /// Appends the same of a record that is found.
    @inline(__always)
    package mutating func write(found record: borrowing MaskedRecord, fields: FieldMask?) {
        let start = count
        record.write(into: &bytes, leaving: 5, requested: fields)
        let length = count - start - 5
        bytes.withUnsafeMutableBytes { bytes in
            bytes.storeBytes(of: 1, toByteOffset: start, as: UInt8.self)
            bytes.storeBytes(of: UInt32(length).bigEndian, toByteOffset: start + 1, as: UInt32.self)
        }
    }
}
