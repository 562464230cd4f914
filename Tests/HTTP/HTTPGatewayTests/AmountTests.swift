import Core
import Localization
import Records
import Testing

@testable import HTTPGateway

/// How pages write numbers, and that they take them back so.
@Suite struct AmountTests {
    private func field(_ kind: ValueKind, name: String = "von", title: String = "") -> FieldDefinition {
        FieldDefinition(id: FieldID(1), name: name, title: title, kind: kind, scale: kind == .decimal ? 3 : 0)
    }

    @Test(arguments: [
        (ValueKind.int64, "12500", "12.500", "12,500"), (.int64, "-125000", "-125.000", "-125,000"),
        (.int64, "2026", "2026", "2026"), (.decimal, "1250000.125", "1.250.000,125", "1,250,000.125"),
        (.double, "21275", "21.275,0", "21,275.0"), (.double, "105.84117", "105,84117", "105.84117"),
        (.double, "1e+20", "1e+20", "1e+20"), (.string, "1250000", "1250000", "1250000"),
        (.int64, "-9223372036854775808", "-9.223.372.036.854.775.808", "-9,223,372,036,854,775,808"),
    ])
    func whatATableShowsCanBeTyped(_ kind: ValueKind, _ text: String, _ vietnamese: String, _ english: String) throws {
        let field = field(kind)
        let value = try Value(text: text, kind: kind, scale: field.scale)
        for (language, shown) in [(Language.vietnamese, vietnamese), (.english, english)] {
            #expect(Readable.value(value, of: field, in: language) == shown)
            #expect(TypedValue.read(shown, of: field, in: language) == value.text)
        }
    }

    @Test(arguments: [
        ("ma_xa", "", false), ("c1", "Mã số thuế", false), ("c1", "Số điện thoại", false), ("stt", "", false),
        ("so_giay_phep", "", false), ("licence_number", "", false), ("unit_id", "", false), ("thang", "", false),
        ("c1", "Dân số năm 2024", true), ("c1", "Nam", true), ("du_no", "Dư nợ", true), ("so_may", "Số máy", true),
        ("number_of_pupils", "", true), ("c1", "Doanh thu tháng", true),
    ])
    func aCodeIsKnownByItsFieldsNameOrTitle(_ name: String, _ title: String, _ isAmount: Bool) {
        let text = Readable.value(.int64(202_612), of: field(.int64, name: name, title: title), in: .vietnamese)
        #expect(text == (isAmount ? "202.612" : "202612"))
    }

    @Test(arguments: [
        (ValueKind.double, "21.275"), (.decimal, "21.275"), (.int64, "12.50"), (.int64, "1250.000"), (.int64, "0.125"),
        (.int64, "12,500"), (.int64, ".500"), (.int64, "12.500,5"), (.double, "1,250,000.5"),
    ])
    func aVietnamesePageRefusesOtherGroups(_ kind: ValueKind, _ typed: String) {
        #expect(TypedValue.read(typed, of: field(kind), in: .vietnamese) == nil)
    }

    @Test(arguments: ["12.500", "12,500"])
    func theSearchFindsAnAmountAsTheTableShowsIt(_ text: String) throws {
        let dataset = BrowsedDataset(OpenDataExamples.units, of: OpenDataExamples.catalogue)
        let search = try #require(WordSearch(text, in: dataset, codes: [:], beside: []))
        #expect(search.term.contains("dan_so IN (-12,12,12500)") && search.term.contains("dan_so IN (-500,12500,500)"))
    }
}
