import Foundation
import Gate
import Testing

/// Type-checks small request handlers against the built modules, as another module of this package.
@Suite struct BypassTests {
    @Test func aHandlerThatUsesTheGateCompiles() throws {
        let result = try typeCheck([
            "try read.get(key, at: .unknown, fields: nil, hasContext: false, info: info, through: plan, view)",
            "_ = try read.fill(batch, for: scan, by: &search, from: .at([]), limits: limits, examinedMax: 1, view)",
            "try read.send(batch, by: scan.paging, progress: .more, next: .at([]), info: info, through: plan, view)",
            "let permit = try read.admit(count, query, after: nil, through: plan, view)",
            "try read.send(tally, permit: permit, next: nil, info: info, through: plan, view)",
            "try outbox.append(.pong(Pong(number: 1)), on: 0)",
        ])
        #expect(result.status == 0, "\(result.output)")
    }

    /// Each statement, and a part of the error that it must get.
    private static let bypasses: [(code: String, error: String)] = [
        // It writes a record or a key itself.
        ("record.write(into: &outbox.frames.bytes, requested: nil)", "'frames' is inaccessible"),
        ("record.write(into: &batch.rows.bytes, requested: nil)", "'rows' is inaccessible"),
        ("_ = batch.beginRow(key)", "'beginRow' is inaccessible"),
        ("outbox.send { $0[0] = 1 }", "get-only"),
        // It encodes an answer itself.
        ("try outbox.append(counted, on: 1)", "'ControlMessage'"),
        ("try outbox.append(rows, on: 1)", "'ControlMessage'"),
        ("try outbox.append([UInt8](), on: 1)", "'ControlMessage'"),
        // It has the gate write, and leaves out the line.
        ("try read.send(tally, next: nil, info: info, through: plan, view)", "'permit'"),
        ("_ = CountPermit.init", "inaccessible"),
        ("batch.isQueryLogged = true", "'isQueryLogged' is inaccessible"),
        ("_ = gate.batch.take()", "'batch' is inaccessible"),
        // It does not wait for the line.
        ("batch.receipt.ticket = 0", "'receipt' is inaccessible"),
        ("_ = outbox.held", "'held' is inaccessible"),
        ("outbox.errorTickets[1] = nil", "'errorTickets' is inaccessible"),
        ("gate.durableTicket = 9", "'durableTicket' setter is inaccessible"),
        // It does not wait for the barrier.
        ("_ = early.frame", "'frame' is inaccessible"),
        ("early.state = .confirmed", "'state' is inaccessible"),
        ("_ = read.outbox", "'outbox' is inaccessible"),
    ]

    @Test func noBypassCompiles() throws {
        let output: String = try typeCheck(Self.bypasses.map(\.code)).output
        for (index, bypass) in Self.bypasses.enumerated() {
            let errors = output.split(separator: "\n").filter { $0.hasPrefix("Handler.swift:\(index + 1):") }
                .filter { $0.contains("error:") }
            #expect(errors.contains { $0.contains(bypass.error) }, "\(bypass.code)")
        }
    }

    /// Compiles the statements as the body of a handler. Errors name them as the lines of Handler.swift.
    private func typeCheck(_ statements: [String]) throws -> (status: Int32, output: String) {
        let source: String = """
            \(["Access", "Core", "Gate", "Records", "Store", "Wire"].map { "import \($0)" }.joined(separator: "\n"))
            func handle(
                gate: DisclosureGate, outbox: Outbox, read: GatedRead, batch: RowBatch, limits: BatchLimits,
                plan: AccessPlan, view: borrowing ReadView, record: borrowing MaskedRecord, key: RawSpan,
                info: ReplyInfo, scan: Scan, search: inout QueryPlan, count: Count, query: Query, tally: Tally,
                counted: Counted, rows: ScanBatch, early: SpeculativeAnswer
            ) throws {
            #sourceLocation(file: "Handler.swift", line: 1)
            \(statements.joined(separator: "\n"))
            #sourceLocation()
            }
            """
        let file: URL = FileManager.default.temporaryDirectory.appending(path: "kho-handler-\(UUID()).swift")
        try Data(source.utf8).write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        let (compiler, pipe) = (Process(), Pipe())
        compiler.executableURL = URL(filePath: "/usr/bin/env")
        compiler.arguments = try ["swiftc", "-typecheck", "-diagnostic-style", "llvm", file.path] + buildFlags()
        compiler.standardError = pipe
        try compiler.run()
        let output = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        compiler.waitUntilExit()
        return (compiler.terminationStatus, output)
    }

    /// The flags that find this build's modules and give access to their `package` declarations.
    private func buildFlags() throws -> [String] {
        let build: String = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath().deletingLastPathComponent().path
        let root: URL = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        // SwiftPM derives the package's name from the checkout's folder, and records it in its build plan.
        let plan: Data = try Data(contentsOf: URL(filePath: "\(build)/description.json"))
        let flag: Range<Int> = try #require(plan.range(of: Data("\"-package-name\"".utf8)))
        let name: Data = plan[flag.upperBound...].split(separator: UInt8(ascii: "\""), maxSplits: 2)[1]
        let maps: [String] =
            ["\(build)/CKhoPlatform.build"]
            + ["CISAL", "CLMDB", "COpenSSL", "CStatx", "CZlib"].map { "\(root.path)/Sources/Base/\($0)" }
        return [
            "-swift-version", "6", "-module-name", "Handler", "-package-name", String(decoding: name, as: UTF8.self),
            "-I", "\(build)/Modules", "-module-cache-path", "\(build)/ModuleCache",
        ] + maps.flatMap { ["-Xcc", "-fmodule-map-file=\($0)/module.modulemap"] }
    }
}
