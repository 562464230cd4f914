import Core
import Foundation
import Records
import Tabular
import TestTraits
import Testing

@testable import Localization

/// The pairs of English and Vietnamese, as texts.
@Suite struct VietnameseTests {
    private struct Pair { var english: String, vietnamese: String }

    private static func pairs(in context: String) -> [Pair] {
        Vietnamese.entries.filter { $0.context == context }.map { Pair(english: $0.id, vietnamese: $0.translation) }
    }

    private let sentences = pairs(in: "")
    private let words = pairs(in: "word")
    private let web = pairs(in: "web")

    /// `%1` and the like in a text.
    private static func values(in text: String) -> [String] {
        PhraseTable.cut(text).marks.map { "\(UnicodeScalar($0.kind.rawValue))\($0.number)" }
    }

    /// gettext refuses a sentence that is there twice, and counts the entries that Kho must have read.
    @Test(.needs("gettext")) func everySentenceHasOneTranslation() throws {
        let msgfmt = Process(), output = Pipe()
        msgfmt.executableURL = URL(filePath: "/usr/bin/env")
        msgfmt.arguments = ["LC_ALL=C", "msgfmt", "--check", "--statistics", "-o", "/dev/null", Sources.translations]
        msgfmt.standardError = output
        try msgfmt.run()
        let said = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        msgfmt.waitUntilExit()
        #expect(msgfmt.terminationStatus == 0)
        #expect(said == "\(sentences.count + words.count + web.count) translated messages.\n")
        #expect(sentences.count > 100 && words.count > 100)
    }

    @Test func bothSidesHaveTheSameValues() {
        for pair in sentences + words + web {
            let values = Self.values(in: pair.english)
            #expect(Set(values) == Set(Self.values(in: pair.vietnamese)), "\(pair.english)")
            #expect(Set(values).count == values.count, "a value stands twice in \(pair.english)")
            for (first, second) in zip(values, values.dropFirst()) {
                #expect(!pair.english.contains(first + second), "nothing ends \(first) in \(pair.english)")
            }
        }
    }

    /// Filled with values, each sentence has its own translation and not that of another one.
    @Test(.slow) func noPatternHidesAnother() {
        for (table, pairs) in [(Vietnamese.sentences, sentences), (Vietnamese.words, words)] {
            for pair in pairs {
                var english = pair.english, vietnamese = pair.vietnamese
                for (place, value) in Self.values(in: pair.english).enumerated() {
                    let filled =
                        switch value.first {
                        case "#": ("7\(place)", "7\(place)")
                        case "$": ("no answer", "không trả lời")
                        default: ("x\(place)", "x\(place)")
                        }
                    english = english.replacingOccurrences(of: value, with: filled.0)
                    vietnamese = vietnamese.replacingOccurrences(of: value, with: filled.1)
                }
                let found = table.translation(of: english)
                #expect(found == vietnamese, "\(pair.english)")
            }
        }
    }

    @Test func numbersHaveVietnameseSeparators() {
        for pair in sentences + words + web {
            #expect(!pair.vietnamese.contains(/[0-9],[0-9]{3}|[0-9]\.[0-9] (giây|ms|%|.iB)/), "\(pair.vietnamese)")
        }
    }

    @Test func textsAreComposed() {
        for pair in sentences + words + web { #expect(TextRules.isNFC(pair.vietnamese), "\(pair.vietnamese)") }
    }

    /// `hóa`, `khỏe`, `thủy`, and not `hoá`, `khoẻ`, `thuỷ`: state offices write so, and one way is enough.
    @Test func toneMarksStandOnOneVowel() {
        let ends = ["oà", "oá", "oả", "oã", "oạ", "oè", "oé", "oẻ", "oẽ", "oẹ", "uỳ", "uý", "uỷ", "uỹ", "uỵ"]
        for pair in sentences + words + web {
            for word in pair.vietnamese.lowercased().split(whereSeparator: { !$0.isLetter }) where !word.hasPrefix("qu")
            {
                #expect(!ends.contains { word.hasSuffix($0) }, "\(word) in: \(pair.vietnamese)")
            }
        }
    }

    /// Words that stand in no English sentence, or stand there otherwise, and are no Vietnamese.
    private static let terms: Set<String> = [
        "bit", "byte", "ca", "claim", "consumer", "excel", "khod", "mili", "ms", "p", "token", "url", "µs",
    ]
    /// English words that every sentence has, and those that the glossary translates.
    private static let english: Set<String> = [
        "and", "are", "certificate", "cluster", "command", "error", "file", "for", "from", "has", "is", "leader",
        "must", "node", "not", "of", "option", "record", "that", "the", "this", "voter", "warning", "was", "which",
        "with",
    ]

    /// What is typed is the same in both languages; every other word is a syllable of Vietnamese.
    @Test func nothingIsLeftInEnglish() {
        for pair in sentences + words + web {
            let known = Set(Self.letters(of: pair.english))
            for word in Self.letters(of: pair.vietnamese) where !known.contains(word) && !Self.terms.contains(word) {
                #expect(Array(word.utf8).withUnsafeBytes(VietnameseSyllable.matches), "\(word) in: \(pair.vietnamese)")
            }
            // Typed too: `from` as a member in `kho diff` or a parameter, and a command as `kho audit` names it.
            let text = pair.vietnamese.replacing(
                /`[^`]*`|kho( [a-z-]+){1,2}|^[~-] from|(^|bỏ )from|^node backup/, with: "")
            for word in text.split(separator: " ") where !word.hasPrefix("--") {
                let bare = word.trimmingCharacters(in: .punctuationCharacters)
                #expect(!Self.english.contains(bare), "\(bare) in: \(pair.vietnamese)")
            }
        }
    }

    private static func letters(of text: String) -> [String] {
        text.lowercased().split { !$0.isLetter }.map(String.init)
    }
}
