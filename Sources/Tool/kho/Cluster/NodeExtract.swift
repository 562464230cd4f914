import ArgumentParser
import Authority
import Backup
import Catalogue
import ClusterAdmin
import Console
import Core
import Localization
import NodeFiles
import Records
import Recovery
import Replay
import Store
import Tabular
import Transfer
import Undo

extension NodeCommand {
    /// `kho node extract`
    struct Extract: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Write the records of one dataset in a backup or an archive to a file.",
            discussion: """
                For a dataset that was lost by mistake, such as by a wrong import. The file has all fields, as the dataset's \
                owner sees them; kho import --exact brings the records back unchanged.

                Records that were erased later are left out, as far as an archive knows them: the one of --archive, \
                and the files beside the backup. Without an archive, a dataset with personal data needs --force.

                Needs as much space in --scratch as kho node verify.
                """)

        @OptionGroup var sealed: SealedFile
        @Option(help: ArgumentHelp("Dataset code.", valueName: "code"))
        var dataset: String
        @OptionGroup var moment: MomentOptions
        @Option(
            help: ArgumentHelp("Write only these comma-separated fields, and the person's number.", valueName: "names"))
        var fields: String?
        @Option(
            name: .customLong("to"), help: ArgumentHelp("File to write (default: standard output).", valueName: "file"),
            completion: .file())
        var target: String?
        @Option(
            help: ArgumentHelp("Also write the dataset's definition to this new file.", valueName: "file"),
            completion: .file())
        var definition: String?
        @Option(help: "File format (default: by the file's name, else jsonl).")
        var format: ExportFormat?
        @Flag(help: "Write CSV for a spreadsheet: add a byte order mark, and escape formulas.")
        var bom: Bool = false
        @OptionGroup var text: ExactTextOption
        @Option(
            help: ArgumentHelp("With a backup: archive whose later erasures are repeated.", valueName: "directory"),
            completion: .directory)
        var archive: String?
        @OptionGroup var scratch: ScratchOptions
        @Flag(help: "Extract although later erasures may be unknown: the archive has a gap, or there is none.")
        var force: Bool = false

        func run() throws {
            let format = try target == nil && format == nil ? .jsonl : ExportFormat.format(format, file: target)
            guard format != .xlsx else {
                throw CommandError.usage(
                    "a workbook cannot hold every value", remedy: "--format jsonl, which kho import reads")
            }
            guard !bom || format == .csv else { throw CommandError.usage("--bom is for CSV", remedy: "--format csv") }
            _ = try text.dialect(bom: bom)
            try ProtectedFiles.check(target, inputs: [sealed.file, sealed.key])
            if let definition, FileAccess.exists(definition) || definition == target {
                throw CommandError.usage("--definition needs a new file of its own", remedy: "another file name")
            }
            guard try moment.isArchive(sealed.file) else { return try extractFromBackup(format) }
            guard archive == nil else { throw CommandError.usage("--archive is for a single backup") }
            try extractFromArchive(format)
        }

        private func extractFromBackup(_ format: ExportFormat) throws {
            let (file, key) = try sealed.open()
            let former = try told { () throws(RestoreError) in try StateImage(file, key: key).former }
            let archives = try ReachedArchives(
                after: NewClusterSource(.backup(path: sealed.file), of: former), named: archive, orOf: nil,
                key: sealed.key, ignoring: moment.ignored.ignoreErasuresOf)
            let folder: ArchiveScratch = try scratch.make(for: file)
            defer { folder.remove() }
            let erasures = try self.erasures(after: archives.account, isArchived: archives.isArchived, in: folder)
            let state = try sealed.copy(key: key, in: folder)
            let removals = try replaying { () throws(ReplayError) in try state.erase(erasures) }
            let erased = try erasures.admit(removals.filter { $0.dataset == dataset }, in: former.id, force: force)
            try replaying { () throws(ReplayError) in try state.finishLoads(of: dataset) }
            let records = try told { () throws(RestoreError) in try BackupRecords(state, dataset: dataset) }
            try check(records, knowsErasures: archives.reachesSource)
            erasures.tell(erased: erased, at: records.level)
            folder.remove()
            if let target { folder.remove(onInterruption: OutputFile.part(of: target)) }
            try write(records, format)
        }

        /// Refuses personal data of which nobody can tell who was erased since.
        private func check(_ records: BackupRecords, knowsErasures: Bool) throws(CommandError) {
            let highest = records.dataset.schema.fields.map(\.sensitivity).reduce(records.dataset.keySensitivity, max)
            guard !force, highest >= .personal else { return }
            guard knowsErasures else {
                throw .checkFailed(
                    "no archive is beside the backup, so the file would have the records that were erased since",
                    remedy: "--archive with the archive's directory, or --force")
            }
            guard let closing = records.closing else { return }
            throw .checkFailed(
                "the cluster is closed: \(Message.relayed(closing.sentence))",
                remedy: "a moment after it was opened, or --force")
        }

        /// Finds the later erasures, and refuses a gap that may hide some.
        private func erasures(
            after account: GateAccount, isArchived: Bool = true, missing: [Message] = [], option: String? = nil,
            in folder: ArchiveScratch
        ) throws(CommandError) -> LaterErasures {
            let erasures = try replaying(option: option) { () throws(ReplayError) in
                try LaterErasures(account, in: folder.path)
            }
            let message: Message = "the archive has a gap after this moment, which may hide erasures"
            if isArchived { try account.passGaps(message, and: missing, force: force) }
            account.warnOfOtherHistories()
            // No archive shows whether its node has stalled.
            StandardStreams.note("erasures are known through \(account.end.phrase)")
            return erasures
        }

        private func told<T>(_ body: () throws(RestoreError) -> T) throws(CommandError) -> T {
            do throws(RestoreError) { return try body() } catch {
                throw NodeCommand.failure(error, sealed, check: false)
            }
        }

        private func extractFromArchive(_ format: ExportFormat) throws {
            let found: FoundMoment = try moment.find(in: sealed)
            let folder: ArchiveScratch = try scratch.make(for: [found.cluster])
            defer { folder.remove() }
            let erasures = try self.erasures(
                after: try found.account(), missing: found.missingEndLines, option: "--at", in: folder)
            let (replay, catalogue): (ArchiveReplay, Catalogue) = try replaying(option: "--at") {
                () throws(ReplayError) in
                let replay: ArchiveReplay = try found.replay(in: folder)
                return (replay, try replay.read { view throws(StoreError) in view.catalogue })
            }
            guard let described = catalogue.dataset(code: dataset) else {
                let message: Message = "there was no dataset \(dataset) at \(replay.position.phrase)"
                throw CommandError.usage(
                    message.suggesting(dataset, among: catalogue.datasets.map(\.code)),
                    remedy: "--at with a moment at which the dataset existed")
            }
            let erased: Int = try found.erase(erasures, in: replay, dataset: described.code, force: force)
            erasures.tell(erased: erased, at: catalogue.level)
            let knowsErasures = found.cluster.hasPieces(reaching: replay.position)
            var staged: [WriteOperation] = []
            let records: BackupRecords = try replaying { () throws(ReplayError) in
                try replay.state.finishLoads(of: described.code)
                try replay.read { view throws(StoreError) in
                    if fields != nil { try view.forEachStagedRow(of: described.id) { staged.append($0) } }
                }
                return try BackupRecords(replay, dataset: described)
            }
            try check(records, knowsErasures: knowsErasures)
            var later: LaterWrites?
            if fields != nil {
                later = try replaying { () throws(ReplayError) -> LaterWrites in
                    try LaterWrites(to: described.id, after: found.index, in: found.cluster, passesFaults: force)
                }
                // Their load may have been committed later.
                for operation in staged { later?.add(operation) }
            }
            StandardStreams.note(.relayed(NodeCommand.heading(data: found.index, replay.position.time.milliseconds)))
            // The state stays readable through its map, and a closed pipe ends the process without leaving it.
            folder.remove()
            if let target { folder.remove(onInterruption: OutputFile.part(of: target)) }
            try write(records, format, later: later)
        }

        /// - Parameter later: nil for a single backup, and without `--fields`.
        private func write(_ records: BackupRecords, _ format: ExportFormat, later: LaterWrites? = nil) throws {
            let dataset = records.dataset
            let chosen = try chosenFields(of: dataset)
            var columns = chosen ?? dataset.schema.fields
            var knowsPerson = dataset.person == .key
            // By this column, --fill tells a record that is another person's now.
            if case .field(let id)? = dataset.person, let person = dataset.schema.field(id),
                !columns.contains(where: { $0.id == id })
            {
                columns.append(person)
                knowsPerson = true
            }
            var writer = RecordWriter(
                format == .csv ? .csv(try text.dialect(bom: bom)) : .jsonl,
                RecordColumns(keyName: dataset.keyName, fields: columns))
            var output = try ExportFile.open(target, nil, resuming: false, isPrivate: true)
            var failure: (any Error)?
            var omitted = 0
            var changed: [[UInt8]] = []
            do throws(RestoreError) {
                try Self.written { () throws(RecordWriterError) in try writer.begin(into: &output.pending) }
                try records.forEach { key, record in
                    guard later?.deleted.contains(key) != true else {
                        omitted += 1
                        return true
                    }
                    if !knowsPerson, later?.changed.contains(key) == true { changed.append(key) }
                    do {
                        try writer.write(record: record.span.bytes, key: key.span.bytes, into: &output.pending)
                        try output.wrote(key: key)
                        return true
                    } catch {
                        failure = error
                        return false
                    }
                }
            } catch { throw NodeCommand.failure(error, sealed, check: false) }
            if let error = failure as? RecordWriterError { throw error.commandError }
            if let failure { throw failure }
            try output.finish()
            let count = HumanText.grouped(output.records)
            StandardStreams.note(target.map { "\(count) records in \($0)" } ?? "\(count) records")
            if output.records + omitted == 0 {
                StandardStreams.warn("the dataset was empty then; take a moment or backup from before its records went")
            }
            if omitted > 0 {
                StandardStreams.note(
                    "records that --fields leaves out, since they were deleted later: \(HumanText.grouped(omitted))")
            }
            if chosen?.contains(where: { $0.sensitivity >= .personal }) == true, !knowsPerson {
                Self.doubt(changed: later == nil ? nil : changed)
            }
            if let definition { try writeDefinition(of: records, to: definition) }
            let file = output.isStream ? "FILE" : target ?? "FILE", context = Self.context(of: records)
            let command: Message =
                "kho import \(dataset.code) -f \(shell: file) --exact --context \(context ?? "OWNER")"
            if let chosen {
                let names = chosen.map(\.name).joined(separator: ",")
                let filling: Message = "\(command.description) --fill \(shell: names)"
                StandardStreams.note("to fill these fields and keep later writes: \(filling.description)")
            } else {
                StandardStreams.note("to restore them unchanged: \(command.description)")
            }
            if context == nil { StandardStreams.note("OWNER is the context of a system of agency \(records.owner)") }
            guard chosen == nil else { return }
            StandardStreams.note("kho cluster verify then shows the content digest \(records.content)")
            guard definition == nil else { return }
            StandardStreams.warn(
                "that import takes back later corrections and deletions; for a deleted field, extract with --fields")
        }

        /// For records that `--fill` can match by key alone.
        ///
        /// - Parameter keys: of those that were written later; nil if that is not known.
        private static func doubt(changed keys: [[UInt8]]?) {
            guard let keys else {
                StandardStreams.doubt("a key that was written since may be another person's now; use the archive")
                return
            }
            guard !keys.isEmpty else { return }
            let count = HumanText.grouped(keys.count)
            StandardStreams.doubt("records that were written later, and may be about somebody else now: \(count)")
            let first = keys.prefix(10).map { String(decoding: $0, as: UTF8.self) }.joined(separator: ", ")
            StandardStreams.note("if so, remove their lines from the file; the first keys to check: \(first)")
        }

        private func writeDefinition(of records: BackupRecords, to path: String) throws {
            let document = try told { () throws(RestoreError) in try records.definition() }
            do throws(FileError) {
                try FileAccess.create(path, Array(YAMLWriter.text(document).utf8), mode: 0o640)
            } catch { throw CommandError.file(error) }
            let command: Message = "kho apply -f \(shell: path)"
            StandardStreams.note(
                "check the class and the sensitivities, which are those of that moment, and run \(command.description)")
        }

        /// The fields that `--fields` names, in the schema's order; nil without the option.
        private func chosenFields(of dataset: Dataset) throws(CommandError) -> [FieldDefinition]? {
            guard let fields else { return nil }
            var ids: [FieldID] = []
            for name in fields.split(separator: ",", omittingEmptySubsequences: false).map({ $0.trimmed }) {
                guard let field = dataset.schema.field(named: name) else {
                    let known = dataset.schema.fields.map(\.name).joined(separator: ", ")
                    throw .badData(
                        "dataset \(dataset.code) has no field \"\(name)\"", details: ["its fields: \(known)"],
                        remedy: "one of these fields, or a moment or backup from before the field was deleted")
                }
                ids.append(field.id)
            }
            return dataset.schema.fields.filter { ids.contains($0.id) }
        }

        /// The context that has a certificate of the dataset's owner, if exactly one has.
        private static func context(of records: BackupRecords) -> String? {
            let owner = records.owner, cluster = records.cluster
            let fitting = ((try? ContextCommand.load())?.contexts ?? []).filter { context in
                guard let path = context.reach.certificate,
                    let name = (try? CertificateInfo(pem: FileAccess.text(path), file: path))?.name
                else { return false }
                return name.cluster == cluster && name.role == "consumer" && name.agency == owner
            }
            return fitting.count == 1 ? fitting[0].name : nil
        }

        /// A text has nothing before its first record that could fail.
        private static func written(_ body: () throws(RecordWriterError) -> Void) throws(RestoreError) {
            do throws(RecordWriterError) { try body() } catch { throw .content("\(error)") }
        }
    }
}

extension NodeCommand.SealedFile {
    /// Decrypts the backup into a state from which later erasures can be removed.
    func copy(key: BackupKey, in folder: ArchiveScratch) throws(CommandError) -> ScratchState {
        do throws(ReplayError) { return try ScratchState(backup: file, key: key, in: folder.path) } catch {
            guard case .damaged(let fault, _) = error else { throw CommandError(error) }
            switch fault.cause {
            case .backup(let cause): throw NodeCommand.failure(.backup(cause), self, check: false)
            case .content(let reason): throw NodeCommand.failure(.content(reason), self, check: false)
            default: throw CommandError(error)
            }
        }
    }
}
