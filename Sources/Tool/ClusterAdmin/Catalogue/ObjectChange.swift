import AdminWire
import Catalogue
import Console
import KhoClient
import Localization

/// A change of one catalogue object, and where it was asked for.
package struct ObjectChange: Equatable, Sendable {
    /// What is done with the object that the document describes or, for all but `apply`, names.
    package enum Verb: String, Sendable { case apply, approve, suspend, revoke, activate, deactivate, delete, admit }

    /// The kind of the object.
    package var kind: ObjectKind
    var verb = Verb.apply
    /// The object, or the members that name it.
    package var document: Document
    /// `file:line`; nil if it was asked for on the command line.
    package var place: String?
    /// Whether it must be in one request with the change before it.
    var joinsPrevious: Bool = false
    /// As in `ApplyRequest`.
    var consent: [String]?
    package var isForced: Bool = false

    /// The code by which a node answers: `agency/system` for a principal.
    package var code: String {
        // YAML reads a code such as 219 as a number.
        func text(_ name: String) -> String { document[name]?.string ?? document[name]?.int.map { String($0) } ?? "?" }
        return kind == .principal ? "\(text("agency"))/\(text("code"))" : text("code")
    }

    /// Kind and code, as `ChangedObject.objectName`.
    package var objectName: String { "\(kind.name) \(code)" }

    /// The change as a node takes it.
    package var request: ApplyRequest {
        var request = ApplyRequest(
            kind: kind.name, verb: verb == .apply ? nil : verb.rawValue, object: document, isForced: isForced)
        request.consent = consent
        return request
    }

    /// A change of the object with this code, which is `AGENCY/SYSTEM` for a principal.
    package static func named(_ code: String, _ kind: ObjectKind, _ verb: Verb) throws(CommandError) -> ObjectChange {
        guard kind == .principal else { return ObjectChange(kind: kind, verb: verb, document: ["code": .string(code)]) }
        let parts = code.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, !parts.contains("") else {
            throw .usage("a principal is named AGENCY/SYSTEM, not \"\(code)\"", remedy: "kho principal list")
        }
        return ObjectChange(kind: kind, verb: verb, document: ["agency": .string(parts[0]), "code": .string(parts[1])])
    }
}

extension [ObjectChange] {
    /// The changes of files in an order in which each object comes after those that it can name: files of a folder come
    /// in the order of their names, which says nothing about their contents. Objects of the same rank keep their order.
    package init(_ objects: [WrittenObject]) {
        func isRetired(_ principal: Document) -> Bool {
            principal["role"] == "administrator" && principal["active"] == false
        }
        func rank(_ object: WrittenObject) -> Int {
            switch object.kind {
            case .agency: 0
            // Issuers name gateways; consumers have identities there, and may be whom all tokens of another one stand
            // for. An administrator is deactivated after its successor is made.
            case .principal: object.document["identities"] == nil && !isRetired(object.document) ? 1 : 3
            case .issuer: object.document["principal"] == nil ? 2 : 4
            case .dataset: object.document["kind"] == "codeList" ? 5 : 6
            case .group: 7
            case .agreement: 8
            case .revocation, .rules: 9
            }
        }
        self = (0...9).flatMap { wanted in
            let changes = objects.filter { rank($0) == wanted }.map {
                ObjectChange(kind: $0.kind, document: $0.document, place: $0.place)
            }
            return wanted == 5 ? changes.afterTheirCodeLists() : changes
        }
    }

    /// Code lists, each after those that its fields take values from.
    private func afterTheirCodeLists() -> [ObjectChange] {
        let positions = Dictionary(indices.map { (self[$0].code, $0) }) { first, _ in first }
        var (seen, ordered) = (Set<Int>(), [ObjectChange]())
        func add(_ position: Int) {
            guard seen.insert(position).inserted else { return }
            for field in self[position].document["fields"]?.array ?? [] {
                if let list = field["codeList"]?.string.flatMap({ positions[$0] }) { add(list) }
            }
            ordered.append(self[position])
        }
        for position in indices { add(position) }
        return ordered
    }

    /// Whether a principal might take an identity in one request, and another give it up in a later one.
    package var mayMoveIdentitiesApart: Bool {
        contains { $0.kind == .principal && $0.document["identities"] != nil } && divided().count > 1
    }

