import Core
import KhoClient
import NIOHTTP1

// The cluster applies a write once, however often this program has to send it: `KhoClient` has a session for each
// principal.
extension WebService {
    /// `PUT`, `PATCH` and `DELETE /v1/datasets/D/records/KEY`
    func write(
        _ code: String, _ key: String, _ method: HTTPMethod, _ request: WebRequest, _ caller: Caller
    ) async throws(Problem) -> WebResponse {
        try await described(caller) { attempts throws(Problem) in
            try await write(code, key, method, request, caller, attempts)
        }
    }

    /// `POST /v1/batch`: operations that take effect together or not at all.
    func batch(_ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        try await described(caller) { attempts throws(Problem) in try await batch(request, caller, attempts) }
    }

    /// Repeats a write from its names on, as long as the catalogue changes between its description and its entry.
    private func described(
        _ caller: Caller, _ attempt: (WriteAttempts) async throws(Problem) -> WebResponse
    ) async throws(Problem) -> WebResponse {
        let attempts = caller.client.writeAttempts()
        repeat {
            do throws(Problem) { return try await attempt(attempts) } catch {
                guard error.number == WireError.catalogueChanged.number else { throw error }
            }
        } while !attempts.isOver
        throw Problem(.unavailable, detail: "the catalogue is being changed; nothing was written")
    }

    private func write(
        _ code: String, _ key: String, _ method: HTTPMethod, _ request: WebRequest, _ caller: Caller,
        _ attempts: WriteAttempts
    ) async throws(Problem) -> WebResponse {
        let key = try RecordKey.read(key, "the key")
        let erase: String = try request.parameters(method == .DELETE ? ["erase", "wait"] : [])["erase"] ?? "false"
        guard let isErasure = Bool(erase) else { throw .invalid("erase must be true or false") }
        guard let wait = ChangesQuery.waitMilliseconds(of: request) else { throw .wrongWait }
        var options = WriteOptions(context: try request.context())
        // Names of fields mean what they mean now.
        let view = try await caller.freshView(code)
        var operation = WriteOperation(kind: .delete, dataset: view.description.id, key: Array(key.utf8))
        if isErasure { operation = .erasure(of: operation.key, in: operation.dataset) }
        if method != .DELETE {
            let isPut = method == .PUT
            let types = isPut ? ["application/json"] : ["application/merge-patch+json", "application/json"]
            // A record that was read may be sent back as it came.
            let body = try JSONBody(request, types: types, known: ["key", "fields", "withheld"])
            if let given = try body.text("key"), !FieldValues.composed(given).utf8.elementsEqual(key.utf8) {
                throw .invalid("key is not the one of the URL")
            }
            if isPut, body["withheld"]?.array?.isEmpty == false {
                throw .invalid("PUT replaces the whole record, and would delete what is withheld from you: use PATCH")
            }
            operation.kind = isPut ? .put : .update
            operation.fields = try FieldValues.fields(body["fields"], digits: body.digits?["fields"], view)
        } else if request.body.readableBytes > 0 {
            throw .invalid("DELETE has no body")
        }
        // Last, because a request that is wrong in itself is not answered with 412 (RFC 9110, 13.2.1).
        operation.condition = try WriteCondition(request)
        let expectsRecord: Bool = isErasure && operation.condition == .none
        if expectsRecord { operation.condition = .present }
        (options.describedAt, options.deadline) = (view.policy, attempts.timeLeft)
        let index: LogIndex
        do throws(KhoError) {
            index = try await caller.client.send([operation], options).value
        } catch {
            var problem = caller.problem(error, view)
            if expectsRecord { problem = problem.ofErasure }
            problem.operation = nil
            RecordKey.explain(&problem, key: operation.key)
            throw problem
        }
        var response = WebResponse(status: .noContent)
        if operation.kind != .delete { response.headers.add(name: "ETag", value: RecordVersion(index).tag) }
        if isErasure { await tellArchive(of: index, in: code, wait: wait, by: caller, to: &response) }
        return response
    }

    /// Says whether the archives have stored an erasure. It has taken effect, so no failure is an error.
    ///
    /// - Parameter wait: in milliseconds; with 0, no node is asked.
    private func tellArchive(
        of index: LogIndex, in dataset: String, wait: Int, by caller: Caller, to response: inout WebResponse
    ) async {
        var isStored = false
        if wait > 0 {
            let client = caller.client
            isStored = await waits.run { () async -> Bool in
                (try? await client.awaitArchive(of: index, in: dataset, timeout: .milliseconds(wait))) ?? false
            }
        }
        response.headers.add(name: "Kho-Archive", value: isStored ? "confirmed" : "unconfirmed")
    }

