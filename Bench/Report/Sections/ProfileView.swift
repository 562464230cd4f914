import BenchMeasure
import Reports

/// Where the processors' time went: by threads and whose code they ran, and by the steps of a request.
enum ProfileView {
    static func tables(_ profile: TimeProfile) -> HTML {
        var owners: [String] = []
        for thread in profile.threads { for owner in thread.owners where !owners.contains(owner.name) { owners.append(owner.name) } }
        let unit = TimeUnit.shared(by: profile.threads.map { UInt64(max(0, $0.nanoseconds)) })
        var table = Table(
            caption: "Processor time of an operation, in \(unit.rawValue), of all processors; by \(Numbers.count(profile.samples, "sample")).",
            columns: [.words("threads")] + owners.map { .figures("\($0)") } + [.figures("all")])
        func figure(_ nanoseconds: Double?) -> HTML { nanoseconds.map { "\(unit.figure($0))" } ?? "" }
        for thread in profile.threads {
            table.rows.append(
                ["\(thread.name)"] + owners.map { owner in figure(thread.owners.first { $0.name == owner }?.nanoseconds) } + [figure(thread.nanoseconds)])
        }
        table.groupStarts.insert(table.rows.count)
        table.rows.append(
            ["all"] + owners.map { owner in figure(profile.threads.reduce(0) { $0 + ($1.owners.first { $0.name == owner }?.nanoseconds ?? 0) }) }
                + [figure(profile.threads.reduce(0) { $0 + $1.nanoseconds })])
        guard !profile.steps.isEmpty else { return table.markup }
        var steps = Table(caption: "Of that, the steps of a request in the query node’s client loops.", columns: [.words("step"), .figures("time of one")])
        steps.rows = profile.steps.map { ["\($0.name)", "\(Numbers.duration(nanoseconds: $0.nanoseconds))"] }
        return table.markup + steps.markup
    }
}
