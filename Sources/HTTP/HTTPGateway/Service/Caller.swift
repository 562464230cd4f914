import Core
import KhoClient
import Synchronization
import Wire

/// A caller, with what is known of the datasets that it has asked for. Shared by the requests of one token.
package final class Caller: Sendable {
    package enum Kind: Sendable, Equatable {
        case anonymous
        case token
    }

    package let kind: Kind
    /// The client that asks as this caller.
    package let client: KhoClient
    /// The caller as `role/agency/system`, or `anonymous`.
    package let principal: String
    package let load: PrincipalLoad
    /// The gate that the caller's counts and its scans with a condition or an order pass. Only the anonymous caller has
    /// one.
    let gate: QueryLimiter?
    private let views = Mutex<[String: DatasetView]>([:])
    private let over = Atomic(false)

    init(kind: Kind, client: KhoClient, principal: String, load: PrincipalLoad, gate: QueryLimiter? = nil) {
        self.kind = kind
        self.client = client
        self.principal = principal
        self.load = load
        self.gate = gate
    }

    /// Whether the token has expired, or may stand for somebody else now: the next request asks the cluster who it is.
    var isOver: Bool { over.load(ordering: .relaxed) }

    /// The caller for the rest of one long request, which the expiry of its token does not end. Use it only after this
    /// one has had an answer from the cluster in the same request: that shows that the token was good at its beginning.
    package var lasting: Caller {
        guard kind == .token else { return self }
        let client = client.withGrace(milliseconds: Bind.graceMillisecondsMax)
        return Caller(kind: kind, client: client, principal: principal, load: load)
    }

    /// Throws unless the token still stands for the same principal.
    func confirm() async throws(KhoError) {
        guard try await client.identity().principal == principal else { throw .node(WireError(.unauthenticated)) }
    }

    /// The consistency of the caller's reads: open data may be read from a copy.
    var consistency: Consistency {
        kind == .anonymous ? .stale(maxAgeMilliseconds: Limits.webAnonymousStalenessMilliseconds) : .linearizable
    }

    /// The problem that this caller is told for a failed call.
    package func problem(_ error: KhoError, _ view: DatasetView? = nil) -> Problem {
        if case let .node(error) = error, error.errorClass == .unauthenticated { over.store(true, ordering: .relaxed) }
        return Problem(error, fields: view?.description.schema.fields ?? [], hasToken: kind == .token)
    }

    /// The newest view, with its `importTerms`.
    package func viewForImport(_ code: String) async throws(Problem) -> DatasetView {
        let id = try await freshView(code).description.id
        do throws(KhoError) {
            let description = try await client.describeForImport(id)
            return DatasetView(description, policy: description.describedAt)
        } catch { throw problem(error) }
    }

    /// The dataset as the caller sees it; from memory, if it is there. An unknown and a hidden dataset give the same
    /// error, unless the caller's agreement for it is out of force.
    package func view(_ code: String) async throws(Problem) -> DatasetView {
        guard let view = views.withLock({ $0[code] }) else { return try await freshView(code) }
        // A pause begins and ends without a new policy index: an agreement's changes the fields, a dataset's the
        // statistics.
        guard let pause = view.description.summary?.pause, kind == .token || pause.hasBegun else { return view }
        return try await freshView(code)
    }

    /// Whether it has seen the dataset.
    func knows(_ code: String) -> Bool { views.withLock { $0[code] != nil } }

    /// The dataset as the cluster has it now.
    package func freshView(_ code: String) async throws(Problem) -> DatasetView {
        guard !code.isEmpty, code.utf8.count <= Limits.nameBytes, code.utf8.allSatisfy({ $0 < 0x80 }) else {
            throw .noDataset
        }
        let reply: Description
        do throws(KhoError) { reply = try await client.lookUp(code: code, consistency: consistency) } catch {
            throw problem(error)
        }
        guard let description = reply.datasets.first else {
            views.withLock { $0[code] = nil }
            throw reply.lapse.map(Problem.lapsed) ?? .noDataset
        }
        let view = DatasetView(description, policy: reply.info.policyIndex)
        views.withLock { $0[code] = view }
        return view
    }

    /// Answers by what the dataset looks like, again if rights have changed meanwhile: what is shown and how it is
    /// shown must be of the same rights.
    ///
    /// - Parameter fields: those that the request names. An answer for a paused one is of newer rights than the view.
    /// - Parameter body: gives the rights that the cluster answered under.
    func consistent<T>(
        _ code: String, naming fields: [String]? = nil,
        _ body: (DatasetView) async throws(Problem) -> (policy: LogIndex, value: T)
    ) async throws(Problem) -> (view: DatasetView, value: T) {
        var (view, isFresh) = (try await view(code), false)
        for _ in 0..<4 {
            let answer: (policy: LogIndex, value: T)
            do throws(Problem) { answer = try await body(view) } catch {
                // A cluster that does not answer would keep the caller waiting a second time.
                guard error.status != .serviceUnavailable else { throw error }
                guard !isFresh, let newer = try await newer(than: view, code) else { throw error }
                (view, isFresh) = (newer, true)
                continue
            }
            if answer.policy == view.policy, view.description.pause(ofFields: fields) == nil {
                return (view, answer.value)
            }
            over.store(true, ordering: .relaxed)
            (view, isFresh) = (try await freshView(code), true)
        }
        throw Problem(.unavailable, detail: "rights are being changed")
    }

    /// Whether an answer that was made under `policy` can be shown by `view`. Most changes of the catalogue concern
    /// others, and to read again would log the records and charge them to a daily limit a second time.
    func isShown(by view: DatasetView, _ policy: LogIndex) async throws(Problem) -> Bool {
        if policy == view.policy { return true }
        over.store(true, ordering: .relaxed)
        let newer = try await freshView(view.description.code)
        return newer.policy == policy && newer.description.isLike(view.description)
            && newer.description.schema.version == view.description.schema.version
    }

    /// How the dataset looks now, after an error: one that was closed meanwhile must give the error of `freshView`. Nil
    /// if nothing has changed.
    func newer(than view: DatasetView, _ code: String) async throws(Problem) -> DatasetView? {
        let newer = try await freshView(code)
        return newer.policy == view.policy && newer.description.isLike(view.description) ? nil : newer
    }
}

extension Problem {
    static let noDataset = Problem(
        .notFound,
        detail: "there is no such dataset, or it is not shown to you: see /v1/datasets, "
            + "and /v1/catalogue for those that a steward can ask for")

    /// The answer to a former consumer, whatever it asks of the dataset. It would take 404 for "not registered".
    static func lapsed(_ lapse: AgreementLapse) -> Problem {
        let denied = Problem(.denied)
        return switch lapse {
        case .expired: denied.saying("your agreement for this dataset has expired: ask the dataset's owner")
        case .suspended: denied.saying("your agreement for this dataset is suspended: ask the dataset's owner")
        case .revoked: denied.saying("your agreement for this dataset was revoked: ask the dataset's owner")
        case .ended: denied.saying("your agreement for this dataset has ended: ask the dataset's owner")
        }
    }

    /// Whether it is one of these answers. Its caller has then seen the dataset.
    package var isLapse: Bool { status == .forbidden && AgreementLapse.allCases.contains { self == .lapsed($0) } }
}
