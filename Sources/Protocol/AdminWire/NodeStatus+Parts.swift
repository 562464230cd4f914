extension NodeStatus {
    /// How full the state and its disk are. The disk's sizes are nil if the system does not tell them.
    package struct Space: AdminObject {
        package var stateBytes: Int64 = 0
        package var stateLimitBytes: Int64 = 0
        package var diskFreeBytes: Int64?
        package var diskBytes: Int64?
        /// The parts of `stateBytes` that stored changes, indexes and loads take. Release 0.8.0 does not send them.
        package var changeBytes: Int64?
        package var indexBytes: Int64?
        package var loadBytes: Int64?

        package init() {}
        package init(stateBytes: Int64, stateLimitBytes: Int64, diskFreeBytes: Int64?, diskBytes: Int64?) {
            (self.stateBytes, self.stateLimitBytes) = (stateBytes, stateLimitBytes)
            (self.diskFreeBytes, self.diskBytes) = (diskFreeBytes, diskBytes)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("stateBytes", &stateBytes)
            coder.required("stateLimitBytes", &stateLimitBytes)
            coder.required("diskFreeBytes", &diskFreeBytes)
            coder.required("diskBytes", &diskBytes)
            coder.optional("changeBytes", &changeBytes)
            coder.optional("indexBytes", &indexBytes)
            coder.optional("loadBytes", &loadBytes)
        }
    }

    /// Requests of clients that succeeded since the node started.
    package struct Requests: AdminObject {
        package var reads: Int64 = 0
        package var writes: Int64 = 0
        /// Those that have failed.
        package var errors: Int64 = 0
        /// How many took no longer than each bound of the metrics' histograms, and last how many there were.
        package var latencies: [Int64] = []

        package init() {}
        package init(reads: Int64, writes: Int64) {
            (self.reads, self.writes) = (reads, writes)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("reads", &reads)
            coder.required("writes", &writes)
            coder.required("errors", &errors)
            coder.required("latencies", &latencies)
        }
    }

    /// Reads since the node started, by what confirmed that they were up to date.
    package struct Reads: AdminObject {
        package var leased: Int64 = 0
        package var behindBarrier: Int64 = 0

        package init() {}
        package init(leased: Int64, behindBarrier: Int64) {
            (self.leased, self.behindBarrier) = (leased, behindBarrier)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("leased", &leased)
            coder.required("behindBarrier", &behindBarrier)
        }
    }

    /// Tokens of one issuer that one rule has refused lately.
    package struct RefusedTokens: AdminObject {
        /// The issuer's code; nil if they name no registered issuer.
        package var issuer: String?
        package var rule: Int64 = 0
        /// The rule's name.
        package var name = ""
        package var count: Int64 = 0
        package var isAlarm = false

        package init() {}
        package init(issuer: String?, rule: Int64, name: String, count: Int64, isAlarm: Bool) {
            (self.issuer, self.rule, self.name, self.count, self.isAlarm) = (issuer, rule, name, count, isAlarm)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("issuer", &issuer)
            coder.required("rule", &rule)
            coder.required("name", &name)
            coder.required("count", &count)
            coder.required("alarm", &isAlarm)
        }
    }

    /// A key of an issuer that expires within 30 days.
    package struct EndingKey: AdminObject {
        package var issuer = ""
        package var days: Int64 = 0

        package init() {}
        package init(issuer: String, days: Int64) {
            (self.issuer, self.days) = (issuer, days)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("issuer", &issuer)
            coder.required("days", &days)
        }
    }

    /// Counters of the traffic with other nodes since the node started.
    package struct Peers: AdminObject {
        package var sent: Int64 = 0
        package var received: Int64 = 0
        package var dropped: Int64 = 0
        package var misbehaved: Int64 = 0
        package var silent: Int64 = 0
        package var ended: Int64 = 0
        package var unreadable: Int64 = 0
        package var refused: [RefusedPeers] = []

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("sent", &sent)
            coder.required("received", &received)
            coder.required("dropped", &dropped)
            coder.required("misbehaved", &misbehaved)
            coder.required("silent", &silent)
            coder.required("ended", &ended)
            coder.required("unreadable", &unreadable)
            coder.required("refused", &refused)
        }
    }

    /// Connections of other nodes that were refused for one reason.
    package struct RefusedPeers: AdminObject {
        package var reason = ""
        package var count: Int64 = 0

        package init() {}
        package init(reason: String, count: Int64) {
            (self.reason, self.count) = (reason, count)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("reason", &reason)
            coder.required("count", &count)
        }
    }

    /// Another member as the leader sees it.
    package struct Follower: AdminObject {
        package var node: Int64 = 0
        package var matchIndex: Int64 = 0
        /// `probe`, `replicate` or `snapshot`.
        package var state = ""
        package var isActive = false
        /// Whether it has not answered for 10 s.
        package var isDeaf: Bool = false
        /// Of a standby: the age of the oldest committed entry that it lacks.
        package var lagMilliseconds: Int64?

        package init() {}
        package init(
            node: Int64, matchIndex: Int64, state: String, isActive: Bool, isDeaf: Bool, lagMilliseconds: Int64? = nil
        ) {
            (self.node, self.matchIndex, self.state) = (node, matchIndex, state)
            (self.isActive, self.isDeaf, self.lagMilliseconds) = (isActive, isDeaf, lagMilliseconds)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("node", &node)
            coder.required("matchIndex", &matchIndex)
            coder.required("state", &state)
            coder.required("active", &isActive)
            coder.required("deaf", &isDeaf)
            coder.optional("lagMilliseconds", &lagMilliseconds)
        }
    }
}
