import AdminClient
import AdminWire
import Catalogue
import Console
import KhoClient
import Localization

/// What changes of the catalogue did, or would do.
package struct ChangeOutcome: Sendable {
    /// What became of one object.
    struct Object: Sendable {
        var result: ChangedObject
        /// The result as it is printed: `{kind, code, effect, warnings?, index, place?}`.
        var row: Document
    }

    /// The result of each change, in the order of the requests.
    var objects: [Object] = []
    /// The differences that the nodes found.
    package var lines: [ChangeLine] = []
    /// Requests that took effect, each as a whole; 0 with nodes that take one object at a time.
    var requests = 0
    /// Changes that nodes up to release 0.7.0 have not compared, because too many before them differ.
    var uncompared = 0
    /// The cluster's level; nil if no node has said it.
    var level: Int64?
    /// The version of the catalogue that the first answer names.
    var policyIndex: Int64?
    /// Why the rest was not done.
    package var failure: CommandError?

    /// Whether anything differs from the files. Older nodes make no remarks.
    package var differs: Bool { lines.contains { !$0.isRemark } || changed > 0 }
}

/// Has nodes carry out changes of the catalogue.
package struct ChangeRun: Sendable {
    /// Calls `catalogue.change` with a request that holds these changes.
    let change: @Sendable (ChangeRequest, [ObjectChange]) async throws(CommandError) -> ChangeAnswer
    /// Calls `catalogue.apply`.
    let applyOne: @Sendable (ObjectChange) async throws(CommandError) -> AdminClient.Reply<ApplyAnswer>

    /// The time allowed for each object of a large request. After a timeout the node would go on, and the outcome would
    /// be unknown.
    private static let millisecondsOfChange = 60

    /// What the changes would do. Throws if the nodes would refuse one of them.
    package func preview(_ changes: [ObjectChange]) async throws(CommandError) -> ChangeOutcome {
        var outcome = ChangeOutcome()
        // A later object may name an earlier one, so the node holds the result so far. A node up to release 0.7.0 holds
        // none, and gets what differs again each time.
        var held: Int64?
        var differing: [ObjectChange] = []
        var start = 0
        while start < changes.count, differing.count <= ChangeLimits.repeated {
            let part = changes.part(from: start, changesMax: ChangeLimits.changes - differing.count)
            let answer = try await ask(
                differing + part, isDryRun: true, held: held, holds: part.endIndex < changes.count)
            outcome.take(answer, part, behind: differing.count)
            held = answer.held
            differing += zip(part, outcome.objects[start...]).filter { $1.result.isChanged }.map(\.0)
            if held != nil { differing = [] }
            start = part.endIndex
        }
        outcome.uncompared = changes.count - start
        return outcome
    }

    /// Carries the changes out: as one entry of the log, or as several if they are too many for one. Then only what
    /// differs is sent, and nothing if the nodes refuse something of what they could compare.
    ///
    /// - Parameter plan: their preview. Its risks have consent, as long as nobody else changes the catalogue.
    package func apply(_ changes: [ObjectChange], as plan: ChangeOutcome? = nil) async -> ChangeOutcome {
        var outcome = ChangeOutcome()
        var rest = changes
        for (position, object) in (plan?.objects ?? []).enumerated() { rest[position].consent = object.result.risks }
        var policyIndex = plan?.risks.isEmpty == false ? plan?.policyIndex : nil
        var isSent = false
        do throws(CommandError) {
            if rest.divided().count > 1 {
                let preview = if let plan { plan } else { try await self.preview(changes) }
                outcome = preview.unchanged
                rest = zip(rest, preview.objects).filter { $1.result.isChanged }.map(\.0)
                rest += changes.suffix(preview.uncompared)
            }
            let parts = rest.divided()
            if parts.count > 1 {
                StandardStreams.note("applying in \(parts.count) steps; if it is interrupted, repeat the command")
            }
            for part in parts {
                isSent = true
                let answer = try await ask(Array(part), isDryRun: false, at: policyIndex)
                if policyIndex != nil { policyIndex = answer.policyIndex }
                outcome.take(answer, part)
                outcome.requests += 1
            }
        } catch {
            if error.number == ErrorCode.unsupported.rawValue, outcome.requests == 0 {
                return await applyOneByOne(changes)
            }
            outcome.failure = error.after(outcome.changed, of: changes.count)
            // A request whose answer is lost is sent again, so a failure to reach a node says nothing of its effect.
            if isSent, changes.count > 1, error.status == .tryAgain || error.status == .unreachable {
                let applied = ClusterStatus.counted(outcome.changed, "object")
                outcome.failure?.details = error.details + ["\(applied) applied, and perhaps more; repeat the command"]
            }
        }
        return outcome
    }

    private func ask(
        _ changes: [ObjectChange], isDryRun: Bool, held: Int64? = nil, holds: Bool = false, at policyIndex: Int64? = nil
    ) async throws(CommandError) -> ChangeAnswer {
        var request = ChangeRequest(changes: changes.map(\.request), isDryRun: isDryRun)
        request.held = held
        request.holds = holds
        request.policyIndex = policyIndex
        let answer = try await change(request, changes)
        guard held == nil || answer.held != nil else { throw .nodeChanged }
        guard answer.objects.count == changes.count else {
            throw .bug("the answer to catalogue.change does not cover every object")
        }
        return answer
    }

    /// Applies the changes one by one, for nodes of the first release, which know no request with several objects.
    private func applyOneByOne(_ changes: [ObjectChange]) async -> ChangeOutcome {
        var outcome = ChangeOutcome()
        for change in changes {
            do throws(CommandError) {
                guard change.verb == .apply else { throw .olderNodes("do this") }
                let reply = try await applyOne(change)
                outcome.objects.append(
                    .init(result: reply.answer.object, row: reply.document.with(place: change.place)))
            } catch {
                outcome.failure = error.after(outcome.objects.count, of: changes.count)
                return outcome
            }
        }
        return outcome
    }
}

