import Core
import Records

/// What kind of error it is; tells a client what to do about a code that it does not know.
public enum ErrorClass: UInt8, Sendable, CaseIterable {
    /// The bytes or their order break the protocol.
    case protocolViolation = 1
    case unauthenticated = 2
    case denied = 3
    case notFound = 4
    case conflict = 5
    /// The request is understood and cannot be carried out as it is.
    case invalid = 6
    case tooLarge = 7
    case throttled = 8
    case unavailable = 9
    case stale = 10
    case sessionEnded = 11
    case cancelled = 12
    case `internal` = 13
    case unsupported = 14

    /// What stands for a number of this class that this version does not know.
    var general: ErrorCode {
        switch self {
        case .protocolViolation: .badBody
        case .unauthenticated: .unauthenticated
        case .denied: .denied
        case .notFound: .notFound
        case .conflict: .conflict
        case .invalid: .invalidRequest
        case .tooLarge: .tooLarge
        case .throttled: .throttled
        case .unavailable: .unavailable
        case .stale: .stale
        case .sessionEnded: .sessionEnded
        case .cancelled: .cancelled
        case .internal: .internal
        case .unsupported: .unsupported
        }
    }

    /// The status code where KHO/1 is offered over HTTP.
    public var httpStatus: Int {
        switch self {
        case .protocolViolation, .invalid: 400
        case .unauthenticated: 401
        case .denied: 403
        case .notFound: 404
        case .conflict: 409
        case .sessionEnded: 410
        case .tooLarge: 413
        case .throttled: 429
        case .cancelled: 499
        case .internal: 500
        case .unsupported: 501
        case .unavailable, .stale: 503
        }
    }
}

/// Whether, and how, the same request may be sent again.
public enum RetryAdvice: UInt8, Sendable, CaseIterable {
    /// It would fail again.
    case never = 0
    /// Nothing was done: send it again, after `retryAfterMilliseconds`, to this or another node.
    case later = 1
    /// Nothing was done: send it to another node.
    case elsewhere = 2
    /// It may or may not have been done: send it again with the same session and sequence.
    case sameSequence = 3
}

/// The body of ERROR.
///
///     number u16 | class u8 | retry u8 | retry after u32 (ms) | operation u16 | field u16 | rule u8 | position u32 |
///     English string16 | Vietnamese string16 | path string16 | detail string16
///
/// On stream 0 it concerns the connection, which then ends. The texts are the table's (`ErrorCode`), never made from values. `path`
/// and `detail` are for administrators; on the client port they only say why a certificate, a filter, a position, a logged read or a steward's request is refused.
public struct WireError: Error, Equatable, Sendable, CustomStringConvertible {
    /// Stable.
    public var number: UInt16
    public var errorClass: ErrorClass
    public var retry: RetryAdvice
    /// How long to wait at the least before `retry`; 0: as the client likes.
    public var retryAfterMilliseconds: UInt32
    /// The place of the operation that failed in its batch.
    public var operation: Int?
    /// The field whose value breaks `rule`.
    public var field: FieldID?
    public var rule: SchemaRule?
    /// Where in the filter's UTF-8 the fault is.
    public var position: Int?
    public var english: String
    public var vietnamese: String
    /// The part of an administrator's document. For a filter, `KhoClient` sets it to the piece at `position`.
    public var path: String
    public var detail: String

    /// Of this code, with its class, its advice and its texts.
    public init(
        _ code: ErrorCode, retryAfterMilliseconds: UInt32 = 0, operation: Int? = nil, field: FieldID? = nil, rule: SchemaRule? = nil,
        position: Int? = nil, path: String = "", detail: String = ""
    ) {
        number = code.rawValue
        errorClass = code.errorClass
        retry = code.retry
        self.retryAfterMilliseconds = retryAfterMilliseconds
        self.operation = operation
        self.field = field
        self.rule = rule
        self.position = position
        english = code.english
        vietnamese = code.vietnamese
        self.path = path
        self.detail = detail
    }

    /// Of an error with a number of a newer version: the general one of its class, and `number` says which it is. So a number that comes later needs no
    /// case of its own, and a program that goes through the cases goes on compiling.
    public var code: ErrorCode? { ErrorCode(rawValue: number) ?? errorClass.general }

    /// `KHO-1001: …`, with what is known of the place.
    public var description: String {
        var text = "KHO-\(number): \(english)"
        if let operation { text += ", operation \(operation)" }
        if let field { text += ", field \(field)" }
        if let rule { text += ": \(rule.text)" }
        if let position { text += ", at byte \(position)" }
        if !path.isEmpty { text += position == nil ? ", at \(path)" : ", near \"\(path)\"" }
        if !detail.isEmpty { text += ": \(detail)" }
        return text
    }
}

extension WireError {
    /// `CATALOGUE_CHANGED`, 3011: the write did nothing, since its numbers may no longer belong to the names that its
    /// sender meant. Its `code` is `conflict`.
    public static let catalogueChanged: WireError = {
        var error = WireError(.conflict)
        error.number = 3011
        error.english = "the catalogue has changed since the dataset was described"
        error.vietnamese = "danh mục dữ liệu đã thay đổi kể từ khi tập dữ liệu được mô tả"
        return error
    }()

