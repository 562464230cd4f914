import Core

@testable import Deploy

/// A model of machines and their cluster, which takes steps as the real ones do and refuses those that would do harm.
struct World {
    struct Harm: Error, CustomStringConvertible { let description: String }

    struct Member: Equatable {
        var name: String
        var incarnation: String
        var isVoter: Bool
    }

    static let id: String = "current"

    /// The machines of the file.
    var machines: [Situation.Machine] = []
    var members: [Member] = []
    /// The incarnations of members that run on machines outside the file.
    var elsewhere: [String] = []
    /// The incarnations whose nodes run, and never work.
    var broken: [String] = []
    var isFormed: Bool = false
    var hasSecrets: Bool = true
    var hasGateways: Bool = false
    var hasArchive: Bool = false
    var level: Level = .newest
    var unfenced: [String] = []
    private var directories: Int = 0

    var voters: [Member] { members.filter(\.isVoter) }
    var hasQuorum: Bool { voters.count(where: works) > voters.count / 2 }

    func works(_ member: Member) -> Bool {
        let isHere = machines.contains {
            $0.runs && $0.directory == .init(incarnation: member.incarnation, cluster: Self.id)
        }
        return (isHere || elsewhere.contains(member.incarnation)) && !broken.contains(member.incarnation)
    }

    func member(on machine: Situation.Machine) -> Member? {
        members.first { $0.incarnation == machine.directory?.incarnation }
    }

    /// What an inspection finds.
    var situation: Situation {
        var found = Situation(
            machines: machines, hasSecrets: hasSecrets, hasGateways: hasGateways, hasArchive: hasArchive)
        let own = machines.filter { $0.directory?.cluster == Self.id }
        guard !own.isEmpty else { return found }
        found.cluster = Situation.Cluster(id: Self.id)
        guard own.contains(where: { $0.runs && !$0.isOutdated }) else { return found }
        found.cluster?.level = level
        found.cluster?.members = members.map {
            .init(name: $0.name, incarnation: $0.incarnation, isVoter: $0.isVoter, works: hasQuorum && works($0))
        }
        guard hasQuorum else { return found }
        found.cluster?.hasLeader = true
        found.cluster?.isFormed = isFormed
        found.cluster?.unfenced = unfenced
        return found
    }

    /// Whether all is as the file says.
    var isDeployed: Bool {
        isFormed && level.isServed && hasSecrets && hasGateways && unfenced.isEmpty && members.count == machines.count
            && machines.allSatisfy { machine in
                guard let member = member(on: machine) else { return false }
                return works(member) && member.isVoter == (machine.part == .voter) && !machine.isStale
                    && machine.hasPackages && machine.hasCertificates && machine.configuration == .current
                    && machine.hasServices && (!machine.archives || machine.hasBackup && machine.hasDrill)
            }
    }

    mutating func newDirectory(in cluster: String? = nil) -> Situation.Directory {
        directories += 1
        return Situation.Directory(incarnation: "directory \(directories)", cluster: cluster)
    }

    // MARK: Steps

    private func require(_ condition: Bool, _ what: String) throws(Harm) {
        guard condition else { throw Harm(description: what) }
    }

    /// - Parameters:
    ///   - confirmed: the members whose names were typed.
    ///   - isCut: whether the run is killed half way through the step.
    mutating func take(_ step: Step, confirmed: [String], isCut: Bool = false) throws(Harm) {
        let hadQuorum = hasQuorum
        let chosen = machines.indices.filter { step.nodes.contains(machines[$0].name) }
        try changeCluster(by: step, on: chosen, confirmed: confirmed, isCut: isCut)
        for index in chosen.prefix(isCut ? chosen.count / 2 : chosen.count) { try change(index, by: step) }
        try require(hasQuorum || !hadQuorum || !level.isServed, "the quorum is lost")
    }

