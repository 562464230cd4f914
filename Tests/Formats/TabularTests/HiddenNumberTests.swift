import Testing

@testable import Tabular

/// Numbers in quotation marks, formulas and texts of JSON say as much of a file as others.
@Suite struct HiddenNumberTests {
    @Test func quotedThousandsAreNoFractions() {
        #expect(SmallFile.read("ma_so,lao_dong\n1,\"2.000\"\n2,\"3.000\"\n") == "refused")
        #expect(SmallFile.read("ma_so,von\n1,\"1.250\"\n2,\"12.500.000\"\n") == "1 6=1250.000, 2 6=12500000.000")
        #expect(SmallFile.read("ma_so;von\n1;\"1,250\"\n2;\"4,567\"\n") == "refused")
    }

    @Test func formulasAreLookedInto() {
        #expect(SmallFile.read("ma_so,von\n1,=\"1.250\"\n2,=\"12.500.000\"\n") == "1 6=1250.000, 2 6=12500000.000")
    }

    @Test func textsOfJSONAreReadAsTheOthers() {
        let text = #"{"ma_so":"1","dien_tich":"12,5","von":"1.250"}"#
        #expect(SmallFile.read(text) == "1 4=12.5 6=1250.000")
        #expect(SmallFile.read(#"{"ma_so":"1","von":"1,250"}"#) == "refused")
        #expect(SmallFile.read(#"{"ma_so":"1","von":"1.250"}"#) == "1 6=1.250")
    }
}
