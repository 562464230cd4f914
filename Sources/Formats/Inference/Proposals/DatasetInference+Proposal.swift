import Core
import Records
import Tabular

/// Makes the key, the fields and the remarks of a proposal from the profile.
extension DatasetInference {
    /// The columns that become the key and the fields.
    func imported(key: [Int]) -> [Int] {
        let others = profile.columns.indices.filter { index in
            let column = profile.columns[index]
            return !key.contains(index) && !ignored.contains(index) && !unnamed.contains(index) && !column.hasNoKind
                && !profile.numbersRows(index) && (column.values > 0 || !profile.titles[index].written.isEmpty)
        }
        guard !key.isEmpty else { return others }
        return (key + others.prefix(Limits.fieldsPerDataset - (key.count > 1 ? key.count : 0))).sorted()
    }

    /// - Parameter isGiven: the caller has chosen the key.
    func proposal(key: [Int], isGiven: Bool) throws(FileRefusal) -> DatasetProposal {
        var proposal = DatasetProposal()
        proposal.options = options
        let kept = imported(key: key)
        // A dataset needs a field, and a date of a workbook is a key only by way of its field.
        let isJoined = key.count > 1 || kept.count == 1 || profile.columns[key[0]].typed > 0
        proposal.keyName = names[isJoined ? names.count - 1 : key[0]]
        if isJoined { proposal.options.keyColumns = key.map { names[$0] } }
        for index in kept {
            let (name, title) = (names[index], concealed.contains(index) ? ColumnTitle("") : profile.titles[index])
            let isKey = !isJoined && index == key[0]
            let choice = KindChoice(
                profile.columns[index], title, name: name, options, isKey: isKey, isText: texts.contains(index))
            proposal.remarks[name] = choice.remarks
            if !isGiven, !isJoined, index < key[0], profile.rank(index) == .titledCode, !profile.isUnique(index) {
                proposal.remarks[name]?.append(.init(text: "Not the key, because values repeat or are missing."))
            }
            guard !isKey else {
                proposal.keyTitle = title.text.isEmpty || title.text == name ? nil : title.text
                continue
            }
            proposal.fields.append(
                FieldDefinition(
                    id: FieldID(UInt16(proposal.fields.count + 1)), name: name,
                    title: title.text.isEmpty ? name : title.text, kind: choice.kind, scale: choice.scale))
            if choice.decimal != options.decimal.all { proposal.options.decimal.columns[name] = choice.decimal }
            if choice.dates != options.dates.all { proposal.options.dates.columns[name] = choice.dates }
            if choice.takesDates { proposal.options.dates.columns[name] = choice.dates ?? .ymd }
            if choice.lists != options.lists.all { proposal.options.lists.columns[name] = choice.lists }
            proposal.options.nulls += choice.nulls.filter { !options.nulls.contains($0) }.map { "\(name)=\($0)" }
                .filter { !options.nulls.contains($0) }
        }
        try proposal.setLengths { names.firstIndex(of: $0).map { profile.columns[$0].bytesMax } ?? 0 }
        if !isGiven { proposal.remarks[proposal.keyName, default: []].insert(contentsOf: keyRemarks(key), at: 0) }
        let counters: String = key.filter(profile.countsRows).map { names[$0] }.joined(separator: ",")
        if !counters.isEmpty {
            proposal.warnings.append(
                "the key may only count the rows (\(counters)), and a renumbered file would overwrite other records")
        }
        proposal.classify(by: profile.subject, names: names, key: key)
        describe(in: &proposal, kept: kept)
        return proposal
    }

    private func keyRemarks(_ key: [Int]) -> [DatasetProposal.Remark] {
        guard key.count == 1 else {
            let parts = key.map { names[$0] }.joined(separator: ",")
            return [.init(text: "No single column is a key. The import joins columns with --key-from \(parts).")]
        }
        guard profile.rank(key[0]) != .titledCode else { return [] }
        let text = "Check that this column identifies a record in later files too. --key-columns chooses another."
        return [.init(text: text, samples: profile.columns[key[0]].samples)]
    }

    /// Says where the records were found, and which parts of the file are not imported.
    private func describe(in proposal: inout DatasetProposal, kept: [Int]) {
        let (header, last) = (table.header, table.layout.headerLine)
        if let header, table.layout.skippedRows > 1 {
            proposal.notes.append("The header is in line \(header.lowerBound). Lines up to \(last) are not records.")
        } else if header == nil, !table.layout.isJSON, options.columns == nil {
            proposal.warnings.append("no header was found; if there is one, give its line with --header")
        }
        if let line = table.doubtfulLine {
            proposal.warnings.append("line \(line) looks like a record, but is above the header and is not imported")
        }
        if let sheet = table.sheet, !table.otherSheets.isEmpty {
            let others = table.otherSheets.map { "\"\($0)\"" }.joined(separator: ", ")
            proposal.warnings.append("only the sheet \"\(sheet)\" is read, and not \(others); --sheet chooses another")
        }
        if !concealed.isEmpty {
            let columns: String = concealed.map { names[$0] }.joined(separator: ", ")
            proposal.warnings.append(
                "the titles of \(columns) look like personal data and are left out; if they are a record, "
                    + "add a line of titles above it")
        }
        var surplus = 0
        for index in profile.columns.indices where !kept.contains(index) && !ignored.contains(index) {
            let title = profile.titles[index].written
            if profile.numbersRows(index) {
                proposal.notes.append("The column of row numbers is not imported.")
            } else if profile.columns[index].hasNoKind {
                proposal.warnings.append("\"\(title)\" is not imported: no field takes objects or times of day")
            } else if unnamed.contains(index) {
                proposal.warnings.append("the member \"\(title)\" is not imported: give it a plain name of its own")
            } else if profile.columns[index].values > 0 || !title.isEmpty {
                surplus += 1
            }
        }
        guard surplus > 0 else { return }
        proposal.warnings.append(
            "the last \(surplus) columns are not imported: a dataset has at most \(Limits.fieldsPerDataset) fields")
    }
}