    private func batch(
        _ request: WebRequest, _ caller: Caller, _ attempts: WriteAttempts
    ) async throws(Problem) -> WebResponse {
        _ = try request.parameters(["wait"])
        guard let wait = ChangesQuery.waitMilliseconds(of: request) else { throw .wrongWait }
        let context = try request.context()
        let body = try JSONBody(request, known: ["operations"])
        guard let given = body["operations"]?.array, (1...Limits.batchOperations).contains(given.count) else {
            throw .invalid("operations must be a list of 1 to \(Limits.batchOperations) objects")
        }
        var views: [String: DatasetView] = [:]
        var operations: [WriteOperation] = []
        operations.reserveCapacity(given.count)
        var indexes: [[UInt8]: Int] = [:]
        var erasedIn: String?
        var expectingRecords: Set<Int> = []
        for (index, document) in given.enumerated() {
            do throws(Problem) {
                let step = try BatchStep(document)
                if step.isErasure { erasedIn = step.dataset }
                if step.expectsRecord { expectingRecords.insert(index) }
                if views[step.dataset] == nil { views[step.dataset] = try await caller.freshView(step.dataset) }
                guard let view = views[step.dataset] else { throw .noDataset }
                if let first = indexes.updateValue(index, forKey: Array("\(step.dataset)/\(step.key)".utf8)) {
                    throw .invalid("operations \(first) and \(index) name the same record: make one operation of them")
                }
                operations.append(try step.operation(view, digits: body.digits?["operations"]?.array?[index]))
            } catch {
                var problem = error
                problem.operation = index
                throw problem
            }
        }
        var options = WriteOptions(context: context, deadline: attempts.timeLeft)
        options.describedAt = views.values.map(\.policy).min() ?? LogIndex(0)
        let version: LogIndex
        do throws(KhoError) {
            version = try await caller.client.batch(operations, options).value
        } catch {
            // The field that an error names is one of the operation's dataset.
            guard case let .node(refusal) = error, let index = refusal.operation, operations.indices.contains(index)
            else { throw caller.problem(error) }
            var problem = caller.problem(error, views.values.first { $0.description.id == operations[index].dataset })
            RecordKey.explain(&problem, key: operations[index].key)
            throw expectingRecords.contains(index) ? problem.ofErasure : problem
        }
        var response = try WebResponse.json { json in
            json.begin()
            json.member("version", Int(clamping: version.rawValue))
            json.end()
        }
        if let erasedIn { await tellArchive(of: version, in: erasedIn, wait: wait, by: caller, to: &response) }
        return response
    }
}

/// An operation of a batch: `{"put": "KEY", "dataset": "D", "fields": {…}, "ifMatch": 82}`, or `patch`, or `delete`
/// or `erase` without fields.
private struct BatchStep {
    let kind: WriteOperation.Kind
    let isErasure: Bool
    let key: String
    let dataset: String
    let fields: Document?
    let condition: WriteCondition
    /// An erasure without a condition fails if there is no record.
    var expectsRecord: Bool { isErasure && condition == .none }

    private static let kinds: [(String, WriteOperation.Kind)] = [
        ("put", .put), ("patch", .update), ("delete", .delete), ("erase", .delete),
    ]

    init(_ document: Document) throws(Problem) {
        guard let members = document.members else { throw .invalid("an operation must be an object") }
        try JSONBody.check(
            members, ["put", "patch", "delete", "erase", "dataset", "fields", "ifMatch", "ifNoneMatch"],
            "the operation")
        let document = document.withoutNulls
        let given = Self.kinds.filter { document[$0.0] != nil }
        guard given.count == 1, let (name, kind) = given.first, let key = document[name]?.string else {
            throw .invalid("an operation has one of put, patch, delete and erase, with the record's key")
        }
        self.key = try RecordKey.read(key, "the key")
        guard let dataset = document["dataset"]?.string else { throw .invalid("an operation needs its dataset's code") }
        guard kind != .delete || document["fields"] == nil else { throw .invalid("\(name) has no fields") }
        (self.kind, isErasure) = (kind, name == "erase")
        self.dataset = dataset
        fields = document["fields"]
        condition = try Self.condition(document)
    }

    private static func condition(_ document: Document) throws(Problem) -> WriteCondition {
        if let version = document["ifMatch"]?.whole, version > 0, document["ifNoneMatch"] == nil {
            return try RecordVersion.condition(number: UInt64(version))
        }
        switch (document["ifMatch"], document["ifNoneMatch"]) {
        case (nil, nil): return .none
        case (nil, .string("*")?): return .absent
        case (.string("*")?, nil): return .present
        case let (.string(tag)?, nil): return try RecordVersion.condition(ifMatch: tag)
        default:
            throw .invalid(
                #"ifMatch must be a version, such as 82, or "*"; ifNoneMatch must be "*"; one of them at most"#)
        }
    }

    /// - Parameter digits: the same operation in `JSONBody.digits`.
    func operation(_ view: DatasetView, digits: @autoclosure () -> Document?) throws(Problem) -> WriteOperation {
        let condition: WriteCondition = expectsRecord ? .present : condition
        if isErasure { return .erasure(of: Array(key.utf8), in: view.description.id, if: condition) }
        return WriteOperation(
            kind: kind, dataset: view.description.id, key: Array(key.utf8), condition: condition,
            fields: kind == .delete ? [] : try FieldValues.fields(fields, digits: digits()?["fields"], view))
    }
}

extension Problem {
    /// The problem of an erasure without a condition, whose only conflict is a key without a record.
    fileprivate var ofErasure: Problem {
        guard number == ErrorCode.conflict.rawValue else { return self }
        var problem = Problem(.notFound).saying(
            "no record has this key, and nothing was erased; if it was deleted earlier, say so with If-None-Match: *")
        problem.operation = operation
        return problem
    }
}

extension WriteCondition {
    /// Reads the condition from `If-Match` and `If-None-Match`.
    init(_ request: WebRequest) throws(Problem) {
        switch (try request.header("If-Match"), try request.header("If-None-Match")) {
        case (nil, nil): self = .none
        case let (match?, nil): self = try RecordVersion.condition(ifMatch: match)
        case (nil, "*"?): self = .absent
        // No record is there and is not.
        case let (match?, "*"?):
            _ = try RecordVersion.condition(ifMatch: match)
            throw Problem(.conflict)
        default: throw .invalid("a write has If-Match with one ETag or *, or If-None-Match: *")
        }
    }
}
