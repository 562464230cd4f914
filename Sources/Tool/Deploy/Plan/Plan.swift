/// The steps from a `Situation` to what the file says. It is a pure function.
///
/// It holds the situation as the steps so far will leave it, and chooses each further step by that. It takes no step
/// after which the working voters would be no majority, and moves aside no directory of a member. The one exception is
/// the upgrade of a cluster whose level is not served, for which all nodes stop.
struct Plan {
    /// Why the steps do not lead all the way.
    enum Obstacle: Error, Equatable {
        /// A new cluster would be the second of this archive.
        case archiveInUse
        /// The steps may bring the leader back, and the next plan goes on from there.
        case noLeader
        /// Without this voter the others would have no working majority.
        case quorum(String)
        /// These members do not work, and no step helps them.
        case down([String])
    }

    private typealias Machine = Situation.Machine
    private typealias Member = Situation.Member

    private(set) var steps: [Step] = []
    private(set) var obstacle: Obstacle?
    /// The members that are removed because they have left the file, or their machines lack their data.
    private(set) var leaving: [String] = []
    private var machines: [Machine]
    private var cluster: Situation.Cluster
    private let absent: [String]
    private let awaited: [String]

    init(_ situation: Situation) {
        self.init(without: situation)
        do throws(Obstacle) { try make(situation) } catch { obstacle = error }
    }

    /// The steps that give these machines their packages and files, and start nothing.
    ///
    /// - Parameter readsData: whether their data is to be read, which an outdated node keeps locked.
    init(preparing names: [String], readsData: Bool, in situation: Situation) {
        self.init(without: situation)
        machines.removeAll { !names.contains($0.name) }
        if readsData { stop(where: \.isOutdated) }
        prepare(hasSecrets: situation.hasSecrets)
        configure { _ in true }
    }

    /// The steps that revoke these certificates.
    init(revoking names: [String]) {
        self.init(without: Situation(machines: []))
        steps = names.map(Step.revoke)
    }

    private init(without situation: Situation) {
        machines = situation.machines
        cluster = situation.cluster ?? Situation.Cluster(id: "new")
        absent = situation.absent
        awaited = situation.awaited
    }

    private mutating func make(_ situation: Situation) throws(Obstacle) {
        let id = cluster.id
        if situation.cluster == nil, situation.hasArchive { throw .archiveInUse }
        if try upgrade(hasSecrets: situation.hasSecrets) { return }
        stop(where: \.isOutdated)
        let hasQuorum = situation.cluster == nil || cluster.hasLeader || isHalfFormed
        guard hasQuorum else {
            // The others may be all that is left, so no new node takes an address and no old one is touched.
            machines.removeAll { $0.directory?.cluster != id }
            prepare(hasSecrets: situation.hasSecrets)
            startIdle()
            throw .noLeader
        }
        prepare(hasSecrets: situation.hasSecrets)
        if cluster.hasLeader { setAsideFormer() }
        startIdle()
        if situation.cluster == nil {
            try form(machines.filter { $0.part == .voter }.map(\.name))
        } else if isHalfFormed || !cluster.isFormed {
            try form(voters.map(\.name))
        }
        // First, so that adding a query node has nothing to ask.
        steps += cluster.unfenced.map(Step.fence)
        let postponed = Result { () throws(Obstacle) in
            while try changeMembers() {}
            // A running node checks its next configuration, and the last release may not know a new key.
            try restart()
            configure { _ in true }
            try restart()
        }
        // The other services need no restart of a node.
        configure { !$0.isStale && $0.configuration == .differs }
        if !situation.hasGateways { steps.append(.register) }
        each(Step.serve, where: { !$0.hasServices && $0.configuration == .current }, then: { $0.hasServices = true })
        try postponed.get()
        let down = cluster.members.filter { !$0.works && !absent.contains($0.name) }.map(\.name)
        guard down.isEmpty else { throw .down(down) }
        steps += machines.filter { $0.archives && !$0.hasBackup }.map { .backup($0.name) }
        steps += machines.filter { $0.archives && !$0.hasDrill }.map { .drill($0.name) }
    }

