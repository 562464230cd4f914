import Records

/// What the pages say in each language, but for the data.
struct Words: Sendable {
    let skip, home, search, searchHint, searchButton, datasets, noneFound, showAll, noneYet: String
    let publisher, records, changed, licence, noLicence, frequency, contact, keywords: String
    let download, downloadHint, excelHint, csvHint, jsonHint, commandHint, fields, field, meaning, kind,
        codeList: String
    let key, firstRecords, notFound, notFoundText, unavailable, unavailableText, otherLanguage: String
    let machines, yes, no, noRecords, more: String

    static func of(_ language: Language) -> Words { language == .english ? english : vietnamese }

    static let vietnamese = Words(
        skip: "Đến nội dung chính", home: "Trang chủ", search: "Tìm tập dữ liệu",
        searchHint: "Gõ có dấu hay không dấu đều được.", searchButton: "Tìm", datasets: "Các tập dữ liệu",
        noneFound: "Không có tập dữ liệu nào khớp với", showAll: "Xem tất cả",
        noneYet: "Chưa có tập dữ liệu mở nào.", publisher: "Cơ quan cung cấp", records: "Số bản ghi",
        changed: "Cập nhật lần cuối", licence: "Giấy phép", noLicence: "Cơ quan cung cấp chưa nêu giấy phép.",
        frequency: "Chu kỳ cập nhật", contact: "Liên hệ", keywords: "Từ khóa", download: "Tải về",
        downloadHint: "Toàn bộ dữ liệu, luôn là bản mới nhất.", excelHint: "mở bằng Excel hoặc LibreOffice",
        csvHint: "cho phần mềm xử lý dữ liệu", jsonHint: "mỗi dòng một bản ghi",
        commandHint: "Hoặc tải bằng dòng lệnh:",
        fields: "Các trường", field: "Trường", meaning: "Ý nghĩa", kind: "Kiểu", codeList: "theo danh mục mã",
        key: "khóa của bản ghi", firstRecords: "Các bản ghi đầu tiên", notFound: "Không tìm thấy trang",
        notFoundText: "Địa chỉ sai, hoặc dữ liệu không còn được công khai.",
        unavailable: "Tạm thời chưa đọc được dữ liệu",
        unavailableText: "Xin thử lại sau ít phút.", otherLanguage: "English", machines: "Danh mục cho phần mềm",
        yes: "có", no: "không", noRecords: "Chưa có bản ghi nào.",
        more: "Trang này chỉ hiện các bản ghi đầu tiên; tệp tải về có tất cả.")

    static let english = Words(
        skip: "Skip to the main content", home: "Home", search: "Search datasets",
        searchHint: "With or without tone marks.", searchButton: "Search", datasets: "Datasets",
        noneFound: "No dataset matches", showAll: "Show all", noneYet: "There is no open dataset yet.",
        publisher: "Publisher", records: "Records", changed: "Last change", licence: "Licence",
        noLicence: "The publisher has not stated a licence.", frequency: "Updated", contact: "Contact",
        keywords: "Keywords", download: "Download", downloadHint: "The whole dataset, always as it is now.",
        excelHint: "opens in Excel and LibreOffice", csvHint: "for programs that process data",
        jsonHint: "a record a line", commandHint: "Or from a command line:", fields: "Fields", field: "Field",
        meaning: "Meaning", kind: "Type", codeList: "codes of", key: "the record's key", firstRecords: "First records",
        notFound: "Page not found", notFoundText: "The address is wrong, or the data is no longer public.",
        unavailable: "The data cannot be read at the moment", unavailableText: "Please try again in some minutes.",
        otherLanguage: "Tiếng Việt", machines: "Catalogue for programs", yes: "yes", no: "no",
        noRecords: "There are no records yet.", more: "This page shows the first records only; the files have all.")

