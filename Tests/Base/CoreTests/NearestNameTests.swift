import Core
import Testing

@Suite struct NearestNameTests {
    /// Looking for what was meant takes time that grows with the text, on every replica.
    @Test func aTextLongerThanAnyNameResemblesNone() {
        let long = String(repeating: "a", count: 200)
        #expect(NearestName.of(long, among: [long + "b"]) == long + "b")
        #expect(NearestName.of(long + "a", among: [long + "b"]) == nil)
    }

    @Test func theNearestName() {
        #expect(NearestName.of("distrct", among: ["name", "district"]) == "district")
        #expect(NearestName.of("zzzzzz", among: ["name", "district"]) == nil)
        #expect(NearestName.hint("x", among: []) == "")
    }
}
