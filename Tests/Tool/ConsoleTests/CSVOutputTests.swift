import Console
import Core
import Testing

/// `-o csv` of a report is for people, so no text is a formula.
@Suite struct CSVOutputTests {
    @Test(arguments: [false, true])
    func textsAreProtectedAndNumbersStay(_ hasMark: Bool) {
        let report = Report(schema: "s", body: ["=k": "=1+2", "b": -7, "c": "-1.50", "d": "-1+2", "e": "@a"])
        let text = report.csv(by: CSVOutput(on: Terminal(), isForSpreadsheet: hasMark))
        #expect(text == (hasMark ? "\u{FEFF}" : "") + "'=k,b,c,d,e\r\n'=1+2,-7,-1.50,'-1+2,'@a\r\n")
    }
}
