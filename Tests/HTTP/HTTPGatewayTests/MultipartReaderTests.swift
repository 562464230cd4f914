import Core
import TestSeed
import Testing

@testable import HTTPGateway

/// Forms taken apart in blocks of any size.
@Suite struct MultipartReaderTests {
    struct Part: Equatable, CustomStringConvertible {
        var name: String
        var isFile = false
        var content: [UInt8]
        var description: String { "\(name) \(isFile) \(content)" }
    }

    /// - Parameter blocks: the sizes of the blocks, again and again.
    static func parts(
        _ body: [UInt8], boundary: String = "b", blocks: () -> Int = { 7 }
    ) throws(RequestFault) -> [Part] {
        var reader = try MultipartReader(try HeaderParameters("multipart/form-data; boundary=\(boundary)".utf8))
        var parts: [Part] = [], isOpen = false
        var rest = body[...]
        while !rest.isEmpty {
            let block = rest.prefix(blocks())
            rest = rest.dropFirst(block.count)
            reader.add(block)
            while let event = try reader.next() {
                switch event {
                case let .part(part):
                    #expect(!isOpen)
                    parts.append(Part(name: part.name, isFile: part.isFile, content: []))
                    isOpen = true
                case let .content(bytes): parts[parts.count - 1].content += bytes
                case .endOfPart: isOpen = false
                }
            }
        }
        try reader.finish()
        return parts
    }

