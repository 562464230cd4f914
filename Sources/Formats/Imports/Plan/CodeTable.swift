import Core
import Inference
import KhoClient
import Synchronization

/// The codes of a dataset's fields, and their names. It leaves out a list that is personal, too long, or that the writer
/// may not scan: there only a node finds an unknown code.
package struct CodeTable: Sendable {
    /// Texts are in NFC, so equal strings are equal bytes.
    struct List: Sendable {
        /// By code, its Vietnamese and then its English name, as far as it has them.
        private(set) var codes: [String: [String]] = [:]
        /// By name in lower case.
        fileprivate var named: [String: [String]] = [:]
        /// Of a list that names itself, the codes that the file may add.
        var coming: KeyHashes?

        mutating func add(_ code: String, names: [String]) {
            codes[code] = names
            for name in Set(names.map { $0.lowercased() }) { named[name, default: []].append(code) }
        }

        /// The list after these rows are written. A row without a name keeps the stored one.
        ///
        /// - Parameter areAll: otherwise another row may have a new name too, so that it stands for no code.
        func updated(by rows: List, areAll: Bool) -> List {
            var list = List(coming: coming)
            for (code, names) in codes.merging(rows.codes, uniquingKeysWith: { $1.isEmpty ? $0 : $1 }) {
                list.add(code, names: names)
            }
            if !areAll { list.named = list.named.filter { named[$0.key] == $0.value } }
            return list
        }

        fileprivate func has(_ code: String) -> Bool {
            codes[code] != nil || coming?.contains(Array(code.utf8)) == true
        }
    }

    static let codesMax: Int = 100_000

    var lists: [FieldID: List] = [:]

    /// The values, with its code for each name that only one code has.
    ///
    /// - Parameter inOwnList: also where the list is the dataset itself, whose names a file may change.
    package func withCodes(_ values: [(FieldID, Value)], inOwnList: Bool = false) -> [(FieldID, Value)] {
        values.map { field, value in
            guard let list = lists[field], inOwnList || list.coming == nil, case .string(let text) = value,
                !list.has(text),
                let codes = list.named[text.lowercased()], codes.count == 1
            else { return (field, value) }
            return (field, .string(codes[0]))
        }
    }

    /// The codes of the field, in the order of their list; nil if they are unknown, or more than `limit`.
    package func codes(of field: FieldID, limit: Int) -> [String]? {
        guard let codes = lists[field]?.codes, codes.count <= limit else { return nil }
        return codes.keys.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    /// The code with its name, such as `Tân Yên (X1)`, or alone if it has none.
    package func label(of code: String, in field: FieldID, inEnglish: Bool) -> String {
        guard let names = lists[field]?.codes[code], let name = inEnglish ? names.last : names.first else {
            return code
        }
        return "\(name) (\(code))"
    }

    /// The table with only the codes that these changes have, as old or new values.
    package func keeping(codesOf changes: [RecordChange]) -> CodeTable {
        var table = CodeTable()
        for cell in changes.flatMap(\.cells) {
            for code in [cell.old.text, cell.new.text].compactMap({ $0 }) {
                guard let names = lists[cell.field]?.codes[code] else { continue }
                table.lists[cell.field, default: List()].add(code, names: names)
            }
        }
        return table
    }

    /// Why the value is no code of its field; nil if it is one, or if that is unknown.
    package func fault(of value: Value, in field: FieldID) -> String? {
        guard let list = lists[field], case .string(let text) = value, !list.has(text) else { return nil }
        return list.named[text.lowercased()] == nil
            ? SchemaRule.notInCodeList.text : "several codes have this name: write the code"
    }
}

extension CodeTable {
    /// Reads the lists, with their names.
    package init(of dataset: DatasetDescription, by client: KhoClient) async {
        var options = ImportOptions()
        options.takesNames = true
        options.fileKeys = KeyHashes()
        self = await CodeTableReader(client: client, dataset: dataset, options).table()
    }
}

extension DatasetDescription {
    /// The fields of a code list with a code's Vietnamese and its English name, unless they are personal.
    var nameFields: [FieldID] {
        let fields = schema.fields.filter { $0.sensitivity < .personal }
        return [false, true].compactMap { fields.nameField(inEnglish: $0)?.id }
    }
}

/// Reads an import's `CodeTable` once, when the first batch needs it.
final class CodeTableReader: Sendable {
    private let client: KhoClient
    private let dataset: DatasetDescription
    private let options: ImportOptions
    private let reading: Mutex<Task<CodeTable, Never>?> = Mutex(nil)

    init(client: KhoClient, dataset: DatasetDescription, _ options: ImportOptions) {
        self.client = client
        self.dataset = dataset
        self.options = options
    }

    func table() async -> CodeTable {
        await reading.withLock { reading in
            let task = reading ?? Task { await self.read() }
            reading = task
            return task
        }.value
    }

    private func read() async -> CodeTable {
        var table = CodeTable()
        for (field, id) in dataset.schema.codeLists where id != dataset.id || options.fileKeys != nil {
            table.lists[field] = try? await list(id)
            if id == dataset.id { table.lists[field]?.coming = options.fileKeys }
        }
        return table
    }

    private func list(_ id: DatasetID) async throws(KhoError) -> CodeTable.List? {
        // A partial reader may know further codes by `get`.
        guard let described = try await client.describe(id), described.actions.contains(.scan),
            !described.hasPersonalKey,
            described.summary?.figures != nil || described.sharing != .sharedOnRequest
        else { return nil }
        let names = options.takesNames ? described.nameFields : []
        var list = CodeTable.List()
        let reading = ReadOptions(fields: names, context: options.context, deadline: options.timeout)
        for try await record in client.scan(id, Selection(), reading) {
            guard list.codes.count < CodeTable.codesMax else { return nil }
            // No new value may be a retired code, and its name may be its successor's now.
            guard described.summary?.successors.isRetired(record.key.span.bytes) != true else { continue }
            list.add(String(decoding: record.key, as: UTF8.self), names: names.compactMap { record[$0]?.text })
        }
        return list
    }
}
