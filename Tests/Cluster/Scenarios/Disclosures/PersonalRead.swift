import Core

/// A read of `PersonalRegisters`, and what the client received.
package struct PersonalRead: Sendable {
    package enum Operation: String, Sendable, CaseIterable {
        case get, multiGet, scan
    }

    /// A record that the client received.
    package struct Record: Sendable {
        package var key: String
        /// The personal fields that have a value.
        package var fields: Set<String>
        /// `disclosure` of its answer; 0 without one.
        package var id: UInt64

        package init(key: String, fields: Set<String>, id: UInt64) {
            (self.key, self.fields, self.id) = (key, fields, id)
        }
    }

    /// The client: `swift`, `java`, `python` or `http`.
    package var way: String
    package var caller: String
    package var dataset: String
    package var operation: Operation
    /// The keys of a GET or MULTIGET.
    package var keys: [String] = []
    /// A scan's prefix, which selects ten records; empty for all.
    package var prefix = ""
    package var filter = ""
    /// The requested fields; nil for all.
    var fields: [String]?
    /// The received records; nil if the read ended with an error.
    package var records: [Record]?

    package init(way: String, caller: String, dataset: String, operation: Operation) {
        (self.way, self.caller, self.dataset, self.operation) = (way, caller, dataset, operation)
    }

    /// A random read.
    init(way: String, caller: String, _ random: inout SeededRandom) {
        func pick<T>(_ choices: [T]) -> T { choices[Int(random.next() % UInt64(choices.count))] }
        self.init(
            way: way, caller: caller, dataset: pick(PersonalRegisters.datasets), operation: pick(Operation.allCases))
        fields = pick([nil, nil, ["name"], ["name", "holder"]])
        // Some keys are absent.
        let first = Int(random.next() % UInt64(PersonalRegisters.records + 30))
        switch operation {
        case .get: keys = [PersonalRegisters.key(first, in: dataset)]
        case .multiGet: keys = (0..<5).map { PersonalRegisters.key(first + 7 * $0, in: dataset) }
        case .scan:
            filter = pick(["", "", "commune = 'c1'", Self.personalFilter])
            // An HTTP answer has only the first id of a scan that went on at another node.
            let isWhole = way != "http" && random.next() % 40 == 0
            prefix = isWhole ? "" : String(PersonalRegisters.key(first, in: dataset).dropLast())
        }
    }

    package static let personalFilter = "holder = 'holder 1'"

    /// The personal fields that the filter names.
    var filterFields: Set<String> { filter == Self.personalFilter ? ["holder"] : [] }

    /// The most records that one answer to it has.
    var recordsMax: Int { operation != .scan ? keys.count : prefix.isEmpty ? PersonalRegisters.records : 10 }

    /// The read as a step of Sources/Clients/Conformance/README.md.
    var step: Document {
        var members: [Document.Member] = [.init("do", .string(operation.rawValue)), .init("dataset", .string(dataset))]
        switch operation {
        case .get: members.append(.init("key", .string(keys[0])))
        case .multiGet: members.append(.init("keys", .array(keys.map { .string($0) })))
        case .scan: members += [.init("prefix", .string(prefix)), .init("where", .string(filter))]
        }
        if let fields { members.append(.init("fields", .array(fields.map { .string($0) }))) }
        return .object(members)
    }

    /// Takes the answer to `step`.
    mutating func receive(_ answer: Document) {
        guard answer["error"] == nil else { return }
        let found: [(String, Document)] =
            switch operation {
            case .get: [(keys[0], answer["record"] ?? .null)]
            case .multiGet: Array(zip(keys, answer["records"]?.array ?? []))
            case .scan: (answer["rows"]?.array ?? []).map { ($0["key"]?.string ?? "", $0["record"] ?? .null) }
            }
        let ids = (answer["disclosures"]?.array ?? []).map { $0.string.flatMap { UInt64($0, radix: 16) } ?? 0 }
        records = found.enumerated().compactMap { index, row in
            guard row.1 != .null else { return nil }
            let fields = PersonalRegisters.personalFields.filter { row.1[$0]?.string != nil }
            return Record(key: row.0, fields: Set(fields), id: index < ids.count ? ids[index] : 0)
        }
    }
}

extension PersonalRead: CustomStringConvertible {
    package var description: String { "\(way): \(operation.rawValue) of \(dataset) by \(caller)" }
}
