import Core
import Records

/// The fields `f2` to `f5` of a register of licences: citizen, commune, day and holder. Each is a function of a number.
package enum Register {
    package static let citizenField = 2, communeField = 3, dayField = 4, holderField = 5
    /// The codes of the code list of `communeField`.
    package static let communes: [String] = (0..<99).map { "c\($0 / 10)\($0 % 10)" }
    /// The index in `communes` of the commune that asks under a row condition.
    package static let askingCommune = 7

    private static let familyNames = spelled(
        "Nguyễn Trần Lê Phạm Hoàng Huỳnh Phan Vũ Võ Đặng Bùi Đỗ Hồ Ngô Dương Lý")
    private static let middleNames = spelled("Văn Thị Hữu Đức Minh Ngọc Thanh Quốc Xuân Kim Hồng Thu Công Đình Gia Bảo")
    private static let givenNames = spelled(
        """
        An Ánh Bình Châu Cường Dũng Duyên Đạt Giang Hà Hải Hạnh Hiếu Hùng Hương Khánh \
        Lan Linh Long Mai Nam Nga Oanh Phúc Quân Sơn Tâm Thảo Trang Tuấn Việt Yến
        """)

    /// A word as it is written and as `fold` makes it.
    private typealias Word = (written: [UInt8], folded: [UInt8])

    private static func spelled(_ words: String) -> [Word] {
        words.split(separator: " ").map { (Array($0.utf8), Array(Fold.text(String($0)).utf8)) }
    }

    /// The letters of the names that are not ASCII, and what `fold` makes of each.
    package static var markedLetters: (written: String, folded: String) {
        let words = (familyNames + middleNames + givenNames).map { String(decoding: $0.written, as: UTF8.self) }
        let letters = Set(words.flatMap(\.unicodeScalars)).filter { !$0.isASCII }.sorted().map { String($0) }
        return (letters.joined(), letters.map { Fold.text($0) }.joined())
    }

    /// Appends a field from `citizenField` to `holderField`.
    package static func write(_ field: Int, of number: UInt64, into out: inout ByteWriter) {
        switch field {
        // The factor has no divisor in common with ten, so no two numbers below 10^12 give one citizen.
        case citizenField:
            DataShape.writeDigits(UInt64(UInt128(number) * 618_033_988_749 % 1_000_000_000_000), 12, into: &out)
        case communeField: out.bytes.append(contentsOf: communes[Int(number % UInt64(communes.count))].utf8)
        case dayField: writeDay(of: number, in: 2017..<2027, into: &out)
        default: writeName(of: number, asPrefix: false, into: &out)
        }
    }

    static func writeDay(of number: UInt64, in years: Range<UInt64>, into out: inout ByteWriter) {
        let day = DataShape.mixed(number) % UInt64(years.count * 12 * 28)
        DataShape.writeDigits(years.lowerBound + day / (12 * 28), 4, into: &out)
        for part in [day / 28 % 12, day % 28] {
            out.write(UInt8(ascii: "-"))
            DataShape.writeDigits(part + 1, 2, into: &out)
        }
    }

    /// Appends the holder of a record.
    static func writeName(of number: UInt64, asPrefix: Bool, into out: inout ByteWriter) {
        let bits = Int(truncatingIfNeeded: DataShape.mixed(~number) >> 32)
        let (family, middle, given) = (bits & 15, bits >> 4 & 15, bits >> 8 & 31)
        writeName(family << 9 | middle << 5 | given, asPrefix: asPrefix, into: &out)
    }

    /// How many names there are. Higher numbers repeat them.
    static let names: Int = 16 * 16 * 32

    /// The names that differ from this one at most in the given name.
    static func namesakes(of name: Int) -> Range<Int> {
        let first = name % names / 32 * 32
        return first..<first + 32
    }

    /// Appends a name, or what a clerk types of it: folded, and of the given name only the first letter.
    static func writeName(_ name: Int, asPrefix: Bool, into out: inout ByteWriter) {
        let (family, middle, given) = (familyNames[name >> 9 & 15], middleNames[name >> 5 & 15], givenNames[name & 31])
        out.write(raw: asPrefix ? family.folded : family.written)
        out.write(UInt8(ascii: " "))
        out.write(raw: asPrefix ? middle.folded : middle.written)
        out.write(UInt8(ascii: " "))
        if asPrefix { out.write(given.folded[0]) } else { out.write(raw: given.written) }
    }
}
