import Catalogue
import Core
import JSON
import Localization
import Records
import Tabular

/// An object of the catalogue as somebody wrote it, and where it stands.
package struct WrittenObject: Sendable, Equatable {
    package var kind: ObjectKind
    /// What the catalogue takes.
    package var document: Document
    package var file: String
    package var line: Int

    /// For messages: `file:line`.
    package var place: String { "\(file):\(line)" }
}

/// Files of catalogue objects, in YAML or JSON. A file holds one object or several: YAML documents, JSON values one after the other,
/// or a list. Each names its kind in the member `kind`: `agency`, `principal`, `group`, `dataset`, `agreement`, `issuer`, `rules`; `data`, `codeList` and
/// `masterData` are the kinds of dataset, and `dataset` alone means `data`.
package enum ObjectFile {
    private static let datasetKinds = DatasetKind.allCases.map(\.rawValue)
    private static let kinds = ObjectKind.allCases.map(\.name) + datasetKinds

    /// Reads a file; `-` is the standard input. A file named as JSON is read as that, and any other as YAML, which
    /// includes a single JSON value.
    package static func read(_ path: String) throws(CommandError) -> [WrittenObject] {
        let bytes: [UInt8]
        let name: String
        do throws(FileError) {
            var source = try ByteSource(path: path)
            name = source.name
            bytes = try source.readAll()
        } catch {
            throw .file(error)
        }
        do throws(InputError) {
            return try parse(bytes, file: name)
        } catch {
            throw isTable(bytes, at: path) ? table(at: path, name: name) : error.commandError
        }
    }

    /// Whether a file without valid objects is a workbook or CSV.
    private static func isTable(_ bytes: [UInt8], at path: String) -> Bool {
        bytes.starts(with: [0x50, 0x4B, 0x03, 0x04])
            || [".csv", ".tsv", ".xls"].contains { path.lowercased().hasSuffix($0) }
    }

    private static func table(at path: String, name: String) -> CommandError {
        let remedy: Message = """
            kho dataset infer \(shell: path) to get the file of a new dataset, or kho import DATASET -f \(shell: path) \
            to load the records
            """
        return CommandError.badData("this is a table of records, not a YAML or JSON file of objects", remedy: remedy)
            .at(name)
    }

    /// The objects of a file's text.
    package static func parse(_ bytes: [UInt8], file: String) throws(InputError) -> [WrittenObject] {
        guard bytes.count <= InputLimits.fileBytes else {
            throw InputError(file: file, "the file has more than \(ByteSize.text(InputLimits.fileBytes))")
        }
        let text: [UInt8]
        do throws(FileRefusal) { text = try TextBlocks.text(of: bytes) } catch {
            throw InputError(file: file, line: error.line, error.message)
        }
        var objects: [WrittenObject] = []
        if [".json", ".jsonl", ".ndjson"].contains(where: file.lowercased().hasSuffix) {
            var reader = JSONReader(text, file: file)
            reader.valuesMax = InputLimits.values
            for (line, value) in try reader.sequence() { objects.append(try object(value, file: file, line: line)) }
        } else {
            for part in try YAMLReader.documents(text, file: file) where part.document != .null {
                objects.append(try object(part.document, file: file, line: part.line))
            }
        }
        guard !objects.isEmpty else { throw InputError(file: file, "the file contains no objects") }
        return objects
    }

    /// With all texts in Unicode normalisation form C: Macs and some keyboards write accents apart from their letters.
    private static func composed(_ document: Document) -> Document {
        func composed(_ text: String) -> String { TextRules.isNFC(text) ? text : TextRules.normalised(text) }
        return switch document {
        case let .string(text): .string(composed(text))
        case let .array(values): .array(values.map(Self.composed))
        case let .object(members): .object(members.map { .init(composed($0.name), Self.composed($0.value)) })
        default: document
        }
    }

    private static func object(_ document: Document, file: String, line: Int) throws(InputError) -> WrittenObject {
        let document = composed(document)
        guard var members = document.members else { throw InputError(file: file, line: line, "expected an object with members") }
        guard let place = members.firstIndex(where: { $0.name == "kind" }) else {
            guard document["type"] == nil else {
                throw InputError(
                    file: file, line: line, "the object has no member \"kind\"; write \"kind\" in place of \"type\"")
            }
            throw InputError(file: file, line: line, "the object has no member \"kind\"; expected one of \(kinds.joined(separator: ", "))")
        }
        let name = members[place].value.string ?? ""
        if let kind = ObjectKind(name: name) {
            members.remove(at: place)
            return WrittenObject(kind: kind, document: .object(members), file: file, line: line)
        }
        guard datasetKinds.contains(name) else {
            let hint = NearestName.hint(name, among: kinds)
            throw InputError(file: file, line: line, "kind must be one of \(kinds.joined(separator: ", "))\(hint)")
        }
        return WrittenObject(kind: .dataset, document: document, file: file, line: line)
    }

    /// A catalogue's document as `read` takes it again: with its kind in front.
    package static func written(_ document: Document, kind: ObjectKind) -> Document {
        guard kind != .dataset else { return document }
        return .object([.init("kind", .string(kind.name))] + (document.members ?? []))
    }
}
