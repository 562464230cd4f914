import AdminWire
import ArgumentParser
import ClusterAdmin
import Configuration
import Console
import Core
import KhoClient
import Localization

extension ClusterCommand {
    /// `kho cluster verify`
    struct Verify: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check that all nodes hold the same, undamaged records.",
            discussion: """
                Compares the catalogue and every dataset on all nodes at one log index. Then every node reads its stored records and checks them against their digests, \
                which finds damage on a disk.
                Exit status 2 if nodes differ, records are damaged, a node does not answer, or the nodes reach no common index within --timeout.

                CONTENT is a digest of keys and values alone, to compare with that of kho node verify. It is missing with --quick, and while a dataset is written.
                """)
        @Flag(help: "Compare the digests only; do not read the records.")
        var quick = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        /// Without `--timeout`. A node that has just started must catch up, and its first mark takes 10 s more.
        private static let comparisonTime: TimeSpan = .init(milliseconds: 60_000)

        func run() async throws {
            let administration = try cluster.administration()
            let end = MonotonicTime.now().adding(milliseconds: cluster.timeout.milliseconds)
            let status = try await everyNode(administration, until: end)
            try status.checkLevelIsKnown(by: status.nodes)
            let addresses = status.nodes.compactMap(\.endpoint)
            let limit: TimeSpan = cluster.timeout.isGiven ? cluster.timeout : Self.comparisonTime
            var result = try await administration.compare(
                status, until: cluster.timeout.isGiven ? end : .now().adding(milliseconds: limit.milliseconds))
            guard result.comparison.commonIndex != nil else {
                throw CommandError.checkFailed(
                    "the nodes reached no common log index within \(limit)", details: result.comparison.positions,
                    remedy: "a longer --timeout, or a time with fewer writes")
            }
            if !quick { result.rescans = await rescanned(status.nodes.map(\.name), addresses, administration) }
            output.print(result.report)
            try result.check()
        }

        /// A look at a cluster of which every member answers; a node that is starting gets its time.
        private func everyNode(_ administration: Administration, until end: MonotonicTime) async throws -> ClusterStatus {
            var status = try await ClusterStatus.take(administration).warningOfOtherClusters()
            while status.nodes.contains(where: { $0.answer == nil }), MonotonicTime.now() < end {
                try await Task.sleep(for: .milliseconds(200))
                status = try await ClusterStatus.take(administration)
            }
            let silent = status.nodes.filter { $0.answer == nil }
            guard silent.isEmpty else {
                throw CommandError.checkFailed(
                    "not every node answers", details: silent.map { "\($0.name)  \($0.member.admin)  \(Message.relayed($0.trouble ?? ""))" },
                    remedy: "kho cluster status")
            }
            return status
        }

        /// Has all nodes rescan at the same time, and waits for as long as it takes; a node that is silent for the time of `--timeout` is given up.
        private func rescanned(_ nodes: [String], _ addresses: [Endpoint], _ administration: Administration) async -> RescanRound {
            var round = RescanRound(nodes: nodes)
            var heard = [MonotonicTime](repeating: .now(), count: nodes.count)
            var progress: Progress?
            var waiting = Array(nodes.indices)
            var request = RescanRequest(begins: true)
            while !waiting.isEmpty {
                let answers = await administration.askAll(waiting.map { addresses[$0] }, .clusterRescan, request)
                request.begins = false
                for (place, answer) in zip(waiting, answers) {
                    guard let answer = try? answer.get() else { continue }
                    heard[place] = .now()
                    round.take(answer, from: nodes[place])
                }
                let running = Set(round.running)
                let now = MonotonicTime.now()
                waiting = waiting.filter { place in
                    running.contains(nodes[place]) && now.milliseconds(since: heard[place]) < Double(cluster.timeout.milliseconds)
                }
                guard !waiting.isEmpty else { break }
                let (done, total) = round.examined
                progress = progress ?? Progress(ProgressState(title: "verify", total: total, unit: "records"), on: Terminal.current())
                progress?.update(done)
                do { try await Task.sleep(for: .milliseconds(100)) } catch { break }
            }
            progress?.finish(round.examined.done)
            return round
        }
    }
}
