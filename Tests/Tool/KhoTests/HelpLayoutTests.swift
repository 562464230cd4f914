import ArgumentParser
import Console
import Localization
import Testing

@testable import kho

/// What a page of help shows first, and what it leaves to another page.
@Suite struct HelpLayoutTests {
    private func help(_ command: any ParsableCommand.Type, _ option: String = "--help") -> String {
        Ending.ending(of: CleanExit.helpRequest(command), words: [option], in: Localization(.english)).output
    }

    @Test func examplesComeFirstAndExitStatusesLast() throws {
        let page = help(Kho.self)
        let parts = ["kho start", "kho import", "kho scan", "CLERKS'", "OPERATORS'", "  deploy ", "Exit status:"]
        let positions = try parts.map { try #require(page.firstRange(of: $0), "\($0)").lowerBound }
        #expect(positions == positions.sorted())
    }

    @Test func theStepsOfADeploymentHaveAPageOfTheirOwn() throws {
        let page = try #require(ExpertHelp.page(for: ["help", "expert"], in: Localization(.english)))
        for name in ["init", "member", "node", "config", "archive"] {
            #expect(page.contains("\n  \(name) "))
            #expect(!help(Kho.self).contains("\n  \(name) "))
        }
        #expect(help(Kho.self).contains("\n  audit "))
    }

    @Test func aCommandsExamplesFollowItsOptions() {
        let examples = "Show help information.\n\nEXAMPLES:\n    kho member promote n4\n"
        #expect(help(MemberCommand.Promote.self).hasSuffix(examples + "\n" + HelpLayout.connectionHint))
        #expect(help(MemberCommand.Promote.self, "--help-hidden").hasSuffix(examples))
        #expect(!help(MemberCommand.self).contains("EXAMPLES:"))
    }

    @Test func onlyTheCommentOfAnExampleIsWrappedAndTranslated() {
        let command = "    kho scan shops --where \"commune = 'tan-yen'\" --order name --fields name"
        let page = "    # Read and correct the proposed file before you apply it.\n" + command
        let english = HelpPage(Localization(.english), columns: 52).translated(page)
        #expect(english == "    # Read and correct the proposed file before you\n    # apply it.\n" + command)
        let vietnamese = HelpPage(Localization(.vietnamese), columns: 52).translated(page)
        #expect(vietnamese.hasPrefix("    # Hãy đọc"))
        #expect(vietnamese.hasSuffix("\n" + command))
    }

    @Test(arguments: ["--endpoints", "--admin-endpoints", "--cert", "--cert-key", "--ca", "--context", "--timeout"])
    func aConnectionOptionIsListedOnce(_ name: String) throws {
        let label = name + " <"
        #expect(try #require(HelpLayout.connectionPage(for: ["help", "connection"])).contains(label))
        #expect(!help(MemberCommand.List.self).contains(label))
        #expect(help(MemberCommand.List.self, "--help-hidden").contains(label))
    }

    @Test func optionsWithAMeaningOfTheirOwnStay() {
        #expect(help(ExportCommand.self).contains("--timeout <time>"))
        #expect(help(ExportCommand.self).hasSuffix("kho help connection"))
        #expect(help(DisclosureCommand.Search.self).contains("--key <key>"))
        #expect(help(ContextCommand.Add.self).contains("--endpoints <hosts>"))
    }

    @Test func aRepeatedCommandIsNotListedAndStillParses() throws {
        #expect(!help(AgencyCommand.self).contains("\n  apply"))
        #expect(try Kho.parseAsRoot(["agency", "apply", "-f", "a.yaml"]) is ApplyObjects<AgencyNoun>)
        #expect(!help(CertCommand.self).contains("\n  expiry"))
        #expect(try Kho.parseAsRoot(["cert", "expiry"]) is CertCommand.Expiry)
    }
}
