import Core

/// Making groups, and changing who is in them. Leaving is a withdrawal, which only the verb `admit` takes back.
extension Catalogue {
    /// The group as `apply` takes it.
    package func document(of group: Group) -> Document {
        [
            "code": .string(group.code), "name": .string(group.name),
            "members": .array(group.members.map { .string($0.code) }),
        ]
    }

    /// Makes the group as a whole document says, apart from the members that have left.
    mutating func applyGroup(_ document: Document, at index: LogIndex, time: LogTime) throws(CatalogueError)
        -> CatalogueResult
    {
        let reader = try DocumentReader(document, level: level, allowed: ["code", "name", "members"])
        let code = try reader.code("code")
        let old = group(code: code)
        let name = try reader.optionalText("name") ?? code
        let id = GroupID(try freshID(keeping: old?.number, groups.count, of: .group))
        let former = withdrawals[Withdrawal.name(.group, code)]?.formerMembers ?? []
        var new = old ?? Group(id: id, code: code, name: name, left: former)
        new.name = name
        let listed = try reader.memberCodes(atMost: Limits.groupMembers) ?? []
        let left = Set(new.left)
        new.dismiss(Set(new.members.map(\.code)).subtracting(listed))
        var result = try join(listed, skipping: left, new, replacing: old, at: index, time: time)
        let skipped = listed.filter(left.contains)
        guard !skipped.isEmpty else { return result }
        let codes = skipped.abridged(separator: " ")
        let reason = "a file does not bring back a member that has left; kho group admit \(code) \(codes)"
        result.notes.append(CatalogueNote(kept: "members", reason: reason))
        return result
    }

    /// Adds members to a group, also such as have left it.
    mutating func admit(_ document: Document, at index: LogIndex, time: LogTime) throws(CatalogueError)
        -> CatalogueResult
    {
        let reader = try DocumentReader(document, level: level, allowed: ["code", "members"])
        let old = try group(reader, "code")
        guard let codes = try reader.memberCodes(atMost: Limits.groupMembers) else {
            throw CatalogueError(path: "members", message: "missing")
        }
        return try join(codes, skipping: [], old, replacing: old, at: index, time: time)
    }

    /// Stores the group with these members added. They wait under the agreements that an owner has decided, under
    /// those that are over, of which they are to learn nothing, and on datasets for which they are stopped.
    private mutating func join(
        _ codes: [String], skipping skipped: Set<String>, _ group: Group, replacing old: Group?, at index: LogIndex,
        time: LogTime
    ) throws(CatalogueError) -> CatalogueResult {
        var joining: [Group.Member] = []
        var known = skipped.union(group.members.map(\.code))
        for (place, code) in codes.enumerated() where known.insert(code).inserted {
            joining.append(
                Group.Member(code: code, consumer: try party(code, at: "members[\(place)]"), joinedAt: index))
        }
        var new = group
        new.members = (group.members + joining).sorted { $0.code < $1.code }
        new.left = group.left.filter { new.member($0) == nil }
        try Self.expectValid(new)
        var result = try result(new, replacing: old, code: new.code)
        var decided: [Agreement] = []
        let deleted = joining.isEmpty ? [] : deletedStops
        for var agreement in joining.isEmpty ? [] : agreements(with: .group(new.id)) {
            var waiting = agreement.isOwnersDecision || agreement.isOver(at: time) ? joining.map(\.code) : []
            if waiting.isEmpty, level.grantsNothingByOmission {
                waiting = stopped(among: joining, on: agreement.dataset, deleted: deleted)
            }
            guard !waiting.isEmpty else { continue }
            for code in waiting { agreement[member: code].holds.insert(.waiting) }
            result.alsoStored.append((Self.key(.agreement, agreement.number), agreement.encoded()))
            decided.append(agreement)
        }
        put(new)
        for agreement in decided { put(agreement) }
        return result
    }

    private static func expectValid(_ group: Group) throws(CatalogueError) {
        guard group.members.count <= Limits.groupMembers else {
            throw CatalogueError(path: "members", message: "expected at most \(Limits.groupMembers) members")
        }
        for member in group.members {
            let agency = Group.agency(in: member.code)
            guard agency != member.code, group.member(agency) != nil else { continue }
            throw CatalogueError(
                path: "members", message: "a group cannot have both \(agency) and its system \(member.code)")
        }
    }

    /// The agency or the consumer with this code.
    private func party(_ code: String, at path: String) throws(CatalogueError) -> Agreement.Consumer {
        if let agency = agency(code: code) { return .agency(agency.id) }
        guard let principal = principal(path: code) else {
            let codes = agencies.map(\.code) + principals.map { self.path(of: $0.id) }
            let hint = NearestName.hint(code, among: codes)
            throw CatalogueError(path: path, message: "no agency or principal has the code \(code)\(hint)")
        }
        guard principal.role == .consumer else {
            throw CatalogueError(path: path, message: "only a consumer can be a party")
        }
        return .principal(principal.id)
    }

    /// The group that a member of the document names.
    func group(_ reader: DocumentReader, _ name: String) throws(CatalogueError) -> Group {
        let code = try reader.text(name)
        if let group = group(code: code) { return group }
        throw CatalogueError(path: name, message: "no such group\(NearestName.hint(code, among: groups.map(\.code)))")
    }

    /// Throws if a group has this member.
    func expectNoGroup(has member: Agreement.Consumer) throws(CatalogueError) {
        guard let group = groups(with: member).first else { return }
        throw CatalogueError(
            path: "code", message: "it is a member of the group \(group.code); take it out of that group first")
    }
}

extension DocumentReader {
    /// A list of a group's members. In YAML the code 219 is a number.
    func memberCodes(_ name: String = "members", atMost countMax: Int) throws(CatalogueError) -> [String]? {
        guard let listed = try array(name) else { return nil }
        guard listed.count <= countMax else {
            throw CatalogueError(path: child(name), message: "expected at most \(countMax) members")
        }
        return try listed.indices.map { place throws(CatalogueError) in
            guard let code = listed[place].string ?? listed[place].int.map({ String($0) }), !code.isEmpty,
                code.utf8.count <= 2 * Limits.nameBytes + 1, Self.isCode(code.replacing("/", with: ""))
            else {
                throw CatalogueError(
                    path: "\(child(name))[\(place)]", message: "expected an agency's code, or agency/system")
            }
            return code
        }
    }
}

extension [String] {
    /// The first twenty, and an ellipsis for any others.
    package func abridged(separator: String = ", ") -> String {
        (prefix(20) + (count > 20 ? ["…"] : [])).joined(separator: separator)
    }
}
