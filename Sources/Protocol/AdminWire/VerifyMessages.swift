/// The answer of `cluster.figures`.
package struct NodeDigests: AdminObject {
    package var now = Digests()
    /// The digests at earlier indexes, which are the same on all nodes.
    package var marks: [Digests]?
    /// The damage that the node met while it made the digests, which are then incomplete.
    package var damage: String?

    package init() {}
    package init(now: Digests, marks: [Digests]?, damage: String? = nil) {
        (self.now, self.marks, self.damage) = (now, marks, damage)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        now.codeMembers(&coder)
        coder.optional("marks", &marks)
        coder.optional("damage", &damage)
    }
}

/// All datasets at one index of the log. Only those of equal indexes can be compared.
package struct Digests: AdminObject {
    package var appliedIndex: Int64 = 0
    package var datasets: [Dataset] = []
    /// The digest that replicas compare, which covers the catalogue too; nil if damage has prevented it.
    package var state: String?

    package init() {}
    package init(appliedIndex: Int64, datasets: [Dataset], state: String? = nil) {
        (self.appliedIndex, self.datasets, self.state) = (appliedIndex, datasets, state)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("appliedIndex", &appliedIndex)
        coder.required("datasets", &datasets)
        coder.optional("state", &state)
    }

    /// A dataset's number of records and their digest.
    package struct Dataset: AdminObject {
        package var code = ""
        package var records: Int64 = 0
        package var digest = ""

        package init() {}
        package init(code: String, records: Int64, digest: String) {
            (self.code, self.records, self.digest) = (code, records, digest)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("dataset", &code)
            coder.required("records", &records)
            coder.required("digest", &digest)
        }
    }
}

/// The request of `cluster.rescan`.
package struct RescanRequest: AdminRequestBody {
    /// Begins a rescan unless one is in progress. False only asks how far it is.
    package var begins = false

    package init() {}
    package init(begins: Bool = false) { self.begins = begins }

    package mutating func codeMembers(_ coder: inout MemberCoder) { coder.flag("begin", &begins) }

    package var isReadOnly: Bool { !begins }
}

/// The answer of `cluster.rescan`.
package struct RescanStatus: AdminObject {
    package enum State: String, CaseIterable, AdminValue { case idle, running, failed, ended }

    /// The number of the newest rescan since the node started, from 1; 0 if there was none.
    package var number: Int64 = 0
    package var state = State.idle
    /// The progress, while the rescan is running.
    package var progress: Progress?
    /// Why it has failed.
    package var reason: String?
    /// The result, once the job has ended.
    package var result: Result?

    package init() {}
    package init(number: Int64, state: State, progress: Progress? = nil, reason: String? = nil, result: Result? = nil) {
        (self.number, self.state, self.progress, self.reason, self.result) = (number, state, progress, reason, result)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("number", &number)
        coder.required("state", &state)
        switch state {
        case .idle: break
        case .running: coder.group(&progress)
        case .failed: coder.required("reason", &reason)
        case .ended: coder.group(&result)
        }
    }
}

extension RescanStatus {
    /// Records that were read so far, and in all.
    package struct Progress: AdminObject {
        package var examined: Int64 = 0
        package var total: Int64 = 0

        package init() {}
        package init(examined: Int64, total: Int64) {
            (self.examined, self.total) = (examined, total)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("examined", &examined)
            coder.required("total", &total)
        }
    }

    /// What a rescan found in the state as of one index.
    package struct Result: AdminObject {
        package var appliedIndex: Int64 = 0
        package var datasets: [Dataset] = []

        package init() {}
        package init(appliedIndex: Int64, datasets: [Dataset]) {
            (self.appliedIndex, self.datasets) = (appliedIndex, datasets)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("appliedIndex", &appliedIndex)
            coder.required("datasets", &datasets)
        }
    }

    /// `records` and `digest` are what the node wrote; `found` and `foundDigest` are what it has read now.
    package struct Dataset: AdminObject {
        package var code = ""
        package var isSound = false
        package var records: Int64 = 0
        package var found: Int64 = 0
        package var digest = ""
        package var foundDigest = ""
        /// Records that do not match their checksums.
        package var damaged: Int64 = 0
        /// The digest of the keys and values alone.
        package var content: String = ""

        package init() {}
        package init(
            code: String, isSound: Bool, records: Int64, found: Int64, digest: String, foundDigest: String,
            damaged: Int64, content: String
        ) {
            (self.code, self.isSound, self.records, self.found) = (code, isSound, records, found)
            (self.digest, self.foundDigest, self.damaged, self.content) = (digest, foundDigest, damaged, content)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("dataset", &code)
            coder.required("sound", &isSound)
            coder.required("records", &records)
            coder.required("found", &found)
            coder.required("digest", &digest)
            coder.required("foundDigest", &foundDigest)
            coder.required("damaged", &damaged)
            coder.required("content", &content)
        }
    }
}
