/// The request of `index.list`.
package struct IndexListRequest: AdminRequestBody {
    /// The dataset's code; nil lists the indexes of all datasets.
    package var dataset: String?

    package init() {}
    package init(dataset: String?) { self.dataset = dataset }

    package mutating func codeMembers(_ coder: inout MemberCoder) { coder.text("dataset", &dataset) }
}

/// One index in a node's state. It tells numbers, never a key, a value or how far in the keys a build is.
package struct IndexStatistics: AdminObject {
    package enum State: String, CaseIterable, AdminValue {
        case building, ready
        /// It is built, and long keys keep it out of use.
        case unused
    }

    package var dataset = ""
    package var number: Int64 = 0
    /// The columns, as the dataset's document has them: `commune`, `fold(owner)`.
    package var fields: [String] = []
    package var unique: [String] = []
    package var state = State.building
    /// The number of records in the dataset.
    package var records: Int64 = 0
    package var entries: Int64 = 0
    package var duplicates: Int64 = 0
    /// Records whose keys are too long for an entry.
    package var longKeys: Int64 = 0
    /// Requests that it has served on this node since its start; nil on a storage node.
    package var uses: Int64?
    /// The numbers of its successors, if it only stays until those are built.
    package var replacedBy: [Int64]?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("dataset", &dataset)
        coder.required("number", &number)
        coder.required("fields", &fields)
        coder.required("unique", &unique)
        coder.required("state", &state)
        coder.required("records", &records)
        coder.required("entries", &entries)
        coder.required("duplicates", &duplicates)
        coder.required("longKeys", &longKeys)
        coder.required("uses", &uses)
        coder.optional("replacedBy", &replacedBy)
    }
}

/// What `node.status` says of all indexes.
package struct IndexSummary: AdminObject {
    package var total: Int64 = 0
    package var building: Int64 = 0
    /// The first of the indexes with duplicates or long keys.
    package var troubled: [IndexStatistics] = []
    /// True while a build waits for a long reader of this node's state; otherwise nil.
    package var waitsForReader: Bool?

    /// The most entries of `troubled`, so that a status stays small.
    private static let troubledMax = 20

    package init() {}
    package init(_ all: [IndexStatistics]) {
        (total, building) = (Int64(all.count), Int64(all.count { $0.state == .building }))
        troubled = Array(all.filter { $0.duplicates > 0 || $0.longKeys > 0 }.prefix(Self.troubledMax))
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("total", &total)
        coder.required("building", &building)
        coder.required("troubled", &troubled)
        coder.optional("waitsForReader", &waitsForReader)
    }
}
