import Core

/// The member `withdrawn` of a dataset's, an agreement's or a group's document: what verbs have taken away.
///
/// An export writes it. Applying it takes the same away in the administrator's name, and never gives anything.
package struct Withdrawn {
    /// The member's name.
    package static let key: String = "withdrawn"

    /// The lists of an agreement's members, and the state of those in each.
    private static let lists: [(name: String, state: AgreementState, holds: MemberState.Holds)] = [
        ("waiting", .proposed, .waiting), ("suspended", .suspended, .suspendedByAdministrator),
        ("revoked", .revoked, .revoked),
    ]

    fileprivate var pause: (from: LogTime, until: LogTime, reason: String)?
    fileprivate var members: [MemberState] = []
    fileprivate var left: [String] = []

    /// The member for an object that has this `meta`; nil if nothing is withdrawn.
    package static func document(ofMeta meta: Document) -> Document? {
        var members = Self.lists.map { name, state, _ in
            let held = (meta["members"]?.array ?? []).filter { $0["state"]?.string == state.rawValue }
            return Document.Member(name, .array(held.compactMap { $0["code"] }))
        }
        members.append(.init("left", meta["left"] ?? .array([])))
        members.removeAll { $0.value == .array([]) }
        if let pause = meta["pause"] {
            let (from, until, reason) = (pause["from"], pause["until"], pause["announced"]?["reason"])
            members.append(.init("pause", ["from": from ?? .null, "until": until ?? .null, "reason": reason ?? .null]))
        }
        return members.isEmpty ? nil : .object(members)
    }

    /// Nil if the change has no such member, or its kind cannot have one.
    init?(in change: CatalogueChange, at level: Level) throws(CatalogueError) {
        let known: [ObjectKind: [String]] = [
            .dataset: ["pause"], .agreement: ["pause"] + Self.lists.map(\.name), .group: ["left"],
        ]
        guard let document = change.document[Self.key], let allowed = known[change.kind] else { return nil }
        let reader = try DocumentReader(document, level: level, path: Self.key, allowed: allowed)
        left = try reader.memberCodes("left", atMost: Limits.catalogueObjects) ?? []
        for (name, _, holds) in Self.lists {
            let codes = try reader.memberCodes(name, atMost: Limits.catalogueObjects) ?? []
            members += codes.map { MemberState(code: $0, holds: holds) }
        }
        guard members.isEmpty || change.document["consumerGroup"] ?? .null != .null else {
            throw CatalogueError(path: "consumerGroup", message: "missing")
        }
        guard let written = reader.value("pause") else { return }
        let parts = try DocumentReader(
            written, level: level, path: reader.child("pause"), allowed: ["from", "until", "reason"])
        guard let from = try parts.moment("from", isEnd: false), let until = try parts.moment("until", isEnd: true),
            from < until, let reason = try parts.optionalText("reason", maxBytes: Limits.reasonBytes)
        else { throw CatalogueError(path: parts.path, message: "expected from, a later until, and reason") }
        pause = (from, until, reason)
    }

    /// Pauses from the earlier beginning to the later end, unless the pending pause covers this one.
    fileprivate func pause(_ pauses: inout Pauses, _ stamp: Stamp) {
        guard let pause, stamp.time < pause.until else { return }
        var stamp = stamp
        stamp.reason = pause.reason
        var new = Pause(from: max(pause.from, stamp.time), until: pause.until, announced: stamp)
        if let pending = pauses.pending(at: stamp.time) {
            if pending.from <= new.from, new.until <= pending.until { return }
            new.from = max(min(new.from, pending.from), stamp.time)
            new.until = max(new.until, pending.until)
        }
        pauses.set(new, at: stamp.time)
    }
}

extension Catalogue {
    /// Takes it from the object that a change has just applied, and adds that to the change's result.
    mutating func take(
        _ withdrawn: Withdrawn, into result: inout CatalogueResult, by actor: PrincipalID?, at index: LogIndex,
        time: LogTime
    ) {
        func stamp(_ act: Stamp.Act) -> Stamp {
            Stamp(act: act, time: time, principal: actor.map(path(of:)) ?? "", isBySteward: false)
        }
        let changed: CatalogueResult
        if result.kind == .dataset, let old = dataset(code: result.code) {
            var new = old
            withdrawn.pause(&new.pauses, stamp(.pause))
            guard new != old else { return }
            put(new)
            changed = Self.stored(new, isNew: false, code: new.code)
        } else if result.kind == .agreement, let old = agreement(code: result.code) {
            var new = old
            withdrawn.pause(&new.pauses, stamp(.pause))
            for var state in withdrawn.members where old.consumer.isGroup {
                let own = new[member: state.code]
                // As with a whole agreement, a file does not make a proposal of what was approved.
                if own.state == state.state || own.state == .revoked || (state.holds == .waiting && own.stamp != nil) {
                    continue
                }
                if state.holds != .waiting { state.stamp = stamp(state.holds == .revoked ? .revoke : .suspend) }
                new[member: state.code].restrict(to: state)
            }
            guard new != old else { return }
            put(new)
            changed = Self.stored(new, isNew: false, code: new.code)
        } else if let old = group(code: result.code) {
            var new = old
            new.dismiss(withdrawn.left)
            guard new != old else { return }
            put(new)
            changed = Self.stored(new, isNew: false, code: new.code)
        } else {
            return
        }
        result.stored = changed.stored
        self.changed(at: index)
        guard result.effect != .created else { return }
        result.effect = .updated
        result.notes.append(
            CatalogueNote(kept: Withdrawn.key, reason: "the file takes this away again", isRemark: true))
    }
}
