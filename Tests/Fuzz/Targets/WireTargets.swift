import Core
import Records
@testable import Wire

/// What clients and query nodes send each other.
let wireTargets = [
    FuzzTarget(name: "wire-frames", run: fuzzFrames, seeds: { try wireSeeds() + [try wireSeeds().joined().map { $0 }] }),
    FuzzTarget(
        name: "wire-messages", run: fuzzMessages,
        // The first byte is the opcode, the rest the body.
        seeds: { try wireSeeds().map { [$0[5]] + $0[Limits.frameHeaderBytes...] } }),
]

/// The bytes as they are, and with the first frame's checksum made right, or nothing behind it would ever be looked at.
private func fuzzFrames(_ bytes: [UInt8]) throws {
    try splitFrames(bytes)
    guard bytes.count >= Limits.frameHeaderBytes else { return }
    var out = ByteWriter()
    let start = out.beginFrame(opcodeByte: bytes[5], stream: UInt32(bytes[8]), flags: UInt16(bytes[6]))
    out.write(raw: Array(bytes[Limits.frameHeaderBytes...]))
    try out.endFrame(at: start)
    try splitFrames(out.bytes)
}

private func splitFrames(_ bytes: [UInt8]) throws {
    var splitter = FrameSplitter()
    while let frame = try? splitter.next(in: bytes.span.bytes) {
        guard frame.body.upperBound <= bytes.count, frame.body.count == frame.header.length else { throw FuzzFinding(what: "a body beyond the bytes") }
        try fuzzMessages([frame.header.opcodeByte] + bytes[frame.body])
    }
}

/// A write says the same where it lies as its values do.
private func compareInPlace(_ opcode: Opcode, _ body: [UInt8]) throws {
    let values = try? body.reading { reader throws(DecodingError) in try Write(opcode: opcode, from: &reader) }
    do throws(DecodingError) {
        let write = try WriteBody(opcode: opcode, in: body.span.bytes)
        let (head, datasets) = ((write.handle, write.session, write.sequence, write.describedAt), write.operations.map(\.dataset))
        if let values, head == (values.preamble.handle, values.session, values.sequence, values.describedAt),
            datasets == values.operations.map(\.dataset)
        { return }
    } catch { if values == nil { return } }
    throw FuzzFinding(what: "a write is another one where it lies")
}

/// The same for the keys of a MULTIGET.
private func compareKeysInPlace(_ body: [UInt8]) throws {
    let kept: MultiGetBody? = try? body.reading { reader throws(DecodingError) in try MultiGetBody(of: &reader) }
    let keys: [[UInt8]]? = kept.map { kept in IteratorSequence(kept.keys).map { Array(kept.bytes[$0]) } }
    guard keys == (try? MultiGet(decoding: body))?.keys else { throw FuzzFinding(what: "a MULTIGET has other keys where it lies") }
}

private func fuzzMessages(_ bytes: [UInt8]) throws {
    guard let first = bytes.first, let opcode = Opcode(rawValue: first) else { return }
    let body = Array(bytes.dropFirst())
    switch opcode {
    case .hello: try stable(Hello.self, body)
    case .bind: try stable(Bind.self, body)
    case .ping: try stable(Ping.self, body)
    case .cancel: try stable(Cancel.self, body)
    case .openSession: try stable(OpenSession.self, body)
    case .describe: try stable(Describe.self, body)
    case .get: try stable(Get.self, body)
    case .multiGet:
        try stable(MultiGet.self, body)
        try compareKeysInPlace(body)
    case .scan: try stable(Scan.self, body)
    case .scanCredit: try stable(ScanCredit.self, body)
    case .count: try stable(Count.self, body)
    case .put, .update, .delete, .batch:
        try compareInPlace(opcode, body)
        try expectStable(
            "\(opcode)", body, decode: { try $0.reading { reader throws(DecodingError) in try Write(opcode: opcode, from: &reader) } },
            encode: { write in written { write.encode(into: &$0) } })
    case .load: try stable(LoadRequest.self, body)
    case .loaded: try stable(LoadStatus.self, body)
    case .watch: try stable(Watch.self, body)
    case .adminRequest: try stable(AdminRequest.self, body)
    case .steward: try stable(StewardRequest.self, body)
    case .stewardReply: try stable(StewardReply.self, body)
    case .welcome: try stable(Welcome.self, body)
    case .bound: try stable(Bound.self, body)
    case .pong: try stable(Pong.self, body)
    case .session: try stable(SessionOpened.self, body)
    case .description: try stable(Description.self, body)
    case .record: try stable(RecordReply.self, body)
    case .records: try stable(RecordsReply.self, body)
    case .scanBatch: try stable(ScanBatch.self, body)
    case .counted: try stable(Counted.self, body)
    case .match: try stable(Match.self, body)
    case .matched: try stable(Matched.self, body)
    case .changes: try stable(Changes.self, body)
    case .written: try stable(Written.self, body)
    case .adminReply: try stable(AdminReply.self, body)
    case .goAway: try stable(GoAway.self, body)
    case .error: try stable(WireError.self, body)
    }
}

private func stable<M: WireMessage>(_ type: M.Type, _ body: [UInt8]) throws {
    try expectStable("\(type)", body, decode: { try M(decoding: $0) }, encode: { message in written { message.encode(into: &$0) } })
}

