import Access
import AdminWire
import Core
import NodeFiles
import Records
import Store
import Threads
import Wire

/// Writes and lists the audit lines of requests. A line takes members by their names, whatever the method: a request
/// that is malformed, or of an unknown method, gets a line too.
extension AdminService {
    /// A page of the commands that this node has answered. Works without a quorum.
    func acts(_ request: AuditRequest, _ caller: AdminCaller) async throws(Failure) -> AuditPage {
        let stack = try stack()
        await barrierIfPossible(stack)
        try authorise(caller, stack)
        let reader = AuditReader(path: runtime.configuration.audit, series: runtime.identity.incarnation)
        // Before the file is read, so that a `linesLost` line which is written meanwhile is not missed.
        let (lost, count) = (runtime.audit.lostLines, runtime.audit.actCount)
        guard var page = await Blocking.run({ try? reader.page(request) }) else {
            throw Failure(.refused, "the audit file was rotated while it was read")
        }
        guard request.from == nil else { return page }
        var known: [KnownGap] = try knownGaps(stack).filter { $0.hidesActs && $0.until >= request.since ?? .min }
        // A data directory takes all its acts with it.
        for index in known.indices { known[index].from = 0 }
        (page.count, page.known) = (Int64(clamping: count), known.map(\.listed))
        if lost > 0 {
            let now = TimestampText.write(WallClock.now(), alwaysInMilliseconds: true)
            page.gaps.append(AuditReader.gap(of: Int64(lost), before: now))
        }
        return page
    }

    /// A page of this node's slow and refused requests. Works without a quorum.
    func requests(_ request: RequestLogRequest, _ caller: AdminCaller) async throws(Failure) -> RequestLogPage {
        let stack = try stack()
        if request.from == nil { await barrierIfPossible(stack) }
        try authorise(caller, stack)
        guard let log = stack.requestLog else { return RequestLogPage() }
        do throws(FileError) { return try await log.page(request) } catch { throw Failure(.refused, "\(error)") }
    }

    /// Records that a certificate which may not administer was refused.
    func refused(_ caller: CertificateName, remote: String) {
        runtime.audit.write(
            "unauthenticated",
            [
                ("certificate", .string(caller.description)),
                ("outcome", .string("KHO-\(ErrorCode.unauthenticated.rawValue)")), ("remote", .string(remote)),
            ])
    }

    /// Writes the line before the caller is answered, so that it is in the file whatever happens to the node then.
    /// Throws if the line may not be on the disk.
    func audit(
        _ method: String, _ body: Document, _ caller: AdminCaller, _ remote: String, _ result: Result<Served, Failure>,
        terms: [Document]
    ) async throws(FileError) {
        var outcome = "done"
        var answer = Document.null
        switch result {
        case .success(let served):
            guard served.isAudited else { return }
            answer = served.reply.body
        case .failure(let failure): outcome = "KHO-\(failure.error.number)"
        }
        // A steward method has the same name and target from either port.
        let inner = AdminMethod(rawValue: method) == .stewardship ? body["method"]?.string : nil
        let steward = inner.flatMap { StewardMethod(rawValue: $0) }
        var line: [(String, Document)] = [
            ("principal", .string("\(caller.name.role)/\(caller.agency)/\(caller.system)")),
            ("method", .string(steward?.rawValue ?? method)),
            ("target", .string(steward?.target(of: body["document"] ?? .null, answer: answer) ?? Self.target(body))),
        ]
        if let verb = Self.verb(body) { line.append(("verb", verb)) }
        // A dataset does not keep the letter on which its pause was changed.
        if steward != nil, let reference = body["document"]?["reference"]?.string {
            line.append(("reference", .string(reference.shortened(toBytes: Limits.reasonBytes))))
        }
        // Other methods ignore the member.
        let hasDryRun = [.catalogueChange, .nodeRestart].contains(AdminMethod(rawValue: method))
        if hasDryRun, body["dryRun"] == true { line.append(("dryRun", true)) }
        if let changes = Self.changes(answer) { line.append(("changes", changes.document)) }
        if AdminMethod(rawValue: method) == .clusterOpen, let losses = answer["accepted"] {
            line.append(("changes", losses))
        }
        if AdminMethod(rawValue: method) == .clusterUpgrade, let level = answer["level"] {
            line.append(("level", level))
        }
        line += [("outcome", .string(outcome)), ("index", answer["index"] ?? .null), ("remote", .string(remote))]
        line.append(("clusterID", runtime.identity.place.map { .string($0.cluster.description) } ?? .null))
        for part in AuditFile.parts(of: terms) {
            try await runtime.audit.writeDurably(
                "administration", line + (part.isEmpty ? [] : [("terms", .array(part))]))
            line.removeAll { $0.0 == "changes" }
        }
    }

    /// Approving and revoking are one method, and so are draining and resuming, and the two ends of a backup.
    private static func verb(_ body: Document) -> Document? {
        let change = body["changes"]?.array.flatMap { $0.count == 1 ? $0[0] : nil } ?? body
        if body["rightsReviewed"] == true { return "rights-reviewed" }
        if let isStored = body["stored"]?.bool { return isStored ? "stored" : "failed" }
        return change["verb"] ?? body["on"].map { $0 == true ? "drain" : "resume" }
    }

    private static let changesMax = 100

    /// The first `changesMax` differences that the answer lists; nil if it has none.
    private static func changes(_ answer: Document) -> [String]? {
        guard let all = try? [ChangeLine](document: answer["lines"] ?? .null) else { return nil }
        let lines = all.filter { !$0.isKept }
        guard !lines.isEmpty else { return nil }
        let texts = lines.prefix(changesMax).map { line -> String in
            // Other details may be what people wrote, which does not belong in the file.
            let detail = line.effect == CatalogueDifference.Effect.losesData.rawValue ? line.detail : ""
            return [line.kind, line.code, line.change, line.effect, detail].filter { !$0.isEmpty }.joined(
                separator: " ")
        }
        return texts + (lines.count > changesMax ? ["and \(lines.count - changesMax) more"] : [])
    }

    /// What the request is about: a kind and a code, or a name.
    private static func target(_ body: Document) -> String {
        if let changes = body["changes"]?.array {
            return changes.count == 1 ? target(changes[0]) : "\(changes.count) objects"
        }
        let names = [body["document"]?["code"], body["code"], body["name"], body["dataset"], body["readMode"]]
        var code = names.compactMap { $0?.string }.first ?? ""
        if body["kind"] == "principal", let agency = body["document"]?["agency"]?.string { code = agency + "/" + code }
        return [body["kind"]?.string, code].compactMap { $0 }.filter { !$0.isEmpty }.joined(separator: " ")
    }
}
