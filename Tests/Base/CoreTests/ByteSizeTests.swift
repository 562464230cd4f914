import Core
import Testing

@Suite struct ByteSizeTests {
    @Test(arguments: [
        ("64 GiB", 64 << 30), ("1TiB", 1 << 40), ("5 B", 5), ("1_024 KiB", 1 << 20), ("123", 123), ("0 B", 0),
    ])
    func sizesAreRead(text: String, bytes: Int) { #expect(ByteSize.parse(text) == bytes) }

    @Test(arguments: ["", "GiB", "-1 GiB", "1.5 GiB", "1 GB", "9999999999 TiB", "x"])
    func whatIsNoSize(text: String) { #expect(ByteSize.parse(text) == nil) }

    @Test(arguments: [
        (0, "0 B"), (1_023, "1023 B"), (1 << 30, "1 GiB"), (2_254_857_830, "2.1 GiB"), (1_536, "1.5 KiB"),
    ])
    func sizesAreWritten(bytes: Int, text: String) { #expect(ByteSize.text(bytes) == text) }
}
