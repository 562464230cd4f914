import Core

/// What a process finds in a folder whose log it has not written: at its start, or when the folder appears later.
struct LogOpening {
    /// What the log has charged on the days that may be today.
    private(set) var charges: [DisclosureMark.AgreementUsage] = []
    /// The files that do not fit their marks, and when that was found.
    private(set) var breaks: [LogFile: Int64] = [:]

    /// Checks the log that the writer is about to continue, and has it begin a new one if it must not.
    ///
    /// - Parameter all: the folder's files.
    init(_ all: [LogFile], _ writer: LogWriter, _ options: DisclosureLog.Options) {
        guard let last = all.last else { return }
        let (now, files) = (options.wallClock(), all.filter { $0.log == last.log })
        if files[0].number == 1, let began = try? options.disk.firstTime(of: files[0], in: options.folder),
            DisclosureLog.isRecent(began, at: now), let file = Self.misfit(among: all.dropLast(files.count), options)
        {
            breaks[file] = began
        }
        // The clock of a node that starts may be wrong, and its state may be from just before midnight.
        var days: Set<LocalDay> = [LocalDay(at: now)]
        if let day = options.stateDay { days.formUnion([day, LocalDay(at: day.end)]) }
        let marked: DisclosureLog.Marked = options.marked(last.log, days.sorted())
        if let mark = marked.last, options.isOfOtherMember(mark) {
            writer.beginNewLog()
            return
        }
        var sums: [LocalDay: [String: UInt64]] = [:]
        do throws(FileMarks.Failure) {
            sums = try FileMarks(options: options, log: last.log, files: files).charges(on: days, after: marked.last)
        } catch {
            if case .misfit(let what) = error {
                // The broken log's marks count as those of another node.
                breaks[LogFile(log: last.log, number: marked.last?.position.file ?? last.number)] = now
                writer.beginNewLog()
                options.broken(last.log, what)
                return
            }
        }
        for row in marked.charges { sums[row.day, default: [:]][row.agreement, default: 0] &+= row.records }
        for day in days.sorted() {
            charges += (sums[day] ?? [:]).sorted { $0.key < $1.key }.map { .init(day: day, agreement: $0, records: $1) }
        }
        // Compression cuts off a torn line. If it fails now, `tidy` repeats it.
        let closed = ClosedFiles(options: options)
        if !last.isCompressed, (try? closed.isTorn(last)) == true { _ = try? closed.compress(last) }
    }

    /// The file of the last of these logs that still does not fit its last mark.
    private static func misfit(among files: ArraySlice<LogFile>, _ options: DisclosureLog.Options) -> LogFile? {
        guard let log = files.last?.log, let mark = options.marked(log, []).last, !options.isOfOtherMember(mark) else {
            return nil
        }
        let marks: FileMarks = FileMarks(options: options, log: log, files: files.filter { $0.log == log })
        do throws(FileMarks.Failure) { _ = try marks.reader(at: mark) } catch {
            return LogFile(log: log, number: mark.position.file)
        }
        return nil
    }
}
