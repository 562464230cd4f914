import Core
import Records
import Tabular

extension DatasetProposal {
    /// A dataset for the result of a query. Types and primary key decide; the values tell only lengths, the places of
    /// decimals whose type leaves them open, and what is personal.
    ///
    /// - Parameter given: `keyColumns` replaces the primary key.
    package init(_ table: TypedTable, _ given: ReadingHints) throws(FileRefusal) {
        self.init()
        let columns = table.columns
        let names = ColumnTitle.names(columns.map(\.name) + ["Key"])
        func index(_ name: String) -> Int? {
            columns.firstIndex { $0.name.lowercased() == name.lowercased() } ?? names.dropLast().firstIndex(of: name)
        }
        let key = given.keyColumns.isEmpty ? table.primaryKey : given.keyColumns.compactMap(index)
        guard !key.isEmpty, key.count >= given.keyColumns.count else {
            let known = names.dropLast().joined(separator: ", ")
            throw FileRefusal(
                given.keyColumns.isEmpty ? "the source has no primary key" : "the source lacks a column of the key",
                remedy: "\(option: "key-columns") takes these names: \(known)")
        }
        let ignored = given.ignored.compactMap(index).filter { !key.contains($0) }
        let kept = columns.indices.filter { !ignored.contains($0) }
        guard kept.count <= Limits.fieldsPerDataset else {
            throw FileRefusal(
                "a dataset has at most \(Limits.fieldsPerDataset) fields", remedy: "leave columns out of the query")
        }
        let (profiles, places) = try Self.profiles(of: table)
        let isJoined = key.count > 1 || kept.count == 1
        keyName = names[isJoined ? columns.count : key[0]]
        keyTitle = isJoined || columns[key[0]].name == keyName ? nil : ColumnTitle(columns[key[0]].name).text
        options = given
        (options.keyColumns, options.ignored) = (
            isJoined ? key.map { names[$0] } : [], ignored.map { columns[$0].name }
        )
        for index in kept where isJoined || index != key[0] {
            let (column, name) = (columns[index], names[index])
            var field = column.field(
                FieldID(UInt16(fields.count + 1)), name: name, scale: column.scale ?? places[index])
            if column.kind == .list, profiles[index].values > 0 { field.kind = .list }
            if given.digits.columns.keys.contains(where: { [name, column.name].contains($0) }) { field.kind = .string }
            // MySQL's ZEROFILL.
            if field.kind == .int64, profiles[index].numbers.hasLeadingZeros { field.kind = .string }
            if field.kind == .int64, ColumnTitle(column.name).scheme != nil {
                let text = "These numbers may have lost leading zeros. Then infer again with --digits \(name)=LENGTH."
                remark(on: name, text)
            }
            fields.append(field)
            guard field.kind == .timestamp else { continue }
            if profiles[index].moments.isRounded { remark(on: name, KindChoice.roundedRemark) }
            if profiles[index].moments.lacksZone, given.zone == nil { remark(on: name, KindChoice.zoneRemark) }
        }
        repeat {
            for field in fields where field.kind == .string && options.digits.all == nil {
                guard let column = names.firstIndex(of: field.name).map({ columns[$0] }), column.isExactNumber,
                    options.digits.value(field.name, column.name) == nil
                else { continue }
                options.digits.columns[field.name] = 1
            }
            try setLengths { names.firstIndex(of: $0).map { profiles[$0].bytesMax } ?? 0 }
        } while try makesTexts(for: table)
        let subject = TableSubject(zip(columns.map { ColumnTitle($0.name) }, profiles).map(ColumnEvidence.init))
        classify(by: subject, names: names, key: key)
    }

    private mutating func remark(on name: String, _ text: String) {
        remarks[name, default: []].append(Remark(text: text))
    }

    /// The profile of each column, and the most places that its values have.
    private static func profiles(of table: TypedTable) throws(FileRefusal) -> ([ColumnProfile], [Int]) {
        var (profiles, places) = (table.columns.map { _ in ColumnProfile() }, table.columns.map { _ in 0 })
        var row = FileRow()
        let rows = table.rows()
        while try rows.next(&row) {
            for (index, cell) in row.cells.enumerated() where cell.kind == .string {
                row.bytes[cell.start..<cell.end].withUnsafeBytes { text in
                    profiles[index].add(.string, text, line: row.line)
                    guard table.columns[index].kind == .decimal, let point = text.firstIndex(of: UInt8(ascii: "."))
                    else {
                        return
                    }
                    places[index] = max(places[index], text.count - point - 1)
                }
            }
        }
        return (profiles, places)
    }

    /// Reads the table as an import does. Makes texts of the numbers and lists that reject values, and returns whether
    /// there were any.
    private mutating func makesTexts(for table: TypedTable) throws(FileRefusal) -> Bool {
        let reading = try TypedReading(table.columns, names: names, options, expected: [])
        let (rows, _) = try reading.records(of: table, requiresAll: false)
        (records, rejected) = (0, [])
        while let (_, rejects) = try rows.nextRejects() {
            if rejects.isEmpty { records += 1 }
            for reject in rejects { DatasetInference.add(reject, to: &rejected) }
        }
        let faulty = fields.indices.filter { index in
            [.int64, .decimal, .list].contains(fields[index].kind)
                && rejected.contains { $0.column == fields[index].name }
        }
        for index in faulty {
            if fields[index].kind != .list { remark(on: fields[index].name, KindChoice.rejectedRemark) }
            (fields[index].kind, fields[index].scale) = (.string, 0)
        }
        return !faulty.isEmpty
    }
}
