import Records
import Tabular

/// Tells a row of titles from a record of texts, by comparing each of its cells with the cells below it.
struct HeaderEvidence {
    enum Verdict: Comparable {
        case header, unclear
        /// The row is written like those below it, but has nothing that a title could not be.
        case alike
        case record
    }

    /// What one cell says of its row.
    enum Vote {
        case title
        /// The cell is written unlike those below it, as a value may be too.
        case different
        /// The cell is written like those below it, as a title may be too.
        case similar
        case value
    }

    /// The columns that are compared. More would cost time and add nothing.
    private static let columnsMax: Int = 32

    /// A vote for each column; nil where the cell says nothing.
    let votes: [Vote?]
    /// A usual title is above a column of numbers or codes, which outweighs all votes.
    private let namesCodes: Bool
    /// A cell is a full name that no title could be, above another name.
    private let hasName: Bool
    /// Cells that differ count against a record: enough rows show what is usual, and no cell points to a person.
    private let weighsDifferences: Bool
    private let proof: RecordProof

    /// - Parameter below: the rows below it that may be records.
    init(_ row: [String], below: [[String]]) {
        // A header may come again on the next page.
        let others: [[String]] = below.filter { other in zip(row, other).contains { !$0.isEmpty && $0 != $1 } }
        proof = RecordProof(row: Array(row.prefix(Self.columnsMax)), below: others)
        namesCodes = row.prefix(Self.columnsMax).enumerated().contains { column, text in
            !others.isEmpty && Style(text) != .digits
                && others.allSatisfy { column < $0.count && Style($0[column]) == .digits && !$0[column].contains(" ") }
                && Self.hasTitleWord(text)
        }
        hasName = row.prefix(Self.columnsMax).enumerated().contains { column, text in
            ValueMeaning.all(of: text).contains(.unmistakableName)
                && others.contains { column < $0.count && Self.isPersonal($0[column]) }
        }
        weighsDifferences = others.count > 2 && !row.prefix(Self.columnsMax).contains(where: Self.isSurelyPersonal)
        votes = row.prefix(Self.columnsMax).enumerated().map { column, text in
            let values: [String] = others.compactMap { column < $0.count && !$0[column].isEmpty ? $0[column] : nil }
            guard !text.isEmpty else { return column == 0 && !values.isEmpty ? .title : nil }
            return Self.vote(text, above: values)
        }
    }

    var verdict: Verdict {
        let (titles, similar, values): (Int, Int, Int) = (count(.title), count(.similar), count(.value))
        if namesCodes || values == 0 && count(.different) > max(2, similar * 2) { return .header }
        if titles == 0, proof.namesPerson || count(.different) == 0 && proof.hasValues { return .record }
        if weighsDifferences, values >= titles, count(.different) >= values * 2 + similar { return .unclear }
        if hasName { return .record }
        if values > titles || values == titles && similar > 0 {
            return proof.hasValues || proof.mayBePerson ? .record : .alike
        }
        return values == titles || similar + values > titles * 2 ? .unclear : .header
    }

    /// Whether most cells are titles, or half of them are and none is like the cells below it.
    var isCertainHeader: Bool {
        !hasName && votes.count > 1 && count(.title) * 2 >= votes.count + min(1, count(.similar) + count(.value))
    }

    private func count(_ vote: Vote) -> Int { votes.count { $0 == vote } }

    private static func vote(_ text: String, above values: [String]) -> Vote? {
        func most(_ test: (String) -> Bool) -> Bool { values.count(where: test) * 2 > values.count }
        let shape: CellShape = CellShape(text)
        guard !values.isEmpty else { return hasTitleWord(text) ? .title : nil }
        if shape == .year { return values.allSatisfy { CellShape($0) == .year } ? .value : .title }
        guard shape == .text else { return nil }
        if isSurelyPersonal(text), most(isPersonal) { return .value }
        let words: [Substring] = words(text)
        let beginsAlike: Bool = words.count > 1 && most { Self.words($0).first == words[0] }
        // A column of marks may have its title as its only value: `Nữ`.
        if values.contains(text), !isTitleWord(text) { return values.allSatisfy { $0 == text } ? .similar : .value }
        if most({ CellShape($0).isFigure }) { return .title }
        let style: Style = Style(text)
        let isStyledAlike: Bool = values.contains { Style($0) == style }
        if isStyledAlike, !hasTitleWord(text), !isTitleWord(text), standsOut(text, above: values) { return .different }
        if beginsAlike, isStyledAlike, style != .sentence { return .similar }
        if style != .digits, most({ Style($0) == .digits }), !isStyledAlike { return .title }
        if isTitleWord(text) || !beginsAlike && hasTitleWord(text) { return .title }
        // `Thị trấn Chũ` is a name, like `Xã An Lạc`.
        if style == .sentence, text.dropFirst().contains(where: \.isUppercase), most({ Style($0) == .name }) {
            return nil
        }
        guard isStyledAlike else { return style == .lower || style == .upper ? .title : .different }
        return beginsAlike && words.count > 2 || style == .name || style == .digits ? .similar : nil
    }