    /// Brings up a cluster whose level is not served, and returns false for any other. The next plan goes on, since
    /// only then can the cluster be asked.
    private mutating func upgrade(hasSecrets: Bool) throws(Obstacle) -> Bool {
        let own = machines.filter { $0.directory?.cluster == cluster.id }
        // `kho init` raises the level of a new cluster.
        let isUnserved = cluster.level?.isServed == false && cluster.hasLeader && cluster.isFormed && !isHalfFormed
        guard isUnserved || cluster.level?.isServed != true && own.contains(where: \.isOutdated) else { return false }
        // A cluster that still serves stops only if all its machines can be upgraded.
        guard absent.isEmpty || !own.contains(where: \.isStale) else { throw .down(absent) }
        machines = own
        stop(where: \.isStale)
        prepare(hasSecrets: hasSecrets)
        startIdle()
        let keeper = own.first(where: \.archives) ?? own.first { $0.part != .query } ?? own.first
        steps.append(.upgrade(backingUp: cluster.isJustRestored ? nil : keeper?.name))
        return true
    }

    // MARK: Machines

    /// Adds one step for all machines that need it.
    private mutating func each(
        _ step: ([String]) -> Step, where needsIt: (Machine) -> Bool, then change: (inout Machine) -> Void
    ) {
        let chosen = machines.indices.filter { needsIt(machines[$0]) }
        guard !chosen.isEmpty else { return }
        steps.append(step(chosen.map { machines[$0].name }))
        for index in chosen { change(&machines[index]) }
    }

    private mutating func stop(where isChosen: (Machine) -> Bool) {
        each(Step.stop, where: isChosen) { machine in
            machine.runs = false
            machine.isStale = false
        }
    }

    private mutating func prepare(hasSecrets: Bool) {
        if !hasSecrets { steps.append(.secrets) }
        each(Step.install, where: { !$0.hasPackages }, then: { $0.hasServices = false })
        each(Step.certify, where: { !$0.hasCertificates }, then: { $0.hasCertificates = true })
    }

    private mutating func configure(where isChosen: (Machine) -> Bool) {
        each(Step.configure, where: { isChosen($0) && $0.configuration != .current }) { machine in
            if machine.configuration == .differsForNode, machine.runs { machine.isStale = true }
            machine.configuration = .current
            machine.hasServices = false
        }
    }

    /// Moves aside the data of earlier clusters, and of nodes that are no members any more.
    private mutating func setAsideFormer() {
        let former = machines.filter { $0.directory?.cluster != nil && member(on: $0) == nil }.map(\.name)
        each(Step.setAside, where: { former.contains($0.name) }) { machine in
            machine.directory = nil
            machine.runs = false
            machine.hasBackup = false
        }
    }

    /// Configures and starts the nodes that serve no cluster now.
    private mutating func startIdle() {
        func isIdle(_ machine: Machine) -> Bool { !machine.runs || machine.directory?.cluster == nil }
        configure(where: isIdle)
        let started = machines.filter { isIdle($0) && (!$0.runs || $0.isStale) }
        for index in cluster.members.indices where started.contains(where: { member(on: $0) == cluster.members[index] })
        {
            cluster.members[index].works = true
        }
        each(Step.start, where: { started.contains($0) }) { machine in
            machine.directory = machine.directory ?? Situation.Directory(incarnation: "new")
            machine.runs = true
            machine.isStale = false
        }
    }

    private mutating func restart() throws(Obstacle) {
        let stale = machines.filter { $0.isStale && member(on: $0)?.works == true }.map(\.name)
        guard !stale.isEmpty else { return }
        guard voters.allSatisfy(\.works) else { throw .down(voters.filter { !$0.works }.map(\.name)) }
        each(Step.restart, where: { stale.contains($0.name) }, then: { $0.isStale = false })
    }

    // MARK: Members

    private var voters: [Member] { cluster.members.filter(\.isVoter) }