    /// Puts the principals between which identities move into one request.
    ///
    /// - Parameter principals: the cluster's.
    package mutating func joinMovingIdentities(among principals: [Document]) {
        func identities(of principal: Document) -> [[UInt8]] {
            (principal["identities"]?.members ?? []).map { member in
                [UInt8]("\(member.name) \(member.value.string ?? member.value.int.map { String($0) } ?? "")".utf8)
            }
        }
        var holders: [[UInt8]: String] = [:]
        for principal in principals {
            for key in identities(of: principal) {
                holders[key] = ObjectChange(kind: .principal, document: principal).code
            }
        }
        var moving: Set<String> = []
        for change in self where change.kind == .principal {
            for holder in identities(of: change.document).compactMap({ holders[$0] }) where holder != change.code {
                moving.formUnion([holder, change.code])
            }
        }
        func moves(_ change: ObjectChange) -> Bool {
            change.kind == .principal && change.document["identities"] != nil && moving.contains(change.code)
        }
        guard let first = firstIndex(where: moves) else { return }
        var joined = filter(moves)
        for position in joined.indices.dropFirst() { joined[position].joinsPrevious = true }
        removeAll(where: moves)
        insert(contentsOf: joined, at: first)
    }

    /// Throws if two documents describe one object: the later would silently replace the earlier.
    package func expectEachOnce() throws(CommandError) {
        var places: [String: String] = [:]
        for change in self where change.document["code"] != nil {
            guard let place = change.place else { continue }
            // A file that the command line names twice counts once.
            if let first = places.updateValue(place, forKey: change.objectName), first != place {
                let object: Message = "\(words: change.kind.name) \(change.code)"
                throw CommandError.badData(
                    "\(object) is described twice, here and at \(first)",
                    remedy: "give one of them another code, or join them"
                ).at(place)
            }
        }
    }

    /// A warning for each agreement that has the action `export` without `scan`, and so allows no export.
    package var exportWarnings: [Message] {
        compactMap { change -> Message? in
            let actions = change.document["actions"]?.array ?? []
            guard change.kind == .agreement, actions.contains("export"), !actions.contains("scan") else { return nil }
            let warning: Message = "the action export allows nothing; kho export needs scan"
            // A proposal has no code yet.
            return change.document["code"] == nil ? warning : "\(Message("agreement \(change.code)")): \(warning)"
        }
    }

    /// The changes in requests that each take effect as a whole: as few as the bounds allow.
    func divided(changesMax: Int = ChangeLimits.changes, bytesMax: Int = ChangeLimits.bytes) -> [ArraySlice<
        ObjectChange
    >] {
        var parts: [ArraySlice<ObjectChange>] = []
        while let start = parts.last?.endIndex ?? indices.first, start < count {
            parts.append(part(from: start, changesMax: changesMax, bytesMax: bytesMax))
        }
        return parts
    }

    /// The changes from an index on that fit one request; at least one.
    func part(from start: Int, changesMax: Int, bytesMax: Int = ChangeLimits.bytes) -> ArraySlice<ObjectChange> {
        var bytes = 0
        let most = self[start...].prefix(Swift.max(1, changesMax))
        let end = most.indices.first { position in
            bytes += self[position].request.document.encoded().count
            return bytes > bytesMax && position > start
        }
        let cut = end ?? most.endIndex
        return self[start..<((start + 1...cut).last { $0 == count || !self[$0].joinsPrevious } ?? cut)]
    }

    /// A node's refusal of a request with these changes, said of the object that it is about:
    /// `dataset.yaml:14: dataset ho-kinh-doanh: fields[2].kind: expected …`.
    func told(_ error: WireError) -> CommandError {
        // The refusal of a whole request is about its only object too.
        let found = Self.position(in: error.path) ?? (count == 1 ? (0, error.path) : nil)
        guard let (position, rest) = found, indices.contains(position) else { return CommandError(error) }
        let change = self[position]
        var error = error
        error.path = change.place == nil ? "" : rest
        var told = CommandError(error, target: "\(words: change.kind.name) \(change.code)")
        told.place = change.place
        if error.path.isEmpty, error.detail.hasPrefix(change.objectName + " ") { told.object = nil }
        // What a node refuses in a file is the file's fault.
        if change.place != nil, error.code == .refused || error.code == .invalidRequest { told.status = .badData }
        return told
    }

    /// Splits `changes[3].fields[2].kind` into 3 and `fields[2].kind`.
    private static func position(in path: String) -> (Int, String)? {
        guard path.hasPrefix("changes["), let end = path.firstIndex(of: "]") else { return nil }
        guard let position = Int(path[..<end].dropFirst("changes[".count)) else { return nil }
        let rest = path[path.index(after: end)...]
        return (position, String(rest.first == "." ? rest.dropFirst() : rest))
    }
}

/// Bounds of one request that changes the catalogue.
enum ChangeLimits {
    /// Changes, and bytes of them, that take effect as one entry of the log: every node applies it in one go.
    static let changes = Limits.catalogueChanges
    static let bytes = 1 << 20
}
