import ArgumentParser
import BenchLoad
import BenchMeasure
import Foundation

/// `--cpus`
struct PlacementOptions: ParsableArguments {
    @Option(
        help: """
            Keeps the generator and the servers on processors of their own, as in generator=1,targets=0 or \
            generator=0-3,8,targets=4-7. A side that is not named gets the remaining processors. With --endpoints \
            there is only the generator's side.
            """)
    var cpus: String?

    /// Moves this process as the option says, and returns the environment with that choice.
    func apply(to environment: RunEnvironment, placesTargets: Bool = true) throws -> RunEnvironment {
        var environment = environment
        environment.placement = try placement(placesTargets: placesTargets)
        if let placement = environment.placement { try Affinity.apply(placement) }
        return environment
    }

    /// - Parameter placesTargets: false for a running cluster.
    func placement(placesTargets: Bool) throws -> Placement? {
        try cpus.map { try Placement($0, allowed: Affinity.allowed, placesTargets: placesTargets) }
    }
}

extension Placement {
    /// Reads the value of `--cpus`. Numbers and ranges belong to the side that was named last before them.
    ///
    /// - Parameter allowed: the processors that this process may use, ascending.
    init(_ text: String, allowed: [Int], placesTargets: Bool = true) throws {
        func refusal(_ cause: String) -> ValidationError {
            let (half, rest) = (Array(allowed.prefix(allowed.count / 2)), Array(allowed.dropFirst(allowed.count / 2)))
            let example = Placement(generator: rest, targets: placesTargets ? half : [])
            let remedy = half.isEmpty ? "leave --cpus out" : "try --cpus \(example)"
            return ValidationError("--cpus \(text): \(cause); \(remedy)")
        }
        var sides: [String: Set<Int>] = [:]
        var side: String?
        for piece in text.split(separator: ",", omittingEmptySubsequences: false) {
            let parts = piece.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            if parts.count == 2 {
                guard sides[parts[0]] == nil else { throw refusal("\(parts[0]) is named twice") }
                side = parts[0]
            }
            guard let side, ["generator", "targets"].contains(side) else {
                throw refusal("a list of processors follows generator= or targets=")
            }
            guard placesTargets || side == "generator" else {
                throw refusal("the nodes of a running cluster cannot be placed from here")
            }
            let numbers = parts[parts.count - 1]
            guard let range = Self.range(numbers) else {
                throw refusal("\"\(numbers)\" is neither the number of a processor nor a range such as 0-3")
            }
            if let absent = range.first(where: { !allowed.contains($0) }) {
                let exists = FileManager.default.fileExists(atPath: "/sys/devices/system/cpu/cpu\(absent)")
                let cause = exists ? "is offline or closed to this process" : "does not exist"
                throw refusal("processor \(absent) \(cause) (usable: \(Self.list(allowed)))")
            }
            sides[side, default: []].formUnion(range)
        }
        let rest = allowed.filter { number in placesTargets && !sides.values.contains { $0.contains(number) } }
        self.init(generator: sides["generator"]?.sorted() ?? rest, targets: sides["targets"]?.sorted() ?? rest)
        if let shared = generator.first(where: targets.contains) {
            throw refusal("processor \(shared) is given to both sides")
        }
        guard !generator.isEmpty, !targets.isEmpty || !placesTargets else {
            throw refusal("no processor is left for the \(generator.isEmpty ? "generator" : "targets")")
        }
    }

    /// Parses `4` or `4-7`.
    private static func range(_ text: String) -> ClosedRange<Int>? {
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
        guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1], first <= last else { return nil }
        return first...last
    }
}
