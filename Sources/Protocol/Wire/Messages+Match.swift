import Core

/// Asks whether a record has these values: `preamble | key bytes16 | count u16, (name string16, value string16) …`.
///
/// Values are text, as in CSV, so the client needs no description of fields that it may not read. The node ignores the
/// preamble's fields and consistency, and answers from the newest state.
package struct Match: WireMessage {
    /// A field's name and a value. An empty text is null.
    package struct Pair: Equatable, Sendable {
        package var name: String
        package var text: String

        package init(_ name: String, _ text: String) {
            self.name = name
            self.text = text
        }
    }

    package var preamble: RequestPreamble
    package var key: [UInt8]
    package var values: [Pair]

    package init(preamble: RequestPreamble, key: [UInt8], values: [Pair]) {
        self.preamble = preamble
        self.key = key
        self.values = values
    }

    package var opcode: Opcode { .match }

    package func encode(into out: inout ByteWriter) {
        preamble.encode(into: &out)
        out.write16(key)
        out.write(UInt16(values.count))
        for pair in values {
            out.write16(pair.name)
            out.write16(pair.text)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        preamble = try RequestPreamble(from: &reader)
        key = try reader.copiedBytes16(max: Limits.recordKeyBytes)
        let count = try reader.readCount16(minimumSize: 4)
        guard count <= Limits.fieldsPerDataset else { throw .invalid(at: reader.position, "too many fields") }
        values = []
        for _ in 0..<count {
            let name = try reader.readString16(max: Limits.nameBytes)
            values.append(Pair(name, try reader.readString16(max: Limits.matchValueBytes)))
        }
    }
}

/// The answer to MATCH: `info | yes u8`.
package struct Matched: WireMessage {
    package var info: ReplyInfo
    package var isYes: Bool

    package init(info: ReplyInfo, isYes: Bool) {
        self.info = info
        self.isYes = isYes
    }

    package var opcode: Opcode { .matched }

    package func encode(into out: inout ByteWriter) {
        info.encode(into: &out)
        out.write(isYes)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        info = try ReplyInfo(from: &reader)
        isYes = try reader.readBool()
    }
}

extension WireError {
    /// `CASE_REQUIRED`, 3015: the agreement requires a case number, and the request has none. Its `code` is
    /// `invalidRequest`.
    package static let caseRequired: WireError = .init(
        3015, .invalidRequest, "the agreement requires a case number", "thỏa thuận yêu cầu nêu số hồ sơ")

    /// `KEY_STOPPED`, 4004: the key has got too many noes today. Its `code` is `throttled`, but it is not to be sent
    /// again; `retryAfterMilliseconds` says when the day ends.
    package static let keyStopped: WireError = {
        var error = WireError(
            4004, .throttled, "too many questions about this key were answered with no today",
            "hôm nay đã có quá nhiều câu hỏi về khóa này bị trả lời là không")
        error.retry = .never
        return error
    }()
}

extension Limits {
    /// Bytes of one value in a question. Comparing 1,000 takes about 0.1 ms of an event loop.
    package static let matchValueBytes: Int = 1_000
}
