import Core
import Disclosures

/// A line of a disclosure log, as it comes back from a disk or an archive.
let disclosureLineTarget: FuzzTarget = .init(
    name: "disclosure-line",
    run: { bytes in
        // Whatever a caller gives as its purpose stays a text in one line.
        var line: DisclosureLine = .init(.read, principal: "consumer/a/s")
        line.purpose = String(decoding: bytes, as: UTF8.self)
        var text: [UInt8] = []
        line.write(into: &text)
        guard text.firstIndex(of: UInt8(ascii: "\n")) == text.count - 1, let read = DisclosureLine(parsing: text),
            read.principal == line.principal, read.purpose.utf8.elementsEqual(line.purpose.utf8)
        else { throw FuzzFinding(what: "a purpose changes its line") }
        _ = DisclosureLine(parsing: bytes)
        // With a right checksum, so that the record's numbers are read.
        _ = JournalLines(parsing: withUnsafeBytes(of: CRC32C.of(bytes).bigEndian, Array.init) + bytes).end
    },
    seeds: {
        let line: String = """
            {"time":"2026-12-31T08:00:00Z","event":"read","id":"1f","principal":"p","index":7,"day":"2026-12-31",\
            "selection":{"prefix":"a"},"keys":["a","b"],"persons":["1",null]}
            """
        return [Array(line.utf8), [0, 0, 0, 0, 0, 0, 0, 9, 0, 0, 0, 1, 10]]
    })
