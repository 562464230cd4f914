extension World {
    /// What happened, so that a run in which nothing happens is seen.
    package struct Counts: Sendable, CustomStringConvertible {
        package var elections = 0, applied = 0, writes = 0, reads = 0, failedReads = 0, snapshots = 0, checkpoints = 0, memberships = 0, transfers = 0
        /// Nodes that were drained; logs whose end was replaced; leaders that began a joint change, that lost their vote, and that held an entry back for a lease.
        package var drains = 0, truncations = 0, jointChanges = 0, removedLeaders = 0, fences = 0
        /// Of clients: requests that nobody answered, outcomes that the node did not know, and commands that it refused, some of them since its disk was nearly full.
        package var unanswered = 0, unknown = 0, refusedCommands = 0, refusedForSpace = 0
        /// Of the crashes, those in the middle of a call of the log.
        package var cutCalls = 0
        package var crashes = 0, stops = 0, pauses = 0, partitions = 0, clockJumps = 0
        /// Query nodes and voters that lost their directories.
        package var wipes = 0, lostVoters = 0
        /// Disks that became slow and that became full; log calls that failed with EIO, and with ENOSPC.
        package var slowDisks = 0, fullDisks = 0, diskErrors = 0, spaceErrors = 0
        /// Bits that flipped; logs that refused to start for one, that started all the same, and that had lost their last sync to one; logs whose last write was cut short.
        package var damages = 0, refusedLogs = 0, harmlessFlips = 0, lostSyncs = 0, tornTails = 0
        package var rots = 0, rebuilt = 0, digests = 0, strays = 0
        package var putBacks = 0, twins = 0, refusals = 0, twinRefusals = 0, secondStarts = 0
        /// Nodes that came under a new number, and those that were removed; steps of a log's time that was far behind; sessions that ended meanwhile.
        package var comers = 0, removals = 0, timeSteps = 0, endedSessions = 0
        /// Messages; those that a full queue did not take, and those for another node, or for an earlier life of it.
        package var delivered = 0, lost = 0, doubled = 0, overflows = 0, strayMessages = 0
        /// Reads that were answered by a lease, and those that a lease did not permit when it was looked at.
        package var leaseReads = 0, untouchedReads = 0, leaseRefusals = 0
        /// Reads by a confirmed index that did not wait for it.
        package var skippingReads: Int = 0
        /// Looks at a real store by the partner, and records that it was shown in whole and in part.
        package var looks = 0, shown = 0, withheld = 0
        /// Of consumers: copies that were whole, changed records and keys alone that were told, and positions that ended although the rights were the same again.
        package var wholeCopies = 0, changedRecords = 0, removedKeys = 0, gaps = 0
        /// How often a position from a lost history was tried at a node that had passed its index.
        package var lostPositions = 0
        /// Groups of several commands; those of which a leader took only some, and those that a change of leader cut in two.
        package var groups = 0, splitGroups = 0, cutGroups = 0
        /// Stewards' acts that changed something, of all verbs those behind a token; and acts of callers without the right.
        package var proposals = 0, narrowings = 0, suspensions = 0, stewardPauses = 0, tokenActs = 0, deniedActs = 0
        /// Marks of disclosure logs that counted, and those that did not continue their log.
        package var marks = 0, staleMarks = 0
        /// Steps of indexes; audited states with an index that was being built or cleared; refused duplicates; the partner's scans that an index served.
        package var indexSteps = 0, unfinishedIndexes = 0, duplicates = 0, indexedScans = 0
        /// Daily limits that the administrator has set, changed and removed, and those that an approval has lowered.
        package var newLimits = 0, changedLimits = 0, removedLimits = 0, approvedLimits = 0
        /// Records that cost a limit, that unlimited grants showed just the same, and that a spent limit refused.
        package var chargedRecords = 0, sparedRecords = 0, refusedRecords = 0
        /// Replaced indexes that a step has dropped, and duplicates that only a replaced index refused.
        package var retiredIndexes = 0, refusedByReplaced = 0
        /// States that were audited during a sweep, and those that were compared with the model after one.
        package var unfinishedSweeps = 0, sweptStates = 0
        /// Commands that were applied while a voter's clock was wrong.
        package var amongWrongClocks = 0
        /// Replays of an archive that were compared with the cluster, their entries, and the archived digests in them.
        package var replays = 0, replayedEntries = 0, replayedDigests = 0
        /// Rewrites that finished; of these, those with a change of level and with a step of an index meanwhile.
        package var rewrites = 0, rewritesOverLevels = 0, rewritesOverSteps = 0
        /// Rewrites that finished in a later term; those that a snapshot, and other causes, aborted; crashes after a switch.
        package var rewritesOverElections = 0, overtakenRewrites = 0, abortedRewrites = 0, cutRewrites = 0
        /// Entries while the twins of indexes were built, and later ones; audited states with an unfinished twin.
        package var entriesOfUpgrades = 0, entriesAfterUpgrades = 0, statesOfUpgrades = 0
        /// Entries after which a load was being applied, and audited states with an unfinished load.
        package var entriesDuringLoads = 0, statesWithLoads = 0

        package init() {}

        /// Every count with its name.
        package static let named: [(name: String, path: WritableKeyPath<Counts, Int> & Sendable)] = [
            ("elections", \.elections), ("applied", \.applied), ("writes", \.writes), ("reads", \.reads), ("failedReads", \.failedReads), ("snapshots", \.snapshots),
            ("checkpoints", \.checkpoints), ("memberships", \.memberships), ("transfers", \.transfers), ("unanswered", \.unanswered), ("unknown", \.unknown),
            ("refusedCommands", \.refusedCommands), ("refusedForSpace", \.refusedForSpace), ("crashes", \.crashes), ("cutCalls", \.cutCalls), ("stops", \.stops), ("pauses", \.pauses),
            ("partitions", \.partitions), ("clockJumps", \.clockJumps), ("wipes", \.wipes), ("lostVoters", \.lostVoters), ("slowDisks", \.slowDisks),
            ("fullDisks", \.fullDisks), ("diskErrors", \.diskErrors), ("spaceErrors", \.spaceErrors), ("damages", \.damages), ("refusedLogs", \.refusedLogs),
            ("harmlessFlips", \.harmlessFlips), ("lostSyncs", \.lostSyncs), ("tornTails", \.tornTails), ("rots", \.rots), ("rebuilt", \.rebuilt),
            ("digests", \.digests), ("strays", \.strays), ("putBacks", \.putBacks), ("twins", \.twins), ("refusals", \.refusals), ("twinRefusals", \.twinRefusals), ("secondStarts", \.secondStarts),
            ("comers", \.comers), ("removals", \.removals), ("timeSteps", \.timeSteps), ("endedSessions", \.endedSessions), ("delivered", \.delivered),
            ("lost", \.lost), ("doubled", \.doubled), ("overflows", \.overflows), ("strayMessages", \.strayMessages), ("leaseReads", \.leaseReads),
            ("skippingReads", \.skippingReads), ("untouchedReads", \.untouchedReads), ("leaseRefusals", \.leaseRefusals), ("looks", \.looks), ("shown", \.shown), ("withheld", \.withheld),
            ("drains", \.drains), ("truncations", \.truncations), ("jointChanges", \.jointChanges), ("removedLeaders", \.removedLeaders), ("fences", \.fences),
            ("wholeCopies", \.wholeCopies), ("changedRecords", \.changedRecords), ("removedKeys", \.removedKeys), ("gaps", \.gaps),
            ("lostPositions", \.lostPositions),
            ("groups", \.groups), ("splitGroups", \.splitGroups), ("cutGroups", \.cutGroups),
            ("proposals", \.proposals), ("narrowings", \.narrowings), ("suspensions", \.suspensions), ("stewardPauses", \.stewardPauses),
            ("tokenActs", \.tokenActs), ("deniedActs", \.deniedActs), ("marks", \.marks), ("staleMarks", \.staleMarks),
            ("indexSteps", \.indexSteps), ("unfinishedIndexes", \.unfinishedIndexes), ("duplicates", \.duplicates), ("indexedScans", \.indexedScans),
            ("newLimits", \.newLimits), ("changedLimits", \.changedLimits),
            ("removedLimits", \.removedLimits), ("approvedLimits", \.approvedLimits),
            ("chargedRecords", \.chargedRecords), ("sparedRecords", \.sparedRecords),
            ("refusedRecords", \.refusedRecords), ("retiredIndexes", \.retiredIndexes),
            ("unfinishedSweeps", \.unfinishedSweeps), ("sweptStates", \.sweptStates),
            ("refusedByReplaced", \.refusedByReplaced), ("amongWrongClocks", \.amongWrongClocks),
            ("replays", \.replays), ("replayedEntries", \.replayedEntries), ("replayedDigests", \.replayedDigests),
            ("rewrites", \.rewrites), ("rewritesOverLevels", \.rewritesOverLevels), ("rewritesOverSteps", \.rewritesOverSteps),
            ("rewritesOverElections", \.rewritesOverElections), ("overtakenRewrites", \.overtakenRewrites),
            ("abortedRewrites", \.abortedRewrites), ("cutRewrites", \.cutRewrites),
            ("entriesOfUpgrades", \.entriesOfUpgrades), ("entriesAfterUpgrades", \.entriesAfterUpgrades),
            ("statesOfUpgrades", \.statesOfUpgrades), ("entriesDuringLoads", \.entriesDuringLoads),
            ("statesWithLoads", \.statesWithLoads),
        ]
        /// Only real stores are looked at.
        private static let ofStores = ["looks", "shown", "withheld"]
        /// Few worlds have consumers, unless all are asked to.
        private static let ofConsumers = ["wholeCopies", "changedRecords", "removedKeys", "gaps", "lostPositions"]
        /// No world has groups, unless all are asked to.
        private static let ofGroups = ["groups", "splitGroups", "cutGroups"]
        /// No world has stewards, unless all are asked to.
        static let ofStewards = [
            "proposals", "narrowings", "suspensions", "stewardPauses", "tokenActs", "deniedActs",
            "marks", "staleMarks", "indexSteps", "unfinishedIndexes", "duplicates", "indexedScans",
        ]
        /// Only worlds with an archive count these.
        static let ofArchives: [String] = ["replays", "replayedEntries", "replayedDigests"]
        /// Only worlds with an upgrade count these.
        static let ofUpgrades: [String] = [
            "entriesOfUpgrades", "entriesAfterUpgrades", "statesOfUpgrades", "entriesDuringLoads", "statesWithLoads",
        ]
        /// Only worlds with all features count these.
        static let ofEverything: [String] = [
            "newLimits", "changedLimits", "removedLimits", "approvedLimits", "chargedRecords",
            "sparedRecords", "refusedRecords", "retiredIndexes", "refusedByReplaced", "amongWrongClocks",
            "rewrites", "rewritesOverLevels", "rewritesOverSteps",
            "unfinishedSweeps", "sweptStates",
        ]
        /// The same, but only among faults.
        static let ofDisturbedRewrites: [String] = ["rewritesOverElections", "overtakenRewrites", "abortedRewrites", "cutRewrites"]
        /// A real store is never put back or copied.
        private static let ofModels = ["putBacks", "twins", "twinRefusals", "secondStarts"]
        /// It takes a flipped bit just in what was synced last before a power cut.
        private static let rare = ["lostSyncs"]

        package var all: [Int] { Self.named.map { self[keyPath: $0.path] } }

        /// - Parameter numbers: as `all` gives them.
        package init?(_ numbers: [Int]) {
            guard numbers.count == Self.named.count else { return nil }
            for ((_, path), number) in zip(Self.named, numbers) { self[keyPath: path] = number }
        }

        package static func += (sum: inout Counts, other: Counts) {
            for (_, path) in named { sum[keyPath: path] += other[keyPath: path] }
        }

        /// What never happened, and should have in many worlds with all faults.
        package func missing(
            withStores: Bool, withConsumers: Bool = false, withGroups: Bool = false, withStewards: Bool = false,
            withEverything: Bool = false, withArchives: Bool = false, withUpgrades: Bool = false
        ) -> [String] {
            var excused: [String] = Self.rare + (withStores ? [] : Self.ofStores) + (withConsumers ? Self.ofModels : Self.ofConsumers)
                + (withGroups ? [] : Self.ofGroups) + (withStewards ? [] : Self.ofStewards)
                + (withEverything ? [] : Self.ofEverything)
            if !withEverything { excused += Self.ofDisturbedRewrites }
            excused += withArchives ? Self.ofModels : Self.ofArchives
            excused += withUpgrades ? Self.ofModels + Self.ofStores : Self.ofUpgrades
            return Self.named.filter { self[keyPath: $0.path] == 0 && !excused.contains($0.name) }.map(\.name)
        }

        package var description: String { Self.named.map { "\($0.name) \(self[keyPath: $0.path])" }.joined(separator: ", ") }
    }
}
