import Core
import Imports
import KhoClient
import NIOHTTP1
import Tabular

extension WebService {
    /// `GET` and `POST /v1/datasets/D/records.csv`, `.ndjson`, `.xlsx`: all records that the caller sees, streamed.
    /// A workbook needs a count first, which can be refused under load before the file begins.
    func file(
        _ code: String, _ kind: Route.FileKind, _ request: WebRequest, _ caller: Caller
    ) async throws(Problem) -> WebResponse {
        let dialect: [String] = kind == .csv ? ["bom", "separator", "exact"] : []
        let query = try PageQuery(request, known: ["where", "prefix", "fields", "order", "after"] + dialect)
        let isEnglish: Bool = request.headers.first(name: "Accept-Language")?.lowercasedHasPrefix("en") == true
        return try await file(code, kind, query, try request.context(), isEnglish: isEnglish, request, caller)
    }

    /// The file that a table's link asks for, such as `records.xlsx`, with the table's fields. Nil for another name.
    ///
    /// - Parameter isForEditing: a workbook gets the column of versions also if the caller may not write.
    package func file(
        named name: String, of dataset: PublishedDataset, _ parameters: [RequestTarget.Parameter],
        _ context: RequestContext, isEnglish: Bool, isForEditing: Bool, _ request: WebRequest, _ caller: Caller
    ) async throws(Problem) -> WebResponse? {
        guard name.hasPrefix("records."), let kind = Route.FileKind(rawValue: String(name.dropFirst(8))) else {
            return nil
        }
        func given(_ name: String) -> String { parameters.first { $0.name == name }?.value ?? "" }
        var query = PageQuery()
        query.condition = given("where")
        query.prefix = given("prefix")
        query.order = given("order")
        query.fields = dataset.schema.fields.map(\.name)
        // People open it in a spreadsheet.
        query.dialect.hasByteOrderMark = kind == .csv
        try query.check()
        return try await file(
            dataset.code, kind, query, context, isEnglish: isEnglish, isForPerson: true, isForEditing: isForEditing,
            request,
            caller)
    }

    private func file(
        _ code: String, _ kind: Route.FileKind, _ query: PageQuery, _ context: RequestContext, isEnglish: Bool,
        isForPerson: Bool = false, isForEditing: Bool = false, _ request: WebRequest, _ caller: Caller
    ) async throws(Problem) -> WebResponse {
        let now = WallClock.now()
        let current = try await caller.tagNow(of: code, kind, query, now, timeouts)
        if let tag = current, request.method != .POST, request.knows(tag.text) {
            var response = WebResponse(status: .notModified)
            response.headers.add(name: "ETag", value: tag.text)
            return response
        }
        let permit = try caller.load.file()
        // By an outdated view the first records would be read, logged and charged twice.
        if current == nil, caller.kind == .token { _ = try await caller.freshView(code) }
        // The first records come before the answer's head, since what is wrong with the query can be said there alone.
        let (view, download) = try await caller.consistent(code, naming: query.fields) { view throws(Problem) in
            try await FileDownload.begin(query, view, caller, context, isDownload: request.method != .HEAD)
        }
        let end = request.began.adding(milliseconds: UInt64(timeouts.pageMilliseconds))
        if kind == .xlsx, view.description.actions.contains(.count), request.method != .HEAD {
            let count = try await caller.lasting.count(code, query.selection, context: context, until: end).records
            guard count <= WorkbookLimits.records else {
                throw Problem(
                    .tooLarge, detail: "\(RecordWriterError.tooManyRecords): narrow the condition, or take records.csv"
                ).disclosing(download.disclosure)
            }
        }
        var versionKey: VersionKey?
        if kind == .xlsx, isForEditing || view.description.isEditable, request.method != .HEAD {
            do throws(KhoError) {
                versionKey = try await caller.lasting.client.describeForImport(view.description.id).versionKey
            } catch { throw caller.problem(error, view).disclosing(download.disclosure) }
        }
        let format: RecordFormat = download.format(kind, begun: now, isVietnamese: !isEnglish, versionKey)
        let stream = FileStream(format, download.columns, first: download.first, rest: download.rest)
        // A part of a workbook is of no use, and a browser discards that of any file. So an error should come as a status.
        if kind == .xlsx || isForPerson, request.method != .HEAD {
            do { try await stream.prepare(until: end) } catch {
                throw caller.problem(ofFile: error, view).disclosing(download.disclosure)
            }
        }
        var response = WebResponse(type: kind.type) { body in try await stream.write(to: body) }
        response.headers.add(
            name: "Content-Disposition", value: #"attachment; filename="\#(view.description.code).\#(kind.rawValue)""#)
        // Records that change from here on are in the file, and the tag is of the state before: no later state has it.
        if let tag = FileTag(kind, query, view, now, restMilliseconds: timeouts.restMilliseconds) {
            response.headers.add(name: "ETag", value: tag.text)
        }
        response.permit = permit
        return response.disclosing(download.disclosure)
    }
}

extension Caller {
    /// The problem that this caller is told when a file cannot be made.
    fileprivate func problem(ofFile error: any Error, _ view: DatasetView) -> Problem {
        if case .limit(let text)? = error as? RecordWriterError {
            return Problem(.tooLarge, detail: "\(text): narrow the condition, or take records.csv")
        }
        guard let error = error as? KhoError else { return Problem(.internal) }
        if case .node(let wire) = error, wire.code == .invalidToken {
            return Problem(.unavailable, detail: "rights are being changed")
        }
        if error.isNode(.momentLost) { return Problem(.unavailable, detail: WireError.momentLost.english) }
        return problem(error, view)
    }

