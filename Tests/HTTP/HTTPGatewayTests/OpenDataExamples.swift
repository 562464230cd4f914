import Core
import Records

@testable import HTTPGateway

/// Datasets for the tests of pages and of the catalogue.
enum OpenDataExamples {
    private static func about(_ say: (inout AboutDataset) -> Void) -> AboutDataset {
        var about = AboutDataset()
        say(&about)
        return about
    }

    static let units = PublishedDataset(
        id: DatasetID(3), code: "don-vi-hanh-chinh", name: "Đơn vị hành chính",
        about: about {
            $0.nameEnglish = "Administrative units"
            $0.description = "Danh mục đơn vị hành chính các cấp. Mã theo Tổng cục Thống kê."
            $0.descriptionEnglish = "Provinces, districts and communes."
            $0.keywords = ["xã", "phường"]
            $0.frequency = .quarterly
            $0.licence = "https://creativecommons.org/licenses/by/4.0/"
            $0.contact = "du-lieu@example.vn"
        },
        publisher: Publisher(code: "so-noi-vu", name: "Sở Nội vụ"), keyName: "ma",
        schema: Schema(
            version: 1,
            fields: [
                FieldDefinition(id: FieldID(1), name: "ten", title: "Tên", kind: .string, sensitivity: .public),
                FieldDefinition(id: FieldID(2), name: "dan_so", title: "Dân số", kind: .int64, sensitivity: .public),
                FieldDefinition(id: FieldID(3), name: "lap_ngay", title: "Ngày lập", kind: .date, sensitivity: .public),
                FieldDefinition(
                    id: FieldID(4), name: "dien_tich", title: "Diện tích (km²)", kind: .decimal, scale: 2,
                    sensitivity: .public),
            ]), figures: .init(records: 28_444, digest: 7, changedAt: 1_796_090_400_000))

    /// Everything that people could write to harm a page or a file.
    static let hostile = PublishedDataset(
        id: DatasetID(9), code: "xau", name: "<script>alert(1)</script>",
        about: about {
            $0.nameEnglish = "{{name}} \u{202E}abc"
            $0.description = "\"\u{301} onclick=\"x\" \\ \n'; DROP"
            $0.keywords = ["a&b", "\"@vi ; x"]
            $0.licence = "javascript:alert(1)"
            $0.contact = "a@b\"><script>"
        },
        publisher: Publisher(code: "so-y-te", name: "Sở <b>Y tế</b>"), keyName: "ma",
        schema: Schema(
            version: 1, fields: [FieldDefinition(id: FieldID(1), name: "ten", title: "</td><script>", kind: .string)]),
        figures: nil)

    static let catalogue = OpenCatalogue([hostile, units])
}