private func wireSeeds() throws -> [[UInt8]] {
    let preamble = RequestPreamble(
        handle: 1, dataset: DatasetID(7), consistency: .stale(maxAgeMilliseconds: 50), fields: FieldMask([FieldID(1), FieldID(200)]),
        context: RequestContext(purpose: "p", caseNumber: "c", endUser: "e"))
    let info = ReplyInfo(appliedIndex: LogIndex(9), policyIndex: LogIndex(8), schemaVersion: 3)
    let fields = [WriteOperation.Field(FieldID(1), .string("x")), WriteOperation.Field(FieldID(2), .null), WriteOperation.Field(FieldID(3), .list(["a"]))]
    let put = WriteOperation(kind: .put, dataset: DatasetID(7), key: [65], condition: .modifiedAt(LogIndex(5)), fields: fields)
    let plain = WriteOperation(kind: .put, dataset: DatasetID(7), key: [65], fields: Array(fields.prefix(2)))
    func frame(_ message: some WireMessage) throws -> [UInt8] {
        var out = ByteWriter()
        try out.writeFrame(message, stream: 3)
        return out.bytes
    }
    var summary = DatasetSummary(ownerName: "A", about: AboutDataset())
    (summary.person, summary.pause) = ("id", .init(from: 1, until: 2, reason: "r"))
    summary.about?.source = "s"
    var described = DatasetDescription(
        id: DatasetID(7), code: "d", name: "D", owner: "a", keyName: "id", sharing: .open, actions: DatasetActions(rawValue: 1),
        schema: Schema(version: 1, fields: [FieldDefinition(id: FieldID(1), name: "f", kind: .string)]), summary: summary)
    described.pausedRights = [PausedRights(until: "2027-03-02T17:00:00Z", actions: described.actions, fields: described.schema.fields)]
    var undo = WriteOperation(kind: .put, dataset: DatasetID(7), key: [65], condition: .absent)
    undo.noErasureAfter = LogIndex(8)
    var (compared, importable) = (plain, described)
    compared.shownDigest = 7
    importable.importTerms = ImportTerms()
    importable.importTerms?.writable = [FieldID(1)]
    var staged = Write(batch: [plain, put], preamble: preamble, session: SessionID(4), sequence: 9)
    staged.mark = ImportMark(load: LogIndex(5), order: 1, lines: [2, 3])
    var (narrowed, loaded) = (Scan(preamble: preamble, selection: Selection()), LoadStatus(info: info, phase: .done))
    (narrowed.moment, narrowed.exceptions) = (LogIndex(5), KeyExceptions(range: 1...9, hashes: [2, 3]))
    loaded.rejects = [.init(line: 2, error: .erased)]
    let verbs: [LoadVerb] = [.begin(readmitting: [[65]]), .commit(.init(sum: 9)), .status(firstReject: 1)]
    let loads: [[UInt8]] = try [frame(staged), frame(narrowed), frame(loaded)]
        + verbs.map { try frame(LoadRequest(preamble: preamble, load: LogIndex(5), verb: $0)) }
    return loads + [
        try frame(Hello(client: "c", clientVersion: "1")), try frame(Bind(token: [1, 2])), try frame(Ping(number: 1)), try frame(OpenSession(handle: 1)),
        try frame(Get(preamble: preamble, key: [65])), try frame(MultiGet(preamble: preamble, keys: [[65], [66, 67]])),
        try frame(Write(put, preamble: preamble, session: SessionID(4), sequence: 5)),
        try frame(Write(plain, preamble: preamble, session: SessionID(4), sequence: 5)),
        try frame(Write(batch: [plain, plain], preamble: preamble, session: SessionID(4), sequence: 5)),
        try frame(
            Write(
                batch: [put, WriteOperation(kind: .delete, dataset: DatasetID(7), key: [66])], preamble: preamble, session: SessionID(4), sequence: 6)),
        try frame(RecordReply(info: info, record: [1, 2, 3])), try frame(RecordsReply(info: info, records: [nil, [1]])),
        try frame(Written(info: info, index: LogIndex(9))), try frame(Counted(info: info, records: 5, token: [1])),
        try frame(GoAway(reason: .shuttingDown)), try frame(SessionOpened(session: SessionID(4))), try frame(Bound(handle: 1, principal: "p")),
        try frame(Watch(preamble: preamble, prefix: [65], fromNow: true, waitMilliseconds: 25_000, rows: 2, position: [1, 2])),
        try frame(
            Changes(
                info: info, begins: true, rows: [.init(key: [65], record: [1]), .init(key: [66], record: nil)], isWhole: true, position: [1])),
        try frame(Scan(preamble: preamble, selection: Selection(filter: "fold(a) = 'x'"), token: [1], order: "b DESC")),
        try frame(StewardRequest(handle: 1, endUser: "e", method: "agreement.approve", body: ["code": "a", "fields": ["b"], "recordsADay": 5])),
        try frame(StewardReply(body: ["datasets": [["code": "d"]], "next": "d"])),
        try frame(Count(preamble: preamble, selection: Selection(), group: "a")),
        try frame(Counted(info: info, records: 3, groups: [Value.null, .bool(true), .string("x")].map { .init(value: $0, records: 1) })),
        try frame(Description(info: info, datasets: [described])),
        try frame(Write(batch: [undo, .erasure(of: [66], in: DatasetID(7))], preamble: preamble, session: SessionID(4), sequence: 7)),
        try frame(WireError.awaitsUpgrade), try frame(Description(info: info, datasets: [importable])),
        try frame(Write(batch: [compared], preamble: preamble, session: SessionID(4), sequence: 8)),
    ]
}