    /// Contents are made of what boundaries are made of.
    @Test func anyFormInAnyBlocks() throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        func below(_ most: Int) -> Int { Int(random.next() % UInt64(most)) }
        for _ in 0..<2_000 {
            let boundary = ["b", "--", "-----X", "a b"][below(4)]
            let pieces = ["\r\n", "\r", "\n", "-", "--", boundary, "\r\n-", "\r\n--", "a", "\u{0}"].map {
                Array($0.utf8)
            }
            let parts = (0..<below(4)).map { number in
                var content: [UInt8] = []
                for _ in 0..<below(12) {
                    content += pieces[below(pieces.count)]
                    // This alone cannot be in a part.
                    while let place = ([13, 10] + content).firstRange(of: Array("\r\n--\(boundary)".utf8)) {
                        content.removeSubrange(max(0, place.lowerBound - 2)..<content.count)
                    }
                }
                return Part(name: "part\(number)", isFile: below(2) == 0, content: content)
            }
            var body = Array((below(2) == 0 ? "" : "a preamble\r\n").utf8)
            for part in parts {
                let name = part.isFile ? "; filename=\"x\"" : ""
                body += Array(
                    "--\(boundary)\r\nContent-Disposition: form-data; name=\(part.name)\(name)\r\n\r\n".utf8)
                body += part.content + [13, 10]
            }
            body += Array("--\(boundary)--\(below(2) == 0 ? "" : "\r\nan epilogue\r\n")".utf8)
            let quoted = "\"\(boundary)\""
            let read = try Self.parts(body, boundary: quoted) { 1 + below(40) }
            #expect(read == parts, "seed \(seed)")
            let cut = Array(body.prefix(body.firstRange(of: Array("--\(boundary)--".utf8))?.lowerBound ?? 0))
            #expect(throws: RequestFault.self, "seed \(seed)") { try Self.parts(cut, boundary: quoted) }
        }
    }

    /// As curl, browsers, Java and Python write the head of a part, whatever the file is called.
    @Test(arguments: [
        (#"Content-Disposition: form-data; name="file"; filename="list.xlsx""#, "file", true),
        (#"content-disposition:form-data;name=file;filename=list.xlsx"#, "file", true),
        (#"Content-Disposition: form-data; filename="a; name=\"b\".csv"; name="file""#, "file", true),
        (#"Content-Disposition: form-data; name="file"; filename="C:\Tệp\list.csv""#, "file", true),
        (#"Content-Disposition: form-data; name="file"; filename*=UTF-8''danh%20s%C3%A1ch.csv"#, "file", true),
        (#"Content-Disposition: form-data; name="file"; filename="""#, "file", true),
        ("Content-Type: text/plain; charset=utf-8\r\nContent-Disposition: form-data; name=\"dates\"", "dates", false),
        (#"Content-Disposition: form-data; name="dates" ; "#, "dates", false),
    ])
    func aPartSaysItsName(_ head: String, _ name: String, _ isFile: Bool) throws {
        let parts = try Self.parts(Array("--b\r\n\(head)\r\n\r\na\r\n--b--".utf8))
        #expect(parts == [Part(name: name, isFile: isFile, content: [97])])
    }

    @Test func aFilesNameMayHaveAnyBytes() throws {
        let head = Array("--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"".utf8)
        let parts = try Self.parts(head + Array(0x80...0xFF) + Array("\"\r\n\r\n\r\n--b--\r\n".utf8))
        #expect(parts == [Part(name: "file", isFile: true, content: [])])
    }

    @Test(arguments: [
        "", "a", "--b", "--b\r\n", "--bc\r\n\r\n\r\n--b--", "--b\n\n\n--b--",
        "--b\r\nContent-Disposition: form-data; name=a\r\n\r\na\r\n--b",
        "--b\r\n\r\na\r\n--b--", "--b\r\nContent-Disposition: form-data\r\n\r\na\r\n--b--",
        "--b\r\nContent-Disposition: form-data; na me=a\r\n\r\na\r\n--b--",
        "--b\r\nContent-Disposition: form -data; name=a\r\n\r\na\r\n--b--",
        "--b\r\nContent-Disposition: attachment; name=a\r\n\r\na\r\n--b--",
        "--b\r\nContent-Disposition: form-data; name=a; name=b\r\n\r\na\r\n--b--",
        "--b\r\nContent-Disposition: form-data; name=\"a\r\n\r\na\r\n--b--",
        "--b\r\nContent-Disposition: form-data; name=\"a\"b\r\n\r\na\r\n--b--",
        "--b\r\nContent-Disposition: form-data; name=a\r\nContent-Disposition: form-data; name=b\r\n\r\na\r\n--b--",
    ])
    func whatIsNoFormIsRefused(_ body: String) {
        let fault = #expect(throws: RequestFault.self) { try Self.parts(Array(body.utf8)) }
        #expect(fault.map { Problem($0).status } == .badRequest)
    }

    @Test(arguments: ["multipart/form-data", "multipart/form-data; boundary=", "multipart/form-data; boundary=\"é\""])
    func aFormNeedsABoundary(_ type: String) {
        #expect(throws: RequestFault.self) { try MultipartReader(try HeaderParameters(type.utf8)) }
    }

    /// Searching the whole line again for each byte would take minutes.
    @Test(.timeLimit(.minutes(1))) func longHeadsMayComeByteByByte() throws {
        let long = String(repeating: "a", count: Limits.webPartHeadBytes - 100)
        let part = "--b\r\nX: \(long)\r\nContent-Disposition: form-data; name=a\r\n\r\n\r\n"
        #expect(try Self.parts(Array((String(repeating: part, count: 20) + "--b--").utf8)) { 1 }.count == 20)
    }

    /// Neither many parts nor long heads gather in memory.
    @Test func formsAreBounded() {
        let part = Array("--b\r\nContent-Disposition: form-data; name=a\r\n\r\n\r\n".utf8)
        let many = (0...Limits.webFormParts).flatMap { _ in part }
        let long = Array("--b\r\nX: ".utf8) + [UInt8](repeating: 97, count: Limits.webPartHeadBytes)
        let lines = Array("--b\r\n".utf8) + (0..<Limits.webPartHeadBytes / 4).flatMap { _ in Array("X:\r\n".utf8) }
        for body in [many, long, lines + lines] {
            let fault = #expect(throws: RequestFault.self) { try Self.parts(body) { 1_000 } }
            #expect(fault.map { Problem($0).status } == .payloadTooLarge)
        }
    }
}