    /// Whether a first voter has not been told its place yet.
    private var isHalfFormed: Bool {
        machines.contains { $0.directory?.cluster == nil && member(on: $0)?.isVoter == true }
    }

    /// The member whose data directory the machine has.
    private func member(on machine: Machine) -> Member? {
        guard let directory = machine.directory, (directory.cluster ?? cluster.id) == cluster.id else { return nil }
        return cluster.members.first { $0.name == machine.name && $0.incarnation == directory.incarnation }
    }

    private func machine(of member: Member) -> Machine? { machines.first { self.member(on: $0) == member } }

    private mutating func form(_ names: [String]) throws(Obstacle) {
        let lost = voters.filter { machine(of: $0) == nil }.map(\.name)
        guard lost.isEmpty else { throw .down(lost) }
        steps.append(.form(names))
        for name in names { admit(name, isVoter: true) }
    }

    private mutating func admit(_ name: String, isVoter: Bool) {
        guard let index = machines.firstIndex(where: { $0.name == name }) else { return }
        machines[index].directory?.cluster = cluster.id
        let incarnation = machines[index].directory?.incarnation ?? ""
        cluster.members.removeAll { $0.name == name }
        cluster.members.append(Member(name: name, incarnation: incarnation, isVoter: isVoter, works: true))
    }

    /// Adds the next change of the members; false if none is left. Members come before others go.
    private mutating func changeMembers() throws(Obstacle) -> Bool {
        let joining = machines.filter { machine in
            let isNamed = cluster.members.contains { $0.name == machine.name }
            return machine.directory?.cluster == nil && (!isNamed || member(on: machine) != nil)
        }
        // Query nodes come first, since a restored cluster serves nobody without one.
        if let machine = joining.first(where: { $0.part == .query }) ?? joining.first {
            steps.append(.add(machine.name))
            admit(machine.name, isVoter: false)
            return true
        }
        let unwanted = cluster.members.filter { member in
            guard let machine = machine(of: member) else { return !absent.contains(member.name) }
            return member.isVoter && machine.part != .voter
        }
        let outgoing = unwanted.filter { $0.isVoter && !$0.works } + unwanted.filter { $0.isVoter && $0.works }
        let candidates = cluster.members.filter { !$0.isVoter && machine(of: $0)?.part == .voter }
        if var candidate = candidates.first(where: \.works) {
            candidate.isVoter = true
            let isShort = voters.count < machines.count { $0.part == .voter }
            if let old = outgoing.first, !old.works || !isShort && awaited.isEmpty {
                try leave(old, by: .replace(old.name, by: candidate.name), to: voters + [candidate])
            } else {
                steps.append(.promote(candidate.name))
            }
            admit(candidate.name, isVoter: true)
            return true
        }
        // A voter stays until its successor works.
        guard candidates.isEmpty else { throw .down(candidates.map(\.name)) }
        guard awaited.isEmpty else { return false }
        // A member whose name a machine needs goes first, unless that is a voter that the others cannot spare yet.
        let blocking = unwanted.filter { member in
            machine(of: member) == nil && machines.contains { $0.name == member.name }
        }
        let order = outgoing.filter { !$0.works } + blocking + outgoing + unwanted
        guard let old = order.first(where: { hasMajority(voters, without: $0) }) ?? order.first else { return false }
        try leave(old, by: .remove(old.name), to: voters)
        return true
    }

    private func hasMajority(_ voters: [Member], without old: Member) -> Bool {
        let rest = voters.filter { $0 != old }
        return rest.count(where: \.works) > rest.count / 2
    }

    /// - Parameter voters: those after the step, still with the member that leaves.
    private mutating func leave(_ old: Member, by step: Step, to voters: [Member]) throws(Obstacle) {
        guard hasMajority(voters, without: old) else { throw .quorum(old.name) }
        if machine(of: old) == nil { leaving.append(old.name) }
        steps.append(step)
        cluster.members.removeAll { $0 == old }
        // A voter becomes a standby by joining again with an empty data directory.
        setAsideFormer()
        startIdle()
    }
}
