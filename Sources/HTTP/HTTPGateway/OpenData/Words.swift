import Core
import Records

/// What the pages say in each language, but for the data.
struct Words: Sendable {
    let language: Language

    static func of(_ language: Language) -> Words { Words(language: language) }

    func say(_ vietnamese: String, _ english: String) -> String { language == .english ? english : vietnamese }
    func number(_ number: UInt64) -> String { Readable.number(number, in: language) }

    var skip: String { say("Đến nội dung chính", "Skip to the main content") }
    var home: String { say("Trang chủ", "Home") }
    var search: String { say("Tìm tập dữ liệu", "Search datasets") }
    var searchHint: String { say("Gõ có dấu hay không dấu đều được.", "With or without tone marks.") }
    var searchButton: String { say("Tìm", "Search") }
    var datasets: String { say("Các tập dữ liệu", "Datasets") }
    var noneFound: String { say("Không có tập dữ liệu nào khớp với", "No dataset matches") }
    var showAll: String { say("Xem tất cả", "Show all") }
    var noneYet: String { say("Chưa có tập dữ liệu mở nào.", "There is no open dataset yet.") }
    var publisher: String { say("Cơ quan cung cấp", "Publisher") }
    var records: String { say("Số bản ghi", "Records") }
    var changed: String { say("Cập nhật lần cuối", "Last change") }
    var licence: String { say("Giấy phép", "Licence") }
    var noLicence: String { say("Cơ quan cung cấp chưa nêu giấy phép.", "The publisher has not stated a licence.") }
    var frequency: String { say("Chu kỳ cập nhật", "Updated") }
    var contact: String { say("Liên hệ", "Contact") }
    var keywords: String { say("Từ khóa", "Keywords") }
    var download: String { say("Tải về", "Download") }
    var downloadHint: String {
        say("Toàn bộ dữ liệu, luôn là bản mới nhất.", "The whole dataset, always as it is now.")
    }
    var excelHint: String { say("mở bằng Excel hoặc LibreOffice", "opens in Excel and LibreOffice") }
    var csvHint: String { say("cho phần mềm xử lý dữ liệu", "for programs that process data") }
    var jsonHint: String { say("mỗi dòng một bản ghi", "a record a line") }
    var commandHint: String { say("Hoặc tải bằng dòng lệnh:", "Or from a command line:") }
    var fields: String { say("Các trường", "Fields") }
    var field: String { say("Trường", "Field") }
    var meaning: String { say("Ý nghĩa", "Meaning") }
    var kind: String { say("Kiểu", "Type") }
    var codeList: String { say("theo danh mục mã", "codes of") }
    var key: String { say("khóa của bản ghi", "the record's key") }
    var firstRecords: String { say("Các bản ghi đầu tiên", "First records") }
    var notFound: String { say("Không tìm thấy trang", "Page not found") }
    var notFoundText: String {
        say(
            "Địa chỉ sai, hoặc dữ liệu không còn được công khai.",
            "The address is wrong, or the data is no longer public.")
    }
    var unavailable: String { say("Tạm thời chưa đọc được dữ liệu", "The data cannot be read at the moment") }
    var unavailableText: String { say("Xin thử lại sau ít phút.", "Please try again in some minutes.") }
    var otherLanguage: String { say("English", "Tiếng Việt") }
    var machines: String { say("Danh mục cho phần mềm", "Catalogue for programs") }
    var yes: String { say("có", "yes") }
    var no: String { say("không", "no") }
    var noRecords: String { say("Chưa có bản ghi nào.", "There are no records yet.") }
    var agency: String { say("Cơ quan", "Agency") }
    var dataset: String { say("Tập dữ liệu", "Dataset") }
    var trail: String { say("Vị trí trang", "Breadcrumb") }

    func datasets(_ count: Int) -> String {
        number(UInt64(count)) + say(" tập dữ liệu", count == 1 ? " dataset" : " datasets")
    }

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
        let local = milliseconds + LocalDay.zoneMilliseconds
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
