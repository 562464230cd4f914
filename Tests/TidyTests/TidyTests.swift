import Foundation
import Testing

/// Rules for the text of the sources: what may be used where.
@Suite struct TidyTests {
    private let package = Checkout.shared

    @Test func checksSurviveARelease() throws {
        // `precondition` stops mute in a release, `assert` is gone there, `fatalError` hides what broke.
        let words = ["precondition(", "assert(", "fatalError(", "try!", "as!"].map { Array($0.utf8) }
        for file in try package.swiftFiles(below: "Sources") {
            for word in words {
                for place in file.places(of: word) {
                    // Of a longer word, or of a type that has one of that name.
                    if place > 0, file.bytes[place - 1].isLetterOrDigit || file.bytes[place - 1] == UInt8(ascii: ".") { continue }
                    let line = file.line(at: place)
                    #expect(line.isComment, "\(file.path):\(line.number): use Core's invariant, or throw: \(line.text)")
                }
            }
        }
    }

    /// Swift's `print` ignores a full disk; `StandardStreams` does not.
    @Test func theToolWritesNothingUnchecked() throws {
        let words = [" print(", "Swift.print(", " debugPrint(", " puts(", " fputs(", " fwrite("].map { Array($0.utf8) }
        for file in try package.swiftFiles(below: "Sources/Tool") {
            for line in words.flatMap(file.places(of:)).map(file.line(at:)) {
                #expect(line.isComment || line.text.contains("func print("), "\(file.path):\(line.number): use StandardStreams")
            }
        }
    }

    /// `Tests/run` gives these only the processor time that the others leave: a second's work can take minutes.
    @Test func testsWithoutClocksHaveNoTimeLimit() throws {
        let lists = try package.text("Tests/run").split(separator: "\n").filter { $0.contains(/^clockless\+?=/) }
        let targets = lists.flatMap { $0.split(separator: "'")[1].split(separator: "|") }
        let files = try targets.flatMap { try package.swiftFiles(of: "\($0)Tests") }
        #expect(files.count > 100)
        for file in files { #expect(file.places(of: Array((".time" + "Limit(").utf8)).isEmpty, "\(file.path) has a time limit") }
    }

    /// The units of the packages hide the rest of `/proc` (`ProcSubset=pid`). `AvailableMemory` then says 0, which
    /// only keeps temporary copies out of memory.
    @Test func ofProcOnlyTheOwnProcessIsRead() throws {
        for file in try package.swiftFiles(below: "Sources") where !file.path.hasSuffix("/AvailableMemory.swift") {
            for place in file.places(of: Array("\"/proc/".utf8)) {
                let line = file.line(at: place)
                let isOwn = ["self", "thread-self"].contains { file.bytes[place...].starts(with: "\"/proc/\($0)/".utf8) }
                #expect(isOwn, "\(file.path):\(line.number): a service cannot read this: \(line.text)")
            }
        }
    }

    @Test func pureModulesTouchNoClockNoChanceNoFile() throws {
        let words = ["import Glibc", "WallClock", "MonotonicTime.now", "SystemRandom", "SystemRandomNumberGenerator", ".shuffled()", ".randomElement()"]
        for module in ["Raft", "Catalogue", "Access", "Records"] {
            for file in try package.swiftFiles(of: module) {
                for word in words {
                    for place in file.places(of: Array(word.utf8)) {
                        let line = file.line(at: place)
                        #expect(line.isComment, "\(file.path):\(line.number): \(module) is pure, but uses \(word)")
                    }
                }
            }
        }
    }

    /// `socketOption` speaks to the level of sockets, where the number of TCP_NODELAY is that of SO_DEBUG, which only root may set.
    @Test func optionsOfTCPAreSetAtTheirLevel() throws {
        for file in try package.swiftFiles(below: "Sources") {
            for place in file.places(of: Array("socketOption(.tcp_".utf8)) {
                let line = file.line(at: place)
                #expect(line.isComment, "\(file.path):\(line.number): use tcpOption: \(line.text)")
            }
        }
    }

    /// No package has the Markdown pages, so a message names a command or says the step.
    @Test func noMessageNamesAPageOfTheCheckout() throws {
        for file in try package.swiftFiles(below: "Sources") {
            for line in file.places(of: Array(".md".utf8)).map(file.line(at:)) where !line.isComment {
                #expect(!line.text.contains(/\.md\b/), "\(file.path):\(line.number): \(line.text)")
            }
        }
    }

    @Test func filesHoldOneIdea() throws {
        for file in try package.swiftFiles(below: "Sources") {
            #expect(file.lineCount <= 400, "\(file.path) has \(file.lineCount) lines: is it one idea?")
        }
    }
}

/// A file as bytes: regular expressions over all of them take a minute.
struct SourceFile {
    let path: String
    let bytes: [UInt8]
    /// Line numbers and modules of the import declarations.
    let imports: [(Int, String)]
    let lineCount: Int

