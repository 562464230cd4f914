import ArgumentParser
import Catalogue
import Console

enum RulesNoun: CatalogueNoun {
    static let kind = ObjectKind.rules
    static let columns: [Table.Column] = [
        .init("CODE", "code"), .init("REVIEW", "review"), .init("ANSWER", "answer"), .init("NOTICE", "notice"),
        .init("PUBLISH", "publish"),
    ]
}

/// `kho rules`
struct RulesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rules", abstract: "Manage the rules: deadlines, holidays and what is published.",
        subcommands: [
            ListObjects<RulesNoun>.self, ShowObject<RulesNoun>.self, ApplyObjects<RulesNoun>.self,
            DeleteObject<RulesNoun>.self,
        ])
}
