/// The request of `node.drain`.
package struct DrainRequest: AdminRequestBody {
    /// False ends the draining.
    package var isOn = false
    package var sendsClientsAway: Bool?

    package init() {}
    package init(isOn: Bool, sendsClientsAway: Bool? = nil) {
        (self.isOn, self.sendsClientsAway) = (isOn, sendsClientsAway)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("on", &isOn)
        coder.optional("clients", &sendsClientsAway)
    }
}

/// The answer of `node.drain`.
package struct DrainAnswer: AdminObject {
    package var name = ""
    package var isDraining = false

    package init() {}
    package init(name: String, isDraining: Bool) {
        (self.name, self.isDraining) = (name, isDraining)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("draining", &isDraining)
    }
}

/// The request of `node.restart`.
package struct RestartRequest: AdminRequestBody {
    /// The `path` of the refusal by a node that would not start again with its files.
    package static let startCheckPath = "files"
    /// The `path` of the refusal of a reservation that another caller holds, or that has expired.
    package static let reservationPath = "reservation"

    package var isDryRun = false
    /// A number of the caller's choice. A dry run reserves the restart under it, and the restart itself is refused
    /// unless that reservation still holds.
    package var reservation: Int64?

    package init() {}
    package init(isDryRun: Bool = false, reservation: Int64? = nil) {
        (self.isDryRun, self.reservation) = (isDryRun, reservation)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.flag("dryRun", &isDryRun)
        coder.optional("reservation", &reservation)
    }

    package var isReadOnly: Bool { isDryRun }
}

/// The answer of `node.restart`.
package struct RestartAnswer: AdminObject {
    package var name = ""
    /// The number of starts on the data directory. The next process has a higher one.
    package var starts: Int64 = 0

    package init() {}
    package init(name: String, starts: Int64) {
        (self.name, self.starts) = (name, starts)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("starts", &starts)
    }
}

/// The answer of `node.rebuild`.
package struct RebuildAnswer: AdminObject {
    package var name = ""
    package var damage: String?

    package init() {}
    package init(name: String, damage: String?) {
        (self.name, self.damage) = (name, damage)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("damage", &damage)
    }
}

/// The answer of `node.rewrite`.
package struct RewriteAnswer: AdminObject {
    package var name: String = ""
    /// The number of starts on the data directory. The next process knows nothing of the request.
    package var starts: Int64 = 0
    /// The rewrite has ended when `RewriteStatus.ended` reaches this.
    package var number: Int64 = 0

    package init() {}
    package init(name: String, starts: Int64, number: Int64) {
        (self.name, self.starts, self.number) = (name, starts, number)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("name", &name)
        coder.required("starts", &starts)
        coder.required("number", &number)
    }
}
