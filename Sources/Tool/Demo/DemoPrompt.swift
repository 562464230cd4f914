import Console
import DemoData
import LocalCluster

/// What to try while the demonstration's cluster is there: commands that can be pasted into another terminal.
struct DemoPrompt {
    let cluster: DemoCluster
    let report: DemoReport
    /// A record of the tax agency's district, without a telephone number.
    let key: String
    /// A record of another district.
    let otherKey: String
    /// The number of the owner of `key`.
    let person: String
    let district: String
    /// As it was before it moved out of that district.
    let moved: BusinessHouseholds.Household
    /// Nil without `kho-http`.
    let web: DemoWeb?

    /// Writes a file for each identity that says where the cluster is and who asks, and shows commands that use them.
    func show() throws {
        let local = cluster.local
        for identity in ["admin", DemoCatalogue.taxCopy.identity, DemoCatalogue.commune.identity] + DemoCatalogue.parties.map(\.identity) {
            var variables = local.environment(as: identity)
            variables["NO_COLOR"] = nil
            variables["HOME"] = nil
            let lines = variables.sorted { $0.key < $1.key }.map { "export \($0.key)=\"\($0.value)\"" }
            try Files.write((lines + ["export PATH=\"\(local.programs):$PATH\"", ""]).joined(separator: "\n"), to: cluster.folder + "/\(identity).env")
        }
        let folder = cluster.folder
        let households = DemoCatalogue.households
        report.say()
        report.heading("The cluster runs until Ctrl-C. Try these in another terminal (each .env file exports KHO_* variables):")
        for command in try (web?.suggestions(key: key) ?? []) + [
            ". \(folder)/admin.env; kho cluster status; kho cluster verify",
            ". \(folder)/statistics.env; kho get \(households) \(key)",
            ". \(folder)/tax.env; kho get \(households) \(key); kho get \(households) \(otherKey)",
            ". \(folder)/tax.env; kho scan \(households) --where \"capital >= 1900000000\" --limit 5",
            ". \(folder)/tax.env; kho scan \(households) --where \"fold(owner) STARTS WITH 'Nguyen Van'\" --order 'fold(owner)' --limit 5",
            ". \(folder)/admin.env; kho index list; kho index advise",
            ". \(folder)/statistics.env; kho scan \(households) --where \"personal_id = '0'\"",
            ". \(folder)/admin.env; kho access explain --as \(DemoCatalogue.tax.path) --dataset \(households) --key \(key)",
            ". \(folder)/publisher.env; kho count \(households) --where \"district = '\(district)'\"",
            ". \(folder)/\(DemoCatalogue.taxCopy.identity).env; kho watch \(households) --position \(folder)/copy.position --from-now --follow",
            ". \(folder)/publisher.env; kho update \(households) \(moved.taxCode) district=\(district) commune=\(moved.commune)",
            ". \(folder)/\(DemoCatalogue.commune.identity).env; kho catalogue; kho agreement list",
            ". \(folder)/admin.env; kho report due; kho report catalogue -f \(folder)/catalogue.html",
            ". \(folder)/publisher.env; kho person \(person) --case HS-118",
            ". \(folder)/admin.env; kho disclosure search --person \(person) --for-person",
            "kill -9 \(local.storageNodes.compactMap { local.pid($0.name) }.last ?? 0)   # a storage node; then kho cluster status again",
        ] { report.show("   " + command) }
        guard let web else { return }
        report.say()
        report.heading("A commune's request waits for you. Decide it in a browser, as the owner's steward:")
        report.show("   " + web.requestLink)
    }
}
