import Foundation

/// What a page of the manual offers to a test: its code blocks, code spans, links and headings.
struct MarkdownPage {
    /// A fenced code block.
    struct Block {
        let language: String
        /// The line of the page that holds the block's first line, from 1.
        let firstLine: Int
        let lines: [String]
        /// Whether a comment `test: skip` precedes it.
        let isSkipped: Bool

        /// What a reader pastes into a shell.
        var commands: [ShellCommand] {
            switch language {
            case "sh": ShellCommand.all(in: lines, from: firstLine)
            case "console": ShellCommand.all(in: typedLines, from: firstLine)
            default: []
            }
        }

        /// The lines of a `console` block without prompts, and with empty lines in place of the output.
        private var typedLines: [String] {
            var typed: [String] = []
            for line in lines {
                let trimmed = line.drop { $0 == " " }
                if typed.last?.hasSuffix("\\") == true {
                    typed.append(line)
                } else {
                    typed.append(trimmed.hasPrefix("$ ") ? String(trimmed.dropFirst(2)) : "")
                }
            }
            return typed
        }
    }

    /// A piece of running text with the line on which it begins.
    struct Piece {
        let line: Int
        let text: String
    }

    /// From the project's root.
    let path: String
    let blocks: [Block]
    /// `code` in running text. A span may go on in the next line.
    let spans: [Piece]
    /// The targets of links and pictures.
    let links: [Piece]
    /// What a link to a heading names behind its `#`, as GitHub makes it.
    let anchors: Set<String>
    /// Lines of code that are indented instead of fenced, which no test can tell from text.
    let indentedLines: [Int]

    init(path: String, text: String) {
        self.path = path
        var blocks: [Block] = []
        var anchors: Set<String> = []
        var indentedLines: [Int] = []
        // The running text alone, line for line.
        var prose: [String] = []
        var open: (fence: Substring, language: String, firstLine: Int, lines: [String])?
        var isAfterBlank = true
        var isSkipped = false
        for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            let trimmed = line.drop { $0 == " " }
            if let block = open {
                prose.append("")
                if trimmed.hasPrefix(block.fence) {
                    blocks.append(
                        Block(
                            language: block.language, firstLine: block.firstLine, lines: block.lines,
                            isSkipped: isSkipped))
                    isSkipped = false
                    open = nil
                } else {
                    open?.lines.append(String(line))
                }
                continue
            }
            if trimmed.hasPrefix("```") {
                let fence = trimmed.prefix { $0 == "`" }
                open = (fence, String(trimmed.dropFirst(fence.count)), index + 2, [])
                prose.append("")
                continue
            }
            if trimmed.hasPrefix("<!-- test: skip,") { isSkipped = true }
            if line.hasPrefix("#") { anchors.insert(Self.anchor(of: line, besides: anchors)) }
            if isAfterBlank, line.hasPrefix("    ") { indentedLines.append(index + 1) }
            isAfterBlank = trimmed.isEmpty
            prose.append(String(line))
        }
        self.blocks = blocks
        self.anchors = anchors
        self.indentedLines = indentedLines
        (spans, links) = Self.pieces(of: prose)
    }

    /// The commands of the blocks that a reader pastes into a shell.
    var commands: [ShellCommand] { blocks.flatMap(\.commands) }

    var isTranslation: Bool { path.hasPrefix("docs/vi/") || path.hasSuffix(".vi.md") }

    private static func anchor(of heading: Substring, besides others: Set<String>) -> String {
        let words = heading.drop { $0 == "#" }.trimmingCharacters(in: .whitespaces).lowercased()
        // A link in a heading counts by its text.
        let text = words.replacing(/\]\([^)]*\)/, with: "")
        let kept = text.unicodeScalars.filter {
            $0 == " " || $0 == "-" || $0 == "_" || $0.properties.isAlphabetic || $0.properties.numericType != nil
        }
        let base = String(String.UnicodeScalarView(kept)).replacing(" ", with: "-")
        guard others.contains(base) else { return base }
        return (1...).lazy.map { "\(base)-\($0)" }.first { !others.contains($0) } ?? base
    }

    /// Code spans, and the links outside them.
    private static func pieces(of prose: [String]) -> (spans: [Piece], links: [Piece]) {
        var spans: [Piece] = []
        var links: [Piece] = []
        for (start, paragraph) in paragraphs(of: prose) {
            let parts = paragraph.split(separator: "`", omittingEmptySubsequences: false)
            var line = start
            for (index, part) in parts.enumerated() {
                // Every second part stands between two marks; the last one of an even number has no end.
                if index % 2 == 1, index < parts.count - 1 {
                    spans.append(Piece(line: line, text: String(part.replacing("\n", with: " "))))
                } else {
                    for link in part.matches(of: /\]\(([^)\s]+)[^)]*\)/) {
                        let before = part[..<link.range.lowerBound].count { $0 == "\n" }
                        links.append(Piece(line: line + before, text: String(link.1)))
                    }
                }
                line += part.count { $0 == "\n" }
            }
        }
        return (spans, links)
    }

    /// Lines that stand together, each with the number of its first one. A table's row is a paragraph of its own.
    private static func paragraphs(of prose: [String]) -> [(line: Int, text: String)] {
        var all: [(line: Int, text: String)] = []
        var isOpen = false
        for (index, line) in prose.enumerated() {
            let isRow = line.hasPrefix("|")
            if isOpen, !isRow, !line.isEmpty {
                all[all.count - 1].text += "\n" + line
            } else if !line.isEmpty {
                all.append((index + 1, line))
            }
            isOpen = !isRow && !line.isEmpty
        }
        return all
    }
}
