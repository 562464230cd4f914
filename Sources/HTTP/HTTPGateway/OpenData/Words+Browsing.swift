import Core
import Records

/// What the pages of records say.
extension Words {
    var allRecords: String { say("Tất cả bản ghi", "All records") }
    var chosenRecords: String { say("Các bản ghi đã chọn", "Selected records") }
    var browse: String { say("Xem và lọc tất cả bản ghi", "Browse all records") }
    var record: String { say("Bản ghi", "Record") }
    var noneChosen: String { say("Không có bản ghi nào khớp.", "No record matches.") }
    var noFurther: String { say("Không có thêm bản ghi nào.", "There are no further records.") }
    var noneSoFar: String { say("Chưa tìm thấy bản ghi nào trong phần vừa đọc.", "No record in the part just read.") }

    /// Which rows of how many a page has.
    func rows(_ first: UInt64, to last: UInt64, of total: RecordCount) -> String {
        let range = first == last ? number(first) : "\(number(first))–\(number(last))"
        let english = first == last ? "Record" : "Records"
        return say("Bản ghi \(range) trong \(count(total))", "\(english) \(range) of \(count(total))")
    }

    func count(_ count: RecordCount) -> String {
        (count.isComplete ? "" : say("ít nhất ", "at least ")) + number(count.records)
    }

    // MARK: Pages of a table

    var pages: String { say("Các trang của bảng", "Pages of the table") }
    var firstPage: String { say("Trang đầu", "First page") }
    var previousPage: String { say("Trang trước", "Previous page") }
    var nextPage: String { say("Trang sau", "Next page") }
    var goesOn: String { say("Bảng còn tiếp.", "The table goes on.") }
    var ends: String { say("Hết bảng.", "End of the table.") }
    var searchOn: String { say("Tìm tiếp", "Continue the search") }
    var searchStopped: String {
        say(
            "Việc tìm đã dừng khi chưa đọc hết dữ liệu, để người khác không phải chờ. Có thể còn bản ghi khớp.",
            "The search stopped before the end of the data, so that others need not wait. More records may match.")
    }
    var countOn: String { say("Đếm tiếp", "Continue counting") }
    var countStopped: String {
        say(
            "Việc đếm chưa xong: số có dấu ≥ hoặc chữ “ít nhất” còn có thể tăng, và bộ lọc có thể thiếu giá trị.",
            "Counting is not finished: numbers with ≥ or “at least” may grow, and filters may lack values.")
    }

    // MARK: Searching, filtering and sorting

    var searchIn: String { say("Tìm trong", "Search in") }
    var beginsWith: String { say("Bắt đầu bằng", "Begins with") }
    var beginningHint: String {
        say(
            "Chỉ khớp phần đầu: “nguyen van” tìm ra “Nguyễn Văn An”, còn “an” thì không. "
                + "Chỉ khóa mới cần gõ đúng dấu và chữ hoa.",
            "Matches the beginning: “nguyen van” finds “Nguyễn Văn An”, but “an” does not. "
                + "Only a key needs tone marks and capitals.")
    }
    var filters: String { say("Bộ lọc", "Filters") }
    var remove: String { say("Bỏ điều kiện", "Remove") }
    var removeAll: String { say("Bỏ tất cả", "Clear all") }
    var empty: String { say("(để trống)", "(empty)") }
    var notCounted: String { say("Chưa đếm.", "Not counted yet.") }
    var backToRecords: String { say("Về bảng bản ghi", "Back to the records") }
    var sameValue: String { say("các bản ghi cùng giá trị", "records with this value") }
    func allValues(_ count: Int) -> String {
        say("Xem cả \(number(UInt64(count))) giá trị", "All \(number(UInt64(count))) values")
    }
    func sort(descending: Bool) -> String {
        descending ? say("Sắp xếp giảm dần", "Sort descending") : say("Sắp xếp tăng dần", "Sort ascending")
    }
    var downloadChosen: String {
        say("Mọi bản ghi đã chọn, theo thứ tự của khóa.", "All selected records, in the order of their keys.")
    }

