import Core

/// Writes metrics in the text format of Prometheus, version 0.0.4.
package struct MetricsText {
    /// The type of a family.
    package enum Kind: String {
        /// Goes up and down.
        case gauge
        /// Only goes up, until the process restarts.
        case counter
        case histogram
    }

    /// The labels of a sample, in the order in which they are written. Values are escaped, names are not.
    package typealias Labels = [(name: String, value: String)]

    /// The value of the header field `Content-Type`.
    package static let contentType = "text/plain; version=0.0.4; charset=utf-8"

    /// The page so far.
    package private(set) var text = ""

    /// An empty page.
    package init() {}

    /// A family with one value and no label.
    package mutating func add(_ name: String, _ kind: Kind, _ help: String, _ value: some Numeric) {
        add(name, kind, help, [([], value)])
    }

    /// A family whose samples differ in their labels. Without samples it is left out, unless `evenIfEmpty` is set.
    package mutating func add(
        _ name: String, _ kind: Kind, _ help: String, _ samples: [(labels: Labels, value: some Numeric)],
        evenIfEmpty: Bool = false
    ) {
        guard evenIfEmpty || !samples.isEmpty else { return }
        begin(name, kind, help)
        for sample in samples { line(name, sample.labels, "\(sample.value)") }
    }

    /// A family of histograms of seconds, with the buckets of `TimeHistogram`.
    package mutating func add(_ name: String, _ help: String, _ samples: [(labels: Labels, times: TimeHistogram)]) {
        add(
            name, help, bounds: TimeHistogram.bounds.map(Self.seconds),
            samples.map { ($0.labels, $0.times.cumulative, Double($0.times.nanoseconds) / 1e9) })
    }

    /// A family of histograms.
    ///
    /// - Parameters:
    ///   - name: without `_bucket`, `_sum` and `_count`.
    ///   - help: one sentence on what is counted.
    ///   - bounds: the upper bounds without `+Inf`, as text: to Prometheus 2, `le="1"` and `le="1.0"` are two series.
    ///   - samples: `cumulative` has the count up to each bound, and then the total.
    package mutating func add(
        _ name: String, _ help: String, bounds: [String],
        _ samples: [(labels: Labels, cumulative: [UInt64], sum: Double)]
    ) {
        guard !samples.isEmpty else { return }
        begin(name, .histogram, help)
        for (labels, counts, sum) in samples {
            for (bound, count) in zip(bounds + ["+Inf"], counts) {
                line(name + "_bucket", labels + [("le", bound)], "\(count)")
            }
            line(name + "_sum", labels, "\(sum)")
            line(name + "_count", labels, "\(counts.last ?? 0)")
        }
    }

    private mutating func begin(_ name: String, _ kind: Kind, _ help: String) {
        text += "# HELP \(name) \(Self.escaped(help))\n# TYPE \(name) \(kind.rawValue)\n"
    }

    private mutating func line(_ name: String, _ labels: Labels, _ value: String) {
        text += name
        if !labels.isEmpty {
            let pairs = labels.map { "\($0.name)=\"\(Self.escaped($0.value, isQuoted: true))\"" }
            text += "{\(pairs.joined(separator: ","))}"
        }
        text += " \(value)\n"
    }

    private static func escaped(_ text: String, isQuoted: Bool = false) -> String {
        var escaped = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\": escaped += "\\\\"
            case "\n": escaped += "\\n"
            case "\"" where isQuoted: escaped += "\\\""
            default: escaped.unicodeScalars.append(scalar)
            }
        }
        return escaped
    }

    /// Microseconds as seconds: `0.00025`, `1`.
    private static func seconds(_ microseconds: UInt64) -> String {
        let fraction = String(String(microseconds % 1_000_000 + 1_000_000).dropFirst())
        let digits = fraction.reversed().drop { $0 == "0" }.reversed()
        return "\(microseconds / 1_000_000)" + (digits.isEmpty ? "" : "." + String(digits))
    }
}
