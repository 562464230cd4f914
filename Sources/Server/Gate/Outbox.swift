import Access
import Core
import Records
import Store
import Wire

/// The connection that owns an `Outbox`.
package protocol OutboxDelegate: AnyObject {
    /// Returns what the disclosure log records about the origin of a request in flight.
    func attribution(of stream: UInt32, handle: UInt32?) -> Attribution
    /// Held frames have become ready to send.
    func heldFramesReleased()
    /// The log has failed, so the held frames will never be released.
    func heldFramesLost()
}

/// The outgoing frames of one connection. Used on its event loop only.
///
/// Other modules cannot write bytes here. They append a `ControlMessage`, or have this module read records.
@usableFromInline package final class Outbox {
    // Nothing calls back while these change, so exclusivity is not checked for each GET.
    @exclusivity(unchecked) @usableFromInline var frames: ByteWriter = ByteWriter()
    @exclusivity(unchecked) @usableFromInline var held: HeldAnswers = HeldAnswers()
    /// By stream, the ticket that an error must wait for.
    @exclusivity(unchecked) var errorTickets: StreamTable<UInt64> = StreamTable()
    /// The stream whose `DUPLICATE` has just got its line, or needs none.
    var loggedDuplicate: UInt32?
    var loadLine: LoadLine?
    /// The ticket of the frames that were held last. The owner resets it to 0, to see whether its next answer waits.
    @exclusivity(unchecked) @usableFromInline package var newTicket: UInt64 = 0
    /// Bytes of the largest frame that the client accepts.
    @exclusivity(unchecked) package var frameBytesMax: Int = Limits.frameBytes
    /// The owner, retained until `close`. A weak reference would slow every retain of the connection.
    package var delegate: (any OutboxDelegate)?

    /// Creates an empty outbox.
    package init() {}

    /// Bytes that `send` would hand over.
    @inlinable package var readyBytes: Int { frames.count }
    /// Bytes that wait for the disclosure log.
    /// They count towards the connection's limit of unsent answers.
    @inlinable package var heldBytes: Int { held.bytes }

    /// Appends a frame without records. Throws, and appends nothing, if it has more than `max` bytes.
    package func append(_ message: ControlMessage, on stream: UInt32, max: Int = Limits.frameBytes) throws(FrameError) {
        try message.write(to: &frames, stream: stream, max: max)
    }

    /// The outcome of `appendPlainRecord`. Only `appended` has changed the outbox.
    package enum PlainOutcome { case appended, tooLarge, needsLog }

    /// Answers a GET that can show no personal data. Any other GET needs `GatedRead.get`.
    ///
    /// - Parameter location: where the record was found, if it was prefetched.
    package func appendPlainRecord(
        stream: UInt32, info: ReplyInfo, _ key: RawSpan, at location: RecordLocation, fields: FieldMask?,
        through plan: AccessPlan, _ view: borrowing ReadView
    ) throws(StoreError) -> PlainOutcome {
        if plan.showsPersonalData, let personal = plan.personal, personal.isShown(by: fields) { return .needsLog }
        let start: Int = frames.beginFrame(.record, stream: stream, info)
        let isFound: Bool
        do throws(StoreError) {
            isFound = try frames.writeRecord(key, at: location, fields: fields, through: plan, view)
        } catch {
            frames.cancelFrame(at: start)
            throw error
        }
        do throws(FrameError) { try frames.endFrame(at: start, max: frameBytesMax) } catch { return .tooLarge }
        plan.countGet(isFound: isFound)
        return .appended
    }

    /// Hands the ready frames to `write` in one piece, and removes them. `write` may append more.
    package func send(_ write: (UnsafeRawBufferPointer) -> Void) {
        guard !frames.bytes.isEmpty else { return }
        var bytes: [UInt8] = []
        swap(&bytes, &frames.bytes)
        bytes.withUnsafeBytes(write)
        guard frames.bytes.isEmpty, bytes.capacity <= 1 << 20 else { return }
        bytes.removeAll(keepingCapacity: true)
        swap(&bytes, &frames.bytes)
    }

    /// Frees the buffers that are empty.
    package func shrink() {
        if frames.bytes.isEmpty { frames = ByteWriter() }
        if held.isEmpty { held = HeldAnswers() }
        if errorTickets.isEmpty { errorTickets = StreamTable() }
    }

    /// Drops the held frames and the delegate, when the connection has ended.
    package func close() { (held, delegate) = (HeldAnswers(), nil) }
}

extension ByteWriter {
    /// Appends `found u8` and, if so, the masked record. Returns whether it is found.
    fileprivate mutating func writeRecord(
        _ key: RawSpan, at location: RecordLocation, fields: FieldMask?, through plan: AccessPlan,
        _ view: borrowing ReadView
    ) throws(StoreError) -> Bool {
        let found: Void? = try view.get(key, at: location, through: plan) { write(found: $0, fields: fields) }
        if found == nil { write(false) }
        return found != nil
    }

    /// Appends `1 u8 | length u32 | record`, straight from the store's page.
    @inline(__always)
    mutating func write(found record: borrowing MaskedRecord, fields: FieldMask?) {
        let start: Int = count
        record.write(into: &bytes, leaving: 5, requested: fields)
        let length: Int = count - start - 5
        bytes.withUnsafeMutableBytes { bytes in
            bytes.storeBytes(of: 1, toByteOffset: start, as: UInt8.self)
            bytes.storeBytes(of: UInt32(length).bigEndian, toByteOffset: start + 1, as: UInt32.self)
        }
    }
}
