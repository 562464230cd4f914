import Core
import Glibc
import Testing

@testable import Tabular

/// Damaged letters are found, and true names and other languages are left alone.
@Suite struct EncodingDamageTests {
    typealias Samples = EncodingSamples

    @Test func noTrueNameIsSuspect() {
        let names = Samples.placeNames.short + Samples.placeNames.full
        #expect(names.count == 22_734)
        #expect(names.filter { Samples.damage($0) != nil } == [])
    }

    /// The rest are names like `Minh Trí`, which VNI writes alike, and those of minorities.
    @Test func damagedNamesAreFound() {
        let names = Samples.accentedNames
        #expect(names.count == 7_105)
        func share(_ damage: LetterDamage, _ damaged: (String) -> String) -> Int {
            names.count { Samples.damage(damaged($0)) == damage } * 1000 / names.count
        }
        #expect(share(.tcvn3, Samples.tcvn3) >= 925)
        #expect(share(.vni, Samples.vni) >= 935)
        #expect(share(.utf8Twice, Samples.twice) >= 990)
    }

    @Test(arguments: [
        ("X\u{AD}ëng méc An L¹c", LetterDamage.tcvn3), ("T¹p hãa Hång V©n", .tcvn3), ("Ninh B×nh", .tcvn3),
        ("Xöôûng moäc An Laïc", .vni), ("HOÀNG VAÊN THUÏ", .vni),
        ("CÆ¡ sá»Ÿ má»™c An Láº¡c", .utf8Twice), ("Há»“ng VÃ¢n", .utf8Twice), ("HÃ\u{A0} Nam", .utf8Twice),
        ("KrÃ´ng NÄƒng", .utf8Twice),
        ("H? N?i", .questionMarks), ("Xu?ng m?c An L?c", .questionMarks), ("Nguy?n V?n H?", .questionMarks),
        ("H? tên", .questionMarks), ("Phú Th?", .questionMarks), ("Qu? Võ", .questionMarks),
        ("?ình B?ng", .questionMarks),
        ("Ð?i Nghia", .questionMarks),
    ])
    func damageHasItsName(text: String, damage: LetterDamage) { #expect(Samples.damage(text) == damage) }

    @Test(arguments: [
        "", "Ha Noi", "Hà Nội", "HOÀ BÌNH", "Hoa\u{300} Bi\u{300}nh", "An Lạc \u{FFFD}",
        // Minorities, abbreviations, other languages.
        "Y Moan Êban", "H'Hen Niê", "Niê Kdăm", "Krông Ana", "Ea H'leo", "Đắk Glong", "Êđê", "Công ty TNHH Á Âu",
        "Café", "José", "São Paulo", "Müller", "Citroën", "Crêpe", "Kalmar län", "L'Oréal", "Giê-su", "Piña colada",
        // Signs that TCVN3 has for letters.
        "5 µm", "20 N·m", "100 m²", "2m×3m", "37°C", "½ kg", "Hoa®", "© Hoa", "« Hoa »", "Ha Noi · Viet Nam", "§ 5",
        "XÃ…",
        "XÃ\u{A0}HOA",
        // Questions, codes, addresses.
        "?", "???", "Có không?", "Đi đâu?Làm gì?", "Anh đi đâu ? Em", "Sao?", "What? No", "Is it so?", "KH?",
        "Bao nhiêu m?",
        "Vitamin C?", "a?b=c", "http://a.vn/tim?kiem=x", "index.php?id", "A?1",
    ])
    func goodTextsAreLeftAlone(text: String) { #expect(Samples.damage(text) == nil) }

    /// A cell may be as long as a file allows. The thread's own time counts: it may wait long for a processor.
    @Test func timeIsBounded() {
        func threadSeconds() -> Int {
            var time = timespec()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
            return time.tv_sec
        }
        for part in ["a??b ", "n??ng ", "? ", "Ã", "m¹", "ä ", "x"] {
            let text = Array(String(repeating: part, count: 200_000 / part.utf8.count).utf8)
            let began = threadSeconds()
            _ = text.withUnsafeBytes { LetterDamage.of($0) }
            #expect(threadSeconds() - began <= 5, "\(part)")
        }
    }

    @Test func syllablesAreTold() {
        func isSyllable(_ word: String) -> Bool { Array(word.utf8).withUnsafeBytes { VietnameseSyllable.matches($0) } }
        let syllables = """
            hòa hoà HÒA hOà thủy thuỷ khoẻ khỏe quý qúy quốc quyết quỳnh gì giếng giữa già giặt nghiêng nguyễn khuỷu ngoằn \
            đường ươn ở ý yên xoong uống huệ thuở ngoài xoáy anh Đắk kỳ mỹ ghế huỳnh hoa\u{300} ho\u{323}\u{302} u\u{31B}\u{301}c
            """
        for word in syllables.split(separator: " ").map(String.init) { #expect(isSyllable(word), "\(word)") }
        for word in "krông plei ngế cế gà̀ hànội cạch́ bàc tòp ngươ aa b đ hoàa fà hß h1 xëng l¹c é̂̂".split(separator: " ")
            .map(String.init)
        where isSyllable(word) { Issue.record("\(word) is no syllable") }
        #expect(!isSyllable(""))
    }
}
