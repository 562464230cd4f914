import BenchMeasure
import Reports

/// Throughput of the targets under one work: bars for each closed load, and below them the figures of every shape under what was promised for them.
enum ComparisonThroughput {
    static func section(_ workload: String, _ view: ComparisonView, _ page: inout Page) -> HTML {
        let pictures = view.shapes(of: workload).filter { !$0.isOpen }.map { shape -> HTML in
            let cells = view.cells(workload, shape)
            let bars = cells.map { cell in
                ThroughputBars.Bar(series: cell.target, rounds: cell.runs.map { ($0.round, $0.perSecond) }, median: cell.perSecond)
            }
            let drawing = ThroughputBars(title: "Operations a second, \(workload), \(shape.title)", bars: bars).drawing
            return page.figure(drawing, caption: "", level: shape.title)
        }.joined("")
        let table = promises(workload, view) + figures(workload, view).markup
        guard !pictures.isEmpty else { return table }
        return """
            <p>Bars and figures are medians of the rounds, dots the rounds, the first at the top. Each picture has its own scale, from zero.</p>
            <div class="grid">\(pictures)</div>
            \(table)
            """
    }

    private static func promises(_ workload: String, _ view: ComparisonView) -> HTML {
        let lines = view.targets.compactMap { target -> HTML? in
            let promises = view.promises(of: target.name).filter { $0.workloads.contains(workload) }
            guard !promises.isEmpty else { return nil }
            return "<li><b>\(target.name)</b>: \(promises.words)</li>\n"
        }
        return lines.isEmpty ? "" : "<p>What was promised for these figures:</p>\n<ul>\n\(lines)</ul>\n"
    }

    private static func figures(_ workload: String, _ view: ComparisonView) -> Table {
        let cells = view.shapes(of: workload).map { view.cells(workload, $0) }
        let unit = TimeUnit.shared(by: cells.joined().compactMap(\.p50))
        let hasProcessor = cells.joined().contains { $0.processorNanoseconds != nil }
        let base = view.targets.first
        let compares = view.targets.count > 1
        var columns: [Table.Column] = [.words("shape"), .words("target"), .figures("a second, median"), .figures("lowest – highest round")]
        if compares, let base { columns.append(.figures("of \(base.name)")) }
        // The comparison holds percentiles of the first kind of operation of a work.
        let kind = view.anyRun(of: workload)?.operations.first.map { $0.kind + " " } ?? ""
        columns += [.figures("\(kind)p50, \(unit.rawValue)"), .figures("\(kind)p99, \(unit.rawValue)")]
        let hasWrites: Bool = cells.joined().contains { $0.writeP50 != nil }
        if hasWrites { columns += [.figures("write p50, \(unit.rawValue)"), .figures("write p99, \(unit.rawValue)")] }
        if hasProcessor { columns.append(.figures("processor time<br>an operation")) }
        if hasProcessor, compares, let base { columns.append(.figures("processor time<br>of \(base.name)")) }
        let counts: [(name: String, member: KeyPath<ComparisonView.Cell, UInt64?>)] = [("errors", \.errors), ("late", \.late), ("skipped", \.skipped)]
        // Only what there was any of.
        let troubles = counts.filter { count in cells.joined().contains { ($0[keyPath: count.member] ?? 0) > 0 } }
        columns += troubles.map { .figures("\($0.name),<br>all rounds") }
        columns.append(.figures("rounds"))
        var table = Table(columns: columns)
        for group in cells {
            table.groupStarts.insert(table.rows.count)
            let first = group.first { $0.target == base }
            for cell in group {
                var row: [HTML] = [
                    "<span class=\"nowrap\">\(cell.shape.short)</span>", "\(cell.target.name)", "\(Numbers.figure(cell.perSecond))",
                    "\(Numbers.figure(cell.lowest)) – \(Numbers.figure(cell.highest))",
                ]
                if compares { row.append("\(ratio(cell, to: first))") }
                let times: [UInt64?] = [cell.p50, cell.p99] + (hasWrites ? [cell.writeP50, cell.writeP99] : [])
                row += times.map { "\(Numbers.optional($0) { unit.figure(Double($0)) })" }
                if hasProcessor { row.append("\(Numbers.optional(cell.processorNanoseconds) { Numbers.duration(nanoseconds: $0) })") }
                if hasProcessor, compares { row.append("\(processorRatio(cell, to: first))") }
                row += troubles.map { trouble in "\(Numbers.optional(cell[keyPath: trouble.member]) { Numbers.whole($0) })" }
                row.append("\(cell.runs.count)")
                table.rows.append(row)
            }
        }
        return table
    }

    /// The median of the ratios in each round, as of an aim.
    private static func processorRatio(_ cell: ComparisonView.Cell, to base: ComparisonView.Cell?) -> String {
        let ratios = cell.runs.compactMap { run -> Double? in
            guard let own = run.processorNanoseconds, let other = base?.runs.first(where: { $0.round == run.round })?.processorNanoseconds else { return nil }
            return own / other
        }
        return Numbers.optional(Statistics.median(ratios)) { "× " + Numbers.figure($0) }
    }

    /// Of the throughput; an open load's is given, so that its ratio would say nothing.
    private static func ratio(_ cell: ComparisonView.Cell, to base: ComparisonView.Cell?) -> String {
        guard let base, base.perSecond > 0, !cell.shape.isOpen else { return Numbers.absent }
        return "× " + Numbers.figure(cell.perSecond / base.perSecond)
    }
}