    init(path: String, bytes: [UInt8]) {
        self.path = path
        self.bytes = bytes
        var imports: [(Int, String)] = []
        var number = 0
        for line in bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
            number += 1
            if let module = Self.imported(line) { imports.append((number, module)) }
        }
        self.imports = imports
        lineCount = number
    }

    /// The module that a line imports: `import`, perhaps behind attributes and an access level, perhaps with the kind of one declaration.
    private static func imported(_ line: ArraySlice<UInt8>) -> String? {
        let word = Array("import".utf8)
        guard line.count > word.count, !places(of: word, in: line).isEmpty else { return nil }
        var words = line.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }[...]
        while let first = words.first, first.first == UInt8(ascii: "@") || ["public", "package", "internal", "private"].contains(String(decoding: first, as: UTF8.self)) {
            words.removeFirst()
        }
        guard words.count >= 2, words.removeFirst().elementsEqual(word) else { return nil }
        let kinds = ["struct", "class", "enum", "protocol", "typealias", "func", "let", "var"]
        if words.count > 1, kinds.contains(String(decoding: words[words.startIndex], as: UTF8.self)) { words.removeFirst() }
        return words.first.map { String(decoding: $0.prefix { $0.isLetterOrDigit || $0 == UInt8(ascii: "_") }, as: UTF8.self) }
    }

    func places(of word: [UInt8]) -> [Int] { Self.places(of: word, in: bytes[...]) }

    /// Where the word begins, each time.
    private static func places(of word: [UInt8], in bytes: ArraySlice<UInt8>) -> [Int] {
        bytes.withUnsafeBytes { text in
            word.withUnsafeBytes { word in
                var places: [Int] = []
                guard let start = text.baseAddress, let base = word.baseAddress, let first = word.first else { return places }
                var position = 0
                while position <= text.count - word.count, let found = memchr(start + position, Int32(first), text.count - position) {
                    let place = UnsafeRawPointer(found) - start
                    if place + word.count <= text.count, memcmp(found, base, word.count) == 0 { places.append(bytes.startIndex + place) }
                    position = place + 1
                }
                return places
            }
        }
    }

    /// The line that holds this byte.
    func line(at place: Int) -> (number: Int, text: String, isComment: Bool) {
        let feed = UInt8(ascii: "\n")
        let start = bytes[..<place].lastIndex(of: feed).map { $0 + 1 } ?? 0
        let end = bytes[place...].firstIndex(of: feed) ?? bytes.count
        let text = String(decoding: bytes[start..<end], as: UTF8.self)
        return (bytes[..<start].count { $0 == feed } + 1, text, bytes[start..<end].drop { $0 == UInt8(ascii: " ") }.starts(with: "//".utf8))
    }
}

extension UInt8 {
    fileprivate var isLetterOrDigit: Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self | 0x20) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self)
    }
}
