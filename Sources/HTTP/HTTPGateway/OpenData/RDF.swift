import Core
import JSON
import Localization

/// A statement of the Resource Description Framework (RDF 1.1). Predicates and types are written with the prefixes of
/// `Vocabulary`.
struct Triple: Equatable, Sendable {
    /// An address, or `_:` and a name for what has none.
    var subject: String
    /// The predicate as `prefix:name`.
    var predicate: String
    var object: Object

    enum Object: Equatable, Sendable {
        /// An address, or `_:` and a name.
        case resource(String)
        /// A term of a vocabulary, as `prefix:name`.
        case term(String)
        /// Text; nil where it is of no language.
        case text(String, Language?)
        /// A literal of a type, `prefix:name`.
        case literal(String, type: String)
    }
}

/// The prefixes that names are written with.
enum Vocabulary {
    static let prefixes: [(prefix: String, address: String)] = [
        ("dcat", "http://www.w3.org/ns/dcat#"),
        ("dcatap", "http://data.europa.eu/r5r/"),
        ("dct", "http://purl.org/dc/terms/"),
        ("foaf", "http://xmlns.com/foaf/0.1/"),
        ("rdf", "http://www.w3.org/1999/02/22-rdf-syntax-ns#"),
        ("rdfs", "http://www.w3.org/2000/01/rdf-schema#"),
        ("vcard", "http://www.w3.org/2006/vcard/ns#"),
        ("xsd", "http://www.w3.org/2001/XMLSchema#"),
    ]
}

/// The statements about each subject together, in the order in which subjects and predicates first come.
struct Subjects {
    struct Subject {
        var name: String
        var statements: [(predicate: String, objects: [Triple.Object])]
    }
    private(set) var all: [Subject] = []

    init(_ triples: [Triple]) {
        var indexes: [String: Int] = [:]
        for triple in triples {
            let index = indexes[triple.subject] ?? all.count
            if index == all.count {
                indexes[triple.subject] = index
                all.append(Subject(name: triple.subject, statements: []))
            }
            if let known = all[index].statements.firstIndex(where: { $0.predicate == triple.predicate }) {
                all[index].statements[known].objects.append(triple.object)
            } else {
                all[index].statements.append((triple.predicate, [triple.object]))
            }
        }
    }
}

/// Turtle (RDF 1.1 Turtle), for people and most tools.
enum Turtle {
    static func write(_ triples: [Triple]) -> String {
        var out = ""
        for (prefix, address) in Vocabulary.prefixes { out += "@prefix \(prefix): <\(address)> .\n" }
        for subject in Subjects(triples).all {
            out += "\n\(resource(subject.name))"
            for (index, statement) in subject.statements.enumerated() {
                out += index == 0 ? " " : " ;\n    "
                // Each class has a line of its own.
                let isType = statement.predicate == "rdf:type"
                out += isType ? "a" : statement.predicate
                out += " " + statement.objects.map(object).joined(separator: isType ? " ;\n    a " : ", ")
            }
            out += " .\n"
        }
        return out
    }

    private static func object(_ object: Triple.Object) -> String {
        switch object {
        case let .resource(name): resource(name)
        case let .term(name): name
        case let .text(text, language): quoted(text) + (language.map { "@\($0.rawValue)" } ?? "")
        case let .literal(text, type): quoted(text) + "^^\(type)"
        }
    }

    /// Writes a resource's name. The characters that `IRIREF` excludes are escaped, so none can end the address.
    private static func resource(_ name: String) -> String {
        guard !name.utf8.starts(with: "_:".utf8) else { return name }
        var out = "<"
        for scalar in name.unicodeScalars {
            if scalar.value <= 0x20 || "<>\"{}|^`\\".unicodeScalars.contains(scalar) {
                out += "%" + hexadecimal(scalar.value, digits: 2)
            } else {
                out.unicodeScalars.append(scalar)
            }
        }
        return out + ">"
    }

    private static func quoted(_ text: String) -> String {
        var out = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": out += "\\\""
            case "\\": out += "\\\\"
            case "\n": out += "\\n"
            case "\r": out += "\\r"
            case "\u{0}"..<" ", "\u{7F}": out += "\\u" + hexadecimal(scalar.value, digits: 4)
            default: out.unicodeScalars.append(scalar)
            }
        }
        return out + "\""
    }

    private static func hexadecimal(_ number: UInt32, digits: Int) -> String {
        let text = String(number, radix: 16, uppercase: true)
        return String(repeating: "0", count: max(0, digits - text.utf8.count)) + text
    }
}

/// JSON-LD 1.1 with its context inside, so that nothing has to be fetched to read it.
enum JSONLD {
    static func write(_ triples: [Triple]) -> String {
        var json = JSONText(.script)
        json.begin()
        json.name("@context")
        json.document(.object(Vocabulary.prefixes.map { .init($0.prefix, .string($0.address)) }))
        json.name("@graph")
        json.beginArray()
        for subject in Subjects(triples).all {
            let statements: [Document.Member] = subject.statements.map { predicate, objects in
                predicate == "rdf:type"
                    ? .init("@type", .array(objects.map(type))) : .init(predicate, .array(objects.map(object)))
            }
            json.lineBeforeValue()
            json.document(.object([.init("@id", .string(subject.name))] + statements))
        }
        json.lineBeforeEnd()
        json.endArray()
        json.end()
        return String(decoding: json.bytes, as: UTF8.self) + "\n"
    }

    private static func type(_ object: Triple.Object) -> Document {
        switch object {
        case let .term(name), let .resource(name), let .text(name, _), let .literal(name, _): .string(name)
        }
    }

    private static func object(_ object: Triple.Object) -> Document {
        switch object {
        case let .resource(name), let .term(name): ["@id": .string(name)]
        case let .text(text, nil): ["@value": .string(text)]
        case let .text(text, language?): ["@value": .string(text), "@language": .string(language.rawValue)]
        case let .literal(text, type): ["@value": .string(text), "@type": .string(type)]
        }
    }
}