    /// `PAUSED`, 2005: the caller has the right, but the dataset or its agreement is paused. Its `code` is `denied`.
    public static let paused: WireError = {
        var error = WireError(.denied)
        error.number = 2005
        error.english = "sharing is paused"
        error.vietnamese = "việc chia sẻ đang tạm ngừng"
        return error
    }()

    /// The same with the pause's end in `detail`, as `until 2027-03-02T17:00:00Z`.
    package static func paused(until end: LogTime?) -> WireError {
        var error = paused
        if let end { error.detail = "until " + TimestampText.write(end.milliseconds) }
        return error
    }

    /// The time that `paused(until:)` has written; nil for any other error.
    package var endOfPause: String? {
        number == Self.paused.number && detail.hasPrefix("until ") ? String(detail.dropFirst("until ".count)) : nil
    }

    /// `CLOSED`, 5007: the cluster shows no record until an administrator has acted. Its `code` is `unavailable`, but
    /// it is not to be sent again.
    public static let closed: WireError = {
        var error = WireError(.unavailable)
        error.number = 5007
        error.retry = .never
        error.english = "the cluster is closed, because it may have lost erasures and revocations"
        error.vietnamese = "cụm đang đóng vì có thể đã mất các lần xóa hẳn và thu hồi"
        return error
    }()

    /// The same with its beginning in `detail`, as `since 2027-03-02T17:00:00Z`.
    package static func closed(since time: LogTime) -> WireError {
        var error = closed
        error.detail = "since " + TimestampText.write(time.milliseconds)
        return error
    }

    /// `NO_CHANGES`, 3008: the dataset does not keep its changes, so it cannot be followed. Its `code` is `invalidRequest`.
    public static let noChanges: WireError = {
        var error = WireError(.invalidRequest)
        error.number = 3008
        error.english = "the dataset does not keep its changes"
        error.vietnamese = "tập dữ liệu không lưu các thay đổi"
        return error
    }()

    /// `NO_INDEX`, 3009: no index serves the order, and the selection is too large to sort. Its `code` is `invalidRequest`.
    public static let noIndex: WireError = {
        var error = WireError(.invalidRequest)
        error.number = 3009
        error.english = "no index serves this order"
        error.vietnamese = "không có chỉ mục cho thứ tự này"
        return error
    }()

    /// `DUPLICATE`, 3010: another record has these unique values. Its `code` is `invalidRequest`, since clients try
    /// conflicts again.
    public static let duplicate: WireError = {
        var error = WireError(.invalidRequest)
        error.number = 3010
        error.english = "another record has this value, which must be unique"
        error.vietnamese = "một bản ghi khác đã có giá trị này, trong khi giá trị phải là duy nhất"
        return error
    }()

    /// `LIMIT_REACHED`, 4002: the agreement has shown all the personal data that it allows in a day. Its `code` is
    /// `throttled`, but it is not to be sent again; `retryAfterMilliseconds` says when the day ends.
    public static let limitReached: WireError = {
        var error = WireError(.throttled)
        error.number = 4002
        error.retry = .never
        error.english = "the agreement's daily limit of records is reached"
        error.vietnamese = "đã đạt giới hạn số bản ghi trong ngày của thỏa thuận"
        return error
    }()
}

extension WireError: WireMessage {
    package var opcode: Opcode { .error }

    /// What stands for "none" in the two numbers that may be 0.
    private static let noOperation = UInt16.max
    private static let noPosition = UInt32.max

    package func encode(into out: inout ByteWriter) {
        out.write(number)
        out.write(errorClass.rawValue)
        out.write(retry.rawValue)
        out.write(retryAfterMilliseconds)
        out.write(operation.map { UInt16(clamping: $0) } ?? Self.noOperation)
        out.write(field?.rawValue ?? 0)
        out.write(rule?.rawValue ?? 0)
        out.write(position.map { UInt32(clamping: $0) } ?? Self.noPosition)
        out.write16(english)
        out.write16(vietnamese)
        out.write16(path)
        out.write16(detail.shortened(toBytes: Limits.errorDetailBytes))
    }

    /// A newer peer's class counts as internal, and its advice as never.
    package init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.readUInt16()
        errorClass = ErrorClass(rawValue: try reader.readUInt8()) ?? .internal
        retry = RetryAdvice(rawValue: try reader.readUInt8()) ?? .never
        retryAfterMilliseconds = try reader.readUInt32()
        let operation = try reader.readUInt16()
        self.operation = operation == Self.noOperation ? nil : Int(operation)
        let field = try reader.readUInt16()
        self.field = field == 0 ? nil : FieldID(field)
        rule = SchemaRule(rawValue: try reader.readUInt8())
        let position = try reader.readUInt32()
        self.position = position == Self.noPosition ? nil : Int(position)
        english = try reader.readString16()
        vietnamese = try reader.readString16()
        path = try reader.readString16()
        detail = try reader.readString16()
    }
}
