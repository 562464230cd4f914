import ClusterAdmin
import Console
import Core
import Glibc
import Inference
import KhoClient
import Localization
import Tabular

/// The loop of `kho watch`: asks, prints the answer, and then saves its position.
package struct Follower {
    /// What the command line asks for.
    package struct Options {
        let dataset: String
        let prefix: String?
        let fields: String?
        let follow: Bool
        let fromNow: Bool
        let context: RequestContext
        /// The remedy that begins a new copy.
        let anew: Message

        /// Takes the options of `kho watch` as they were typed.
        package init(
            dataset: String, prefix: String?, fields: String?, follow: Bool, fromNow: Bool, context: RequestContext,
            anew: Message
        ) {
            self.dataset = dataset
            self.prefix = prefix
            self.fields = fields
            self.follow = follow
            self.fromNow = fromNow
            self.context = context
            self.anew = anew
        }
    }

    /// The dataset as it was last described, and what a position in it is bound to.
    private struct View {
        let dataset: DatasetDescription
        let fields: [FieldDefinition]
        let subject: PositionFile.Subject

        func hasNames(of other: View) -> Bool {
            dataset.id == other.dataset.id
                && fields.elementsEqual(other.fields) { $0.id == $1.id && $0.name.utf8.elementsEqual($1.name.utf8) }
        }
    }

    private let options: Options
    private var output: ConfirmedOutput
    private let interruption: Interruption
    private var file: PositionFile
    private var lines = ChangeLines()
    private var access: ClusterAccess
    private var client: KhoClient?
    /// The cluster that the last check of the addresses has led to.
    private var cluster: ClusterID?
    private var view: View?
    /// The number of the error that was last told, until an answer comes.
    private var trouble: UInt16?
    /// The wait before the next try. It doubles with each try during a pause of sharing: that may last seconds or
    /// weeks, and each refusal is audited.
    private var patience = Self.pause

    /// The waits between two tries: while the cluster is away, and at a daily limit, which its owner may raise.
    private static let pause = Duration.seconds(1), pauseAtLimit = Duration.seconds(60)

    /// Closes the file when the command ends, however it ends.
    package init(_ options: Options, access: ClusterAccess, output: ConfirmedOutput, file: PositionFile) {
        (self.options, self.access, self.output, self.file) = (options, access, output, file)
        interruption = Interruption { file.close() }
    }

    /// Prints changes until the copy is whole or, with `follow`, until an error that will not pass.
    package mutating func run() async throws(CommandError) {
        defer {
            client?.close()
            interruption.cleanUp()
        }
        while options.follow || !lines.endsWhole {
            do throws(CommandError) { try await step() } catch {
                let isPaused = error.number == WireError.paused.number
                guard options.follow, isPaused || [.unreachable, .tryAgain].contains(error.status) else { throw error }
                patience = isPaused && trouble == error.number ? min(patience * 2, Self.pauseAtLimit) : Self.pause
                if trouble != error.number {
                    StandardStreams.warn("\(error.headline); kho watch keeps trying")
                    for detail in error.details { StandardStreams.tell("  \(detail)") }
                }
                trouble = error.number
                let isLimit = error.number == WireError.limitReached.number
                try? await Task.sleep(for: isLimit ? Self.pauseAtLimit : patience)
            }
        }
    }

    /// Sends one request and prints its answer.
    private mutating func step() async throws(CommandError) {
        if client == nil { try await connect() }
        guard let client else { return }
        if view == nil { view = try await described(client) }
        guard let before = view else { return }
        let position = try file.position(for: before.subject)
        // A node that falls silent is noticed only after the wait and the time limit.
        let longest = min(Int(access.timeout.milliseconds), Limits.watchWaitMilliseconds)
        let answer: Changes
        do throws(KhoError) {
            answer = try await client.changeBytes(
                of: before.dataset.id, since: position,
                waitMilliseconds: lines.endsWhole && trouble == nil ? longest : 0,
                prefix: KeyText.typed(options.prefix ?? ""), fromNow: options.fromNow, rows: Limits.scanBatchRecords,
                ReadOptions(
                    fields: options.fields == nil ? nil : before.fields.map(\.id), context: options.context))
        } catch {
            let failure = explained(error, before.dataset)
            // A dataset or a field that was made again has another number, and its old one may be another's.
            guard ![.unreachable, .tryAgain].contains(failure.status), let now = try? await described(client),
                !now.hasNames(of: before)
            else { throw failure }
            view = now
            return
        }
        if answer.begins, options.follow {
            // The client takes any address that answers, and another cluster always begins anew.
            let source = try await identity(client).clusterID
            try await connect()
            guard source == cluster else {
                view = nil
                return
            }
        }
        if answer.info.policyIndex != before.dataset.describedAt || answer.begins {
            view = try await described(self.client ?? client)
            // It is not known under which of the two the answer was made, so it is asked for again.
            guard view?.hasNames(of: before) == true else { return }
        }
        if trouble != nil { StandardStreams.note("kho watch goes on") }
        trouble = nil
        try take(answer, before)
    }

    /// Replaces the client by one that has checked which clusters answer, as every command does at its start.
    private mutating func connect() async throws(CommandError) {
        access = try access.forRecords()
        // `kho context use` is not meant for a command that runs already.
        access.contextName = try access.settings().context
        let new = try await access.client()
        client?.close()
        client = new
        let id = try await identity(new).clusterID
        // The check gives each of its warnings only once.
        if let old = cluster, old != id {
            StandardStreams.warn("kho watch now follows cluster \(id.description) in place of \(old.description)")
        }
        cluster = id
    }

    private func identity(_ client: KhoClient) async throws(CommandError) -> KhoIdentity {
        do throws(KhoError) { return try await client.identity() } catch { throw CommandError(error) }
    }

    private mutating func take(_ answer: Changes, _ view: View) throws(CommandError) {
        // The file decides, since its position is not sent where the fields have other numbers now.
        let skipped: Bool = answer.begins && options.fromNow && file.subject != nil
        if skipped {
            StandardStreams.doubt(
                "any changes of dataset \(view.dataset.code) since the position in \(file.path) were skipped")
            let cause: Message = "your rights or the fields have changed, the position is too old, or data was restored"
            let remedy: Message = "to see the records as they are now: kho scan \(shell: view.dataset.code)"
            for detail in [cause, remedy] { StandardStreams.tell("  \(detail)") }
        }
        let bytes: [UInt8]
        do throws(RecordError) { bytes = try lines.lines(of: answer, fields: view.fields, skipped: skipped) } catch {
            throw RecordWriterError.record(error).commandError
        }
        interruption.hold()
        do throws(FileError) { try output.write(bytes) } catch {
            interruption.cleanUp()
            StandardStreams.end(STDOUT_FILENO, error.code)
        }
        defer { interruption.allow() }
        try file.save(answer.position, of: view.subject)
    }

    private func described(_ client: KhoClient) async throws(CommandError) -> View {
        let identity = try await identity(client)
        let dataset: DatasetDescription
        do throws(CommandError) { dataset = try await client.dataset(named: options.dataset) } catch {
            guard error.number == ErrorCode.notFound.rawValue, let old = file.subject,
                (old.cluster, old.principal, old.dataset) == (identity.clusterName, identity.principal, options.dataset)
            else { throw error }
            throw CommandError(
                error.number, "you no longer see dataset \(old.dataset), or it was deleted",
                details: ["your copy is no longer kept up to date"],
                remedy: "ask the owner of the dataset for an agreement")
        }
        let fields = try await client.checking(dataset.code) { [options] () throws(CommandError) in
            try dataset.fields(named: options.fields)
        }
        let subject = PositionFile.Subject(
            cluster: identity.clusterName, principal: identity.principal, dataset: dataset.code,
            prefix: RecordRows.text(of: KeyText.typed(options.prefix ?? "")),
            fields: options.fields == nil ? nil : fields.map { ($0.name, Int64($0.id.rawValue)) },
            fromNow: options.fromNow)
        return View(dataset: dataset, fields: fields, subject: subject)
    }

    private func explained(_ error: KhoError, _ dataset: DatasetDescription) -> CommandError {
        var failure = CommandError(error)
        switch failure.number {
        case WireError.noChanges.number:
            failure.message = "dataset \(dataset.code) does not keep its changes"
            failure.details = []
            let turnOn = #"printf 'kind: dataset\ncode: \#(dataset.code)\nchanges: true\n' | kho apply -f -"#
            failure.remedy = "as an administrator: \(turnOn)"
        case ErrorCode.denied.rawValue:
            failure.message = "to follow dataset \(dataset.code) you need the actions watch and scan"
            failure.remedy = "ask its owner \(dataset.owner) for an agreement with both"
        case ErrorCode.invalidToken.rawValue:
            failure.message = "the position in \(file.path) is damaged, or of an earlier cluster or principal"
            (failure.details, failure.remedy) = ([], options.anew)
        case WireError.limitReached.number:
            failure.details.append("\(file.path) has the position after the last line; nothing is lost")
        default: break
        }
        return failure
    }
}
