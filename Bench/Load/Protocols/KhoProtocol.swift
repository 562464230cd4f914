import Core
import Records
import Wire

/// What a load over KHO/1 asks for.
package struct KhoSpeech: Sendable {
    package var shape: DataShape
    package var dataset: DatasetID
    /// A dataset that the principal has no right to.
    package var deniedDataset: DatasetID
    /// Whether writes come: then a session is opened.
    package var writes: Bool
    package var question: Question?
    /// A token for each commune of a `Province`, if a gateway asks for them.
    package var tokens: [[UInt8]] = []
    /// Counts the records that came with the id of a line in the disclosure log.
    package var logged: LoggedAnswers?

    package init(shape: DataShape, dataset: DatasetID, deniedDataset: DatasetID, writes: Bool) {
        self.shape = shape
        self.dataset = dataset
        self.deniedDataset = deniedDataset
        self.writes = writes
    }
}

/// KHO/1 as its clients speak it: HELLO, BIND, a session for writes; a stream for each slot.
struct KhoProtocol: LoadProtocol {
    static let applicationProtocols = ["kho/1"]

    private let speech: KhoSpeech
    private let order = ScatteredOrder(count: OperationSource.scatterWindow)
    private var handle: UInt32 = 0
    private var gateway: KhoGateway?
    private var session: UInt64 = 0
    private var sequence: UInt64 = 0
    private(set) var isReady = false
    private(set) var failure = ""
    private(set) var signals: ServerSignals = ServerSignals()
    /// Records of a scan that has not ended, by slot.
    private var scanned: [UInt32] = []
    /// Those of them that came with the id of a line.
    private var scannedAndLogged: [UInt32] = []
    /// Where an answer's content begins: behind `ReplyInfo`.
    private static let infoBytes = 32
    /// Batches that a scan may send without being asked for more; none here has as many.
    static let scanCredit: UInt16 = 1_024

    /// The texts of the question, made once.
    private let filter: [UInt8], column: String

    init(_ speech: KhoSpeech) {
        self.speech = speech
        gateway = speech.tokens.isEmpty ? nil : KhoGateway(dataset: speech.dataset)
        (filter, column) = (Array((speech.question?.kho.filter ?? "").utf8), speech.question?.kho.column ?? "")
    }

    mutating func greet(into out: inout ByteWriter) {
        let features = speech.question == nil && gateway == nil ? 0 : Feature.orderAndGroups
        append(Hello(features: features, client: "kho-bench", clientVersion: Version.current), 0, &out)
        if gateway == nil { append(Bind(), 1, &out) }
        for (commune, token) in speech.tokens.enumerated() { append(Bind(token: token), UInt32(commune + 1), &out) }
    }

    /// The session is kept, since a principal has few, and a new one could end another connection's.
    mutating func resume(after lost: KhoProtocol) { (session, sequence) = (lost.session, lost.sequence) }

    func ping(into out: inout ByteWriter) -> Bool {
        append(Ping(number: 0), 0, &out)
        return true
    }

    // MARK: Requests

    mutating func write(_ operation: Operation, slot: Int, into out: inout ByteWriter) {
        let stream = UInt32(slot + 1)
        switch operation.kind {
        case .get where gateway != nil, .byNumber, .byName:
            beginScan(slot)
            gateway?.write(operation, stream: stream, into: &out)
        case .get, .readModifyWrite: get(speech.dataset, operation.record, stream, &out)
        case .deniedGet: get(speech.deniedDataset, operation.record, stream, &out)
        case .put, .update, .insert, .importBatch: write(operation, stream, &out)
        case .scan: scan(operation, slot, &out)
        case .question: ask(operation, slot, &out)
        }
    }

    private func get(_ dataset: DatasetID, _ record: UInt64, _ stream: UInt32, _ out: inout ByteWriter) {
        // In one piece, since nothing is asked as often: header, preamble (without parts: linearizable, all visible fields, no context), length of the key and key are 39 bytes.
        let key = DataShape.keyNumbers(record)
        var frame = (
            UInt64(23) << 32 | UInt64(FrameHeader.version) << 24 | UInt64(Opcode.get.rawValue) << 16, UInt64(stream) << 32,
            UInt64(handle) << 32 | UInt64(dataset.rawValue), UInt64(DataShape.keyBytes) << 40 | key.high >> 24, key.high << 40 | UInt64(key.low) << 8
        )
        frame = (frame.0.bigEndian, frame.1.bigEndian, frame.2.bigEndian, frame.3.bigEndian, frame.4.bigEndian)
        withUnsafeMutableBytes(of: &frame) { frame in
            let whole = UnsafeMutableRawBufferPointer(rebasing: frame[..<39])
            whole.storeBytes(of: CRC32C.of(RawSpan(_unsafeBytes: UnsafeRawBufferPointer(whole))).bigEndian, toByteOffset: 12, as: UInt32.self)
            out.bytes.append(contentsOf: whole)
        }
    }

