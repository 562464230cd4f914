import Synchronization

/// The descriptions by which names become numbers, for each principal apart: they tell which fields it sees.
///
/// A kept one may be out of date. Whoever uses it asks `isCurrent(for:)` with the answer.
final class Descriptions: Sendable {
    struct Key: Hashable {
        /// The principal's path; empty for the certificate's own principal.
        let principal: [UInt8]
        let code: [UInt8]
    }

    /// The most descriptions that are kept. One more empties the cache, which costs each user one DESCRIBE.
    static let most = 4_096
    private let kept = Mutex<[Key: DatasetDescription]>([:])

    subscript(key: Key) -> DatasetDescription? {
        get { kept.withLock { $0[key] } }
        set {
            kept.withLock { kept in
                if newValue != nil, kept[key] == nil, kept.count >= Self.most { kept.removeAll() }
                kept[key] = newValue
            }
        }
    }
}

extension KhoClient {
    /// The dataset as it was last described to this caller's principal.
    func keptDescription(
        _ code: String, _ consistency: Consistency, by end: MonotonicTime, context: RequestContext
    ) async throws(KhoError) -> DatasetDescription {
        if let kept = keptDescriptions[try await descriptionKey(code, by: end)] { return kept }
        return try await renewedDescription(code, consistency, by: end, context: context)
    }

    /// Describes the dataset again. Throws `DENIED` with its code if the caller sees no such dataset.
    ///
    /// - Parameter missing: what the kept description lacks for the call of this context.
    func renewedDescription(
        _ code: String, _ consistency: Consistency, by end: MonotonicTime, missing: MissingRight? = nil,
        context: RequestContext
    ) async throws(KhoError) -> DatasetDescription {
        let key = try await descriptionKey(code, by: end)
        let answer = try await lookUp(
            code: code, consistency: consistency, deadline: end.timeLeft, missing: missing, context: context)
        let found = answer.datasets.first
        // The catalogue may have given the token to another principal meanwhile.
        if try await descriptionKey(code, by: end) == key { keptDescriptions[key] = found }
        guard let found else {
            let agreement = "the caller's agreement for dataset \"\(code)\""
            let detail: String =
                switch answer.lapse {
                case .expired?: "\(agreement) has expired"
                case .suspended?: "\(agreement) is suspended"
                case .revoked?: "\(agreement) was revoked"
                case .ended?: "\(agreement) has ended"
                case nil: "the caller sees no dataset \"\(code)\"; describe() lists those that it sees"
                }
            throw .node(WireError(.denied, detail: detail))
        }
        return found
    }

    /// The cache key of a dataset. Asks the node only if the caller's token is new to the connection.
    private func descriptionKey(_ code: String, by end: MonotonicTime) async throws(KhoError) -> Descriptions.Key {
        let principal = requester.caller == nil ? "" : try await bound(by: end).principal
        return Descriptions.Key(principal: Array(principal.utf8), code: Array(code.utf8))
    }
}

extension DatasetDescription {
    /// Whether records of both are read and written alike. Titles and other rights do not count.
    package func isLike(_ other: DatasetDescription) -> Bool {
        id == other.id && writeOnly == other.writeOnly
            && schema.fields.elementsEqual(other.schema.fields) {
                ($0.id, $0.name, $0.kind, $0.scale) == ($1.id, $1.name, $1.kind, $1.scale)
            }
    }

    /// Whether the answer can be read by it without describing again. A pause begins and ends without another policy
    /// index.
    func isCurrent(for answer: ReplyInfo?) -> Bool { answer?.policyIndex == describedAt && summary?.pause == nil }

    /// The field of this name; the error lists the others. A request may name a paused one, so that the node refuses it
    /// and logs that.
    func definition(of name: String) throws(KhoError) -> FieldDefinition {
        if let field = schemaWithPausedFields.field(named: name) { return field }
        let names = schema.fields.map(\.name).joined(separator: ", ")
        throw .invalid("\(code) has no field \"\(name)\" that the caller sees; it has \(names)")
    }

    /// Throws if a node has answered for a paused field. It may have been withdrawn since, and would look like null.
    func refusePaused(_ names: [String]?) throws(KhoError) {
        if let pause = pause(ofFields: names) { throw .node(pause) }
    }

    /// `PAUSED`, if only a pause keeps one of these out of `schema`.
    package func pause(ofFields names: [String]?) -> WireError? {
        guard !pausedRights.isEmpty else { return nil }
        return names?.lazy.filter { schema.field(named: $0) == nil }.compactMap(pause(ofField:)).first
    }

    /// The first of these fields for which `definition(of:)` throws.
    func missing(among names: [String]?) -> MissingRight? { MissingRight(among: names, in: schemaWithPausedFields) }

    /// The fields of these names; nil for all.
    func definitions(of names: [String]?) throws(KhoError) -> [FieldDefinition] {
        guard let names else { return schema.fields }
        return try names.map(definition(of:))
    }
}

extension KhoError {
    /// Whether a description that is out of date can be the cause. Nothing was written then.
    var mayComeFromOldNames: Bool {
        switch self {
        case .invalid: true
        case .node(let error): error.errorClass == .denied || error.errorClass == .invalid
        default: false
        }
    }

    /// Whether a scan or a count cannot go on by its page token, because what the caller sees has changed.
    var isOutdatedPageToken: Bool {
        if case .node(let error) = self { error.code == .invalidToken } else { false }
    }
}

extension MonotonicTime {
    /// The time until then; zero if it has passed.
    var timeLeft: Duration { .nanoseconds(Int64(clamping: nanoseconds(since: .now()))) }
}
