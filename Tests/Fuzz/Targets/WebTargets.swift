import Core

@testable import HTTPGateway

/// What `kho-http` parses itself. SwiftNIO parses the lines of HTTP.
let webTargets = [
    pageAddressTarget,
    FuzzTarget(
        name: "entity-tag",
        run: { bytes in
            for case let tag? in EntityTag.values(in: String(decoding: bytes, as: UTF8.self)) {
                guard EntityTag.values(in: "\"\(tag)\", W/\"\(tag)-gzip\"") == [tag, tag] else {
                    throw FuzzFinding(what: "a tag is another one after a proxy has marked it")
                }
            }
        }, seeds: { [Array(#""82", W/"8a--gzip",*, "3"-br"#.utf8)] }),
    FuzzTarget(
        name: "request-target", run: checkRequestTarget,
        seeds: {
            [
                "/v1/datasets/d/records/a%2Fb%C3%A9?fields=a,b&where=x+%3D+'1'&&empty",
                "https://host:8443/a//../b?c=/?",
                "http://host?a", "/%e1%ba%a1?%FF=%",
            ].map { Array($0.utf8) }
        }),
    FuzzTarget(
        name: "header-parameters", run: checkHeaderParameters,
        seeds: {
            [
                "Multipart/Form-Data; charset=utf-8;\tBoundary=----a ;",
                #"form-data; name="a;\"b\\"; filename="C:\Tệp""#,
                "a; b=1; B=2",
            ].map { Array($0.utf8) }
        }),
    FuzzTarget(
        name: "multipart", run: checkMultipart,
        seeds: {
            let head = "Content-Disposition: form-data; name="
            return [
                "b\n--b\r\n\(head)\"file\"; filename=\"a.csv\"\r\nContent-Type: text/csv\r\n\r\n1\r\n-\r\n--\r\n--b--\r\n",
                "--\npreamble\r\n---- \t\r\n\(head)dates\r\n\r\ndmy\r\n----\r\n\(head)x\r\n\r\n\r\n------epilogue",
                "b\n--b\r\nX: \u{1}\u{1}\u{1}\u{1}\u{1}\u{1}\u{1}\u{1}\r\n\(head)a\r\n\r\n\u{1}\r\n--b--",
            ].map { Array($0.utf8) }
        }),
]

// MARK: Request target

private func checkRequestTarget(_ bytes: [UInt8]) throws {
    let text = String(decoding: bytes, as: UTF8.self)
    let encoded = PercentEncoding.encoded(text)
    for plusIsSpace in [false, true] {
        guard PercentEncoding.decoded(encoded.utf8, plusIsSpace: plusIsSpace)?.utf8.elementsEqual(text.utf8) == true
        else { throw FuzzFinding(what: "percent-encoding changes the text") }
    }
    guard let target = try? RequestTarget(text) else { return }
    // Routing takes the first part without a check.
    guard !target.path.isEmpty else { throw FuzzFinding(what: "the path has no part") }
    // A proxy that finds another path in the same target would apply its rules to the wrong one.
    let scheme = text.utf8.prefix { $0 != UInt8(ascii: ":") }
    guard text.utf8.first == UInt8(ascii: "/") || isScheme(Array(scheme)) else {
        throw FuzzFinding(what: "\(text.debugDescription) begins with neither a slash nor a scheme")
    }
    let query = target.query.map { PercentEncoding.encoded($0.name) + "=" + PercentEncoding.encoded($0.value) }
    let written =
        "/" + target.path.map(PercentEncoding.encoded).joined(separator: "/") + "?" + query.joined(separator: "&")
    for again in [written, "https://host:1" + written] {
        guard parts(of: try RequestTarget(again)) == parts(of: target) else {
            throw FuzzFinding(what: "\(text.debugDescription) means something else as \(again)")
        }
    }
}

/// RFC 3986, section 3.1.
private func isScheme(_ bytes: [UInt8]) -> Bool {
    let letters = Array("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ".utf8)
    return bytes.first.map(letters.contains) == true && bytes.allSatisfy((letters + "0123456789+-.".utf8).contains)
}

/// As bytes, since strings with different bytes can be equal.
private func parts(of target: RequestTarget) -> [[[UInt8]]] {
    [target.path, target.query.flatMap { [$0.name, $0.value] }].map { $0.map { Array($0.utf8) } }
}

// MARK: Header parameters

private func checkHeaderParameters(_ bytes: [UInt8]) throws {
    guard try HeaderParameters(Array("a; b=".utf8) + quoted(bytes) + "; c=d".utf8)["b"] == bytes else {
        throw FuzzFinding(what: "a quoted value is read as another")
    }
    guard let field = try? HeaderParameters(bytes) else { return }
    let lower = bytes.map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 }
    // The words that the service acts on are found only where they are written.
    func isWritten(_ word: String) -> Bool { lower.has(Array(word.utf8)) }
    for word in ["multipart/form-data", "form-data"] where field.value == word && !isWritten(word) {
        throw FuzzFinding(what: "the value is read as \(word)")
    }
    for name in ["boundary", "name", "filename"] where field[name] != nil {
        guard isWritten(name) else { throw FuzzFinding(what: "a parameter is read as \(name)") }
        guard (try? HeaderParameters(bytes + "; \(name.uppercased())=x".utf8)) == nil else {
            throw FuzzFinding(what: "\(name) is accepted twice")
        }
    }
}

private func quoted(_ bytes: [UInt8]) -> [UInt8] {
    [0x22] + bytes.flatMap { $0 == 0x22 || $0 == 0x5C ? [0x5C, $0] : [$0] } + [0x22]
}

// MARK: Multipart

/// The first line of the input is the boundary, and the rest is the body.
private func checkMultipart(_ bytes: [UInt8]) throws {
    let boundary = Array(bytes.prefix { $0 != 0x0A })
    // Inputs are shorter than the limit of a part's head, so the first ten bytes 0x01 stand for 1,000 letters each.
    let body = Array(
        bytes.dropFirst(boundary.count + 1).split(separator: 1, maxSplits: 10, omittingEmptySubsequences: false)
            .joined(separator: repeatElement(UInt8(ascii: "a"), count: 1_000)))
    let whole = try Form(body, boundary: boundary) { body.count }
    var random = SeededRandom(seed: UInt64(CRC32C.of(bytes)))
    for most in body.count < 1_000 ? [1, 4, 80] : [80, 2_000] {
        guard try Form(body, boundary: boundary, pieceBytes: { Int.random(in: 1...most, using: &random) }) == whole
        else { throw FuzzFinding(what: "pieces of up to \(most) bytes change the form") }
    }
    let delimiter = Array("\r\n--".utf8) + boundary
    guard whole.parts.allSatisfy({ !$0.content.has(delimiter) }) else {
        throw FuzzFinding(what: "a part goes on after a boundary")
    }
    guard whole.fault == nil else { return }
    guard whole.parts.allSatisfy(\.isEnded) else { throw FuzzFinding(what: "the form ends inside a part") }
    var written: [UInt8] = []
    for part in whole.parts {
        written += delimiter + "\r\nContent-Disposition:form-data;name=".utf8 + quoted(part.name)
        written += Array(((part.isFile ? ";filename=" : "") + "\r\n\r\n").utf8) + part.content
    }
    written += delimiter + "--".utf8
    let again = try Form(written, boundary: boundary) { written.count }
    // Quoting can make a head longer than its limit.
    if case .tooLarge? = again.fault { return }
    guard again == whole else { throw FuzzFinding(what: "written again, the form has other parts") }
}

/// Everything that a `MultipartReader` says of a body, up to its fault.
private struct Form: Equatable {
    struct Part: Equatable {
        let name: [UInt8]
        let isFile: Bool
        var content: [UInt8] = []
        var isEnded = false
    }

    var parts: [Part] = []
    var fault: RequestFault?

    init(_ body: [UInt8], boundary: [UInt8], pieceBytes: () -> Int) throws {
        do {
            var reader = try MultipartReader(try HeaderParameters(Array("a; boundary=".utf8) + quoted(boundary)))
            var rest = body[...]
            while !rest.isEmpty {
                let piece = rest.prefix(pieceBytes())
                rest = rest.dropFirst(piece.count)
                reader.add(piece)
                while let event = try reader.next() { try take(event) }
            }
            try reader.finish()
        } catch let error as RequestFault { fault = error }
    }

    private mutating func take(_ event: MultipartReader.Event) throws {
        let isInPart = parts.last?.isEnded == false
        switch (event, isInPart) {
        case (.part(let part), false): parts.append(Part(name: Array(part.name.utf8), isFile: part.isFile))
        case (.content(let bytes), true): parts[parts.count - 1].content += bytes
        case (.endOfPart, true): parts[parts.count - 1].isEnded = true
        default: throw FuzzFinding(what: "\(event) is out of order")
        }
    }
}

extension [UInt8] {
    /// `firstRange(of:)` is not specialised for bytes, and would take most of the fuzzer's time.
    fileprivate func has(_ part: [UInt8]) -> Bool {
        indices.contains { self[$0] == part.first && self[$0...].starts(with: part) }
    }
}
