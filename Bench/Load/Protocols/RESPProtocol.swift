import Core

/// What a load over RESP, the protocol of redis, asks for.
package struct RESPSpeech: Sendable {
    package var shape: DataShape
    /// `WAITAOF 1 1` follows each batch that has writes, and its answer decides their outcome.
    package var waitsForReplica: Bool
    /// `WAIT 1` precedes each `WAITAOF`. A replica answers the primary's question before its fsync, and reports that only
    /// when asked again or once a second. Without other clients' writes, `WAITAOF` alone would wait for that timer.
    package var asksTwice: Bool = false

    package init(shape: DataShape, waitsForReplica: Bool = false) {
        self.shape = shape
        self.waitsForReplica = waitsForReplica
    }
}

/// RESP2: GET, SET, MSET and WAITAOF; answers come in the order of the requests. There is no scan: redis does not keep its keys in order.
struct RESPProtocol: LoadProtocol {
    private let speech: RESPSpeech
    private let order = ScatteredOrder(count: OperationSource.scatterWindow)
    private var waiting = SlotQueue()
    /// Writes that the server has accepted and whose WAITAOF is still to decide.
    private var held = SlotQueue()
    /// The outcome of the held writes, from their WAITAOF's answer until the last of them is handed out.
    private var heldOutcome: Outcome?
    private var batchHasWrites = false
    let isReady: Bool
    private(set) var failure = ""

    init(_ speech: RESPSpeech) {
        self.speech = speech
        isReady = true
    }

    /// One PING, so that whoever connects sees an answer before the load begins.
    mutating func greet(into out: inout ByteWriter) { out.write(raw: Self.ping) }

    private static let ping = Array("*1\r\n$4\r\nPING\r\n".utf8)
    private static let get = Array("*2\r\n$3\r\nGET\r\n$12\r\n".utf8)
    private static let deniedGet = Array("*2\r\n$3\r\nGET\r\n$6\r\ndenied\r\n".utf8)
    private static let set = Array("*3\r\n$3\r\nSET\r\n".utf8)
    private static let mset = Array("\r\n$4\r\nMSET\r\n".utf8)
    /// With a timeout of 5 s, so that writes fail instead of hanging when both replicas are gone.
    private static let waitAOF = Array("*4\r\n$7\r\nWAITAOF\r\n$1\r\n1\r\n$1\r\n1\r\n$4\r\n5000\r\n".utf8)
    /// Stands for a WAITAOF in `waiting`.
    private static let waitSlot = -1
    private static let wait = Array("*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$4\r\n5000\r\n".utf8)
    /// Stands for a WAIT, whose answer decides nothing.
    private static let ignoredSlot = -2
    private static let key = Array("$12\r\n".utf8)
    private static let end: [UInt8] = [0x0D, 0x0A]

    // MARK: Requests

    mutating func write(_ operation: Operation, slot: Int, into out: inout ByteWriter) {
        waiting.append(slot)
        switch operation.kind {
        case .get, .readModifyWrite, .scan, .question, .byNumber, .byName:
            out.write(raw: Self.get)
            DataShape.writeKey(operation.record, into: &out)
            out.write(raw: Self.end)
        case .deniedGet: out.write(raw: Self.deniedGet)
        case .put, .update, .insert:
            batchHasWrites = true
            out.write(raw: Self.set)
            pair(operation.record, operation.stamp, &out)
        case .importBatch:
            batchHasWrites = true
            out.write(UInt8(ascii: "*"))
            decimal(Int(operation.count) * 2 + 1, &out)
            out.write(raw: Self.mset)
            for place in 0..<operation.count { pair(OperationSource.record(place, of: operation, order), operation.stamp, &out) }
        }
    }

    mutating func endBatch(into out: inout ByteWriter) {
        guard speech.waitsForReplica, batchHasWrites else { return }
        batchHasWrites = false
        if speech.asksTwice {
            waiting.append(Self.ignoredSlot)
            out.write(raw: Self.wait)
        }
        waiting.append(Self.waitSlot)
        out.write(raw: Self.waitAOF)
    }

    private func pair(_ record: UInt64, _ stamp: UInt64, _ out: inout ByteWriter) {
        out.write(raw: Self.key)
        DataShape.writeKey(record, into: &out)
        out.write(raw: Self.end)
        out.write(UInt8(ascii: "$"))
        decimal(speech.shape.valueBytes, &out)
        out.write(raw: Self.end)
        speech.shape.writeValue(of: record, stamp: stamp, into: &out)
        out.write(raw: Self.end)
    }