    private func preamble(_ dataset: DatasetID, _ out: inout ByteWriter) {
        out.write(handle)
        out.write(dataset.rawValue)
        // No parts: linearizable, all visible fields, no context.
        out.write(UInt8(0))
    }

    private mutating func write(_ operation: Operation, _ stream: UInt32, _ out: inout ByteWriter) {
        let opcode: Opcode = operation.kind == .importBatch ? .batch : operation.kind == .update ? .update : .put
        let start = out.beginFrame(opcode, stream: stream)
        preamble(DatasetID(0), &out)
        sequence += 1
        out.write(session)
        out.write(sequence)
        out.write(UInt16(operation.count))
        if operation.kind == .importBatch {
            for place in 0..<operation.count { put(OperationSource.record(place, of: operation, order), operation.stamp, &out) }
        } else if operation.kind == .update {
            head(.update, of: operation.record, fields: 1, &out)
            field(DataShape.updatedField, of: operation.record, operation.stamp, &out)
        } else {
            put(operation.record, operation.stamp, &out)
        }
        end(start, &out)
    }

    // Operations in the layout of `WriteOperation`.

    private func put(_ record: UInt64, _ stamp: UInt64, _ out: inout ByteWriter) {
        head(.put, of: record, fields: DataShape.fields, &out)
        for field in 0..<DataShape.fields { self.field(field, of: record, stamp, &out) }
    }

    private func head(_ kind: WriteOperation.Kind, of record: UInt64, fields: Int, _ out: inout ByteWriter) {
        out.write(kind.rawValue)
        out.write(speech.dataset.rawValue)
        out.write(UInt16(DataShape.keyBytes))
        DataShape.writeKey(record, into: &out)
        out.write(UInt8(0))
        out.write(UInt16(fields))
    }

    private func field(_ field: Int, of record: UInt64, _ stamp: UInt64, _ out: inout ByteWriter) {
        out.write(UInt16(field + 1))
        if field == DataShape.numberField {
            out.write(ValueKind.int64.rawValue)
            out.write(Int32(8))
            out.write(DataShape.number(of: record))
        } else {
            out.write(ValueKind.string.rawValue)
            speech.shape.writeText32(field, of: record, stamp: stamp, into: &out)
        }
    }

    private mutating func beginScan(_ slot: Int) {
        while scanned.count <= slot {
            scanned.append(0)
            scannedAndLogged.append(0)
        }
        scanned[slot] = 0
        scannedAndLogged[slot] = 0
    }

    /// In the layout of `Scan`, so that the filter needs no string.
    private mutating func ask(_ operation: Operation, _ slot: Int, _ out: inout ByteWriter) {
        beginScan(slot)
        guard let question = speech.question, question != .count else { return count(slot, behind: [], &out) }
        let start = out.beginFrame(.scan, stream: UInt32(slot + 1))
        preamble(speech.dataset, &out)
        // No prefix, first key or last key.
        out.write(UInt32(0))
        out.write(false)
        let length = out.count
        out.write(UInt16(0))
        out.write(raw: filter)
        out.write(UInt8(ascii: "'"))
        question.writeLiteral(for: operation.record, into: &out)
        out.write(UInt8(ascii: "'"))
        out.overwrite(UInt16(out.count - length - 2), at: length)
        out.write(UInt32(question.limit))
        out.write(UInt16(question.limit))
        out.write(Self.scanCredit)
        // No token.
        out.write(UInt16(0))
        if !column.isEmpty { out.write16(column) }
        end(start, &out)
    }

    private func count(_ slot: Int, behind token: [UInt8], _ out: inout ByteWriter) {
        let preamble = RequestPreamble(handle: handle, dataset: speech.dataset)
        append(Count(preamble: preamble, selection: Selection(), token: token, group: column), UInt32(slot + 1), &out)
    }

    private mutating func scan(_ operation: Operation, _ slot: Int, _ out: inout ByteWriter) {
        beginScan(slot)
        append(
            Scan(
                preamble: RequestPreamble(handle: handle, dataset: speech.dataset), selection: Selection(from: DataShape.key(operation.record)),
                limit: operation.count, batchRecords: UInt16(clamping: operation.count), credit: Self.scanCredit), UInt32(slot + 1), &out)
    }

    private func append(_ message: some WireMessage, _ stream: UInt32, _ out: inout ByteWriter) {
        // Far below every limit.
        try? out.writeFrame(message, stream: stream)
    }

    private func end(_ start: Int, _ out: inout ByteWriter) { try? out.endFrame(at: start) }

    // MARK: Answers

    mutating func next(in bytes: UnsafeRawBufferPointer, from offset: inout Int, out: inout ByteWriter) throws(ProtocolFailure) -> Answer? {
        while true {
            var splitter = FrameSplitter()
            let frame: FrameSplitter.Frame?
            let rest = UnsafeRawBufferPointer(rebasing: bytes[offset...])
            do throws(FrameError) { frame = try splitter.next(in: rest.bytes) } catch { throw ProtocolFailure("a broken frame: \(error)") }
            guard let frame else { return nil }
            let body = frame.body.lowerBound + offset..<frame.body.upperBound + offset
            offset = body.upperBound
            if let answer = try take(frame.header, bytes, body, &out) { return answer }
        }
    }

