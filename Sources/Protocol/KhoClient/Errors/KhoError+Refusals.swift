extension KhoError {
    /// Whether the agreement has shown all the personal data that it allows in a day (`LIMIT_REACHED`). The node's
    /// error says in `retryAfterMilliseconds` when the day ends.
    public var isLimitReached: Bool {
        if case .node(let error) = self { error.number == WireError.limitReached.number } else { false }
    }

    /// Whether `match` has got too many noes about this key today (`KEY_STOPPED`). The node's error says in
    /// `retryAfterMilliseconds` when the day ends.
    public var isKeyStopped: Bool {
        if case .node(let error) = self { error.number == WireError.keyStopped.number } else { false }
    }

    /// Whether the agreement requires a case number, and the call's context has none (`CASE_REQUIRED`).
    public var isCaseRequired: Bool {
        if case .node(let error) = self { error.number == WireError.caseRequired.number } else { false }
    }

    /// Whether the dataset or the caller's agreement is paused (`PAUSED`). `DatasetSummary.pause` says until when.
    public var isPaused: Bool {
        if case .node(let error) = self { error.number == WireError.paused.number } else { false }
    }

    /// For `unreachable`, one element an endpoint: the number of the error with which its node refused the connection,
    /// or nil if no node spoke there. Empty for any other error.
    ///
    /// The public case holds texts, `host:port: KHO-5001: …`.
    package var refusalNumbers: [UInt16?] {
        guard case .unreachable(let reasons) = self else { return [] }
        return reasons.map { reason in
            // An endpoint has no space in it.
            let text = reason.utf8.drop { $0 != UInt8(ascii: " ") }
            let mark = " KHO-".utf8
            guard text.starts(with: mark) else { return nil }
            return UInt16(
                String(decoding: text.dropFirst(mark.count).prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self))
        }
    }

    /// Whether every endpoint has a node that refused the connection with this error.
    package func isRefusedEverywhere(with code: ErrorCode) -> Bool {
        let numbers = refusalNumbers
        return !numbers.isEmpty && numbers.allSatisfy { $0 == code.rawValue }
    }

    /// Whether no connection could be made although a node answered.
    package var isRefusedByANode: Bool { refusalNumbers.contains { $0 != nil } }
}

extension WireError {
    /// Whether it is the outcome of the write itself: no attempt has taken effect, and none will. Any other refusal may
    /// be of one attempt alone (docs/internals/protocol.md, section 12).
    var isFinal: Bool {
        [ErrorCode.conflict, .notFound, .schemaViolation, .invalidRequest].contains { $0.rawValue == number }
            || number == Self.catalogueChanged.number || number == Self.duplicate.number
    }
}
