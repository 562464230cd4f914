import Core
import TestSeed
import Testing

@testable import Deploy

/// The plan against `World`, which throws at any step that costs the quorum or data.
@Suite struct PlanTests {
    private func deployed() throws -> World {
        var world = World(voters: ["n1", "n2", "n3"], others: ["q1", "n4", "q2"])
        try world.deploy()
        world.hasArchive = true
        return world
    }

    private func changes(of plan: Plan) -> [Step] {
        plan.steps.filter { step in
            switch step {
            case .add, .promote, .replace, .remove, .setAside, .restart, .form: true
            default: false
            }
        }
    }

    @Test func noPlanCostsTheQuorumOrData() throws {
        var ends: [Bool] = []
        for round in 0..<1_500 {
            var world = try World.random(seed: TestSeed.value(round: round))
            let start = world
            #expect(throws: Never.self, "round \(round): \(start)") { try world.deploy() }
            let second = Plan(world.situation)
            try #require(second.steps == [], "round \(round): \(start)")
            try #require(world.isDeployed == (second.obstacle == nil), "round \(round): \(start)")
            ends.append(world.isDeployed)
        }
        #expect(ends.count { $0 } > 750)
        #expect(ends.count { !$0 } > 50)
    }

    @Test func aRunThatIsKilledAtAnyStepIsCompletedByTheNext() throws {
        for round in 0..<150 {
            let start = try World.random(seed: TestSeed.value(round: round))
            var whole = start
            for end in try whole.deploy().indices {
                var world = start
                #expect(throws: Never.self, "round \(round), step \(end): \(start)") {
                    try world.deploy(killedAt: end)
                    try world.deploy()
                }
                try #require(world.isDeployed || !whole.isDeployed, "round \(round), step \(end): \(start)")
            }
        }
    }

    /// The machines of these names run a release before the last, and the file has the new packages.
    private func outdate(_ names: [String], in world: inout World) {
        for name in names {
            world[name].isOutdated = true
            world[name].isStale = true
            world[name].hasPackages = false
            world[name].hasServices = false
        }
    }

    @Test func anOldClusterStopsWholeAndIsUpgradedAlsoIfTheRunIsKilled() throws {
        var start = try deployed()
        let all = start.machines.map(\.name)
        start.level = .five
        outdate(all, in: &start)
        #expect(Plan(start.situation).steps == [.stop(all), .install(all), .start(all), .upgrade(backingUp: "n1")])
        for end in 0...5 {
            var world = start
            try world.deploy(killedAt: end)
            try world.deploy()
            #expect(world.isDeployed, "step \(end)")
        }
        var situation = start.situation
        // The store is down.
        for index in situation.machines.indices { situation.machines[index].archives = false }
        #expect(Plan(situation).steps.last == .upgrade(backingUp: "n1"))
        situation.absent = ["n5"]
        #expect(Plan(situation).steps == [] && Plan(situation).obstacle == .down(["n5"]))
    }

    @Test func anOutdatedMemberThatReturnsStopsAlone() throws {
        var world = try deployed()
        outdate(["n3"], in: &world)
        #expect(try world.deploy() == [.stop(["n3"]), .install(["n3"]), .start(["n3"]), .serve(["n3"])])
        #expect(world.isDeployed)
    }

    @Test func restoredOldDataIsUpgradedBeforeANodeJoins() throws {
        var world = World(voters: ["n1"], others: ["q1"])
        try world.deploy()
        world.level = .three
        var situation = world.situation
        situation.cluster?.isJustRestored = true
        situation.cluster?.members.removeLast()
        situation.machines[1].directory = nil
        #expect(Plan(situation).steps == [.upgrade(backingUp: nil)])
    }

    @Test func emptyMachinesNeedOnePlan() throws {
        var world = World(voters: ["n1", "n2", "n3"], others: ["q1", "n4", "q2"])
        let plan = Plan(world.situation)
        #expect(changes(of: plan) == [.form(["n1", "n2", "n3"]), .add("q1"), .add("q2"), .add("n4")])
        #expect(try world.deploy() == plan.steps)
        #expect(world.isDeployed)
    }

    @Test func emptyMachinesBesideAnArchiveAreLeftAlone() {
        var world = World(voters: ["n1"], others: ["q1"])
        world.hasArchive = true
        #expect(Plan(world.situation).steps == [])
        #expect(Plan(world.situation).obstacle == .archiveInUse)
    }

    @Test func aDeadVoterIsReplacedInOneChange() throws {
        var world = try deployed()
        world.machines.removeAll { $0.name == "n3" }
        world["n5"].part = .voter
        let plan = Plan(world.situation)
        #expect(changes(of: plan) == [.add("n5"), .replace("n3", by: "n5")])
        #expect(plan.leaving == ["n3"])
    }

    @Test func aVoterWithoutItsDataLeavesOnlyByItsName() throws {
        var world = try deployed()
        world["n3"].directory = nil
        world["n3"].runs = false
        let plan = Plan(world.situation)
        #expect(changes(of: plan) == [.remove("n3"), .add("n3"), .promote("n3")])
        #expect(plan.leaving == ["n3"])
    }

    @Test func aLostMajorityIsNotReplacedByEmptyMachines() throws {
        var world = try deployed()
        for name in ["n2", "n3"] { world[name] = Situation.Machine(name: name, part: .voter) }
        #expect(Plan(world.situation).steps == [])
        #expect(Plan(world.situation).obstacle == .noLeader)
    }

    @Test func expiredCertificatesAreRenewedWithoutALeader() throws {
        var situation = try deployed().situation
        situation.cluster = Situation.Cluster(id: World.id)
        for index in situation.machines.indices { situation.machines[index].hasCertificates = false }
        #expect(Plan(situation).steps == [.certify(situation.machines.map(\.name))])
    }

    @Test func aSiteThatDoesNotAnswerKeepsItsMembers() throws {
        var world = try deployed()
        world.machines.removeAll { ["n4", "q2"].contains($0.name) }
        var situation = world.situation
        situation.absent = ["n4", "q2"]
        #expect(Plan(situation).steps == [])
        #expect(Plan(situation).obstacle == nil)
    }

    @Test func aVoterThatIsOffBlocksOnlyRestarts() throws {
        var world = try deployed()
        world.machines.removeAll { $0.name == "n3" }
        world["n1"].isStale = true
        world["q1"].hasCertificates = false
        world["q1"].configuration = .differs
        var situation = world.situation
        situation.absent = ["n3"]
        #expect(Plan(situation).steps == [.certify(["q1"]), .configure(["q1"]), .serve(["q1"])])
        #expect(Plan(situation).obstacle == .down(["n3"]))
    }

    @Test func noMemberLeavesForASuccessorThatDoesNotAnswer() throws {
        var situation = try deployed().situation
        situation.machines.removeAll { $0.name == "n3" }
        situation.absent = ["n5"]
        situation.awaited = ["n5"]
        #expect(Plan(situation).steps == [])
    }

    @Test func theClusterMovesBackAndTheStandbyJoinsAgain() throws {
        var world = World(voters: ["n4"], others: ["q2"])
        try world.deploy()
        world["n4"].part = .standby
        for name in ["n1", "n2", "n3"] { world[name].directory = world.newDirectory(in: "former") }
        let plan = Plan(world.situation)
        let joining: [Step] = [.setAside(["n1", "n2", "n3"]), .add("n1"), .add("n2"), .add("n3")]
        let votes: [Step] = [.promote("n1"), .promote("n2"), .replace("n4", by: "n3"), .setAside(["n4"]), .add("n4")]
        #expect(changes(of: plan) == joining + votes)
        #expect(plan.leaving == [])
    }

    @Test func aSiteThatBurntEarlierIsFencedBeforeClientsAreServed() throws {
        var world = World(voters: ["n4"], others: [])
        try world.deploy()
        world["q2"].part = .query
        var situation = world.situation
        situation.cluster?.unfenced = ["earlier"]
        #expect(Plan(situation).steps.suffix(3) == [.fence("earlier"), .add("q2"), .serve(["q2"])])
    }

    @Test func aNodeRunsItsNewReleaseBeforeItGetsNewKeys() throws {
        var world = try deployed()
        world["n1"].hasPackages = false
        world["n1"].isStale = true
        world["n1"].configuration = .differsForNode
        let steps: [Step] = [.install(["n1"]), .restart(["n1"]), .configure(["n1"]), .restart(["n1"]), .serve(["n1"])]
        #expect(Plan(world.situation).steps == steps)
    }
}