    private mutating func take(
        _ header: FrameHeader, _ bytes: UnsafeRawBufferPointer, _ body: Range<Int>, _ out: inout ByteWriter
    ) throws(ProtocolFailure) -> Answer? {
        let slot = Int(header.stream) - 1
        switch header.opcode {
        case .record:
            guard body.count > Self.infoBytes else { throw ProtocolFailure("a RECORD of \(body.count) bytes") }
            // The record has its length ahead.
            guard bytes[body.lowerBound + Self.infoBytes] == 1 else { return Answer(slot: slot, outcome: .absent) }
            if let logged = speech.logged, Self.isLogged(bytes, body) { logged.add() }
            return Answer(slot: slot, outcome: .found, value: min(body.upperBound, body.lowerBound + Self.infoBytes + 5)..<body.upperBound)
        case .written: return Answer(slot: slot, outcome: .written)
        case .scanBatch: return try scanBatch(slot, bytes, body)
        case .counted:
            let counted = try? Counted(decoding: [UInt8](UnsafeRawBufferPointer(rebasing: bytes[body])))
            guard let counted, scanned.indices.contains(slot) else { throw ProtocolFailure("a COUNTED that cannot be read") }
            guard counted.token.isEmpty else {
                count(slot, behind: counted.token, &out)
                return nil
            }
            return Answer(slot: slot, outcome: .found, records: UInt32(counted.groups.count), value: body)
        case .error:
            let error = try? WireError(decoding: [UInt8](UnsafeRawBufferPointer(rebasing: bytes[body])))
            failure = error.map { "KHO-\($0.number): \($0.english)" + Self.likelyCause(of: $0) } ?? "an error without a body"
            signals.errorNumber = error.map { Int($0.number) }
            guard header.stream != 0, isReady else { throw ProtocolFailure(failure) }
            signals.wasTurnedAway = error?.retry == .elsewhere
            if signals.wasTurnedAway { signals.isGoingAway = true }
            if error?.code == .unavailable || error?.code == .stale { signals.isUnavailable = true }
            let isDenied = error?.errorClass == .denied || error?.errorClass == .notFound
            return Answer(slot: slot, outcome: isDenied ? .denied : .failed)
        case .bound:
            guard body.count >= 4 else { throw ProtocolFailure("a BOUND of \(body.count) bytes") }
            handle = bytes.big32(body.lowerBound)
            try gateway?.bind(slot, to: handle)
            if speech.writes, session == 0 { append(OpenSession(handle: handle), 1, &out) } else { isReady = gateway?.isBound ?? true }
            return nil
        case .session:
            guard let opened = try? SessionOpened(decoding: [UInt8](UnsafeRawBufferPointer(rebasing: bytes[body]))) else {
                throw ProtocolFailure("a SESSION that cannot be read")
            }
            session = opened.session.rawValue
            isReady = true
            return nil
        case .goAway:
            signals.isGoingAway = true
            return nil
        default: return nil
        }
    }

    /// Of the errors whose own words do not tell a tester what happened.
    private static func likelyCause(of error: WireError) -> String {
        switch error.code {
        case .sessionEnded:
            "; a principal has \(Limits.sessionsPerPrincipal) sessions, and each writing connection of each generator "
                + "takes one: use fewer, as with --shape 16x64"
        case .unauthenticated: "; the certificate was probably revoked, or its principal deactivated or deleted"
        default: ""
        }
    }

    /// `ReplyInfo` ends with the id of the line, or with 0.
    private static func isLogged(_ bytes: UnsafeRawBufferPointer, _ body: Range<Int>) -> Bool {
        bytes.loadUnaligned(fromByteOffset: body.lowerBound + infoBytes - 8, as: UInt64.self) != 0
    }

    private mutating func scanBatch(_ slot: Int, _ bytes: UnsafeRawBufferPointer, _ body: Range<Int>) throws(ProtocolFailure) -> Answer? {
        guard slot >= 0, slot < scanned.count, body.count >= Self.infoBytes + 4 else { throw ProtocolFailure("a SCAN_BATCH for no scan") }
        scanned[slot] += bytes.big32(body.lowerBound + Self.infoBytes)
        if Self.isLogged(bytes, body) { scannedAndLogged[slot] += bytes.big32(body.lowerBound + Self.infoBytes) }
        let progress: ScanProgress
        do throws(DecodingError) { progress = try ScanBatch.progress(of: UnsafeRawBufferPointer(rebasing: bytes[body]).bytes) } catch {
            throw ProtocolFailure("a SCAN_BATCH that cannot be read")
        }
        guard progress != .more else { return nil }
        speech.logged?.add(UInt64(scannedAndLogged[slot]))
        return Answer(slot: slot, outcome: scanned[slot] > 0 ? .found : .absent, records: scanned[slot], value: body)
    }
}
