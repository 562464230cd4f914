import Foundation
import Testing

@testable import Localization

/// Finds entries of `vi.po` that nothing says any more.
///
/// Sentences are put together at run time, so an entry counts as said if each text between its marks can be laid out
/// from the sources' string literals: the end of one, any number of whole ones, and the beginning of another.
@Suite struct UnusedTranslationTests {
    /// The literals as sequences of words; case and punctuation do not count.
    private struct Literals {
        /// For each word, the literals that have it and its places in them.
        private var places: [String: [(words: [String], place: Int)]] = [:]

        init(_ texts: some Sequence<String>) {
            for words in Set(texts.map(Self.words)) {
                for (place, word) in words.enumerated() { places[word, default: []].append((words, place)) }
            }
        }

        func say(_ id: String) -> Bool {
            let (beginning, marks) = PhraseTable.cut(id)
            return ([beginning] + marks.map(\.following)).allSatisfy { covers(Self.words($0)[...], isFirst: true) }
        }

        private func covers(_ words: ArraySlice<String>, isFirst: Bool) -> Bool {
            guard let first = words.first else { return true }
            var lengths: Set<Int> = []
            for (literal, place) in places[first] ?? [] where isFirst || place == 0 {
                let length = min(words.count, literal.count - place)
                guard literal[place..<place + length] == words.prefix(length) else { continue }
                if length == words.count { return true }
                lengths.insert(length)
            }
            // A plural may be made by appending its "s".
            if first.hasSuffix("s"), places[String(first.dropLast())]?.contains(where: { $0.words.count == 1 }) == true
            {
                lengths.insert(1)
            }
            return lengths.contains { covers(words.dropFirst($0), isFirst: false) }
        }

        private static func words(_ text: String) -> [String] {
            text.lowercased().utf8.split { $0 < 0x61 || $0 > 0x7A }.map { String(decoding: $0, as: UTF8.self) }
        }
    }

    @Test func anEntryIsSaidOnlyIfLiteralsMakeIt() {
        let literals = Literals(["there is no ", " in the file", "dataset", "the node has stopped"])
        #expect(literals.say("there is no dataset %1 in the file") && literals.say("#1 datasets"))
        #expect(!literals.say("there is no agency %1") && !literals.say("the node is in the file"))
    }

    @Test func everyEntryIsSaid() throws {
        let text = try String(contentsOfFile: Sources.translations, encoding: .utf8)
        // The sections from this one on hold what libraries say.
        let foreign = try #require(text.range(of: "\n# == Said by ")).lowerBound
        let own = Array(text[..<foreign].utf8).withUnsafeBytes { POFile($0).entries }
        let literals = Literals(try Sources.pieces())
        let unused = own.map(\.id).filter { !literals.say($0) }
        #expect(own.count > 2_000)
        #expect(unused.isEmpty, "Nothing says these entries of vi.po; remove them:\n\(unused.joined(separator: "\n"))")
    }
}
