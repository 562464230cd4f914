import BenchMeasure

/// Why runs cannot be merged, and what to do.
package struct MergeRefusal: Error, CustomStringConvertible {
    package let description: String

    init(_ cause: String, remedy: String) { description = "\(cause)\n  \(remedy)" }
}

extension Merge {
    /// The least `commonShare` at which rates are added.
    private static let commonShareMin = 0.9

    /// Of the time in which any run was measured, the share in which all were, 0 to 1.
    var commonShare: Double {
        let (begins, ends) = (parts.map(\.begin).sorted(), parts.map(\.end).sorted())
        return max(0, ends[0] - begins[parts.count - 1]) / (ends[parts.count - 1] - begins[0])
    }

    func check() throws(MergeRefusal) {
        guard parts.count > 1 else {
            throw MergeRefusal("a merge needs two runs or more", remedy: "name their folders: kho-bench merge A B")
        }
        var holders: [String: String] = [:]
        for part in parts {
            try checkContents(of: part)
            for generator in part.run.generators ?? [] {
                if let other = holders.updateValue(part.name, forKey: generator.id) {
                    throw MergeRefusal("\(other) and \(part.name) hold the same run", remedy: "name each run once")
                }
            }
        }
        for part in parts.dropFirst() {
            for (own, other) in zip(Self.traits(of: parts[0]), Self.traits(of: part)) where own.value != other.value {
                let values = own.value.contains("\n") ? "" : " (\(own.value) and \(other.value))"
                throw MergeRefusal(
                    "\(parts[0].name) and \(part.name) differ in \(own.name)\(values)",
                    remedy: "give every generator the same cluster, --workload, --records, --shape and --arrivals")
            }
        }
        try checkTimes()
    }

    private func checkContents(of part: Part) throws(MergeRefusal) {
        let run = part.run
        let latencies = run.operations.flatMap { [$0.service, $0.response].compactMap { $0 } }
        let again = "measure again with this version: kho-bench run --start-at TIME"
        guard run.generators?.isEmpty == false, latencies.allSatisfy({ $0.buckets != nil }) else {
            let writer = run.target.name == "lmdb" ? "lmdb runs without a generator" : "an earlier kho-bench wrote it"
            throw MergeRefusal(
                "\(part.name) lacks the histograms or times that a merge needs: \(writer)", remedy: again)
        }
        guard latencies.allSatisfy({ $0.buckets?.samples == $0.samples }), (0...86_400).contains(run.seconds.measure)
        else { throw MergeRefusal("\(part.name) is damaged: its figures contradict each other", remedy: again) }
        guard run.seconds.measure > 0 else {
            throw MergeRefusal(
                "\(part.name) was stopped in its warm-up, and measured nothing", remedy: "measure again with less load")
        }
    }

    /// What all runs must have in common. Seed, threads and machine may differ.
    private static func traits(of part: Part) -> [(name: String, value: String)] {
        let run = part.run
        return [
            ("the target", run.target.name),
            ("the cluster", part.hasOwnServers ? "one of its own" : run.target.configuration.first ?? "unknown"),
            ("the workload", run.workload.name), ("the text of the workload file", run.workload.file + "\n"),
            ("the data", Prose.data(run.workload)), ("the shape", Shape(run.load).name),
            ("the arrivals", run.load.arrivals?.rawValue ?? "none"),
            ("the operations", run.operations.map(\.kind).joined(separator: ", ")),
        ]
    }

    private func checkTimes() throws(MergeRefusal) {
        guard commonShare < Self.commonShareMin else { return }
        let begin = parts.map(\.begin).min() ?? 0
        let spans = parts.map { part in
            let stopped = part.run.stopped == nil ? "" : ", when it was stopped"
            return "\(part.name) from \(Numbers.short(part.begin - begin)) s to \(Numbers.short(part.end - begin)) s"
                + stopped
        }
        let cause =
            commonShare > 0
            ? "overlap for only \(Int(commonShare * 100)) % of their time, and 90 % are needed"
            : "do not overlap in time"
        throw MergeRefusal(
            "the runs \(cause): \(spans.joined(separator: "; "))",
            remedy: "give every generator the same --start-at, --warm-up and --seconds")
    }
}
