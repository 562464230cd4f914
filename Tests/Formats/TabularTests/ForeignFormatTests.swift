import Testing

@testable import Inference
@testable import Tabular

/// What a user is told about XML and GeoJSON.
@Suite struct ForeignFormatTests {
    @Test(arguments: [
        "<?xml version=\"1.0\"?>\n<list><row><ma>1</ma></row></list>",
        "<list>\n  <row><ma>1</ma><ten>An</ten></row>\n  <row><ma>2</ma><ten>Hà</ten></row>\n</list>\n",
        "\u{FEFF}<DanhSách xmlns=\"urn:a\"><xã ma=\"1\"/><xã ma=\"2\"/></DanhSách>",
        "<!-- export -->\n<list>\n<row ma=\"1\"/>\n</list>\n", "<ma>1</ma>\n<ma>2</ma>\n",
    ])
    func xmlIsRefusedAsXML(_ text: String) throws {
        let utf16: [UInt8] = [0xFF, 0xFE] + text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
        for bytes in [Array(text.utf8), utf16] {
            for target in [FileRun.Target.inferred, .dataset()] {
                #expect(try FileRun(InputFile(bytes, name: "f"), target).says("f is XML, which Kho does not read"))
            }
        }
    }

    @Test(arguments: ["<5 tuổi,>5 tuổi,ma\n1,2,K1\n", "<ma>\t<ten>\nK1\tAn\n", "<ma>,<ten>\nK1,<b>An</b>\n"])
    func titlesInAngleBracketsAreNoXML(_ text: String) throws {
        #expect(try FormatRecognition.format(of: Array(text.utf8), name: "f") == .csv)
    }

    @Test(arguments: [
        (#""geometry":{"type":"Point","coordinates":[105.8,21.0]},"#, true), (#""geometry":null,"#, true), ("", false),
    ])
    func droppedCoordinatesAreNamed(_ geometry: String, _ isNamed: Bool) throws {
        let features = ["K1", "K2"].map { #"{"type":"Feature",\#(geometry)"properties":{"ma":"\#($0)","ten":"An"}}"# }
        let run = try FileRun(
            #"{"type":"FeatureCollection","features":[\#(features.joined(separator: ","))]}"#, .inferred)
        #expect(run.values == "K1 An; K2 An")
        #expect(run.says("the coordinates of each object are not imported") == isNamed)
    }
}
