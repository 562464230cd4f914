import Core
import Records
import Wire

/// Finds missing values, codes that are not in their lists and values that contradict their keys, in a scan's batches.
///
/// For each batch the caller asks for `unknownCodes`, looks them up, tells the result to `learn`, and calls `add`. So
/// a code is looked up after its record was read, and one that has just joined its list is no fault.
package struct FaultSearch {
    /// What is asked of one field.
    package struct Rule: Equatable, Sendable {
        package var field: FieldID
        /// The fault of a record without a value; nil if that is none.
        package var whenEmpty: Kind?
        /// A list of which the caller sees every key.
        package var list: DatasetID?

        package init(field: FieldID, whenEmpty: Kind?, list: DatasetID?) {
            (self.field, self.whenEmpty, self.list) = (field, whenEmpty, list)
        }
    }

    /// The raw value is its name in JSON and CSV.
    package enum Kind: String, Sendable { case required, empty, notInList, notInKey }

    /// One fault of one record.
    package struct Fault: Equatable, Sendable {
        package var key: [UInt8]
        package var field: FieldID
        package var kind: Kind
    }

    /// A value, and the list that should have it as a key.
    package struct Code: Hashable, Sendable {
        package var list: DatasetID
        package var key: [UInt8]
    }

    /// The first `Limits.listedFaults` faults, in the order of the scan.
    package private(set) var faults: [Fault] = []
    package private(set) var faultCount = 0
    package private(set) var records = 0
    private let rules: [Rule]
    private let keyRule: KeyRule
    private var isListed: [Code: Bool] = [:]

    package init(rules: [Rule], keyRule: KeyRule = KeyRule()) {
        self.rules = rules
        self.keyRule = keyRule
    }

    /// The codes of these rows that have to be looked up, by list, each once.
    package mutating func unknownCodes(in rows: [ScanBatch.Row]) throws(RecordError) -> [DatasetID: [[UInt8]]] {
        if isListed.count > Limits.rememberedCodes { isListed.removeAll(keepingCapacity: true) }
        var unknown: Set<Code> = []
        for row in rows {
            try look(at: row) { _, content in
                if case .code(let code) = content, code.isKey, isListed[code] == nil { unknown.insert(code) }
            }
        }
        return Dictionary(grouping: unknown, by: \.list).mapValues { $0.map(\.key) }
    }

    /// Takes the result of a lookup in a list.
    package mutating func learn(_ key: [UInt8], isIn list: DatasetID, _ isThere: Bool) {
        isListed[Code(list: list, key: key)] = isThere
    }

    /// Takes a batch. A withheld value is no fault, and neither is a code that was not looked up.
    package mutating func add(_ rows: [ScanBatch.Row]) throws(RecordError) {
        var found: [Fault] = []
        for row in rows {
            try look(at: row) { rule, content in
                let kind: Kind? =
                    switch content {
                    case .nothing: rule.whenEmpty
                    case .code(let code): !code.isKey || isListed[code] == false ? .notInList : nil
                    }
                if let kind { found.append(Fault(key: row.key, field: rule.field, kind: kind)) }
            }
            found += try contradictions(in: row).map { Fault(key: row.key, field: $0, kind: .notInKey) }
        }
        records += rows.count
        faultCount += found.count
        faults += found.prefix(Limits.listedFaults - faults.count)
    }

    private func contradictions(in row: ScanBatch.Row) throws(RecordError) -> [FieldID] {
        guard !keyRule.fields.isEmpty else { return [] }
        let bytes = row.record
        let record = try RecordView(bytes.span.bytes)
        var fields: [FieldID] = []
        for field in keyRule.fields {
            let value = try record.value(of: field) ?? .null
            if keyRule.isContradicted(by: value, in: field, key: row.key) { fields.append(field) }
        }
        return fields
    }

    private enum Content {
        case nothing
        case code(Code)
    }

    private func look(at row: ScanBatch.Row, _ body: (Rule, Content) -> Void) throws(RecordError) {
        let bytes = row.record
        let record = try RecordView(bytes.span.bytes)
        var table = record.start
        for rule in rules {
            guard let slot = record.slot(of: rule.field, from: &table), !slot.isNull else {
                body(rule, .nothing)
                continue
            }
            guard let list = rule.list, slot.length >= 0 else { continue }
            body(rule, .code(Code(list: list, key: Array(bytes[slot.offset..<slot.offset + Int(slot.length)]))))
        }
    }
}

extension FaultSearch.Code {
    /// Whether any list can have the code as a key.
    fileprivate var isKey: Bool { (1...Limits.recordKeyBytes).contains(key.count) }
}