    /// The tag that the file has now. Costs a query to the cluster, if there can be one.
    fileprivate func tagNow(
        of code: String, _ kind: Route.FileKind, _ query: PageQuery, _ now: Int64, _ timeouts: HTTPTimeouts
    ) async throws(Problem) -> FileTag? {
        guard kind != .xlsx, try await view(code).description.summary?.figures != nil else { return nil }
        return FileTag(kind, query, try await freshView(code), now, restMilliseconds: timeouts.restMilliseconds)
    }
}

extension Route.FileKind {
    /// The media type.
    package var type: String {
        switch self {
        case .csv: "text/csv; charset=utf-8; header=present"
        case .ndjson: "application/x-ndjson"
        case .xlsx: "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
        }
    }
}

/// A dataset on its way to a reader as a file.
private struct FileDownload {
    let view: DatasetView
    let columns: RecordColumns
    let dialect: CSVDialect
    /// What was found before the answer began, and the scan that goes on after it; nil if that was all.
    let first: [ScanBatch.Row]
    let rest: CallerScan?
    /// The disclosure id of the first records.
    let disclosure: UInt64
    /// The log index as of which they were read.
    let index: LogIndex

    /// Records of a batch, of which a slow reader costs two.
    private static let batchRecords = 1_024

    /// Finds the first records, and the rights that they were found under.
    static func begin(
        _ query: PageQuery, _ view: DatasetView, _ caller: Caller, _ context: RequestContext, isDownload: Bool
    ) async throws(Problem) -> (policy: LogIndex, value: FileDownload) {
        let dataset = view.description
        let asked = try query.fields.map { names throws(Problem) in try view.fields(named: names) }
        try view.check(order: query.order)
        // A column that the caller may only write would hold nothing.
        let shown = asked ?? dataset.schema.fields.map(\.id).filter { !dataset.writeOnly.contains($0) }
        var fields: [FieldDefinition] = []
        for id in shown where !fields.contains(where: { $0.id == id }) {
            fields += dataset.schema.fields.filter { $0.id == id }
        }
        let options = ReadOptions(fields: asked, consistency: caller.consistency, context: context)
        // An answer to HEAD reads no further, so nothing would release the snapshot.
        let moment = isDownload ? ScanMoment(of: dataset) : nil
        var batches = CallerScan(
            caller: caller, dataset: dataset.id, selection: query.selection, order: query.order, limit: 100,
            batchRecords: 100, options: options, token: try query.token(), isDownload: isDownload, moment: moment)
        let first: [ScanBatch.Row]
        do throws(KhoError) { first = try await batches.next() ?? [] } catch {
            throw view.explained(caller.problem(error, view), error, of: query)
        }
        // The first records need a token that has not expired, and the others do not.
        let rest = CallerScan(
            caller: caller.lasting, dataset: dataset.id, selection: query.selection, order: query.order,
            batchRecords: batchRecords, options: options, token: batches.token, isDownload: true, moment: moment,
            hasBegun: true)
        let download = FileDownload(
            view: view, columns: RecordColumns(keyName: dataset.keyName, fields: fields), dialect: query.dialect,
            first: first, rest: batches.token.isEmpty ? nil : rest, disclosure: batches.info?.disclosure ?? 0,
            index: batches.info?.appliedIndex ?? LogIndex(0))
        return (batches.info?.policyIndex ?? view.policy, download)
    }

    func format(_ kind: Route.FileKind, begun: Int64, isVietnamese: Bool, _ key: VersionKey?) -> RecordFormat {
        guard kind == .xlsx else { return kind == .csv ? .csv(dialect) : .jsonl }
        return .workbook(
            view.description.workbookSource(time: begun, isVietnamese: isVietnamese, key: key, index: index))
    }
}