extension ChangeRun {
    /// - Parameter told: says a node's refusal of some changes in the caller's words.
    package init(
        _ administration: Administration,
        told: @escaping @Sendable ([ObjectChange], WireError) -> CommandError? = { $0.told($1) }
    ) {
        // A change has a new connection: on one that was lost meanwhile, its outcome would be unknown.
        let previewing = administration.keepingConnection()
        self.init(
            change: { request, changes throws(CommandError) in
                let patience = Duration.milliseconds(Self.millisecondsOfChange * changes.count)
                let nodes = request.isDryRun ? previewing : administration
                return try await nodes.call(.catalogueChange, request, atLeast: patience) { told(changes, $0) }
            },
            applyOne: { change throws(CommandError) in
                try await administration.reply(.catalogueApply, change.request) { told([change], $0) }
            })
    }
}

extension ChangeOutcome {
    /// Adds a node's answer about these changes. The first `known` of the answer were compared before.
    mutating func take(_ answer: ChangeAnswer, _ changes: ArraySlice<ObjectChange>, behind known: Int = 0) {
        for (object, change) in zip(answer.objects.dropFirst(known), changes) {
            let index = object.isChanged ? answer.index : nil
            let row = Document.object((object.document.members ?? []) + [.init("index", index.document)])
            objects.append(Object(result: object, row: row.with(place: change.place)))
        }
        level = answer.level
        policyIndex = policyIndex ?? answer.policyIndex
        let names = Set(answer.objects.prefix(known).map(\.objectName))
        lines += answer.lines.filter { !names.contains($0.objectName) }
    }

    /// The number of objects that have changed.
    package var changed: Int { objects.count { $0.result.isChanged } }

    /// The outcome for the objects that stay as they are.
    fileprivate var unchanged: ChangeOutcome {
        let objects = objects.filter { !$0.result.isChanged }
        let names = Set(objects.map(\.result.objectName))
        return ChangeOutcome(objects: objects, lines: lines.filter { names.contains($0.objectName) })
    }
}

extension ChangedObject {
    var objectName: String { "\(kind) \(code)" }
}

extension ChangeLine {
    var objectName: String { "\(kind) \(code)" }
}

extension Document {
    fileprivate func with(place: String?) -> Document {
        guard let place else { return self }
        return .object((members ?? []) + [.init("place", .string(place))])
    }
}

extension CommandError {
    /// 1010: the nodes are older than this program.
    package static func olderNodes(_ what: String) -> CommandError {
        CommandError(
            ErrorCode.unsupported.rawValue, "the nodes run a release that cannot \(words: what)",
            remedy: "kho cluster status shows their versions; upgrade them first")
    }

    /// The same error with what was done before it, where there was more to do.
    package func after(_ applied: Int, of count: Int) -> CommandError {
        guard count > 1, number != ErrorCode.outcomeUnknown.rawValue else { return self }
        var error = self
        let before: Message =
            "only \(ClusterStatus.counted(applied, "object")) before it \(words: applied == 1 ? "is" : "are") applied"
        error.details.append(applied == 0 ? "nothing was applied" : before)
        return error
    }
}
