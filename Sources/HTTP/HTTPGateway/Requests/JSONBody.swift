import Core
import JSON
import NIOCore

extension Document {
    /// The whole number that this is. JSON has one kind of number: 5e7 and 1.0 are whole.
    var whole: Int64? {
        guard case let .double(value) = self else { return int }
        return value.magnitude <= 9_007_199_254_740_992 ? Int64(exactly: value) : nil
    }

    /// An object without its own members that are null: Jackson, .NET and Python write that for what has no value.
    var withoutNulls: Document { members.map { .object($0.filter { $0.value != .null }) } ?? self }
}

/// A request's body, which must be a JSON object. A member that is null counts as left out.
final class JSONBody {
    private let members: [Document.Member]
    private let bytes: ByteBuffer

    /// The body with each fraction as the text that was sent. It is read only if a decimal needs its digits, of which a
    /// double keeps 15.
    private(set) lazy var digits: Document? = {
        var reader = JSONReader(Array(bytes.readableBytesView), file: "the body")
        reader.keepsFractionsAsText = true
        return try? reader.whole()
    }()

    /// Parses the body. Throws for another media type, for malformed JSON, and for members that are not among `known`.
    init(_ request: WebRequest, types: [String] = ["application/json"], known: [String]) throws(Problem) {
        let type = try request.header("Content-Type")?.utf8.split(
            separator: UInt8(ascii: ";"), omittingEmptySubsequences: false
        ).first
        let name = type.flatMap { String($0) }?.filter { $0 != " " && $0 != "\t" } ?? ""
        guard types.contains(where: { $0.equalsIgnoringCase(name) }) else {
            throw Problem(
                .invalidRequest, status: .unsupportedMediaType,
                detail: "Content-Type must be \(types.joined(separator: " or "))")
        }
        let document = try Self.document(Array(request.body.readableBytesView))
        guard let members = document.members else { throw .invalid("the body must be a JSON object") }
        try Self.check(members, known, "the body")
        self.members = document.withoutNulls.members ?? []
        bytes = request.body
    }

    private static func document(_ bytes: [UInt8]) throws(Problem) -> Document {
        var reader = JSONReader(bytes, file: "the body")
        reader.valuesMax = Limits.webBodyValues
        do throws(InputError) { return try reader.whole() } catch {
            guard reader.values <= Limits.webBodyValues else { throw .tooManyValues }
            throw .invalid(error.description)
        }
    }

    subscript(name: String) -> Document? { members.first { $0.name.utf8.elementsEqual(name.utf8) }?.value }

    /// Throws for an unknown member: a wrong name must not turn a request into another one.
    static func check(_ members: [Document.Member], _ known: [String], _ subject: String) throws(Problem) {
        for member in members where !known.contains(where: { $0.utf8.elementsEqual(member.name.utf8) }) {
            let list = known.joined(separator: ", ")
            throw .invalid("\(subject) has the unknown member \(member.name.cited); known here: \(list)")
        }
    }

    /// The text of a member; nil if it is not there.
    func text(_ name: String) throws(Problem) -> String? {
        guard let value = self[name] else { return nil }
        guard let text = value.string else { throw .invalid("\(name) must be text") }
        return text
    }

    /// The texts of a member that is a list.
    func texts(_ name: String) throws(Problem) -> [String]? {
        guard let value = self[name] else { return nil }
        guard let elements = value.array else { throw .invalid("\(name) must be a list of texts") }
        var texts: [String] = []
        for element in elements {
            guard let text = element.string else { throw .invalid("\(name) must be a list of texts") }
            texts.append(text)
        }
        return texts
    }
}

extension Limits {
    /// The most values in a JSON body, objects and lists among them. Where a body has its most bytes that is one for
    /// every 32: a batch of 4,096 records with 60 fields each.
    package static let webBodyValues = 1 << 18
}

extension Problem {
    fileprivate static let tooManyValues = Problem(
        .tooLarge, detail: "the body has more than \(Limits.webBodyValues) values")
}