    private mutating func changeCluster(by step: Step, on chosen: [Int], confirmed: [String], isCut: Bool) throws(Harm)
    {
        switch step {
        case .secrets: hasSecrets = hasSecrets || !isCut
        case .register:
            try require(level.isServed, "the catalogue takes no change")
            hasGateways = hasGateways || !isCut
        case .upgrade:
            let isNew = machines.allSatisfy { member(on: $0) == nil || $0.runs && !$0.isStale }
            try require(hasQuorum && isNew, "a member does not know the level")
            if !isCut { level = .newest }
        case .fence(let id): unfenced.removeAll { $0 == id && !isCut }
        case .form:
            try require(chosen.allSatisfy { machines[$0].runs }, "a first voter does not run")
            let first = chosen.map {
                Member(name: machines[$0].name, incarnation: machines[$0].directory?.incarnation ?? "", isVoter: true)
            }
            if machines.contains(where: { $0.directory?.cluster != nil }) {
                try require(!isFormed && first == members, "a second cluster is formed")
            } else {
                try require(!hasArchive, "a second cluster is formed for one archive")
            }
            members = first
            isFormed = !isCut
        case .add(let name):
            let machine = machines[chosen[0]]
            try require(hasQuorum && machine.runs && machine.directory?.cluster == nil, "the node cannot join")
            guard member(on: machine) == nil else { return }
            try require(!members.contains { $0.name == name }, "the name is taken")
            members.append(Member(name: name, incarnation: machine.directory?.incarnation ?? "", isVoter: false))
        case .promote(let name) where !isCut: try promote(name)
        case .replace(let name, let successor) where !isCut:
            try promote(successor)
            try remove(name, confirmed: confirmed)
        case .remove(let name) where !isCut: try remove(name, confirmed: confirmed)
        default: break
        }
    }

    private mutating func promote(_ name: String) throws(Harm) {
        guard let index = members.firstIndex(where: { $0.name == name }) else { throw Harm(description: "no member") }
        try require(hasQuorum && works(members[index]), "the new voter does not work")
        try require(machines.contains { $0.name == name && $0.part == .voter }, "the node is not to vote")
        members[index].isVoter = true
    }

    private mutating func remove(_ name: String, confirmed: [String]) throws(Harm) {
        let isDemoted = machines.contains { $0.name == name && $0.part == .standby && member(on: $0)?.isVoter == true }
        try require(hasQuorum && (isDemoted || confirmed.contains(name)), "a member is removed unasked")
        members.removeAll { $0.name == name }
    }

    private mutating func change(_ index: Int, by step: Step) throws(Harm) {
        var machine = machines[index]
        let isPlaced = machine.directory?.cluster == Self.id
        switch step {
        case .install: machine.hasPackages = true
        case .certify:
            try require(hasSecrets && machine.hasPackages, "nothing to certify with")
            machine.hasCertificates = true
        case .configure:
            try require(machine.hasPackages && machine.hasCertificates, "khod --check fails")
            let isToRestart = machine.isStale && member(on: machine).map(works) == true
            try require(!isToRestart, "an old process gets a new configuration")
            machine.isStale = machine.isStale || machine.runs && machine.configuration == .differsForNode
            machine.configuration = .current
        case .stop:
            try require(machine.isOutdated || !level.isServed, "a node stops that could restart in turn")
            machine.runs = false
            machine.isStale = false
            machine.isOutdated = false
        case .setAside:
            try require(hasQuorum && member(on: machine) == nil, "data is moved aside that may be needed")
            machine.directory = nil
            machine.runs = false
            machine.isStale = false
        case .start:
            try require(machine.configuration == .current, "the node has no configuration")
            try require(!(machine.runs && isPlaced), "a member is restarted out of turn")
            try require(isPlaced || machine.directory?.cluster == nil, "an old cluster's node is started")
            machine.directory = machine.directory ?? newDirectory()
            machine.runs = true
            machine.isStale = false
        case .form, .add: machine.directory?.cluster = Self.id
        case .restart:
            try require(!machine.isOutdated, "an outdated node is asked")
            try require(voters.allSatisfy(works), "a node restarts while a voter is down")
            machine.isStale = false
        case .serve:
            try require(level.isServed, "kho-http never gets ready")
            machine.hasServices = true
        case .backup: machine.hasBackup = true
        case .drill:
            try require(machine.hasBackup && machine.hasServices, "the drill has nothing to restore")
            machine.hasDrill = true
        default: break
        }
        machines[index] = machine
    }

