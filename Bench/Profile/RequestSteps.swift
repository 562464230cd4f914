/// The steps of a read in a query node's client loops, in its order, and the functions that they are known by.
enum RequestSteps {
    /// Of who is called, the innermost that any of these names decides: `Type`, `Type.function`, or a module with a dot behind it.
    static let own: [(step: String, functions: [String])] = [
        ("frames found and checked, requests gathered", [
            "RequestReader", "ClientConnection.accept", "ClientConnection.received", "FrameSplitter", "ServerConnectionState",
        ]),
        ("filter parsed, index chosen", ["ConditionParser", "FilterTemplate", "IndexPlanner", "PreparedLookup"]),
        ("index entries read", ["EntryBatch", "LookupsAhead", "ReadView.readEntries", "ReadView.search", "ReadView.merge", "ReadView.race"]),
        ("keys put together for the way down", ["TurnScheduler.takeUpcoming", "RecordsAhead", "Lookahead.append"]),
        ("the way down LMDB's tree, waiting for its pages", ["PageTree", "Lookahead.fetch"]),
        ("masked, and sealed with a new checksum", ["RecordView.write", "RecordView.writeMasked", "MaskedRecord"]),
        ("checksum of the record, waiting for its bytes", ["RecordView.verify"]),
        ("structure of the record", ["RecordView"]),
        ("rights and condition", ["Access.", "PlanCache", "Condition"]),
        ("the record looked up", ["ReadView", "ReadTransaction"]),
        ("disclosure lines and daily limits", [
            "LoggedRead", "LoggedPlan", "HeadCache", "QuerySubject", "DisclosureBatch", "DailyCharges", "HeldAnswers", "Disclosures.",
        ]),
        ("frame of the answer", ["ByteWriter", "Outbox.appendPlainRecord"]),
        ("one request after the other", ["RequestServer", "Exchange", "GetHandler", "GetBatch"]),
    ]
    /// What calls BoringSSL, whose own frames may be missing from a call chain.
    static let tls = [(step: opening, function: "TLSSocket.decrypt"), (step: sealing, function: "TLSSocket.send")]
    static let turn = "turn of the loop"
    static let waiting = "waiting for sockets", reading = "requests read: kernel", opening = "TLS opened", nio = "swift-nio"
    static let sealing = "TLS sealed", writing = "answers written: kernel", unknown = "what no call chain shows"

    static let all = [waiting, reading, opening] + own.map(\.step) + [turn, sealing, writing, nio, unknown]

    /// The step that the calls belong to, the innermost first.
    static func step(of calls: some Sequence<PerfSamples.Function>) -> String {
        var isTLS = false, isOwn = false
        for call in calls {
            if call.symbol == "kho_tls_encrypt" { return sealing }
            if call.symbol == "kho_tls_decrypt" { return opening }
            switch CodeOwner(call) {
            case .kernel:
                // What the C library calls it says what the kernel is at.
                if ["send", "write", "writev"].contains(where: call.symbol.hasSuffix) { return writing }
                if call.symbol.hasSuffix("read") || call.symbol.hasSuffix("recv") { return reading }
                if call.symbol.contains("epoll_wait") || call.symbol.hasSuffix("sched_yield") { return waiting }
            case .tls: isTLS = true
            case .nio where isOwn: return turn
            case .nio: return call.symbol.contains("whenReady") || call.symbol.contains("blockingWait") ? waiting : nio
            case .kho:
                if isTLS, let caller = tls.first(where: { names(call.symbol, $0.function) }) { return caller.step }
                if let step = own.first(where: { $0.functions.contains { names(call.symbol, $0) } }) { return step.step }
                isOwn = true
            default: continue
            }
        }
        return isOwn ? turn : unknown
    }

    /// Whether a mangled name is of the function, or of one within it. Such a name begins with module, type and function, each behind its length, as `$s4LMDB8PageTreeV5fetch`; then come the
    /// types of what it takes, which are not asked.
    static func names(_ symbol: String, _ function: String) -> Bool {
        let words = function.split(separator: ".")
        guard let module = CodeOwner.module(of: symbol) else { return false }
        if function.hasSuffix(".") { return words.first == module }
        let rest = symbol[module.endIndex...]
        guard let type = words.first, rest.hasPrefix("\(type.count)\(type)") else { return false }
        return words.count < 2 || rest.contains("\(words[1].count)\(words[1])")
    }
}
