import Console
import Core
import Files
import Glibc
import KhoClient
import Messages

/// The loop of `kho watch`: asks, prints the answer, and then saves its position.
struct Follower {
    /// The dataset as it was last described, and what a position in it is bound to.
    private struct Look {
        let dataset: DatasetDescription
        let fields: [FieldDefinition]
        let subject: PositionFile.Subject

        func hasNames(of other: Look) -> Bool {
            dataset.id == other.dataset.id
                && fields.elementsEqual(other.fields) { $0.id == $1.id && $0.name.utf8.elementsEqual($1.name.utf8) }
        }
    }

    private let command: WatchCommand
    private let output: ConfirmedOutput
    private let interruption: Interruption
    private var file: PositionFile
    private var lines = ChangeLines()
    private var client: KhoClient?
    private var look: Look?
    /// The number of the error that was last told, until an answer comes.
    private var trouble: UInt16?

    /// Between two tries: while the cluster is away, and at a daily limit, which its owner may raise.
    private static let pause = Duration.seconds(1), pauseAtLimit = Duration.seconds(60)

    /// Closes the file when the command ends, however it ends.
    init(command: WatchCommand, output: ConfirmedOutput, file: PositionFile) {
        (self.command, self.output, self.file) = (command, output, file)
        interruption = Interruption { file.close() }
    }

    mutating func run() async throws(CommandError) {
        defer {
            client?.close()
            interruption.cleanUp()
        }
        while command.follow || !lines.endsWhole {
            do throws(CommandError) { try await step() } catch {
                guard command.follow, [.unreachable, .tryAgain].contains(error.status) else { throw error }
                if trouble != error.number {
                    StandardStreams.warn("\(error.headline); kho watch keeps trying")
                    for detail in error.details { StandardStreams.tell("  \(detail)") }
                }
                trouble = error.number
                let isLimit = error.number == WireError.limitReached.number
                try? await Task.sleep(for: isLimit ? Self.pauseAtLimit : Self.pause)
            }
        }
    }

    /// One request.
    private mutating func step() async throws(CommandError) {
        if client == nil { client = try await command.cluster.client() }
        guard let client else { return }
        if look == nil { look = try await described(client) }
        guard let before = look else { return }
        let position = try file.position(for: before.subject)
        // A node that falls silent is noticed only after the wait and the time limit.
        let longest = min(Int(command.cluster.timeout.milliseconds), Limits.watchWaitMilliseconds)
        let answer: Changes
        do throws(KhoError) {
            answer = try await client.changeBytes(
                of: before.dataset.id, since: position,
                waitMilliseconds: lines.endsWhole && trouble == nil ? longest : 0,
                prefix: KeyText.typed(command.prefix ?? ""), fromNow: command.fromNow, rows: Limits.scanBatchRecords,
                ReadOptions(
                    fields: command.fields == nil ? nil : before.fields.map(\.id), context: command.disclosure.context))
        } catch {
            let failure = explained(error, before.dataset)
            // A dataset that was deleted and made again has another number.
            guard failure.number == ErrorCode.denied.rawValue, let now = try? await described(client),
                now.dataset.id != before.dataset.id
            else { throw failure }
            look = now
            return
        }
        if answer.info.policyIndex != before.dataset.describedAt || answer.begins {
            look = try await described(client)
            // It is not known under which of the two the answer was made, so it is asked for again.
            guard look?.hasNames(of: before) == true else { return }
        }
        if trouble != nil { StandardStreams.note("the cluster answers again, and kho watch goes on") }
        trouble = nil
        try take(answer, before)
    }

    private mutating func take(_ answer: Changes, _ look: Look) throws(CommandError) {
        let bytes: [UInt8]
        do throws(RecordError) { bytes = try lines.lines(of: answer, fields: look.fields) } catch {
            throw RecordWriterError.record(error).commandError
        }
        interruption.hold()
        do throws(FileError) { try output.write(bytes) } catch {
            interruption.cleanUp()
            StandardStreams.end(STDOUT_FILENO, error.code)
        }
        defer { interruption.allow() }
        try file.save(answer.position, of: look.subject)
    }

    private func described(_ client: KhoClient) async throws(CommandError) -> Look {
        let dataset = try await client.dataset(named: command.dataset)
        let fields = try dataset.fields(named: command.fields)
        let identity: KhoIdentity
        do throws(KhoError) { identity = try await client.identity() } catch { throw CommandError(error) }
        let subject = PositionFile.Subject(
            cluster: identity.clusterName, principal: identity.principal, dataset: dataset.code,
            prefix: RecordRows.text(of: KeyText.typed(command.prefix ?? "")),
            fields: command.fields == nil ? nil : fields.map { ($0.name, Int64($0.id.rawValue)) })
        return Look(dataset: dataset, fields: fields, subject: subject)
    }

    private func explained(_ error: KhoError, _ dataset: DatasetDescription) -> CommandError {
        var failure = CommandError(error)
        switch failure.number {
        case WireError.noChanges.number:
            failure.message = "dataset \(dataset.code) does not keep its changes"
            failure.details = ["they can be kept from level 3 on, to which kho cluster upgrade raises the cluster"]
            let turnOn = "(kho dataset show \(dataset.code) -o yaml; echo 'changes: true') | kho apply -f -"
            failure.remedy = "as an administrator: \(turnOn)"
        case ErrorCode.denied.rawValue:
            failure.message = "to follow dataset \(dataset.code) you need the actions watch and scan"
            failure.remedy = "ask its owner \(dataset.owner) for an agreement with both"
        case ErrorCode.unsupported.rawValue:
            return .olderNodes("do this")
        case ErrorCode.invalidToken.rawValue:
            failure.message = "the position in \(file.path) is damaged, or of an earlier cluster or principal"
            (failure.details, failure.remedy) = ([], command.anew)
        case WireError.limitReached.number:
            failure.details.append("\(file.path) has the position after the last line; nothing is lost")
        default: break
        }
        return failure
    }
}