    static func kind(_ kind: ValueKind, in language: Language) -> String {
        switch (kind, language) {
        case (.bool, .vietnamese): "có/không"
        case (.bool, .english): "yes or no"
        case (.int64, .vietnamese): "số nguyên"
        case (.int64, .english): "whole number"
        case (.double, .vietnamese), (.decimal, .vietnamese): "số"
        case (.double, .english), (.decimal, .english): "number"
        case (.date, .vietnamese): "ngày"
        case (.date, .english): "date"
        case (.timestamp, .vietnamese): "thời điểm"
        case (.timestamp, .english): "time"
        case (.string, .vietnamese): "chữ"
        case (.string, .english): "text"
        case (.bytes, .vietnamese): "dữ liệu nhị phân"
        case (.bytes, .english): "binary data"
        case (.list, .vietnamese): "danh sách"
        case (.list, .english): "list"
        }
    }

    static func frequency(_ frequency: AboutDataset.Frequency, in language: Language) -> String {
        switch (frequency, language) {
        case (.continuous, .vietnamese): "liên tục"
        case (.continuous, .english): "continuously"
        case (.daily, .vietnamese): "hằng ngày"
        case (.daily, .english): "daily"
        case (.weekly, .vietnamese): "hằng tuần"
        case (.weekly, .english): "weekly"
        case (.monthly, .vietnamese): "hằng tháng"
        case (.monthly, .english): "monthly"
        case (.quarterly, .vietnamese): "hằng quý"
        case (.quarterly, .english): "quarterly"
        case (.semiannual, .vietnamese): "sáu tháng một lần"
        case (.semiannual, .english): "twice a year"
        case (.annual, .vietnamese): "hằng năm"
        case (.annual, .english): "yearly"
        case (.irregular, .vietnamese): "khi có thay đổi"
        case (.irregular, .english): "when something changes"
        case (.never, .vietnamese): "không cập nhật nữa"
        case (.never, .english): "no longer"
        }
    }
}

/// Values as people of a language write them.
enum Readable {
    /// With groups of three digits: 28.444 in Vietnamese, 28,444 in English.
    static func number(_ number: UInt64, in language: Language) -> String {
        grouped(String(number), by: language == .english ? "," : ".")
    }

    private static func grouped(_ digits: String, by sign: String) -> String {
        var out = ""
        let count = digits.utf8.count
        for (place, digit) in digits.enumerated() {
            if place > 0, (count - place) % 3 == 0 { out += sign }
            out.append(digit)
        }
        return out
    }

    /// The time in Vietnam (UTC+7), to the minute.
    static func time(_ milliseconds: Int64, in language: Language) -> String {
        let local = milliseconds + 7 * 3_600_000
        let day = local.flooredDivision(by: 86_400_000)
        let minutes = (local - day * 86_400_000) / 60_000
        let clock = "\(minutes / 600)\(minutes / 60 % 10):\(minutes % 60 / 10)\(minutes % 10)"
        return date(CalendarDate(day: Int32(clamping: day)), in: language) + " " + clock
    }

    /// 31/12/2026 in Vietnamese, 2026-12-31 in English.
    static func date(_ date: CalendarDate, in language: Language) -> String {
        let text = date.text
        let parts = text.split(separator: "-")
        guard language == .vietnamese, parts.count == 3 else { return text }
        return "\(parts[2])/\(parts[1])/\(parts[0])"
    }

    /// A value of a table.
    static func value(_ value: Value?, in language: Language) -> String {
        switch value {
        case nil, .null?, .withheld?, .masked?: return ""
        case let .bool(value)?: return value ? Words.of(language).yes : Words.of(language).no
        case let .date(date)?: return self.date(date, in: language)
        case let .timestamp(time)?: return self.time(time, in: language)
        case let .list(elements)?: return elements.joined(separator: ", ")
        case let .decimal(number)?: return decimal(number.text, in: language)
        case let .double(number)?: return decimal("\(number)", in: language)
        case let value?: return value.text ?? ""
        }
    }

    private static func decimal(_ text: String, in language: Language) -> String {
        language == .english ? text : String(text.map { $0 == "." ? "," : $0 })
    }
}

extension Int64 {
    fileprivate func flooredDivision(by divisor: Int64) -> Int64 {
        let (quotient, remainder) = quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? quotient - 1 : quotient
    }
}
