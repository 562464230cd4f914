import AdminWire
import ArgumentParser
import ClusterAdmin
import Configuration
import Console
import Core
import Inquiries
import KhoClient
import Localization

extension ReportCommand {
    /// `kho report quality`
    struct Quality: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Count empty fields and codes that are not in their lists.",
            discussion: """
                A storage node reads every record once, at the lowest priority. The report has counts, and no key or \
                value. The owner finds the records with kho dataset check.
                """)
        @Argument(help: ArgumentHelp("Dataset codes (default: all).", valueName: "dataset"))
        var datasets: [String] = []
        @OptionGroup var selection: Selection

        func run() async throws {
            var (output, port) = try await selection.open()
            guard let administration = port.administration else {
                throw CommandError(
                    ErrorCode.denied.rawValue, .relayed(StewardMethod.sharing.denial),
                    remedy: "kho dataset check --help", status: .noPermission)
            }
            if !datasets.isEmpty { output.selections.append("Only the chosen datasets are in this report.") }
            let codes = try await chosen(administration)
            let status = try await ClusterStatus.take(administration)
            // Each step has the whole time limit.
            let node = administration.limited(to: selection.cluster.timeout.duration).only(
                try Self.storageNode(of: status))
            let state = try await node.call(.clusterFigures).now
            let inspected = Set(codes)
            let total = state.datasets.filter { inspected.contains($0.code) }.reduce(0) { $0 + Int($1.records) }
            var progress = Progress(
                ProgressState(title: "quality", total: total, unit: "records"), on: Terminal.current())
            var (found, done) = ([DatasetQuality](), 0)
            do {
                defer { progress.finish(done) }
                for code in codes {
                    let quality = try await Self.inspect(code, at: node) { progress.update(done + $0) }
                    done += Int(quality.records)
                    found.append(quality)
                }
            }
            let result = QualityReport(
                datasets: found, time: found.last?.time ?? WallClock.now(),
                index: found.last?.index ?? state.appliedIndex)
            try output.write(result.document, data: result.data(as: selection.report.output.output))
        }

        /// The codes of the datasets to inspect, by owner.
        private func chosen(_ administration: Administration) async throws(CommandError) -> [String] {
            let all = try await administration.list(ListRequest(kind: "dataset")).map {
                (owner: $0["owner"]?.string ?? "", code: $0["code"]?.string ?? "")
            }
            let agency = selection.agency
            for code in datasets {
                guard let owner = all.first(where: { $0.code == code })?.owner else {
                    let message = Message("there is no dataset \(code)").suggesting(code, among: all.map(\.code))
                    throw CommandError(ErrorCode.notFound.rawValue, message, remedy: "kho dataset list")
                }
                if let agency, owner != agency { throw .usage("dataset \(code) does not belong to agency \(agency)") }
            }
            return all.filter { (agency ?? $0.owner) == $0.owner && (datasets.isEmpty || datasets.contains($0.code)) }
                .sorted { $0 < $1 }.map(\.code)
        }

        /// The node that inspects: preferably one that neither leads nor serves clients.
        private static func storageNode(of status: ClusterStatus) throws(CommandError) -> Endpoint {
            func load(_ node: ClusterStatus.Node) -> Int {
                (node.servesClients ? 2 : 0) + (node.answer?.isLeader == true ? 1 : 0)
            }
            let fit = status.nodes.filter { $0.isVoter && $0.replica != nil && $0.answer?.damage == nil }
            guard let endpoint = fit.min(by: { load($0) < load($1) })?.endpoint else {
                throw CommandError(
                    ErrorCode.unavailable.rawValue, "no storage node answers", remedy: "kho cluster status",
                    status: .unreachable)
            }
            return endpoint
        }

        private static func inspect(
            _ code: String, at node: Administration, progress: (Int) -> Void
        ) async throws(CommandError) -> DatasetQuality {
            var request = QualityRequest(dataset: code)
            while true {
                let step = try await node.call(.datasetQuality, request)
                progress(Int(step.examined))
                if let quality = step.quality { return quality }
                request.job = step.job
            }
        }
    }
}
