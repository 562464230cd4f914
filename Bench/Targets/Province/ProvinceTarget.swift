import BenchLoad

/// A target that can hold a `Province`. The communes send its workloads; the owner sends all others.
package protocol ProvinceReader: Target {
    /// The records of an answer to a commune, in its order; nil if it cannot be decoded.
    func citizens(in answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]?
}

/// A store that was started for a `Province`, and whose log can be read.
package protocol ProvinceTarget: ProvinceReader {
    /// A line for each key that was logged for a commune: caller, case, end user, key and person, with blanks between.
    /// It is for the small log before the first run.
    func disclosures() throws -> [String]
}

extension ProvinceTarget {
    package var hasIndexes: Bool { true }
    package var logsReads: Bool { true }

    package func refusal(of workload: Workload) -> String? {
        if workload.content != .province { return "it needs other records than a province's; compare them apart" }
        return workload.fault.map { _ in "a province is measured without faults" }
    }
}

extension Targets {
    /// The target of this name, with a province as its data. The parameters are those of `make`.
    package static func province(_ name: String, programs: String, queryNodes: Int) throws -> any Target {
        switch name {
        case "kho": KhoProvince(try KhoTarget(programs: programs, queryNodes: queryNodes))
        case "postgres", PostgresTarget.withStandby:
            PostgresProvince(try PostgresTarget(sharesSync: false, hasStandby: name != "postgres", programs: programs))
        default:
            throw BenchError("a province cannot be run on \(name)", remedy: "--target kho,postgres,postgres-standby")
        }
    }
}
