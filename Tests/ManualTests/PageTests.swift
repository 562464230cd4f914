import Foundation
import Harness
import Testing

/// The pages are held together by links, and speak of programs as they are.
@Suite struct PageTests {
    private let manual: Manual

    init() throws { manual = try Manual.shared.get() }

    @Test func everyLinkLeadsSomewhere() throws {
        for page in manual.pages {
            let folder = manual.root.appending(path: page.path).deletingLastPathComponent()
            for link in page.links where !link.text.contains("://") && !link.text.hasPrefix("mailto:") {
                let parts = link.text.split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false).map(
                    String.init)
                let target =
                    parts[0].isEmpty
                    ? manual.root.appending(path: page.path) : folder.appending(path: parts[0]).standardized
                let isThere = FileManager.default.fileExists(atPath: target.path)
                #expect(isThere, "\(page.path):\(link.line): \(link.text) is not there")
                guard parts.count == 2, isThere else { continue }
                let other = manual.page(String(target.path.dropFirst(manual.root.path.count + 1)))
                #expect(
                    other?.anchors.contains(parts[1]) == true, "\(page.path):\(link.line): no heading for \(link.text)")
            }
        }
    }

    @Test func everyCommandIsOneThatItsProgramKnows() throws {
        let usage = ProgramUsage(checkout: manual.root, programs: try BuiltPrograms.folder)
        var count = 0
        for page in manual.pages {
            let spans = page.spans.map { ShellCommand(lines: $0.line...$0.line, text: $0.text) }
            for command in page.commands + spans {
                for words in command.simpleCommands {
                    count += 1
                    let complaint = try usage.complaint(about: words)
                    #expect(complaint == nil, "\(page.path):\(command.lines.lowerBound): \(complaint ?? "")")
                }
            }
        }
        #expect(count > 100)
    }

    /// The script builds the site, and checks its links, the translations and the page of health checks and metrics.
    @Test(.timeLimit(.minutes(10))) func theSitePassesItsCheck() throws {
        let result = try ChildProcess.run(
            manual.root.path + "/docs/site/check", ["--programs", try BuiltPrograms.folder],
            timeoutMilliseconds: 500_000)
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    /// A block without a language may be a command that no test has read.
    @Test func everyBlockSaysWhatItIs() {
        for page in manual.pages {
            for block in page.blocks {
                #expect(!block.language.isEmpty, "\(page.path):\(block.firstLine): a code block without a language")
            }
            for line in page.indentedLines {
                Issue.record("\(page.path):\(line): an indented code block; a fence names its language")
            }
        }
    }
}