    // MARK: Refusals

    var paused: String { say("Đang tạm ngừng cung cấp", "Paused") }
    var pausedText: String {
        say("Cơ quan cung cấp đang tạm ngừng cung cấp tập dữ liệu này.", "The publisher has paused this dataset.")
    }
    /// The reason follows.
    func pause(_ pause: DatasetSummary.Pause) -> String {
        let (from, until) = (Readable.time(pause.from, in: language), Readable.time(pause.until, in: language))
        return say(
            "Tạm ngừng cung cấp bản ghi từ \(from) đến \(until). Lý do:",
            "Records are paused from \(from) until \(until). Reason:")
    }
    var busy: String { say("Đang có quá nhiều lượt tìm kiếm", "Too many searches at the moment") }
    var busyText: String {
        say("Xin tải lại trang sau vài giây.", "Please reload the page in a few seconds.")
    }
    var wrongChoice: String { say("Không hiện được lựa chọn này", "This selection cannot be shown") }
    var wrongChoiceText: String {
        say(
            "Địa chỉ sai hoặc quá dài, hoặc tập dữ liệu không còn cách tìm, lọc hay sắp xếp này.",
            "The address is wrong or too long, or the dataset no longer offers this search, filter or order.")
    }
    var placeLost: String { say("Liên kết đến trang này không còn dùng được", "The link to this page has expired") }
    var placeLostText: String {
        say(
            "Địa chỉ không đầy đủ, hoặc tập dữ liệu đã thay đổi. Xin xem lại từ trang đầu.",
            "The address is incomplete, or the dataset has changed. Please start at the first page.")
    }

    // MARK: The API

    var api: String { say("Khai thác qua API", "Using the API") }
    var apiText: String {
        say(
            "Phần mềm đọc được dữ liệu này dưới dạng JSON, không cần tài khoản, kể cả từ một trang web khác.",
            "Programs can read this data as JSON, without an account, and from any web page.")
    }
    var apiDocument: String { say("Tài liệu OpenAPI", "OpenAPI document") }
    var apiDocumentText: String {
        say(
            "Mô tả mọi yêu cầu, tham số và trường; dùng được với Swagger UI, Postman và các công cụ sinh mã.",
            "Describes every request, parameter and field, for Swagger UI, Postman and code generators.")
    }
    var apiFields: String { say("Mô tả các trường", "Describe the fields") }
    var apiPages: String { say("Đọc từng trang", "Read page by page") }
    var apiPagesText: String {
        say(
            "Mỗi trang có tối đa 1.000 bản ghi. Nếu còn nữa, “next” trong kết quả dẫn đến trang sau.",
            "A page has up to 1,000 records. If there are more, “next” in the answer leads to the next page.")
    }
    var apiRecord: String { say("Đọc một bản ghi", "Read one record") }
    var apiRecordText: String {
        say("Thay KEY bằng khóa của bản ghi, mã hóa như trong URL.", "Replace KEY with its key, escaped as in URLs.")
    }
    var apiSearch: String { say("Tìm và lọc", "Search and filter") }
    var apiSearchText: String {
        say(
            "“where” nhận điều kiện như trong SQL: =, <>, <, >, IN, STARTS WITH, IS NULL, AND, OR, NOT.",
            "“where” takes a condition as in SQL: =, <>, <, >, IN, STARTS WITH, IS NULL, AND, OR, NOT.")
    }
    var apiSort: String { say("Sắp xếp", "Sort") }
    var apiSortText: String { say("Có thể sắp xếp theo:", "The records can be sorted by:") }
    var apiCount: String { say("Đếm", "Count") }
    var apiFile: String { say("Tải tệp", "Download a file") }
    var apiLimitText: String {
        say(
            "Mã 429 hoặc 503 nghĩa là hệ thống đang bận: xin chờ số giây ghi trong Retry-After rồi gửi lại.",
            "Status 429 or 503 means that the service is busy: wait for the seconds in Retry-After, then try again.")
    }
}
