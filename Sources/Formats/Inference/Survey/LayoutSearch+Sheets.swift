import Tabular

/// Chooses the sheet of a workbook that has the records. Every other sheet that has anything in it is named.
extension LayoutSearch {
    /// A sheet, by its first rows.
    private struct Candidate {
        let sheet: Sheet
        /// The sheet's layout; nil if no row names the key.
        var layout: FileLayout?
        /// Why not all of its first rows could be read.
        var fault: FileRefusal?

        var fields: Int { layout?.columns.count { $0.target.field != nil } ?? 0 }
    }

    func sheet() throws(FileRefusal) -> FileLayout {
        let workbook = try Workbook(file)
        let all = try candidates(workbook)
        var found = all.filter { $0.layout != nil }
        // A sheet that names the key and nothing else, as a description may, has no records if another one does.
        if found.contains(where: { $0.fields > 0 }) { found.removeAll { $0.fields == 0 } }
        guard let chosen = found.first(where: { !$0.sheet.isHidden }) ?? found.first, var layout = chosen.layout else {
            throw all.lazy.compactMap(\.fault).first ?? noHeader
        }
        let name = chosen.sheet.name
        guard found.count == 1 else {
            throw FileRefusal(
                "\(found.count) sheets name the key: \(Self.list(found))",
                remedy: "\(option: "sheet", name) reads one of them; repeat the import for each")
        }
        guard options.sheet == nil else { return layout }
        let others = all.filter { !$0.sheet.name.utf8.elementsEqual(name.utf8) }
        if chosen.sheet.isHidden {
            let shown = others.first { !$0.sheet.isHidden }?.sheet.name
            throw FileRefusal(
                "only the hidden sheet \"\(name)\" names the key \(names.keyName)",
                remedy: shown.map {
                    "\(option: "sheet", $0) reads the visible sheet, \(option: "sheet", name) the hidden one"
                } ?? "\(option: "sheet", name)")
        }
        guard !others.isEmpty else { return layout }
        layout.notes.append("only the sheet \"\(name)\" and not \(Self.list(others)) (\(option: "sheet"))")
        layout.omission = FileRefusal(
            "only the sheet \"\(name)\" is read, and there may be records on \(Self.list(others))",
            remedy: "put all records on one sheet, or \(option: "sheet", name) if the others have none")
        return layout
    }

    private func candidates(_ workbook: Workbook) throws(FileRefusal) -> [Candidate] {
        var all: [Candidate] = []
        for (index, rows, fault) in try filledSheets(workbook) {
            var candidate = Candidate(sheet: workbook.sheets[index], fault: fault)
            var layout = FileLayout(file: file, rows: .sheet(workbook, index))
            if options.columns != nil {
                candidate.layout = try given(layout, rows)
            } else if let header = header(in: rows, isExportedSheet: layout.isExportedSheet) {
                take(header, rows, into: &layout)
                candidate.layout = layout
            }
            all.append(candidate)
        }
        return all
    }

    /// The sheet that was asked for, or else all that have something in them, each with its first rows.
    func filledSheets(
        _ workbook: Workbook
    ) throws(FileRefusal) -> [(index: Int, rows: [FileRow], fault: FileRefusal?)] {
        let sheets = workbook.sheets
        var indices = Array(sheets.indices)
        if let wanted = options.sheet {
            // A keyboard may compose accents otherwise than the workbook does.
            let exact = sheets.firstIndex { $0.name.utf8.elementsEqual(wanted.utf8) }
            let alike = sheets.firstIndex { $0.name == wanted || $0.name.showingHidden == wanted }
            guard let index = exact ?? alike else {
                throw FileRefusal(
                    "the workbook has no sheet of this name; it has \(sheets.map(\.name).joined(separator: ", "))",
                    remedy: sheets.first.map { "\(option: "sheet", $0.name)" })
            }
            indices = [index]
        }
        var all: [(index: Int, rows: [FileRow], fault: FileRefusal?)] = []
        for index in indices {
            var fault: FileRefusal?
            var rows: [FileRow] = []
            do throws(FileRefusal) { try readFirstRows(try workbook.rows(of: index), into: &rows) } catch {
                // A fault in a cell matters only on the sheet that is read, where the first pass meets it again.
                guard error.line > 0, indices.count > 1 else { throw error }
                fault = error
                fault?.message = "sheet \"\(sheets[index].name)\": \(error.message)"
            }
            let isEmpty = rows.count < HeaderSearch.rowsMax && !rows.contains(where: \.hasContent)
            if indices.count > 1, fault == nil, isEmpty || Self.describesAnExport(sheets[index], rows) { continue }
            all.append((index, rows, fault))
        }
        return all
    }

    /// Whether it is the sheet on which an export names its dataset.
    private static func describesAnExport(_ sheet: Sheet, _ rows: [FileRow]) -> Bool {
        sheet.name == "Nguồn" && rows.first.flatMap { HeaderSearch.texts($0).first } == "Bộ dữ liệu · Dataset"
    }

    private static func list(_ candidates: [Candidate]) -> String {
        candidates.map { "\"\($0.sheet.name)\"" }.joined(separator: ", ")
    }
}
