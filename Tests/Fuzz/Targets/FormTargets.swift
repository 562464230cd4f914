import Core
import HTTPGateway
import Imports
import Inference
import Records
import Tabular

@testable import StewardPages

/// What stewards' browsers send.
let formTargets: [FuzzTarget] = [
    FuzzTarget(
        name: "form", run: checkForm,
        seeds: { ["field=a&field=b&reason=+Thue%CC%82%CC%81%0D%0A%00x&&step", "a=%FF&b=%2"].map { Array($0.utf8) } }),
    FuzzTarget(
        name: "literal", run: checkLiteral,
        seeds: { ["x' OR f <> '\u{301}%", "31/12/2027", "-12.500", "0,0000012340", "true"].map { Array($0.utf8) } }),
    FuzzTarget(
        name: "file-answers", run: checkFileAnswers,
        seeds: {
            [
                "answer=dates%3Ddmy&answer=ignore%3Dx%26decimal%3Dso%3Dcomma\nma;so;ngay;x\n1;1,5;3/4/2026;a",
                "answer=header%3D2&answer=digits%3Dma%3D3&answer=separator%3Dbar&answer=lists%3Dcomma\nt\nma|so\n1|2",
                "answer=whole%3Dtrue\nma\n1", "answer=encoding%3Dutf-8\nma,ngay\n1,3/4/2026",
            ].map { Array($0.utf8) }
        }),
]

/// A clerk's form on the first line, and then the file. No answer clears fields, and those that a page offers are taken.
private func checkFileAnswers(_ bytes: [UInt8]) throws {
    let form = Array(bytes.prefix { $0 != UInt8(ascii: "\n") })
    guard let answers = FormData(body: form)?[all: "answer"], let arguments = FileAnswers.arguments(answers) else {
        return
    }
    guard !arguments.isWhole, !arguments.isDryRun, arguments.hints.nulls.isEmpty, arguments.hints.columns == nil else {
        throw FuzzFinding(what: "a form sets an option that no page offers")
    }
    let fields: [FieldDefinition] = [
        .init(id: FieldID(1), name: "so", kind: .decimal, scale: 2), .init(id: FieldID(2), name: "ngay", kind: .date),
        .init(id: FieldID(3), name: "nhan", kind: .list),
    ]
    let input = InputFile(Array(bytes.dropFirst(form.count + 1)), name: "file")
    let names = ColumnNames(schema: Schema(version: 1, fields: fields), keyName: "ma")
    do {
        let records = try SurveyedFile(input, names: names, arguments.hints).records(requiresAll: false)
        while try records.next() != nil {}
    } catch {
        for offer in FileAnswers.offered(by: error.remedy) where FileAnswers.arguments(answers + [offer]) == nil {
            throw FuzzFinding(what: "the page offers \(offer), and then refuses it")
        }
    }
}

/// The answers that a check page returns are those that were checked.
private func checkForm(_ bytes: [UInt8]) throws {
    func encoded(_ data: FormData) -> [UInt8] {
        let pairs: [String] = data.items.map {
            PercentEncoding.encoded($0.name) + "=" + PercentEncoding.encoded($0.value)
        }
        return Array(pairs.joined(separator: "&").utf8)
    }
    guard let data = FormData(body: bytes) else { return }
    guard FormData(body: encoded(data)).map(encoded) == encoded(data) else {
        throw FuzzFinding(what: "the answers change when they are sent again")
    }
    guard data.items.allSatisfy({ $0.value.utf8.allSatisfy { $0 >= 0x20 } }) else {
        throw FuzzFinding(what: "a value has a control character, which a page would alter")
    }
}

/// Whatever is typed for a field of any kind, the node parses exactly the comparison that the form has made.
private func checkLiteral(_ bytes: [UInt8]) throws {
    let text = String(decoding: bytes, as: UTF8.self)
    let kinds: [(ValueKind, UInt8)] = [
        (.bool, 0), (.string, 0), (.int64, 0), (.double, 0), (.decimal, 2), (.decimal, 4), (.date, 0), (.timestamp, 0),
    ]
    for (kind, scale) in kinds {
        let field = FieldDefinition(id: FieldID(1), name: "f", kind: kind, scale: scale)
        for criterion in Criterion.offered(for: field) {
            for case let node? in [criterion.node([text], of: field), criterion.node([text, "true"], of: field)] {
                let meant = Condition(.and([node, .isNull(field.id)]))
                let sql: String = meant.text { _ in field.name }
                guard sql.utf8.count <= Limits.conditionTextBytes else { continue }
                guard try Condition.parse(sql, resolve: { _ in field }).encoded() == meant.encoded() else {
                    throw FuzzFinding(what: "\(sql.debugDescription) is not the comparison that was meant")
                }
            }
        }
    }
}