    /// Whether the text alone begins with a letter, or alone has only terms of titles: `Người Phụ Trách`.
    private static func standsOut(_ text: String, above values: [String]) -> Bool {
        text.first?.isLetter == true && values.allSatisfy { $0.first?.isNumber == true }
            || hasOnlyTerms(text) && !values.contains(where: hasOnlyTerms)
    }

    static func hasOnlyTerms(_ text: String) -> Bool {
        let words: [Word] = Word.split(text.prefix(80))
        var start: Int = 0
        while case let count = TitleTerm.vocabulary.match(words, at: start).count, count > 0 { start += count }
        return start > 0 && start == words.count
    }

    private static func isPersonal(_ text: String) -> Bool {
        !ValueMeaning.all(of: text).isDisjoint(with: ValueMeaning.identifying)
    }

    /// Whether the text points to one person, as the titles `Ông Bà` and `Ho Va Ten` do not.
    private static func isSurelyPersonal(_ text: String) -> Bool {
        ValueMeaning.all(of: text).contains(.unmistakableName)
            || isPersonal(text) && words(text).count != 2 && !hasTitleWord(text)
    }

    /// How a text uses capitals and digits.
    private enum Style {
        case digits, lower, upper, sentence
        /// Several words, each with a capital: `An Lạc`.
        case name

        init(_ text: String) {
            let words: [Substring] = text.split(separator: " ")
            if text.contains(where: \.isNumber) {
                self = .digits
            } else if text.first?.isLowercase == true {
                self = .lower
            } else if !text.contains(where: \.isLowercase) {
                self = .upper
            } else {
                self = words.count > 1 && words.allSatisfy { $0.first?.isLowercase == false } ? .name : .sentence
            }
        }
    }

    // MARK: Words

    /// The usual beginnings of titles. Without one, a header of a table of texts is still found, but with a warning.
    private static let titleWords: Set<String> = spellings(
        """
        stt,tt,mã,tên,họ tên,họ và,số,loại,ngày,nơi,nhóm,địa chỉ,địa phương,địa điểm,đơn vị,cơ quan,chức vụ,chức danh,\
        ghi chú,mô tả,nội dung,giới tính,quê quán,dân tộc,tôn giáo,nghề nghiệp,trình độ,lĩnh vực,trạng thái,tình trạng,\
        chỉ tiêu,chủ hộ,điện thoại,email,id,key,code,name,title,type,address,description,status,category,value
        """)
    /// Titles that also begin values, as `Xã` begins `Xã An Lạc`.
    private static let wholeTitles: Set<String> = spellings(
        """
        họ,xã,phường,thôn,huyện,quận,tỉnh,vùng,lớp,trường,ngành,khu vực,thành phố,xã phường,phường xã,quận huyện,\
        tỉnh thành,tỉnh thành phố,city,province,district,ward,region,country
        """)

    private static func spellings(_ list: String) -> Set<String> {
        Set(list.split(separator: ",").flatMap { [String($0), String($0).plainTitle] })
    }

    private static func words(_ text: String) -> [Substring] {
        text.prefix(80).lowercased().split { !$0.isLetter && !$0.isNumber }
    }

    /// Whether the text is a usual title, or begins as one.
    static func isUsualTitle(_ text: String) -> Bool { isTitleWord(text) || hasTitleWord(text) }

    private static func isTitleWord(_ text: String) -> Bool {
        let whole: String = words(text).joined(separator: " ")
        return titleWords.contains(whole) || wholeTitles.contains(whole)
    }

    private static func hasTitleWord(_ text: String) -> Bool {
        let isASCII: Bool = text.allSatisfy(\.isASCII)
        let words: [Substring] = words(isASCII ? ColumnTitle.names([text])[0] : text)
        guard !words.contains(where: { $0.first?.isNumber == true }) else { return false }
        // English titles end with their noun.
        return [words.prefix(1), words.prefix(2), words.suffix(isASCII ? 1 : 0)]
            .contains { titleWords.contains($0.joined(separator: " ")) }
    }
}

/// What a cell holds, as far as that tells titles from values.
enum CellShape {
    /// Nothing, or a word or mark for no value.
    case blank
    case year
    /// Another number, or a date.
    case figure
    case text

    init(_ text: String) {
        var column: ColumnProfile = ColumnProfile()
        let isFigure: Bool = Array(text.utf8).withUnsafeBytes { bytes in
            column.add(.text, bytes, line: 0)
            return !bytes.isEmpty && (NumberText(bytes).isNumber || MomentText(bytes) != nil)
        }
        if column.values == 0 || text.allSatisfy(".…-–xX".contains) {
            self = .blank
        } else if let number = Int(text), (1900...2100).contains(number) {
            self = .year
        } else {
            self = isFigure ? .figure : .text
        }
    }

    var isFigure: Bool { self == .year || self == .figure }
}
