import BenchMeasure
import Foundation
import Reports

/// The processor time of a request by role and thread, and the capacity that is projected from it.
enum CostView {
    /// The section of one run; empty if the processor time is unknown.
    static func section(_ cost: RequestCost?) -> HTML {
        guard let cost else { return "" }
        var table = Table(caption: "Of a role, all its processes together.", columns: [.words("of"), .figures("time")])
        table.rows = cost.shares.map { ["\($0.name)", "\(Numbers.duration(nanoseconds: $0.nanoseconds))"] }
        table.groupStarts = [cost.roles.count]
        let dropped: HTML = cost.droppedWords.map { "<p>\($0).</p>" } ?? ""
        guard let projection = cost.projectionWords else {
            let reason: HTML = cost.obstacle.map { "<p>There is no projection of capacity: \($0).</p>" } ?? ""
            return table.markup + dropped + reason
        }
        var bounds = Table(columns: [.words("resource"), .figures("full at, requests a second")])
        bounds.rows = cost.projection.map { ["\($0.name)", "\($0.rate)"] }
        return table.markup + dropped + "<h3>Capacity</h3>\n<p><b>Projection:</b> \(projection).</p>" + bounds.markup
            + model
    }

    /// The section of a comparison: of each target's rounds, the one with the median processor time.
    static func section(_ view: ComparisonView) -> HTML {
        var table = Table(
            caption: "Of each load, the round with the median processor time.",
            columns: [
                .words("workload"), .words("shape"), .words("target"), .words("processor time of a request"),
                .words("projection for a query node of \(RequestCost.projectedProcessors) processors"),
            ])
        for workload in view.workloads {
            table.groupStarts.insert(table.rows.count)
            for cell in view.shapes(of: workload).flatMap({ view.cells(workload, $0) }) {
                let runs = cell.runs.filter { $0.cost != nil }
                    .sorted { $0.processorNanoseconds ?? 0 < $1.processorNanoseconds ?? 0 }
                guard let cost = runs.dropFirst(runs.count / 2).first?.cost else { continue }
                let words = [cost.shareWords, cost.droppedWords].compactMap { $0 }.joined(separator: "; ")
                table.rows.append([
                    "\(workload)", "\(cell.shape.short)", "\(cell.target.name)", "\(words)",
                    "\(cost.capacityWords ?? Numbers.absent)",
                ])
            }
        }
        return table.rows.isEmpty ? "" : table.markup + model
    }

    private static let model: HTML = """
        <p>A projection is computed, not measured. Capacity is the least of: the query node’s processors ÷ its time \
        for a request, the connections ÷ the loops’ time, and 1 ÷ the time of each serial thread. It assumes \
        processors as fast as these, and that disk and network keep up. A serial thread often does better, since more \
        requests share a sync or a barrier at a higher rate.</p>
        """
}

extension RequestCost.Bound {
    /// With two significant digits, since the kernel counts processor time in steps of 10 ms.
    fileprivate var rate: String {
        let step = pow(10, (log10(max(10, perSecond)) - 1).rounded(.down))
        return Numbers.fixed((perSecond / step).rounded() * step, decimals: 0)
    }
}

extension RequestCost {
    fileprivate var shares: [(name: String, nanoseconds: Double)] {
        let loops = loopNanoseconds.map { [(name: "query \(ProcessTime.loops)", nanoseconds: $0)] } ?? []
        return roles.map { ($0.name, $0.nanoseconds) } + loops + serialThreads.map { ($0.name, $0.nanoseconds) }
    }

    fileprivate var shareWords: String {
        shares.map { "\($0.name) \(Numbers.duration(nanoseconds: $0.nanoseconds))" }.joined(separator: ", ")
    }

    fileprivate var capacityWords: String? {
        projection.first.map { "\($0.rate) requests a second, bound by \($0.name)" }
    }

    fileprivate var projectionWords: String? {
        capacityWords.map { "a query node of \(Self.projectedProcessors) processors should serve \($0)" }
    }

    /// The rate of dropped frames in words; nil if it is unknown.
    package var droppedWords: String? {
        droppedFramesPerThousand.map { "\(Numbers.fixed($0, decimals: 2)) frames dropped for each 1,000 requests" }
    }

    /// The same facts as lines for a terminal.
    package var lines: [String] {
        ["processor time of a request: \(shareWords)"] + (projectionWords.map { ["projection: \($0)"] } ?? [])
            + (obstacle.map { ["no projection: \($0)"] } ?? [])
    }
}
