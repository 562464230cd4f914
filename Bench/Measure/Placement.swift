/// The processors of the generator and those of the servers, by the kernel's numbers. Each list ascends, and no
/// processor is in both. `targets` is empty for a running cluster, whose nodes are not placed.
package struct Placement: Codable, Sendable, Equatable, CustomStringConvertible {
    package var generator: [Int]
    package var targets: [Int]

    package init(generator: [Int], targets: [Int]) {
        self.generator = generator
        self.targets = targets
    }

    /// The placement as `--cpus` takes it: `generator=0-3,8,targets=4-7`.
    package var description: String {
        "generator=\(Self.list(generator))" + (targets.isEmpty ? "" : ",targets=\(Self.list(targets))")
    }

    /// Ascending numbers in the kernel's notation: `0-3,8`.
    package static func list(_ processors: [Int]) -> String {
        var ranges: [(first: Int, last: Int)] = []
        for number in processors {
            if ranges.last?.last == number &- 1 {
                ranges[ranges.count - 1].last = number
            } else {
                ranges.append((number, number))
            }
        }
        return ranges.map { $0.first == $0.last ? "\($0.first)" : "\($0.first)-\($0.last)" }.joined(separator: ",")
    }
}
