import Tabular

/// Judges the letters of a surveyed file. An encoding is recommended only if it repairs the whole file.
struct LetterCheck {
    let survey: Survey

    /// The user has said that the letters are right as they are. Any other encoding only says how to decode them.
    private var isConfirmed: Bool { survey.options.encoding?.isUnicode == true }
    private var isDecoded: Bool { survey.layout.encoding?.isUnicode == false }

    /// Whether some text is sound Vietnamese in Unicode, which any other encoding would garble.
    private var hasSoundLetters: Bool {
        survey.columns.contains { column in
            column.hasUnicodeLetters || Array(column.column.name.utf8).withUnsafeBytes(\.hasUnicodeLetters)
        }
    }

    /// The damage for which a column's records are rejected.
    func damage(in column: ColumnSurvey) -> [(damage: LetterDamage, texts: Int, line: Int)] {
        guard !isConfirmed else { return [] }
        return survey.texts(column).damaged.filter { !isDecoded || [.questionMarks, .utf8Twice].contains($0.damage) }
    }

    /// Refuses a file that is not UTF-8, or in which a tenth of a column's texts are damaged.
    func check() throws(FileRefusal) {
        let encoding: TextEncoding? = survey.layout.encoding
        let broken: ColumnSurvey? = encoding == .utf8 ? survey.columns.first { $0.brokenLine > 0 } : nil
        for column in survey.columns {
            // A font's bytes are valid in these encodings too.
            let isWindows: Bool = encoding == .windows1252 || encoding == .windows1258
            let all = isWindows ? survey.texts(column).damaged : damage(in: column)
            let found = all.filter { broken == nil || $0.damage == .questionMarks }
            guard let worst = found.max(by: { $0.texts < $1.texts }),
                found.reduce(0, { $0 + $1.texts }) * 10 >= survey.texts(column).texts
            else { continue }
            throw .damaged(
                worst.damage, column: column.column.name, line: worst.line,
                in: broken == nil ? encoding : .windows1252, isMixed: hasSoundLetters)
        }
        guard let broken else { return }
        throw .notUTF8(column: broken.column.name, line: broken.brokenLine, isMixed: hasSoundLetters)
    }

    /// The first line with lost letters that are imported all the same; 0 for none.
    func lostLine(in column: ColumnSurvey) -> Int {
        guard column.column.target.isNamed else { return 0 }
        if Array(column.column.name.utf8).withUnsafeBytes(LetterDamage.of) == .questionMarks {
            return max(1, survey.layout.headerLine)
        }
        // An export quotes such texts to say that they are right.
        let mayBeExport: Bool = !isDecoded && !survey.quotesOrdinaryCells && survey.layout.hasExactNames(survey.names)
        let found = column.texts.damaged + (mayBeExport ? [] : column.quotedTexts.damaged)
        let lines: [Int] = damage(in: column).isEmpty ? found.filter { $0.damage == .questionMarks }.map(\.line) : []
        return lines.reduce(column.replacedLine, firstLine)
    }
}
