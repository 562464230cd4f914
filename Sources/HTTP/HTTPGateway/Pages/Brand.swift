import Configuration
import Core
import Glibc
import NIOCore
import Reports

/// The province's name, emblem and colour from `[site]`, which head the open data pages and those for stewards.
package struct Brand: Equatable, Sendable {
    /// The emblem's address, below the base.
    package static let emblemName: String = "emblem"
    private static let emblemBytesMax: Int = 1 << 20
    private static let imageTypes: [(start: [UInt8], name: String)] = [
        ([0x89, 0x50, 0x4E, 0x47], "image/png"), ([0xFF, 0xD8, 0xFF], "image/jpeg"),
    ]

    private var province: String?
    /// As `#rrggbb`.
    private var colour: String?
    private var emblem: [UInt8] = []

    init() {}

    /// Reads the emblem's file too.
    init(_ reader: ConfigurationReader) throws(ConfigurationError) {
        province = try reader.optionalString("site.province")
        colour = try reader.optionalString("site.colour")
        if let colour, let entry = reader.file["site.colour"], !Self.isReadable(colour) {
            throw reader.error(entry, "site.colour must be a dark colour such as \"#a3170f\", since links have it")
        }
        guard let name = try reader.optionalString("site.emblem"), let entry = reader.file["site.emblem"] else {
            return
        }
        let path = ConfigurationFolder(of: reader.file.name).beside(name)
        do throws(FileError) { emblem = try FileAccess.bytes(path) } catch { throw reader.error(entry, "\(error)") }
        guard emblemResponse != nil, emblem.count <= Self.emblemBytesMax else {
            throw reader.error(entry, "site.emblem must be a PNG or JPEG file of at most 1 MiB")
        }
    }

    /// Whether it has a contrast of 4.5 : 1 on the pages' darkest background, by WCAG 2.2's relative luminance.
    private static func isReadable(_ colour: String) -> Bool {
        let digits = colour.dropFirst()
        guard colour.first == "#", digits.utf8.count == 6, digits.allSatisfy(\.isHexDigit),
            let rgb = Int(digits, radix: 16)
        else { return false }
        func linear(_ shift: Int) -> Double {
            let value = Double(rgb >> shift & 0xFF) / 255
            return value <= 0.04045 ? value / 12.92 : pow((value + 0.055) / 1.055, 2.4)
        }
        let (red, green, blue): (Double, Double, Double) = (0.2126 * linear(16), 0.7152 * linear(8), 0.0722 * linear(0))
        return red + green + blue <= 0.155
    }

    /// The end of the stylesheet. The dark theme keeps its light links.
    package var css: String {
        guard let colour else { return "" }
        return """

            header { border-top: .35rem solid \(colour) }
            @media not (prefers-color-scheme: dark) { :root { --link: \(colour); --bar: \(colour) } }
            """
    }

    /// The content of the link to the home page.
    package func heading(_ name: String, below base: String) -> HTML {
        let image: HTML = emblem.isEmpty ? "" : "<img src=\"\(base)/\(Self.emblemName)\" alt=\"\">"
        guard let province else { return "\(image)\(name)" }
        return "\(image)<span><span class=\"kind\">\(province)</span> \(name)</span>"
    }

    /// Nil without an emblem.
    package var emblemResponse: WebResponse? {
        guard let type = Self.imageTypes.first(where: { emblem.starts(with: $0.start) }) else { return nil }
        return WebService.document(type.name, ByteBuffer(bytes: emblem))
    }

    /// The answer with a content security policy that lets its page load the emblem.
    package func allowingEmblem(in response: WebResponse) -> WebResponse {
        let name = "Content-Security-Policy"
        guard !emblem.isEmpty, let policy = response.headers.first(name: name) else { return response }
        var response = response
        response.headers.replaceOrAdd(name: name, value: policy + "; img-src 'self'")
        return response
    }
}
