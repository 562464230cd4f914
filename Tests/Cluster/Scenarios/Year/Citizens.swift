import BenchLoad
import Core
import Cryptography
import JSON
import Records

/// The data, rights and requests of the workload `province`, and what a year adds to them.
struct Citizens {
    /// A scan, or without a filter a GET of the one selected record.
    struct Request {
        var reading: Reading
        var filter: String = ""
        var order: String = ""
    }

    static let code: String = ProvinceCatalogue.local.dataset
    static let communes: [String] = BenchLoad.Register.communes
    /// The index of the commune whose citizens are copied, by itself and by the tax office.
    static let copiedCommune: Int = 7
    static let dailyLimit: Int = 20
    private static let shape: DataShape = .init(content: .province)

    /// The records as they are first imported. Key, number, name and birth date never change.
    let records: [YearHistory.Values]
    private let foldedNames: [String]

    init(count: Int) {
        records = (0..<count).map { number in
            Dictionary(uniqueKeysWithValues: Province.fields.enumerated().map { ($1, Self.text($0, of: number)) })
        }
        foldedNames = records.map { Fold.text($0["name"] ?? "") }
    }

    func numbered(_ numbers: some Sequence<Int>) -> [Int: YearHistory.Values] {
        Dictionary(uniqueKeysWithValues: numbers.map { ($0, records[$0]) })
    }

    static func text(_ field: Int, of number: Int, stamp: UInt64 = 0) -> String {
        guard field != DataShape.numberField else { return String(DataShape.number(of: UInt64(number))) }
        return String(decoding: shape.text(field, of: UInt64(number), stamp: stamp), as: UTF8.self)
    }

    static func key(_ number: Int) -> String { String(decoding: DataShape.key(UInt64(number)), as: UTF8.self) }
    static func person(_ number: Int) -> String { text(BenchLoad.Register.citizenField, of: number) }

    /// A citizen moves only to the next commune and back.
    static func commune(of number: Int, hasMoved: Bool = false) -> String {
        communes[(number + (hasMoved ? 1 : 0)) % communes.count]
    }

    /// The records that may ever be in the commune of this record, in key order.
    func neighbours(of number: Int) -> [Int] {
        stride(from: number % Self.communes.count, through: records.count, by: Self.communes.count)
            .flatMap { [$0 - 1, $0] }.filter(records.indices.contains)
    }

    static func csv(_ records: [Int: YearHistory.Values]) -> String {
        let rows: [[String]] = records.sorted { $0.key < $1.key }.map { number, values in
            [key(number)] + Province.fields.map { values[$0] ?? "" }
        }
        return ([["key"] + Province.fields] + rows).map { $0.joined(separator: ",") + "\n" }.joined()
    }

    // MARK: Rights

    /// Two files for `kho apply`: the workload's objects, then changes, stewards and a daily limit.
    static func files(trusting key: KeyPair) -> [String] {
        let catalogue = ProvinceCatalogue.local
        let agencies: [(kind: String, object: Document)] = [
            catalogue.owner, catalogue.gateway.agency, catalogue.communes,
        ]
        .map { ("agency", ["code": .string($0)]) }
        let objects: [String] = (agencies + catalogue.objects(trusting: key)).map { kind, object in
            "- " + JSONWriter.compact(.object([.init("kind", .string(kind))] + (object.members ?? []))) + "\n"
        }
        let additions: String = """
            - {kind: agency, code: tax}
            - {kind: agency, code: bank}
            - {kind: principal, agency: owner, code: registry}
            - {kind: principal, agency: owner, code: office, steward: true}
            - {kind: principal, agency: tax, code: tax, steward: true}
            - {kind: principal, agency: bank, code: bank}
            - {kind: dataset, code: \(code), changes: true, listed: true, about: {description: Dân cư}}
            - {kind: agreement, code: \(ProvinceCatalogue.local.agreement), actions: [get, scan, watch]}
            - {kind: agreement, code: bank, dataset: \(code), consumer: bank/bank, actions: [get], fields: [name],
               purpose: Xác minh khách hàng, recordsADay: \(dailyLimit)}
            """
        return [objects.joined(), additions]
    }

    /// What these files grant, by agency.
    static let grants: [String: Grant] = [
        "owner": Grant("owner", fields: Province.fields), "bank": Grant("bank", fields: ["name"]),
        "communes": Grant(ProvinceCatalogue.local.agreement, fields: Province.shownFields) { $0 == $1 },
    ]

    // MARK: Requests

    /// The workload's shares, in twentieths.
    static let mix: [Reading.Kind] =
        Array(repeating: .byNumber, count: 14) + repeatElement(.byKey, count: 5) + [.byName]

    /// A request of this kind about a random citizen, who may not be imported yet.
    func request(_ kind: Reading.Kind, _ random: inout SeededRandom) -> Request {
        let number: Int = Int(random.next() % UInt64(records.count))
        let operation: OperationKind = [.byNumber: .byNumber, .overHTTP: .byNumber, .byName: .byName][kind] ?? .get
        let model: ProvinceRequest = .init(.init(operation, record: UInt64(number), stamp: random.next()))
        let literal: String = model.text(.literal)
        var reading: Reading = .init(kind, by: kind == .limited ? .bank : .commune(model.text(.caller)), of: [number])
        (reading.caseNumber, reading.endUser) = (model.text(.caseNumber), model.text(.endUser))

        func scan(_ filter: String, order: String, by column: (Int) -> String, where test: (Int) -> Bool) -> Request {
            reading.selected = neighbours(of: number).filter(test).map { (column($0), $0) }.sorted(by: <).map(\.1)
            if order.hasSuffix("DESC") { reading.selected.reverse() }
            reading.limit = Province.namesLimit
            return Request(reading: reading, filter: filter, order: order)
        }
        func born(_ number: Int) -> String { records[number]["born"] ?? "" }
        switch kind {
        case .byNumber, .overHTTP:
            if literal != Self.person(number) { reading.selected = [] }
            return Request(reading: reading, filter: "citizen = '\(literal)'")
        case .byName:
            return scan("fold(name) STARTS WITH '\(literal)'", order: "fold(name)", by: { foldedNames[$0] }) {
                foldedNames[$0].hasPrefix(literal)
            }
        case .byWords:
            let words: [Substring] = foldedNames[number].split(separator: " ")
            return scan("name CONTAINS WORDS '\(words[2]) \(words[0])'", order: "citizen DESC", by: Self.person) {
                Set(foldedNames[$0].split(separator: " ")).isSuperset(of: [words[2], words[0]])
            }
        case .byBirth:
            return scan("born BETWEEN '\(born(number))' AND '2026'", order: "born", by: born) {
                born($0) >= born(number)
            }
        case .byKeyRange:
            return scan("key BETWEEN '\(literal)' AND '\(Self.key(number + 495))'", order: "key DESC", by: Self.key) {
                (number...number + 495).contains($0)
            }
        case .byKey, .limited, .changes, .copy, .census: return Request(reading: reading)
        }
    }
}
