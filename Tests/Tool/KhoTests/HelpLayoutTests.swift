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
        let parts = ["kho start", "kho import", "kho scan", "CLERKS'", "OPERATORS'", "  init ", "Exit status:"]
        let positions = try parts.map { try #require(page.firstRange(of: $0), "\($0)").lowerBound }
        #expect(positions == positions.sorted())
    }

    @Test(arguments: ["--endpoints", "--admin-endpoints", "--cert", "--key", "--ca", "--context", "--timeout"])
    func aConnectionOptionIsListedOnce(_ name: String) throws {
        let label = name + " <"
        #expect(try #require(HelpLayout.connectionPage(for: ["help", "connection"])).contains(label))
        #expect(!help(MemberCommand.List.self).contains(label))
        #expect(help(MemberCommand.List.self, "--help-hidden").contains(label))
    }

    @Test func optionsWithAMeaningOfTheirOwnStay() {
        #expect(help(ExportCommand.self).contains("--timeout <time>"))
        #expect(help(ExportCommand.self).hasSuffix("kho help connection"))
        #expect(help(DisclosureCommand.Search.self).contains("--cert-key <file>"))
        #expect(help(ContextCommand.Add.self).contains("--endpoints <hosts>"))
    }

    @Test func aRepeatedCommandIsNotListedAndStillParses() throws {
        #expect(!help(AgencyCommand.self).contains("\n  apply"))
        #expect(try Kho.parseAsRoot(["agency", "apply", "-f", "a.yaml"]) is ApplyObjects<AgencyNoun>)
        #expect(!help(CertCommand.self).contains("\n  expiry"))
        #expect(try Kho.parseAsRoot(["cert", "expiry"]) is CertCommand.Expiry)
    }
}
