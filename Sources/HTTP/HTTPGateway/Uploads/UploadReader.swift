import Core
import Imports
import NIOCore
import Tabular

/// Takes the body of an upload apart while it comes: the file goes to the disk, and options are kept. The body is a
/// form with a part `file`, or the file itself; options are in the URL, and in the form's other parts.
struct UploadReader {
    private(set) var arguments = ImportArguments()
    /// The parts that are a page's own, and no options.
    private(set) var inputs: [String: String] = [:]
    private let resources: UploadResources
    /// The form's parser; nil where the body is the file.
    private var form: MultipartReader?
    private var part: MultipartReader.Part?
    /// The option whose part is coming.
    private var text: [UInt8] = []
    private var file: UploadedFile?
    /// The bytes of the body so far.
    private var bytes = 0

    /// Reads the request's head alone.
    init(_ request: WebRequest, in resources: UploadResources, inputs: [String] = []) throws(Problem) {
        self.resources = resources
        for name in inputs { self.inputs[name] = "" }
        for option in request.query { try set(option.name, option.value, isBare: option.isBare) }
        let field = try request.header("Content-Type") ?? ""
        let type = try Problem.parsing { () throws(RequestFault) in try HeaderParameters(field.utf8) }
        switch type.value {
        case "multipart/form-data":
            form = try Problem.parsing { () throws(RequestFault) in try MultipartReader(type) }
        // What curl says of a body if nobody says anything; with -d it has changed the file, too.
        case "application/x-www-form-urlencoded": throw .notAForm
        default: guard !type.value.hasPrefix("multipart/") else { throw .notAForm }
        }
        if let length = try request.header("Content-Length").flatMap({ Int($0) }) { try check(length) }
    }

    private func check(_ bytes: Int) throws(Problem) {
        let most = resources.fileBytes + (form == nil ? 0 : Limits.webFormBytes)
        guard bytes <= most else { throw .fileTooLarge(resources.fileBytes) }
    }

    /// Reads the whole body. The file is there as long as the caller keeps it.
    mutating func read(_ body: BodyReader) async throws(Problem) -> UploadedFile {
        while let piece = try await body.next() {
            bytes += piece.readableBytes
            try check(bytes)
            guard form != nil else {
                try write(Array(piece.readableBytesView))
                continue
            }
            form?.add(piece.readableBytesView)
            while let event = try Problem.parsing({ () throws(RequestFault) in try form?.next() }) { try take(event) }
        }
        try Problem.parsing { () throws(RequestFault) in try form?.finish() }
        guard let file else { throw form == nil ? .noFile : .noFilePart }
        return file
    }

    private mutating func write(_ bytes: [UInt8]) throws(Problem) {
        if file == nil { file = try UploadedFile(in: resources) }
        try file?.write(bytes)
    }

    // MARK: Parts of a form

    private mutating func take(_ event: MultipartReader.Event) throws(Problem) {
        switch event {
        case let .part(part):
            self.part = part
            text = []
            guard part.name == "file" else { return }
            guard part.isFile else { throw .noFilePart }
            guard file == nil else { throw .invalid("the form has two parts called file: send one file at a time") }
            try write([])
        case let .content(bytes):
            if part?.name == "file" { return try write(Array(bytes)) }
            guard text.count + bytes.count <= Limits.webOptionBytes else {
                throw Problem(.tooLarge, detail: "an option of the form has more than \(Limits.webOptionBytes) bytes")
            }
            text += bytes
        case .endOfPart:
            guard let name = part?.name, name != "file" else { return }
            if inputs[name] == nil { try set(name, Self.option(text)) } else { inputs[name] = Self.option(text) }
        }
    }

    /// An option that is left empty says nothing: browsers send what nobody has filled in, and scripts their unset
    /// variables. Only a name alone in the URL, `?whole`, says yes.
    private mutating func set(_ name: String, _ text: String, isBare: Bool = false) throws(Problem) {
        guard ImportArguments.names.contains(where: { $0.utf8.elementsEqual(name.utf8) }) else {
            let list = ImportArguments.names.joined(separator: ", ")
            throw .invalid("the option \(name.cited) is not known; known here: \(list), and the part file")
        }
        if text.isEmpty, !isBare {
            // Its sender may mean yes, and then nothing must be written.
            guard name != "dry-run" else { throw .invalid("dry-run is empty: send true or false, or leave it out") }
            return
        }
        do throws(ImportArguments.Fault) { try arguments.set(name, text) } catch {
            throw .invalid("\(error.name) \(error.message)")
        }
    }

    /// An option as it was meant. The curl of older versions of Windows 10 sends the letters of the system, in Vietnam
    /// mostly those of windows-1258; and the console of Windows leaves quotation marks like these: 'Ghi chú'.
    private static func option(_ bytes: [UInt8]) -> String {
        let isQuoted = bytes.count > 1 && bytes.first == UInt8(ascii: "'") && bytes.last == UInt8(ascii: "'")
        let bytes = isQuoted ? Array(bytes[1..<(bytes.count - 1)]) : bytes
        if let text = String(validating: bytes, as: UTF8.self) { return text }
        var text: [UInt8] = []
        bytes.withUnsafeBytes { TextEncoding.windows1258.decode($0, into: &text) }
        return String(decoding: text, as: UTF8.self)
    }
}

extension Limits {
    /// Bytes of an option of a form: the names of 1,024 columns.
    package static let webOptionBytes = 64 << 10
}

extension Problem {
    fileprivate static let notAForm = Problem(
        .invalidRequest, status: .unsupportedMediaType,
        detail:
            "send the file as a part of a form: curl -F file=@list.xlsx; or as the body, with a Content-Type such as text/csv"
    )
    fileprivate static let noFile = Problem.invalid("the request has no body: it should be the file")
    fileprivate static let noFilePart = Problem.invalid(
        "the form needs the file in a part called file: curl -F file=@list.xlsx, with the @")
}
