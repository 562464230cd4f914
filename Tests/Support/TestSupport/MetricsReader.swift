/// Reads Prometheus' text format 0.0.4, and takes nothing that Prometheus might take otherwise than it was meant.
package struct MetricsReader {
    package struct Fault: Error, CustomStringConvertible {
        package let description: String
    }

    package struct Family: Equatable {
        package var kind = ""
        package var help = ""
        /// The samples by name and labels, as `kho_alarm{alarm="DEAF"}`.
        package var samples: [String: Double] = [:]
    }

    package private(set) var families: [String: Family] = [:]
    /// The number of series of all families.
    package var series: Int { families.values.reduce(0) { $0 + $1.samples.count } }

    /// The value of a series, by its name and labels in the order of the text.
    package subscript(_ series: String) -> Double? {
        for family in families.values { if let value = family.samples[series] { return value } }
        return nil
    }

    /// Each family has its help, its type and its samples, in this order and in one place.
    package init(_ text: String) throws(Fault) {
        guard text.hasSuffix("\n"), !text.hasPrefix("\n") else { throw Fault(description: "the last line has no end") }
        var current = ""
        for line in text.dropLast().split(separator: "\n", omittingEmptySubsequences: false) {
            if line.hasPrefix("# ") {
                let words = line.split(separator: " ", maxSplits: 3, omittingEmptySubsequences: false).map {
                    String($0)
                }
                guard words.count == 4, !words[3].isEmpty else { throw Fault(description: "no help or type: \(line)") }
                try take(words[1], words[2], words[3], &current)
            } else {
                try take(sample: line, of: current)
            }
        }
        for (name, family) in families { try Self.check(name, family) }
    }

    private mutating func take(_ word: String, _ name: String, _ rest: String, _ current: inout String) throws(Fault) {
        switch word {
        case "HELP":
            guard families[name] == nil, Self.isName(name) else { throw Fault(description: "a second \(name)") }
            families[name] = Family(help: rest)
            current = name
        case "TYPE":
            guard current == name, families[name]?.kind == "", families[name]?.samples.isEmpty == true,
                ["counter", "gauge", "histogram"].contains(rest)
            else { throw Fault(description: "a type out of place: \(name) \(rest)") }
            families[name]?.kind = rest
        default: throw Fault(description: "neither help nor type: \(word)")
        }
    }

    private mutating func take(sample line: Substring, of family: String) throws(Fault) {
        guard let space = line.lastIndex(of: " "), let value = Double(line[line.index(after: space)...]), !value.isNaN
        else {
            throw Fault(description: "no value: \(line)")
        }
        let series = String(line[..<space])
        let name = String(series.prefix { $0 != "{" })
        let isHistogram = families[family]?.kind == "histogram"
        let endings = isHistogram ? ["_bucket", "_sum", "_count"] : [""]
        guard families[family]?.kind != "", endings.contains(where: { family + $0 == name }) else {
            throw Fault(description: "a sample of another family than \(family): \(line)")
        }
        if series != name { try Self.checkLabels(series.dropFirst(name.count)) }
        guard families[family]?.samples.updateValue(value, forKey: series) == nil else {
            throw Fault(description: "twice: \(series)")
        }
    }

    private static func isName(_ text: some StringProtocol) -> Bool {
        guard let first = text.utf8.first, !(0x30...0x39).contains(first) else { return false }
        return text.utf8.allSatisfy { (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x5F }
    }

    /// `{name="value",…}`, where a value has `\\`, `\"` and `\n` for what would end it.
    private static func checkLabels(_ text: Substring) throws(Fault) {
        let fault = Fault(description: "labels: \(text)")
        guard text.hasPrefix("{"), text.hasSuffix("}"), text.count > 2 else { throw fault }
        var rest = text.dropFirst().dropLast()
        var names: Set<String> = []
        while !rest.isEmpty {
            let name = rest.prefix { $0 != "=" }
            guard isName(name), names.insert(String(name)).inserted else { throw fault }
            rest = rest.dropFirst(name.count)
            guard rest.hasPrefix("=\"") else { throw fault }
            rest = rest.dropFirst(2)
            while let letter = rest.popFirst(), letter != "\"" {
                if letter == "\\" { guard let next = rest.popFirst(), "\\\"n".contains(next) else { throw fault } }
                if rest.isEmpty { throw fault }
            }
            if let comma = rest.popFirst() { guard comma == ",", !rest.isEmpty else { throw fault } }
        }
    }

    private static func check(_ name: String, _ family: Family) throws(Fault) {
        guard !family.samples.isEmpty else { throw Fault(description: "\(name) has no sample") }
        guard (family.kind == "counter") == name.hasSuffix("_total") else {
            throw Fault(description: "\(name) is a \(family.kind)")
        }
        guard family.kind == "histogram" else {
            guard family.kind == "gauge" || family.samples.values.allSatisfy({ $0 >= 0 }) else {
                throw Fault(description: "\(name) is below 0")
            }
            return
        }
        try checkHistogram(name, family)
    }

    /// Each series of a histogram has buckets that hold those before them, the last of which holds all.
    private static func checkHistogram(_ name: String, _ family: Family) throws(Fault) {
        var buckets: [String: [(bound: Double, count: Double)]] = [:]
        for (series, count) in family.samples where series.hasPrefix(name + "_bucket{") {
            guard let start = series.ranges(of: "le=\"").last,
                let bound = Double(series[start.upperBound...].dropLast(2))
            else {
                throw Fault(description: "a bucket without a bound at its end: \(series)")
            }
            buckets[String(series[..<start.lowerBound].dropFirst(name.count + 8)), default: []].append((bound, count))
        }
        for (labels, list) in buckets {
            let sorted = list.sorted { $0.bound < $1.bound }
            let others = labels.isEmpty ? "" : "{" + labels.dropLast() + "}"
            guard let last = sorted.last, last.bound == .infinity,
                zip(sorted, sorted.dropFirst()).allSatisfy({ $0.count <= $1.count }),
                family.samples[name + "_count" + others] == last.count,
                let sum = family.samples[name + "_sum" + others], sum >= 0
            else { throw Fault(description: "\(name){\(labels)} is no histogram") }
        }
    }
}