    private func decimal(_ value: Int, _ out: inout ByteWriter) {
        var digits = 1
        var rest = value / 10
        while rest > 0 {
            digits += 1
            rest /= 10
        }
        DataShape.writeDigits(UInt64(value), digits, into: &out)
    }

    // MARK: Answers

    mutating func next(in bytes: UnsafeRawBufferPointer, from offset: inout Int, out: inout ByteWriter) throws(ProtocolFailure) -> Answer? {
        while true {
            if let outcome = heldOutcome {
                if let slot = held.removeFirst() { return Answer(slot: slot, outcome: outcome) }
                heldOutcome = nil
            }
            guard let line = Self.line(bytes, offset) else { return nil }
            if speech.asksTwice, waiting.first == Self.ignoredSlot {
                _ = waiting.removeFirst()
                offset = line + 2
                continue
            }
            if speech.waitsForReplica, waiting.first == Self.waitSlot {
                guard let outcome = try outcomeOfWait(in: bytes, from: &offset, line: line) else { return nil }
                _ = waiting.removeFirst()
                heldOutcome = outcome
                continue
            }
            switch bytes[offset] {
            case UInt8(ascii: "$"):
                guard let length = Self.number(bytes, offset + 1..<line) else { throw ProtocolFailure("a length that is none") }
                guard length >= 0 else {
                    offset = line + 2
                    return Answer(slot: try slot(), outcome: .absent)
                }
                guard bytes.count >= line + 4 + length else { return nil }
                offset = line + 4 + length
                return Answer(slot: try slot(), outcome: .found, value: line + 2..<line + 2 + length)
            case UInt8(ascii: "+"), UInt8(ascii: ":"):
                offset = line + 2
                // The answer to PING.
                if waiting.count == 0 { continue }
                let slot = try slot()
                guard speech.waitsForReplica else { return Answer(slot: slot, outcome: .written) }
                held.append(slot)
            case UInt8(ascii: "-"):
                failure = bytes.text(offset + 1..<line)
                offset = line + 2
                return Answer(slot: try slot(), outcome: failure.hasPrefix("NOPERM") ? .denied : .failed)
            default: throw ProtocolFailure("an answer that begins with the byte \(bytes[offset])")
            }
        }
    }

    /// Takes WAITAOF's answer: an error, or the counts of local and of replicas' fsyncs. Nil if more bytes are needed.
    private mutating func outcomeOfWait(
        in bytes: UnsafeRawBufferPointer, from offset: inout Int, line: Int
    ) throws(ProtocolFailure) -> Outcome? {
        if bytes[offset] == UInt8(ascii: "-") {
            failure = bytes.text(offset + 1..<line)
            offset = line + 2
            return .failed
        }
        func number(after mark: Unicode.Scalar, _ start: Int, _ end: Int) -> Int? {
            bytes[start] == UInt8(ascii: mark) ? Self.number(bytes, start + 1..<end) : nil
        }
        let malformed = "an answer to WAITAOF that is not two numbers"
        guard number(after: "*", offset, line) == 2 else { throw ProtocolFailure(malformed) }
        guard let second = Self.line(bytes, line + 2), let third = Self.line(bytes, second + 2) else { return nil }
        guard let local = number(after: ":", line + 2, second), let replicas = number(after: ":", second + 2, third)
        else { throw ProtocolFailure(malformed) }
        offset = third + 2
        if local >= 1, replicas >= 1 { return .written }
        failure = "WAITAOF timed out with \(local) local and \(replicas) replica fsyncs"
        return .failed
    }

    private mutating func slot() throws(ProtocolFailure) -> Int {
        guard let slot = waiting.removeFirst() else { throw ProtocolFailure(failure.isEmpty ? "an answer to nothing that was asked" : failure) }
        return slot
    }

    /// Where the line's carriage return is; nil if its end has not come.
    private static func line(_ bytes: UnsafeRawBufferPointer, _ offset: Int) -> Int? {
        var place = offset
        while place + 1 < bytes.count {
            if bytes[place] == 0x0D, bytes[place + 1] == 0x0A { return place }
            place += 1
        }
        return nil
    }

    private static func number(_ bytes: UnsafeRawBufferPointer, _ range: Range<Int>) -> Int? {
        var value = 0
        var isNegative = false
        guard !range.isEmpty, range.count < 12 else { return nil }
        for place in range {
            if place == range.lowerBound, bytes[place] == UInt8(ascii: "-") {
                isNegative = true
                continue
            }
            let digit = bytes[place] &- UInt8(ascii: "0")
            guard digit < 10 else { return nil }
            value = value * 10 + Int(digit)
        }
        return isNegative ? -value : value
    }
}
