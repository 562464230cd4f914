import Core
import KhoClient
import Localization
import NIOHTTP1
import Tabular
import Wire

/// Why a request is not answered with what it asks for, as RFC 9457 writes it. Has the numbers and texts of KHO/1, and
/// never a stored key or value. It names what the caller does not see only if the caller has sent that name.
package struct Problem: Error, Equatable, Sendable {
    /// An error's number in KHO/1.
    package var number: UInt16
    package var status: HTTPResponseStatus
    package var title: String
    package var titleVietnamese: String
    /// What the caller can do about this problem.
    package var detail: String?
    package var detailVietnamese: String?
    /// The index of the failed operation in its batch.
    package var operation: Int?
    /// The name of the field that breaks a rule or whose value is taken, and the rule.
    package var field: String?
    package var rule: String?
    /// The byte of a condition where its fault is.
    package var position: Int?
    /// Where a file cannot be read as it is: the column's name, and the line or the row of a sheet.
    package var column: String?
    package var line: Int?
    /// The parts of a form that settle how a file is read.
    package var remedy: String?
    /// A lower bound of the file's records that were written despite the problem.
    package var written: Int?
    /// Seconds to wait.
    package var retryAfter: Int?
    /// Fields of the answer's head.
    package var headers: [Header] = []
    /// The connection ends with the answer.
    package var closes = false
    /// The first id of the disclosure log that the request has caused all the same; 0 without one.
    package var disclosure: UInt64 = 0
    /// What the caller's description of a dataset lacks, if that is the cause. No node has seen such a request.
    var lack: Lack?

    struct Lack: Equatable, Sendable {
        /// The dataset's code.
        let dataset: String
        let missing: MissingRight
    }

    /// The same problem, caused by what the view lacks.
    func lacking(_ missing: MissingRight, in view: DatasetView) -> Problem {
        var problem = self
        problem.lack = Lack(dataset: view.description.code, missing: missing)
        return problem
    }

    /// The problem after a read with this id.
    func disclosing(_ id: UInt64) -> Problem {
        var problem = self
        problem.disclosure = id
        return problem
    }

    /// The problem with this `detail` in both languages. Its entry in `vi.po` has the context `web`.
    package func saying(_ detail: Message) -> Problem {
        var problem = self
        (problem.detail, problem.detailVietnamese) = (detail.description, detail.webText(in: .vietnamese))
        return problem
    }

    package struct Header: Equatable, Sendable {
        package let name: String
        package let value: String
    }

    package init(_ code: ErrorCode, status: HTTPResponseStatus? = nil, detail: String? = nil) {
        number = code.rawValue
        self.status = status ?? code.webStatus
        title = code.english
        titleVietnamese = code.vietnamese
        self.detail = detail
        if self.status == .serviceUnavailable || self.status == .tooManyRequests { retryAfter = 1 }
    }

    /// The problem of an invalid request.
    package static func invalid(_ detail: String) -> Problem { Problem(.invalidRequest, detail: detail) }

    /// There is nothing at this URL, or the caller may not see it.
    package static let nothingHere = Problem(
        .notFound, detail: "there is nothing at this URL, or it is not shown to you: see /v1/openapi.json")

    /// The caller's token is refused, or has expired.
    package static let tokenRefused: Problem = {
        var problem = Problem(.unauthenticated, detail: "invalid_token: take a new token")
        problem.headers = [Header(name: "WWW-Authenticate", value: #"Bearer realm="kho", error="invalid_token""#)]
        return problem
    }()

    /// The cluster refuses the certificate of this program, which no caller can do anything about.
    static let serviceRefused = Problem(.unavailable, detail: "the cluster does not know this service")

    /// The cluster is below `Level.oldestServed`.
    package static let awaitsUpgrade: Problem = Problem(.unavailable)
        .saying("the cluster waits for an upgrade: the data centre must run kho cluster upgrade")

    /// The method has no meaning here.
    package static func method(allowed: [HTTPMethod]) -> Problem {
        let list = allowed.map(\.rawValue).joined(separator: ", ")
        var problem = Problem(.invalidRequest, status: .methodNotAllowed, detail: "methods of this URL: \(list)")
        problem.headers = [Header(name: "Allow", value: list)]
        return problem
    }
}

extension String {
    /// A name that the caller has sent, for a `detail`.
    var cited: String { "\"\(shortened(toBytes: 2 * Limits.nameBytes))\"" }
}

extension ErrorCode {
    /// The status that docs/internals/protocol.md gives. A failed precondition and an unreadable file get HTTP's own.
    var webStatus: HTTPResponseStatus {
        switch self {
        case .conflict: .preconditionFailed
        case .refused: .unprocessableEntity
        default: HTTPResponseStatus(statusCode: errorClass.httpStatus)
        }
    }
}

extension WireError {
    /// The status of the error's code, but 409 for a changed catalogue and for a unique value that is taken.
    var webStatus: HTTPResponseStatus {
        [Self.catalogueChanged.number, Self.duplicate.number].contains(number)
            ? .conflict : (code ?? .internal).webStatus
    }
}

extension Problem {
    /// The problem of a failed call to the cluster.
    ///
    /// - Parameters:
    ///   - fields: the caller's fields, to name the one that an error is about.
    ///   - hasToken: the caller came with a token; otherwise it is this program that the cluster does not know.
    package init(_ error: KhoError, fields: [FieldDefinition] = [], hasToken: Bool) {
        switch error {
        case _ where error.awaitsUpgrade: self = .awaitsUpgrade
        case let .node(error):
            if error.errorClass == .unauthenticated {
                self = hasToken && error.cause == nil ? .tokenRefused : .serviceRefused
                return
            }
            self.init(error.code ?? .internal, status: error.webStatus)
            number = error.number
            title = error.english
            titleVietnamese = error.vietnamese
            operation = error.operation
            position = error.position
            field = error.field.flatMap { id in fields.first { $0.id == id }?.name }
            rule = error.rule?.text
            if retryAfter != nil { retryAfter = max(1, (Int(error.retryAfterMilliseconds) + 999) / 1_000) }
            if error.number == WireError.limitReached.number {
                detail =
                    "ask for fewer keys or without personal fields, wait for midnight in Vietnam (Retry-After), "
                    + "or ask the dataset's owner to raise recordsADay of the agreement"
            } else if error.number == WireError.keyStopped.number {
                detail = "wait for midnight in Vietnam (Retry-After); other keys are still answered"
            } else if error.number == WireError.caseRequired.number {
                detail = "send the case number in the header field Kho-Case"
            } else if error.number == WireError.duplicate.number {
                detail = "give the field another value, or change the record that has this one; nothing was written"
            } else if let end = error.endOfPause {
                detail = "until \(end)"
            } else if error.number == WireError.closed.number {
                retryAfter = nil
                if !error.detail.isEmpty { detail = "the cluster is closed \(error.detail)" }
            } else if error == .tooManyQueries || error.operation != nil && !error.detail.isEmpty {
                detail = error.detail
            } else if error.code == .unsupported, !error.detail.isEmpty {
                detail = "the cluster's version cannot do this: ask the data centre to upgrade it"
            }
            // The title of this number speaks of the cluster. Nodes' other details are not for callers.
            if error.cause == .disclosureLogUnwritable {
                let cause: Message = "the node cannot write its disclosure log"
                (title, titleVietnamese) = (cause.description, cause.webText(in: .vietnamese))
                self = saying(
                    """
                    the node cannot write its disclosure log, and shows no personal data until it can: ask without \
                    personal fields, or tell the operator
                    """)
            }
        case .unreachable, .timedOut, .brokenAnswer: self.init(.unavailable)
        case .outcomeUnknown:
            self.init(
                .outcomeUnknown,
                detail: "the same PUT, PATCH or DELETE may be sent again; look first if it had a condition")
        case .cancelled: self.init(.cancelled)
        case .closed: self.init(.shuttingDown)
        case let .invalid(text): self = .invalid(text)
        case .identity: self.init(.internal)
        }
    }

    /// The answer, with `type` below this URL.
    package func response(url: String) -> WebResponse {
        var members: [Document.Member] = [
            .init("type", .string("\(url)/errors/\(number)")), .init("status", .int(Int64(status.code))),
            .init("code", .string("KHO-\(number)")), .init("title", .string(title)),
            .init("titleVi", .string(titleVietnamese)),
        ]
        func add(_ name: String, _ text: String?) { if let text { members.append(.init(name, .string(text))) } }
        func add(_ name: String, _ number: Int?) { if let number { members.append(.init(name, .int(Int64(number)))) } }
        add("detail", detail)
        add("detailVi", detailVietnamese)
        add("operation", operation)
        add("field", field)
        add("rule", rule)
        add("position", position)
        add("column", column)
        add("line", line)
        add("remedy", remedy)
        add("written", written)
        var response = WebResponse(type: "application/problem+json", lines: .object(members))
        response.status = status
        for header in headers { response.headers.add(name: header.name, value: header.value) }
        if let retryAfter { response.headers.add(name: "Retry-After", value: "\(retryAfter)") }
        response.headers.add(name: "Cache-Control", value: "no-store")
        response.closes = closes
        response.note.error = number
        return response.disclosing(disclosure)
    }
}
