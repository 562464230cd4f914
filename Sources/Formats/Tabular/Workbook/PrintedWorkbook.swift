/// A workbook of tables that people read and print, made in memory.
package enum PrintedWorkbook {
    /// The file's bytes. Throws `limit` if a text or a sheet is larger than Excel allows.
    ///
    /// - Parameter sheets: at least one.
    package static func bytes(of sheets: [PrintedSheet]) throws(RecordWriterError) -> [UInt8] {
        guard sheets.allSatisfy({ $0.rows.count <= WorkbookLimits.records + 1 }) else {
            throw .limit("a sheet has at most 1,048,576 rows")
        }
        var out: [UInt8] = []
        var container = ZIPWriter()
        var texts = SharedTexts(bytesMax: WorkbookLimits.bytes)
        let names = names(of: sheets)
        let head = WorkbookParts.head(
            sheets: names, styles: PrintedStyle.stylesheet, definedNames: repeatedHeaders(of: sheets, names))
        for (name, xml) in head { try add(name, Array(xml.utf8), to: &container, &out) }
        for (index, sheet) in sheets.enumerated() {
            try add(WorkbookParts.sheet(at: index), sheet.xml(&texts), to: &container, &out)
        }
        if texts.tooLongCount > 0 {
            throw .limit("a text has more than 32,767 characters, the most that a cell of Excel holds")
        }
        let summary = texts.finish()
        if let failure = texts.failure { throw failure }
        try container.begin(WorkbookParts.texts, into: &out)
        while let piece = try texts.next() { try container.write(compressed: piece, into: &out) }
        try container.end(summary, into: &out)
        container.finish(into: &out)
        return out
    }

    private static func add(
        _ name: String, _ xml: [UInt8], to container: inout ZIPWriter, _ out: inout [UInt8]
    ) throws(RecordWriterError) {
        try container.begin(name, into: &out)
        try container.write(xml, into: &out)
        try container.end(into: &out)
    }

    /// Excel wants at most 31 units of UTF-16, few special characters, and names that differ in more than case. What is
    /// left here needs no escape in XML or in a reference.
    static func names(of sheets: [PrintedSheet]) -> [String] {
        var used: Set<String> = ["", "history"]
        return sheets.map { sheet in
            let words = sheet.name.unicodeScalars.split { scalar in
                let isPlain = scalar.properties.isAlphabetic || "0123456789-.,()".unicodeScalars.contains(scalar)
                return scalar.value > 0xFFFF || !(isPlain || scalar.properties.generalCategory == .nonspacingMark)
            }
            let whole = words.map { String($0) }.joined(separator: " ")
            func cut(to count: Int) -> String {
                String(whole.unicodeScalars.prefix(count)).split(separator: " ").joined(separator: " ")
            }
            var (name, number) = (cut(to: 31), 1)
            while !used.insert(name.lowercased()).inserted {
                number += 1
                name = whole.isEmpty ? "\(number)" : "\(cut(to: 25)) \(number)"
            }
            return name
        }
    }

    private static func repeatedHeaders(of sheets: [PrintedSheet], _ names: [String]) -> String {
        let titles = sheets.indices.compactMap { index in
            sheets[index].headerRow.map { row in
                #"<definedName name="_xlnm.Print_Titles" localSheetId="\#(index)">"#
                    + "'\(names[index])'!$\(row):$\(row)</definedName>"
            }
        }
        return titles.isEmpty ? "" : "<definedNames>\(titles.joined())</definedNames>"
    }
}
