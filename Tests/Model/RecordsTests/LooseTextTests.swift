import Testing

@testable import Records

/// How MATCH compares texts.
@Suite struct LooseTextTests {
    @Test(arguments: [
        ("Hoà", "Hòa"), ("Thuý", "Thúy"), ("khoẻ", "khỏe"), ("qúy", "quý"), ("gìa", "già"), ("Hưởng", "Hửơng"),
        ("NGUYỄN VĂN ĐỨC", "nguyễn văn đức"), ("  Lê \t Thị\u{A0}Hoa ", "Lê Thị Hoa"), ("LêThị", "Lê Thị"),
        ("Nguye\u{302}\u{303}n", "Nguyễn"), ("Vie\u{323}\u{302}t", "Việt"), ("Vie\u{302}\u{323}t", "Việt"),
        ("\u{D0}ức", "Đức"), ("Lan\u{200B}", "Lan"), (" ", ""), ("H’Hen Niê", "H'Hen Niê"),
    ])
    func theseAreEqual(_ one: String, _ other: String) { #expect(LooseText(one) == LooseText(other)) }

    @Test(arguments: [
        ("Dũng", "Dung"), ("Dũng", "Dùng"), ("Đức", "Dức"), ("Hương", "Huong"), ("Tân", "Tăn"), ("Lê", "Le"),
        ("Hà An", "Ha Àn"), ("Thu Ý", "Thúy"), ("Tú Lan", "Tu Lán"), ("Lan", "Lan Anh"), ("Lan", ""),
    ])
    func theseDiffer(_ one: String, _ other: String) { #expect(LooseText(one) != LooseText(other)) }
}
