import CExpat
import Core

/// Receives the elements of a part. Each kind of part has its own.
class XMLHandler {
    /// Why the part is not read any further.
    private(set) final var refusal: FileRefusal?
    fileprivate final var parser: XML_Parser?

    /// An element begins.
    func begin(_ name: XMLName, _ attributes: XMLAttributes) {}
    /// The innermost element ends.
    func end() {}
    /// Some of the text in the innermost element, in UTF-8.
    func text(_ bytes: UnsafeRawBufferPointer) {}

    /// Stops the reading. No error of Swift's may pass through expat, so it is thrown after expat returns.
    final func refuse(_ refusal: FileRefusal) {
        guard self.refusal == nil else { return }
        self.refusal = refusal
        XML_StopParser(parser, 0)
    }

    /// Lets `XMLStream.advance` return after this event.
    final func pause() { XML_StopParser(parser, 1) }
}

/// Reads a part from its beginning to its end, and tells its handler. Declarations of types and entities are refused,
/// so nothing is fetched and nothing multiplies.
final class XMLStream {
    private let handler: XMLHandler
    private let parser: XML_Parser
    private let memory = XMLMemory()
    private var part: InflatedPart
    private var isPaused = false
    /// All bytes were given to expat.
    private var isLast = false
    private var isAtEnd = false

    private static let pieceBytes = 1 << 16

    init(_ part: consuming InflatedPart, _ handler: XMLHandler) throws(FileRefusal) {
        self.part = part
        self.handler = handler
        // Namespaces are ignored: the standard has two forms of each, and an element's position identifies it.
        let parser = memory.counting {
            withUnsafePointer(to: XMLMemory.functions) { XML_ParserCreate_MM(nil, $0, nil) }
        }
        guard let parser else { throw FileRefusal("there is no memory to read the workbook") }
        self.parser = parser
        handler.parser = parser
        Self.tell(handler, of: parser)
    }

    deinit {
        handler.parser = nil
        memory.counting { XML_ParserFree(parser) }
    }

    /// Reads on until the handler pauses; false at the part's end.
    func advance() throws(FileRefusal) -> Bool {
        while !isAtEnd {
            let status = isPaused ? memory.counting { XML_ResumeParser(parser) } : try readPiece()
            isPaused = status == XML_STATUS_SUSPENDED
            if isPaused { return true }
            if status == XML_STATUS_ERROR { throw handler.refusal ?? failure }
            isAtEnd = isLast
        }
        return false
    }

    /// Reads all that is left.
    func finish() throws(FileRefusal) { while try advance() {} }

    private func readPiece() throws(FileRefusal) -> XML_Status {
        guard let buffer = memory.counting({ XML_GetBuffer(parser, Int32(Self.pieceBytes)) }) else { throw failure }
        let count = try part.read(into: UnsafeMutableRawBufferPointer(start: buffer, count: Self.pieceBytes))
        isLast = count == 0
        return memory.counting { XML_ParseBuffer(parser, Int32(count), isLast ? 1 : 0) }
    }

    /// A C function knows its handler only by its address, and counts no reference to it.
    private static func tell(_ handler: XMLHandler, of parser: XML_Parser) {
        XML_SetUserData(parser, Unmanaged.passUnretained(handler).toOpaque())
        XML_SetElementHandler(
            parser,
            { user, name, attributes in
                guard let user, let name else { return }
                Unmanaged<XMLHandler>.fromOpaque(user)._withUnsafeGuaranteedRef {
                    $0.begin(XMLName(name), XMLAttributes(attributes))
                }
            },
            { user, _ in
                guard let user else { return }
                Unmanaged<XMLHandler>.fromOpaque(user)._withUnsafeGuaranteedRef { $0.end() }
            })
        XML_SetCharacterDataHandler(parser) { user, bytes, count in
            guard let user else { return }
            Unmanaged<XMLHandler>.fromOpaque(user)._withUnsafeGuaranteedRef {
                $0.text(UnsafeRawBufferPointer(start: bytes, count: Int(count)))
            }
        }
        XML_SetStartDoctypeDeclHandler(parser) { user, _, _, _, _ in
            guard let user else { return }
            Unmanaged<XMLHandler>.fromOpaque(user)._withUnsafeGuaranteedRef {
                $0.refuse(
                    FileRefusal("the workbook has a DOCTYPE, which Excel never writes", remedy: .saveAgain))
            }
        }
    }

    private var failure: FileRefusal {
        switch XML_GetErrorCode(parser) {
        case XML_ERROR_NO_MEMORY: .damaged("an element has more than 4 MiB, or elements are nested too deeply")
        case XML_ERROR_UNDEFINED_ENTITY: .damaged("it has an entity that it does not declare")
        default: .damaged("its XML is broken")
        }
    }
}

/// An element's name without its prefix: `row` of `x:row`. Valid during the event.
struct XMLName {
    private let start: UnsafePointer<CChar>

    @inline(__always) init(_ name: UnsafePointer<CChar>) {
        var start = name
        var offset = name
        while offset.pointee != 0 {
            if offset.pointee == 0x3A { start = offset + 1 }
            offset += 1
        }
        self.start = start
    }

    @inline(__always) static func ~= (name: StaticString, other: XMLName) -> Bool { equal(other.start, name) }
}

/// An element's attributes. Valid during the event.
struct XMLAttributes {
    typealias Text = UnsafePointer<CChar>
    private let list: UnsafeMutablePointer<Text?>?

    init(_ list: UnsafeMutablePointer<Text?>?) { self.list = list }

    @inline(__always) func forEach(_ body: (_ name: Text, _ value: Text) -> Void) {
        guard var offset = list else { return }
        while let name = offset[0], let value = offset[1] {
            body(name, value)
            offset += 2
        }
    }

    subscript(name: StaticString) -> String? {
        var found: String?
        forEach { if equal($0, name) { found = String(cString: $1) } }
        return found
    }

    /// The attribute of another namespace than the element's, whatever its prefix: `id` of `r:id`.
    subscript(prefixed name: StaticString) -> String? {
        var found: String?
        forEach { attribute, value in
            if !equal(attribute, name), name ~= XMLName(attribute) { found = String(cString: value) }
        }
        return found
    }

    /// Whether a truth value is true there, which XML writes in two ways.
    func isTrue(_ name: StaticString) -> Bool { ["1", "true", "on"].contains(self[name]) }
}

/// Whether the text is this one.
@inline(__always) private func equal(_ text: UnsafePointer<CChar>, _ name: StaticString) -> Bool {
    let name = UnsafeRawPointer(name.utf8Start).assumingMemoryBound(to: CChar.self)
    var offset = 0
    while text[offset] == name[offset] {
        if name[offset] == 0 { return true }
        offset += 1
    }
    return false
}
