import AdminWire
import Console
import KhoClient

/// The checks after the build. The clients have ended, and all nodes run.
extension IndexRun {
    /// Questions to each query node in the end.
    private static let sampleSize = 200

    var buildCheck: Verdict.Check {
        func text(_ seconds: Double) -> String { "\((seconds * 10).rounded() / 10) s" }
        var violations: [String] = []
        if during.kills == 0 { violations.append("no kill fell into the build: this proves nothing") }
        if during.writes == 0 { violations.append("no write fell into the build: this proves nothing") }
        return .init(
            claim: "\(HumanText.grouped(build.records)) records were loaded in \(text(loadSeconds)) and indexed in "
                + "\(text(buildSeconds ?? 0)), with \(during.kills) kills and \(HumanText.grouped(during.writes)) "
                + "writes during the build",
            violations: violations)
    }

    /// - Parameters:
    ///   - index: the log index at which all members were compared.
    ///   - differences: what that comparison found.
    func digestCheck(at index: UInt64?, _ differences: [String]) async -> Verdict.Check {
        let datasets = await stage.ask(.clusterFigures, stage.members).first?.answer.now.datasets
        let digest = datasets?.first { $0.code == Licences.code }?.digest ?? "–"
        let nodes = stage.members.joined(separator: ", ")
        return .init(
            claim: "\(nodes) have the digest \(digest) at index \(index.map { String($0) } ?? "–")",
            violations: differences)
    }

    func entriesCheck() async -> Verdict.Check {
        let (answers, count) = (await indexes(on: stage.members), Int64(load.licences.count))
        let violations = stage.members.compactMap { node -> String? in
            guard let all = answers.first(where: { $0.node == node })?.answer else { return "\(node) does not answer" }
            let whole = all.count { $0.state == .ready && ($0.records, $0.entries, $0.duplicates) == (count, count, 0) }
            return whole == (build.hasUnique ? 2 : 1) ? nil : "\(node) has \(all.document)"
        }
        return .init(
            claim: "on every node each index is ready, with one entry for each of the \(HumanText.grouped(count)) "
                + "records that the writes leave",
            violations: violations)
    }

    /// Each node compares the digest of its entries with the one that its records imply. A node that finds a wrong
    /// index, or differs from the others, takes another's state: that would hide the fault, so it is one.
    func verifyCheck(_ trouble: Trouble) async throws -> Verdict.Check {
        let result = try await stage.kho(["cluster", "verify"], seconds: Self.patienceSeconds + build.records / 10_000)
        var violations = result.status == 0 ? [] : ["it ends with \(result.status): \(result.output)\(result.errors)"]
        for node in stage.cluster.nodes where trouble.lines(node, "damaged") > 0 {
            violations.append("\(node.name) found its state damaged: see \(node.dataFolder)/audit.jsonl")
        }
        return .init(claim: "kho cluster verify passes, and no node had to repair itself", violations: violations)
    }

    /// Asks each query node for a sample of holders, most of them changed by writes. The index must serve them all.
    func answersCheck() async throws -> Verdict.Check {
        var unserved: [String] = []
        for node in stage.queryNames {
            let client = try stage.client(of: node, deadline: .seconds(Self.patienceSeconds))
            defer { client.close() }
            let before = await uses(on: node)
            for number in 0..<Self.sampleSize where load.violations.isEmpty {
                let changed = load.changedHolders
                let isAny = number % 4 == 0 || changed.isEmpty
                let holder = isAny ? load.below(load.licences.holders) : changed[load.below(changed.count)]
                await load.ask(for: holder, within: 0..<load.licences.slots, by: client)
            }
            let served = await uses(on: node) - before
            if served < Self.sampleSize { unserved.append("the index of \(node) served only \(served) of them") }
        }
        return .init(
            claim: "\(HumanText.grouped(load.answered)) answers equal what \(HumanText.grouped(load.writes)) writes "
                + "imply; the index served the last \(Self.sampleSize) of each query node",
            violations: load.violations.isEmpty ? unserved : load.violations)
    }

    private func uses(on node: String) async -> Int64 {
        await indexes(on: [node]).first?.answer.first { $0.unique.isEmpty }?.uses ?? 0
    }

    /// Tries to give a new record the serial number of a loaded one.
    func uniqueCheck() async -> Verdict.Check {
        let licences = load.licences
        let taken = stride(from: licences.slots - 2, through: 0, by: -2).first(where: licences.isAsLoaded) ?? 0
        var violations = ["it was written"]
        do { try await owner.batch([licences.operation(.put, licences.slots, holder: 0, serial: taken)]) } catch {
            violations = error.isDuplicate ? [] : ["\(error)"]
        }
        return .init(claim: "a duplicate of a unique value is refused", violations: violations)
    }
}
