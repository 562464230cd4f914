import Core
import Foundation
import Records
import TestSeed
import Testing

@Suite struct AlphabetTests {
    /// Expects that ICU sorts the texts in the same order, with the same ties.
    private func expectOrderOfICU(_ texts: [String]) throws {
        let reference = try Collator()
        let keyed = texts.map { (text: $0, own: Alphabet.key(of: $0), icu: reference.key(of: $0)) }
            .sorted { $0.own.span.bytes.order($1.own.span.bytes) < 0 }
        let wrong = zip(keyed, keyed.dropFirst()).filter { first, second in
            first.own == second.own ? first.icu != second.icu : !first.icu.lexicographicallyPrecedes(second.icu)
        }
        #expect(wrong.prefix(5).map { [$0.text, $1.text] } == [], "seed \(TestSeed.value)")
    }

    @Test func theAdministrativeUnitsAreInTheOrderOfICU() throws {
        let file = URL(filePath: #filePath).appending(path: "../../../../Sources/Base/Resources").standardized
        let text = try String(contentsOf: file.appending(path: "administrative-units.csv"), encoding: .utf8)
        let lines = Array(text.utf8).split(separator: UInt8(ascii: "\n")).dropFirst()
        #expect(lines.count == 11_367)
        // Each name, full name and path. Only paths are quoted.
        let cells = lines.map { $0.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false) }
        let paths = lines.flatMap { $0.split(separator: UInt8(ascii: "\"")).dropFirst().prefix(1) }
        let texts: [ArraySlice<UInt8>] = cells.flatMap { [$0[2], $0[4]] } + paths
        try expectOrderOfICU(texts.map { String(decoding: $0, as: UTF8.self) })
    }

    /// Few beginnings and ends, so that many names differ in marks or capitals alone.
    @Test func randomNamesAreInTheOrderOfICU() throws {
        var random = SeededRandom(seed: TestSeed.value)
        func pick(_ choices: String) -> String {
            let all = choices.utf8.split(separator: UInt8(ascii: "|"), omittingEmptySubsequences: false)
            return String(decoding: all.randomElement(using: &random)!, as: UTF8.self)
        }
        func syllable() -> String {
            let vowel = pick("a|ă|â|e|ê|i|o|ô|ơ|u|ư|y|ươ") + pick("|\u{300}|\u{309}|\u{303}|\u{301}|\u{323}|\u{306}")
            let word = TextRules.normalised(pick("||d|đ|h|ng|nh|h'") + vowel + pick("|||n|nh"))
            return [word, word.capitalized, word.uppercased()].randomElement(using: &random)!
        }
        let names = (0..<4_000).map { number in
            (0...number % 4).map { _ in syllable() }.joined(separator: pick(" | | | |-|. ")) + pick("||||| 2| 10")
        }
        try expectOrderOfICU(names)
    }

    @Test func soAreASCIIAndTheLatinLettersWithMarks() throws {
        let marked = (0xC0...0x17F).map { String(Unicode.Scalar(UInt16($0))!) }
            .filter { $0.decomposedStringWithCanonicalMapping.unicodeScalars.count > 1 }
        let characters = (0x20...0x7E).map { String(Unicode.Scalar(UInt8($0))) } + marked + ["\t", "\n", "–", "—", "°"]
        try expectOrderOfICU(characters.flatMap { [$0, $0 + "a", $0 + "z", "x" + $0] })
    }

    @Test func otherSymbolsPrecedeDigitsAndOtherLettersFollowZ() {
        let texts = ["", "$", "₫", "😀", "0", "dz", "Ða", "Đb", "z", "ø", "Я", "а", "陳"]
        #expect(Alphabet.sorted(texts.reversed()) { $0 } == texts)
        let variants = ["K'Bang", "K’Bang", "K'Rai", "Kim\u{A0}An", "Kim Ba"]
        #expect(Alphabet.sorted(variants.reversed()) { $0 } == variants)
        #expect(Alphabet.key(of: "a\u{200B}\u{0}b") == Alphabet.key(of: "ab"))
    }

    @Test func aKeyIsBoundedAndBeginsNoOther() {
        let texts = ["a", "Ậ", "陳", "\u{301}"].flatMap { part in (0...130).map { String(repeating: part, count: $0) } }
        let keys = Set(texts.map(Alphabet.key(of:))).sorted { $0.lexicographicallyPrecedes($1) }
        #expect(keys.map(\.count).max() == 113)
        #expect(Alphabet.keyBytesMax == 113)
        #expect(!zip(keys, keys.dropFirst()).contains { $1.starts(with: $0) })
        let long = String(repeating: "a", count: 112)
        #expect(Alphabet.key(of: long + "a") != Alphabet.key(of: long + "b"))
        #expect(Alphabet.key(of: long + "aa") == Alphabet.key(of: long + "ab"))
    }

    /// A page token of one release goes on at a node of another.
    @Test func aKeyNeverChanges() {
        #expect(Alphabet.key(of: "Đà 1") == [117, 111, 6, 102, 0, 253, 1, 0, 254, 0])
    }
}

/// ICU's collation `vi`, from the copy that the toolchain has for Foundation. Foundation's own comparison splits texts
/// into pieces, and so gives another order.
private final class Collator {
    private typealias Open = @convention(c) (UnsafePointer<CChar>, UnsafeMutablePointer<Int32>) -> OpaquePointer?
    private typealias Close = @convention(c) (OpaquePointer) -> Void
    private typealias SortKey =
        @convention(c) (OpaquePointer, UnsafePointer<UInt16>, Int32, UnsafeMutablePointer<UInt8>, Int32) -> Int32

    private let collator: OpaquePointer
    private let sortKey: SortKey
    private let close: Close

    init() throws {
        let loaded: UnsafeMutableRawPointer? = dlopen("lib_FoundationICU.so", RTLD_NOW)
        let library = try #require(loaded)
        func function<Function>(_ name: String) throws -> Function {
            let found: UnsafeMutableRawPointer? = dlsym(library, "swift_ucol_" + name)
            let address: UnsafeMutableRawPointer = try #require(found)
            return unsafeBitCast(address, to: Function.self)
        }
        let open: Open = try function("open")
        var status: Int32 = 0
        let opened = open("vi", &status)
        collator = try #require(opened)
        sortKey = try function("getSortKey")
        close = try function("close")
    }

    deinit { close(collator) }

    func key(of text: String) -> [UInt8] {
        var key = [UInt8](repeating: 0, count: 512)
        let count = sortKey(collator, Array(text.utf16), Int32(text.utf16.count), &key, 512)
        return Array(key[..<Int(count)])
    }
}
