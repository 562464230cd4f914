import Core

/// What a process finds in the folder when it starts.
struct LogOpening {
    private(set) var charges: [DisclosureMark.AgreementUsage] = []
    /// When the log in use replaced a broken one.
    private(set) var brokenAt: Int64?

    /// Gives the writer its folder and its log, if there are any. A folder that cannot be used is left to the first
    /// check, which says why.
    init(_ writer: LogWriter, _ options: DisclosureLog.Options) {
        guard (try? options.disk.exists(options.folder)) == true, let all = try? writer.attach(), let last = all.last
        else { return }
        let (now, files) = (options.wallClock(), all.filter { $0.log == last.log })
        let today = LocalDay(at: now)
        if let before = all.dropLast(files.count).last, files[0].number == 1,
            options.marked(before.log, today).last.map(options.isOfOtherMember) != true
        {
            brokenAt = try? options.disk.firstTime(of: files[0], in: options.folder)
        }
        let marked = options.marked(last.log, today)
        if let mark = marked.last, options.isOfOtherMember(mark) {
            writer.beginNewLog()
            return
        }
        var records = marked.charges
        do throws(FileMarks.Failure) {
            let marks = FileMarks(options: options, log: last.log, files: files)
            records.merge(try marks.charges(on: today, after: marked.last), uniquingKeysWith: &+)
        } catch {
            if case .misfit(let what) = error {
                // The broken log's marks count as those of another node.
                brokenAt = now
                writer.beginNewLog()
                options.broken(last.log, what)
                return
            }
        }
        charges = records.sorted { $0.key < $1.key }.map { .init(day: today, agreement: $0.key, records: $0.value) }
        // Compression cuts off a torn line. If it fails now, `tidy` repeats it.
        let closed = ClosedFiles(options: options)
        if !last.isCompressed, (try? closed.isTorn(last)) == true { try? closed.compress(last) }
    }
}
