import BenchMeasure
import Reports

/// One run for a person: a self-contained HTML file, the contents of the run's `report.html`.
package enum RunReport {
    package static func html(of run: RunResult) -> String {
        var page = Page(title: "\(run.target.name): \(run.workload.name), \(Shape(run.load).short)", head: head(of: run))
        let series = run.operations.enumerated().map { Series(name: $0.element.kind, position: $0.offset) }
        page.section("Latency by percentile", percentiles(run, series, &page))
        page.section("Over time", run.drawnSeries.map { time(run, $0.name, $0.points, &page) }.joined(""))
        page.section("Rate against p99", run.drawnSeries.map { rates(run, $0.name, $0.points, &page) }.joined(""))
        page.section("Figures", figures(run))
        page.section("Processor time of a request", CostView.section(run.cost))
        page.section("Generators", generators(run))
        if let profile = run.profile { page.section("Where the processors’ time went", ProfileView.tables(profile)) }
        page.section(
            "What \(run.target.name) promises",
            Background.promises([(run.target, [])], columns: []).markup + Background.configuration(of: [run.target]))
        page.section("Checks", run.checks.isEmpty ? "<p>Nothing was checked.</p>" : Background.checks(run.checks).markup)
        if let limits = run.limits { page.section("Limits", Background.checks(limits).markup) }
        page.section("Machine and resources", Background.environment(run.environment, stages(run) + usage(run)))
        page.section("The work", Background.workload(run.workload))
        page.section("How to read this", Background.reading)
        return page.html
    }

    private static func head(of run: RunResult) -> HTML {
        let failures = (run.checks + (run.limits ?? [])).filter { !$0.passed }.map { "<b>\($0.name)</b>: \($0.detail)" as HTML }
        return Prose.when(run.beganAt, run.environment) + Boxes.failures(failures) + Boxes.warnings(run.warnings.map { "\($0)" })
            + Prose.lead(of: run) + tiles(run)
    }

    /// The figures that are asked for first; of the first kind of operation, for which the work was made.
    private static func tiles(_ run: RunResult) -> HTML {
        guard let main = run.operations.first else { return "" }
        func tile(_ name: String, _ figure: HTML) -> HTML { "<div><dt>\(name)</dt><dd>\(figure)</dd></div>" }
        func time(_ value: UInt64?) -> HTML { "\(Numbers.optional(value) { Numbers.duration(nanoseconds: $0) })" }
        let errors = run.operations.reduce(0) { $0 &+ $1.errors }
        let others: [HTML] = run.operations.dropFirst().map { tile("\($0.kind), p99", time($0.reported.p99)) }
        let cost: HTML = run.processorNanoseconds.map { tile("processor time, an operation", "\(Numbers.duration(nanoseconds: $0))") } ?? ""
        return """
            <dl class="tiles">\(tile(main.kind, "\(Numbers.figure(main.perSecond)) <small>a second</small>"))\
            \(tile("\(main.kind), p50", time(main.reported.p50)))\(tile("\(main.kind), p99", time(main.reported.p99)))\
            \(tile("\(main.kind), p99.9", time(main.reported.p999)))\(others)\(cost)\(tile("errors, all kinds", "\(Numbers.whole(errors))"))</dl>
            """
    }

    private static func percentiles(_ run: RunResult, _ series: [Series], _ page: inout Page) -> HTML {
        var curves: [PercentilePlot.Curve] = []
        for (one, operation) in zip(series, run.operations) {
            if operation.response != nil { curves.append(.init(series: one, latencies: operation.service, isSecondary: true)) }
            curves.append(.init(series: one, latencies: operation.reported))
        }
        let isOpen = run.load.model == .open
        let name = isOpen ? "response time" : "service time"
        guard let drawing = PercentilePlot(title: "Latency by percentile, \(name)", curves: curves).drawing else {
            return "<p>Too few answers came for a curve.</p>"
        }
        return page.figure(
            drawing, legend: Legend.of(series, thin: isOpen ? "service time" : nil, tail: "fewer than ten samples above"),
            caption: """
                Each curve is \(name) of one kind of operation; lower is faster. Markers stand at 50, 90, 99, 99.9 and 99.99 %. The figures are in the \
                table below.
                """)
    }

    private static func time(_ run: RunResult, _ kind: String, _ series: [SeriesPoint], _ page: inout Page) -> HTML {
        let name = run.load.model == .open ? "response time" : "service time"
        let plot = TimePlot(
            title: "Throughput and latency over time", points: series, latencyName: name, throughput: Series(name: kind, position: 0),
            latency: (p50: Series(name: "p50", position: 1), p99: Series(name: "p99", position: 1)))
        guard let drawing = plot.drawing else { return "<p>The measurement was too short for a curve.</p>" }
        var table = Table(columns: ["second", "operations", "errors", "p50", "p99", "longest"].map { .figures($0) } + [.words("what was done")])
        table.rows = series.map { point in
            func time(_ value: UInt64?) -> HTML { "\(Numbers.optional(value) { Numbers.duration(nanoseconds: $0) })" }
            return [
                "\(point.second)", "\(Numbers.whole(point.operations))", "\(Numbers.whole(point.errors))", time(point.p50), time(point.p99), time(point.max),
                "\(point.event ?? "")",
            ]
        }
        let errors = series.contains { $0.errors > 0 } ? " Crosses: seconds with errors." : ""
        let events = series.contains { $0.event != nil } ? " Dashed uprights: what was done to the target." : ""
        return page.figure(
            drawing, legend: Legend.of(
                [plot.throughput] + (series.contains { $0.p99 != nil } ? [plot.latency.p99] : []), markers: false,
                thin: series.contains { $0.p50 != nil } ? "p50" : nil, tail: "longest"),
            caption: "All \(kind) that succeeded\(run.load.model == .open ? ", each in the second in which it was due" : "").\(events)\(errors)", table: table)
    }

    /// Empty if fewer than two seconds have a p99.
    private static func rates(_ run: RunResult, _ kind: String, _ series: [SeriesPoint], _ page: inout Page) -> HTML {
        // Of a second that was not measured whole, or in which requests failed, the rate is not the target's.
        let whole = series.filter { $0.errors == 0 && Double($0.second + 1) <= run.seconds.measure }
        let points = whole.map { RatePlot.Point(round: $0.second, offered: Double($0.operations), answered: Double($0.operations), p99: $0.p99) }
        let plot = RatePlot(
            title: "Rate against p99, second by second", lines: [RatePlot.Line(series: Series(name: "p99", position: 1), points: points)],
            latencyName: run.load.model == .open ? "response time" : "service time", isOfSeconds: true)
        guard let drawing = plot.drawing else { return "" }
        return page.figure(
            drawing,
            caption: "Each dot is a whole second without errors, all \(kind) together. The figures are in the table of the picture over time.")
    }

    private static func figures(_ run: RunResult) -> HTML {
        let isOpen = run.load.model == .open
        let hasDenied = run.operations.contains { $0.denied > 0 }, hasAbsent = run.operations.contains { ($0.absent ?? 0) > 0 }
        let unit = TimeUnit.shared(by: run.operations.flatMap { [$0.service.p50, $0.response?.p50].compactMap { $0 } })
        var columns: [Table.Column] = [.words("operation"), .figures("answered"), .figures("a second"), .figures("errors")]
        if hasDenied { columns.append(.figures("denied")) }
        if hasAbsent { columns.append(.figures("not found")) }
        if isOpen { columns += [.figures("late"), .figures("skipped"), .words("time")] }
        columns += ["mean", "p50", "p90", "p95", "p99", "p99.9", "p99.99", "longest"].map { .figures("\($0)") }
        let denied = hasDenied ? " Denied: refused by right, as the work meant it." : ""
        var table = Table(caption: "Times in \(unit.rawValue).\(denied)", columns: columns)
        for operation in run.operations {
            table.groupStarts.insert(table.rows.count)
            var cells: [HTML] = [
                "\(operation.kind)", "\(Numbers.whole(operation.succeeded))", "\(Numbers.figure(operation.perSecond))", "\(Numbers.whole(operation.errors))",
            ]
            if hasDenied { cells.append("\(Numbers.whole(operation.denied))") }
            if hasAbsent { cells.append("\(Numbers.whole(operation.absent ?? 0))") }
            if isOpen { cells += ["\(Numbers.whole(operation.late))", "\(Numbers.whole(operation.skipped))", operation.response == nil ? "service" : "response"] }
            table.rows.append(cells + times(operation.reported, unit))
            if operation.response != nil {
                let blank = [HTML](repeating: "", count: cells.count - 1)
                table.rows.append(blank + ["service"] + times(operation.service, unit))
            }
        }
        return table.markup + failures(run) + errors(run)
    }

    private static func times(_ latencies: Latencies, _ unit: TimeUnit) -> [HTML] {
        let percentiles = [latencies.p50, latencies.p90, latencies.p95, latencies.p99, latencies.p999, latencies.p9999]
        let mean = latencies.samples == 0 ? Numbers.absent : unit.figure(latencies.mean)
        let longest = latencies.samples == 0 ? Numbers.absent : unit.figure(Double(latencies.max))
        return ["\(mean)"] + percentiles.map { "\(Numbers.optional($0) { unit.figure(Double($0)) })" } + ["\(longest)"]
    }

    private static func failures(_ run: RunResult) -> HTML {
        var table: Table = Table(columns: [.words("error"), .words("endpoint"), .figures("requests")])
        table.rows = (run.failures ?? []).map { ["\($0.error)", "\($0.endpoint)", "\(Numbers.whole($0.count))"] }
        return table.rows.isEmpty ? "" : "<h3>Errors by number and endpoint</h3>\n\(table.markup)"
    }

    private static func errors(_ run: RunResult) -> HTML {
        run.operations.filter { !$0.errorSamples.isEmpty }.map { operation -> HTML in
            "<h3>First errors of \(operation.kind)</h3>\n<ul>\(operation.errorSamples.map { "<li>\($0)</li>" as HTML })</ul>\n"
        }.joined("")
    }

    /// Empty unless the result is merged.
    private static func generators(_ run: RunResult) -> HTML {
        guard let generators = run.generators, generators.count > 1 else { return "" }
        var table = Table(
            caption: "Connections, rates and samples are those of all generators together. The machine that is described below is the first one’s.",
            columns: [.words("host"), .figures("seed"), .figures("a second")])
        table.rows = generators.map { ["\($0.host)", "\(String($0.seed))", "\(Numbers.figure($0.perSecond))"] }
        return table.markup
    }

    private static func stages(_ run: RunResult) -> [(String, HTML)] {
        let seconds = run.seconds
        let ceiling = run.ceilingPerSecond.map { "\(Numbers.figure($0)) a second against a server that knows nothing" } ?? Numbers.absent
        let leased: [(String, HTML)] = run.leasedShare.map { [("reads that a lease answered", "\(Numbers.figure($0 * 100)) %")] } ?? []
        let stolen: [(String, HTML)] = run.stolenShare.map { [("processors' time that the machine's host withheld", "\(Numbers.figure($0 * 100)) %")] } ?? []
        let restored: [(String, HTML)] = run.restoredBytes.map { [("files that the system had let go, read again before", "\(Numbers.bytes(UInt64(clamping: $0)))")] } ?? []
        return leased + stolen + restored + [
            ("threads of the generator", "\(run.load.threads)"), ("its ceiling in this shape", "\(ceiling)"),
            (
                "stages",
                """
                load \(Numbers.seconds(seconds.load)), warm-up \(Numbers.seconds(seconds.warmUp)), measurement \(Numbers.seconds(seconds.measure)), \
                check \(Numbers.seconds(seconds.check))
                """
            ),
        ]
    }

    private static func usage(_ run: RunResult) -> [(String, HTML)] {
        guard let usage = run.usage else { return [] }
        var rows: [(String, HTML)] = []
        let each = run.processorNanoseconds.map { ", \(Numbers.duration(nanoseconds: $0)) for each operation" } ?? ""
        rows.append(("processor time of the target", "\(Numbers.seconds(usage.processorSeconds))\(each)"))
        let anonymous = usage.anonymousBytes.map { ", of them \(Numbers.bytes($0)) heap and stacks" } ?? ""
        rows.append(("memory of the target", "\(Numbers.bytes(usage.residentBytes)) resident\(anonymous)"))
        if !usage.byProcess.isEmpty { rows.append(("by process", usage.byProcess.map { "\($0)" as HTML }.joined("<br>"))) }
        return rows
    }
}
