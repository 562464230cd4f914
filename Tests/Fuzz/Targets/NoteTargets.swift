import AdminWire
import Core
import NodeFiles
import Records
import Store
import Tabular

/// What Kho notes in a workbook, a backup, a request log or a page's address, and reads again.
let noteTargets: [FuzzTarget] = [
    FuzzTarget(
        name: "row-version", run: checkVersion,
        seeds: {
            ["v0123456789abcdef01234567", "Phiên bản (kho:tro-cap:1f3a:5120)", "Phiên bản (kho:ho:1f3a:0:e1)"]
                .map { Array($0.utf8) }
        }),
    FuzzTarget(
        name: "descent", run: checkDescent,
        seeds: { [[UInt8](repeating: 1, count: 16) + [0, 2] + Array(0..<64)] }),
    FuzzTarget(name: "period", run: checkPeriod, seeds: { ["2026-11", "9998-Q4", "1970"].map { Array($0.utf8) } }),
    FuzzTarget(name: "request-line", run: checkRequestLine, seeds: { [Array(requestLine.utf8)] }),
]

private let requestLine: String = """
    {"time":"2027-01-01T03:03:00.000Z","consumer":"a/b","operation":"scan","dataset":"d","error":"KHO-4002",\
    "queue":1,"barrier":2,"work":9223372036854775807,"sync":4,"examined":5,"count":1}
    """

private func checkVersion(_ bytes: [UInt8]) throws {
    func version(_ bytes: [UInt8]) -> RowVersion? { bytes.withUnsafeBytes { RowVersion(text: $0) } }
    if let read = version(bytes), version(Array(read.text.utf8)) != read {
        throw FuzzFinding(what: "a version is another when it is written again")
    }
    if let read = VersionColumn(heading: String(decoding: bytes, as: UTF8.self)),
        VersionColumn(heading: read.heading) != read
    {
        throw FuzzFinding(what: "a heading is another when it is written again")
    }
}

private func checkPeriod(_ bytes: [UInt8]) throws {
    guard let period = CalendarMonth.period(String(decoding: bytes, as: UTF8.self)) else { return }
    guard !period.times.isEmpty, CalendarMonth(text: period.upperBound.text) == period.upperBound else {
        throw FuzzFinding(what: "a period has no time, or its last month is another when it is written again")
    }
}

private func checkDescent(_ bytes: [UInt8]) throws {
    var chunk = ByteWriter()
    chunk.write(UInt64(0))
    chunk.write(UInt8(0))
    chunk.write16("ancestry")
    chunk.write32(bytes)
    for read in [bytes, chunk.bytes].compactMap({ Descent(inFirstChunk: $0) }) where read.relatives.count < 100 {
        let merged = Descent(of: read.cluster, knowing: read.relatives)
        guard read.ancestors.allSatisfy({ merged[$0.cluster]?.inherited ?? LogIndex(0) >= $0.inherited }) else {
            throw FuzzFinding(what: "an ancestor is forgotten")
        }
    }
}

private func checkRequestLine(_ bytes: [UInt8]) throws {
    var request = RequestLogRequest()
    (request.since, request.consumer) = (0, "a/b")
    if let line = RequestFilter(request).line(bytes[...]), line.outage == nil,
        !line.consumer.utf8.reversed().starts(with: "b/a".utf8)
    {
        throw FuzzFinding(what: "the line of another consumer is listed")
    }
}
