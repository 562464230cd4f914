import AdminWire
import ArgumentParser
import Catalogue
import ClusterAdmin
import Configuration
import Console
import Core
import KhoClient
import Localization
import Records

extension ClusterCommand {
    /// `kho cluster upgrade`
    struct Upgrade: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Finish an upgrade: let the cluster use what its new release can do.",
            discussion: """
                Run it after all nodes are upgraded, once you no longer need to downgrade. It raises the cluster's \
                level, which kho cluster status shows. Where the new release behaves differently, it does so from the \
                new level on.

                Data of a release before 0.8.0 is served only after this command.

                This cannot be undone. From then on a release that does not know the level refuses to start on these \
                nodes, and a downgrade needs a backup. Asks for confirmation; without a terminal, --yes is needed.
                """)
        @Option(
            parsing: .upToNextOption,
            help: ArgumentHelp(
                "Members that are down and will run the new release when they start again.", valueName: "name"))
        var without: [String] = []
        @Flag(help: "Skip the confirmation.")
        var yes = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let administration = try cluster.administration()
            var status = try await ClusterStatus.take(administration)
            try status.checkOneCluster()
            let level = status.level
            guard let next = try status.nextLevel(without: without) else {
                StandardStreams.note("the nodes know no level above \(level), which the cluster has")
                if level < Level.newest.rawValue {
                    StandardStreams.warn("the nodes are older than this kho: install the new khod, and restart them")
                }
                return output.print(Self.report(["from": .int(level), "level": .int(level)]))
            }
            if (try? status.checkAllAreHeard(without: without)) == nil {
                status = try await administration.status { status throws(Obstacle) in
                    try status.checkAllAreHeard(without: without)
                }
            }
            if level < Level.eight.rawValue, next >= Level.eight.rawValue {
                let datasets = try await administration.list(ListRequest(kind: ObjectKind.dataset.name))
                datasets.compactMap(Self.note(onKeysOf:)).forEach(StandardStreams.note)
                if status.hasLostHistory {
                    StandardStreams.note("level 8 closes this cluster, which has lost a history: see kho cluster open")
                }
            }
            // A migration must not give checksums to a state that is wrong already.
            let end = MonotonicTime.now().adding(milliseconds: cluster.timeout.milliseconds)
            let compared: VerifyReport = try await administration.compare(status, until: end)
            try compared.check()
            guard compared.comparison.commonIndex != nil else {
                throw CommandError.checkFailed(
                    "the nodes reached no common log index, so their states were not compared",
                    details: compared.comparison.positions, remedy: "a longer --timeout, or a time with fewer writes")
            }
            if !yes { try Self.confirm(status.clusterName, from: level, to: next) }
            let request = UpgradeRequest(level: next, without: without.isEmpty ? nil : without)
            // Only the leader knows why not. Others would say no more than that they do not lead.
            let leading = status.leader?.endpoint.map { administration.only($0) } ?? administration
            output.print(Self.report(try await leading.reply(.clusterUpgrade, request, told: Self.told).document))
        }

        /// Says what level 8 does to a dataset whose key is less sensitive than its parts; nil for any other.
        static func note(onKeysOf dataset: Document) -> Message? {
            let parts = dataset.list("fields").filter { dataset.texts("keyFrom").contains($0.text("name")) }
            guard let least = parts.compactMap({ Sensitivity(name: $0.text("sensitivity")) }).max(),
                least > Sensitivity(name: dataset.text("keySensitivity")) ?? .public
            else { return nil }
            let code = dataset.text("code")
            guard let most = DatasetClass(rawValue: dataset.text("class"))?.showsUpTo, least > most else {
                return "level 8 makes the key of dataset \(code) \(least.name), as a part of it is"
            }
            return "level 8 makes dataset \(code) sharedOnRequest, since a part of its key is \(least.name)"
        }

        private static func confirm(_ cluster: String, from level: Int64, to next: Int64) throws(CommandError) {
            if Confirmation.isPossible {
                // This program may be older than the nodes.
                let release: Message =
                    Level(rawValue: UInt16(clamping: next)).release.map { "khod before \($0)" } ?? "an older khod"
                StandardStreams.warn("this cannot be undone: \(release) does not run this cluster's nodes any more")
            }
            try Confirmation.ask(
                "raise cluster \(cluster) from level \(level) to \(next)",
                act: "raising the cluster from level \(level) to \(next), which cannot be undone,",
                remedy: "--yes to do it; afterwards only a backup can undo it",
                refusal: "the cluster stays at level \(level)")
        }

        /// A member that does not answer is named, which says more than that the cluster cannot be reached as a whole.
        private static func told(_ error: WireError) -> CommandError? {
            guard error.code == .unavailable, !error.detail.isEmpty else { return nil }
            return CommandError(
                error.number, .relayed(error.detail), remedy: "kho cluster status", status: .unreachable)
        }

        static func report(_ answer: Document) -> Report { Report(schema: "kho.cluster.upgrade/1", body: answer) }
    }
}
