import BenchLoad
import Core
import Records

/// A dataset that `kho-bench load` fills. A consumer cannot change the catalogue, so each kind of workload has its own.
package enum SyntheticDataset: String, CaseIterable, Sendable {
    /// Nothing is personal or indexed.
    case records
    /// The same records, of which one field is personal and names the person.
    case logged
    /// A `Register` with three indexes.
    case register
    /// The citizens of a `Province`, which only `prepare --province` adds.
    case province

    /// The dataset that a workload runs on; nil if there is none.
    package init?(for workload: Workload) {
        switch (workload.content, workload.isLogged) {
        case (.plain, false): self = .records
        case (.plain, true) where workload.backgroundImports == 0: self = .logged
        case (.register, false), (.changingRegister, false): self = .register
        case (.province, true): self = .province
        default: return nil
        }
    }

    /// The option by which `kho-bench load` chooses this dataset.
    var loadOption: String {
        switch self {
        case .records: ""
        case .logged: " --workload logged-lookup"
        case .register: " --workload by-citizen"
        case .province: " --workload province"
        }
    }

    /// What its records hold.
    package var content: DataShape.Content { self == .province ? .province : self == .register ? .register : .plain }

    /// The names of its fields, in the order of their numbers.
    var fields: [String] { self == .province ? Province.fields : BenchCatalogue.recordFields }

    /// The key of its `LoadMarker`.
    var markerKey: [UInt8] { Array((self == .records ? "load" : "load-" + rawValue).utf8) }

    /// The names of its personal fields.
    var personalFields: [String] {
        self == .province ? Province.personalFields : self == .logged ? ["f\(DataShape.personField)"] : []
    }

    /// The fields by which `isSynthetic` judges. Neither is personal.
    static let provingFields: [FieldID] = [DataShape.updatedField, DataShape.numberField].map {
        FieldID(UInt16($0 + 1))
    }

    /// Whether a generator has written this record: its key, stamp and number fit together.
    static func isSynthetic(_ record: Record) -> Bool {
        guard record.key.count == DataShape.keyBytes, let number = UInt64(String(decoding: record.key, as: UTF8.self)),
            case .string(let text)? = record[provingFields[0]]
        else { return false }
        return DataShape.stamp(in: text.utf8) != nil && record[provingFields[1]] == .int64(DataShape.number(of: number))
    }
}