    /// Runs `kho deploy`, which is killed within the step of this number. Returns the steps that were begun.
    @discardableResult
    mutating func deploy(killedAt end: Int = .max) throws(Harm) -> [Step] {
        var begun: [Step] = []
        for _ in 0..<4 {
            let plan = Plan(situation)
            guard !plan.steps.isEmpty else { return begun }
            for step in plan.steps {
                do throws(Harm) { try take(step, confirmed: plan.leaving, isCut: begun.count == end) } catch {
                    throw Harm(description: "\(error) at \(step), after \(begun)")
                }
                begun.append(step)
                if begun.count > end { return begun }
            }
        }
        throw Harm(description: "no end: \(begun)")
    }
}

extension World {
    /// Empty machines of a file with these nodes. A name that begins with q is a query node's.
    init(voters: [String], others: [String]) {
        self.init()
        for name in voters + others {
            let part: Situation.Part = voters.contains(name) ? .voter : name.hasPrefix("q") ? .query : .standby
            machines.append(Situation.Machine(name: name, part: part, archives: name == voters[0] || part == .standby))
        }
    }

    subscript(name: String) -> Situation.Machine {
        get { machines.first { $0.name == name } ?? Situation.Machine(name: name, part: .voter) }
        set {
            if let index = machines.firstIndex(where: { $0.name == name }) {
                machines[index] = newValue
            } else {
                machines.append(newValue)
            }
        }
    }

    /// A cluster that was deployed from one random file, and has since had random mishaps and got another file.
    static func random(seed: UInt64) throws(Harm) -> World {
        var random = SeededRandom(seed: seed)
        func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }
        func file() -> World {
            let storage = (1...7).map { "n\($0)" }
            var names = chance(50) ? storage : storage.shuffled(using: &random)
            let count = [1, 3, 3, 5][Int.random(in: 0..<4, using: &random)]
            let voters = Array(names.prefix(count))
            names = names.dropFirst(count).filter { _ in chance(30) } + ["q1", "q2"].filter { _ in chance(60) }
            return World(voters: voters, others: names + (names.contains { $0.hasPrefix("q") } ? [] : ["q3"]))
        }
        var world = file()
        world.hasSecrets = chance(50)
        world.hasArchive = chance(5)
        guard chance(90), !world.hasArchive else { return world }
        try world.deploy()
        world.hasArchive = true
        if chance(20) { world.unfenced = ["former"] }
        let old = world.machines
        world.machines = chance(30) ? old : file().machines
        for index in world.machines.indices {
            var machine = world.machines[index]
            // Otherwise a new machine has its name.
            if var kept = old.first(where: { $0.name == machine.name }), chance(88) {
                kept.part = machine.part
                kept.runs = chance(88)
                kept.hasPackages = chance(80)
                kept.isStale = kept.runs && (!kept.hasPackages || chance(10))
                kept.hasCertificates = chance(80)
                kept.configuration = chance(70) ? .current : chance(50) ? .differs : .differsForNode
                if kept.runs, chance(3) { world.broken.append(kept.directory?.incarnation ?? "") }
                machine = kept
            } else if chance(30) {
                // A former member's directory alone would be the only trace of the cluster.
                let isBesideMember = world.machines[..<index].contains { world.member(on: $0) != nil }
                machine.directory = world.newDirectory(in: isBesideMember && chance(50) ? id : "former")
                machine.runs = chance(50)
            }
            world.machines[index] = machine
        }
        let kept = world.machines.compactMap(\.directory?.incarnation)
        world.elsewhere = world.members.map(\.incarnation).filter { !kept.contains($0) && chance(60) }
        return world
    }
}
