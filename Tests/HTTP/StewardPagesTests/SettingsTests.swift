import Configuration
import HTTPGateway
import Testing

/// `[steward]` and `tokens.path`.
@Suite struct SettingsTests {
    private static let header: String = "[tokens]\nheader = \"Authorization\"\n[steward]\n"
    private static let path: String = "[tokens]\npath = true\n[steward]\n"

    private func read(_ url: String, _ tables: String) throws(ConfigurationError) -> WebConfiguration {
        let text: String = "nodes = [\"q\"]\nurl = \"\(url)\"\n[tls]\ncertificate = \"a\"\nkey = \"b\"\nca = \"c\"\n"
        return try WebConfiguration(try TOMLFile(parsing: text + tables, name: "http.toml"))
    }

    @Test(arguments: [
        ("https://Dau-Moi.example.vn:443/kho/", "https://dau-moi.example.vn"), ("https://a:8443", "https://a:8443"),
        ("http://localhost:80", "http://localhost"), ("http://[::1]:7409", "http://[::1]:7409"),
    ])
    func theOriginIsWrittenAsBrowsersWriteIt(_ url: String, _ origin: String) throws {
        #expect(try read(url, Self.header).steward?.origin == origin)
    }

    @Test(arguments: [
        ("https://a", "[steward]", "either tokens.header or tokens.path"),
        ("http://127.0.0.1", "[tokens]\npath = true\nheader = \"A\"\n[steward]", "either tokens.header or tokens.path"),
        ("http://127.0.0.1", "[tokens]\npath = true", "needs the table [steward]"),
        ("https://a", path, "this machine alone"), ("http://127.0.0.1.example.vn", path, "this machine alone"),
        (
            "http://127.0.0.1", path + "[listen]\naddress = \"0.0.0.0:1\"\ncertificate = \"a\"\nkey = \"b\"",
            "this machine alone"
        ),
        ("http://a.example.vn", header, "https://"), ("https://a", header + "sign_out = \"javascript:1\"", "sign_out"),
        ("https://a", header + "records = \"all\"", "one of read, write"),
        ("https://a", "[site]\ncolour = \"#ffff00\"", "dark colour"),
        ("https://a", "[site]\ncolour = \"#000}a{\"", "dark colour"),
        ("https://a", "[site]\nemblem = \"/dev/null\"", "PNG or JPEG"),
    ])
    func anUnsafeSettingIsRefused(_ url: String, _ tables: String, _ reason: String) {
        let error = #expect(throws: ConfigurationError.self) { try read(url, tables) }
        #expect(error?.message.contains(reason) == true, "\(error?.message ?? "")")
    }
}
