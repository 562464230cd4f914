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
    /// Requests that took effect, each as a whole.
    var requests = 0
    /// The version of the catalogue that the first answer names.
    var policyIndex: Int64?
    /// Why the rest was not done.
    package var failure: CommandError?

    /// Whether anything differs from the files.
    package var differs: Bool { lines.contains { !$0.isRemark } || changed > 0 }
}

/// Has nodes carry out changes of the catalogue.
package struct ChangeRun: Sendable {
    /// Calls `catalogue.change` with a request that holds these changes.
    let change: @Sendable (ChangeRequest, [ObjectChange]) async throws(CommandError) -> ChangeAnswer

    /// The time allowed for each object of a large request. After a timeout the node would go on, and the outcome would
    /// be unknown.
    private static let millisecondsOfChange = 60

    /// What the changes would do. Throws if the nodes would refuse one of them.
    package func preview(_ changes: [ObjectChange]) async throws(CommandError) -> ChangeOutcome {
        var outcome = ChangeOutcome()
        // A later object may name an earlier one, so the node holds the result so far.
        var held: Int64?
        for part in changes.divided() {
            let answer = try await ask(Array(part), isDryRun: true, held: held, holds: part.endIndex < changes.count)
            outcome.take(answer, part)
            held = answer.held
        }
        return outcome
    }

    /// Carries the changes out: as one entry of the log, or as several if they are too many for one. Then only what
    /// differs is sent, and nothing if the nodes refuse one of them.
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
        guard answer.objects.count == changes.count else {
            throw .bug("the answer to catalogue.change does not cover every object")
        }
        return answer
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
            })
    }
}

extension ChangeOutcome {
    /// Adds a node's answer about these changes.
    mutating func take(_ answer: ChangeAnswer, _ changes: ArraySlice<ObjectChange>) {
        for (object, change) in zip(answer.objects, changes) {
            let index = object.isChanged ? answer.index : nil
            let row = Document.object((object.document.members ?? []) + [.init("index", index.document)])
            objects.append(Object(result: object, row: row.with(place: change.place)))
        }
        policyIndex = policyIndex ?? answer.policyIndex
        lines += answer.lines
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
