import ArgumentParser

/// `kho report`
struct ReportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Make reports on the catalogue, on sharing and on the quality of data.",
        subcommands: [CatalogueAnnex.self, Due.self, Sharing.self, ReadersReport.self, Quality.self])
}
