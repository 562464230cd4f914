import BenchMeasure
import BenchTargets

extension ComparisonPlan {
    /// The name under which the build of `--before` takes part.
    static let earlier = "kho-before"

    /// Removes the targets that the release cannot be, and returns a warning for each.
    mutating func removeTargets(refusedBy release: RedisRelease) -> [String] {
        let warnings = targets.compactMap { target in
            release.refusal(ofTarget: target).map { "\(target) is left out, and no aim is judged against it: \($0)" }
        }
        lines.removeAll { release.refusal(ofTarget: $0.target) != nil }
        return warnings
    }

    /// The aims whose runs were made. A ratio names its peer: "…, against redis-tls (Valkey 9.1.0)".
    func aims(_ medians: Medians, promises: [Comparison.Promise]) -> [Aim] {
        goals.compactMap { goal in
            var name = goal.name
            let strongest =
                goal.isOfProcessorTime ? medians.cheapest(of: goal.peers) : medians.strongest(of: goal.peers)
            if let peer = strongest?.target {
                name += ", against \(peer)"
                let version = promises.first { $0.target.name == peer }?.target.version ?? ""
                if let release = RedisRelease(versionLine: version) { name += " (\(release))" }
                let weaker = goal.peers.filter { $0.target != peer && medians.rates[$0] != nil }.map(\.target)
                if !weaker.isEmpty { name += ", which beat \(weaker.joined(separator: " and "))" }
            }
            let atLeast = goal.isJudged(placement) ? goal.atLeast : 0
            return Aim(name: name, atLeast: atLeast, rounds: goal.reached(medians), unit: goal.unit)
        }
    }

    /// What the earlier build reached of each judged aim. These figures are reported, not judged.
    func aimsOfEarlierBuild(_ medians: Medians, promises: [Comparison.Promise]) -> [Aim] {
        aims(medians, promises: promises).filter { $0.atLeast > 0 }.map { aim in
            var aim = aim
            (aim.name, aim.atLeast) = ("\(Self.earlier): \(aim.name)", 0)
            return aim
        }
    }
}

extension ComparisonPlan.Medians {
    /// The measured line with the highest median. Choosing anew in each round would credit the peer with the noise.
    func strongest(of lines: [ComparisonPlan.Line]) -> ComparisonPlan.Line? {
        let medians = perSecond
        return lines.filter { medians[$0] != nil }.max { medians[$0, default: 0] < medians[$1, default: 0] }
    }

    /// The measured line with the lowest median of processor time for a request.
    func cheapest(of lines: [ComparisonPlan.Line]) -> ComparisonPlan.Line? {
        let medians = processorNanoseconds
        return lines.filter { medians[$0] != nil }.min { medians[$0, default: 0] < medians[$1, default: 0] }
    }
}
