import Reports
import Testing

@Suite struct HTMLTests {
    @Test(arguments: [
        ("<script>", "&lt;script&gt;"), ("a & b", "a &amp; b"), ("Đất ở", "Đất ở"),
        // One `Character`, two scalars.
        ("\"\u{301} onclick=x", "&quot;\u{301} onclick=x"),
        ("<\u{301}b>", "&lt;\u{301}b&gt;"), ("'\u{301}", "&#39;\u{301}"),
        ("\u{0}\u{1B}", "\u{FFFD}\u{FFFD}"), ("a\r\nb", "a\r\nb"),
    ])
    func whatIsPutIntoItStaysText(_ value: String, _ written: String) {
        let html: HTML = "<p title=\"\(value)\">"
        #expect(html.text.utf8.elementsEqual("<p title=\"\(written)\">".utf8))
    }

    @Test func piecesStayAsTheyAre() {
        let piece: HTML = "<b>\("1 < 2")</b>"
        let html: HTML = "<p>\(piece)\([piece, piece])\(isolated: "\u{202E}abc")</p>"
        #expect(html.text == "<p><b>1 &lt; 2</b><b>1 &lt; 2</b><b>1 &lt; 2</b><bdi>\u{202E}abc</bdi></p>")
    }
}
