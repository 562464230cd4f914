import Core
import Records

/// Which files a reading of some days needs.
extension LogFolder {
    /// A file has the lines of one day. The days beside the period count too, in case a clock was set.
    func mayHaveLines(of days: ClosedRange<LocalDay>, in file: LogFile) throws(DiskError) -> Bool {
        let first = try lines(of: file).next { DisclosureLine(parsing: [UInt8]($0)) }
        guard let time = first??.time else { return true }
        let day = Int64(LocalDay(at: time).rawValue)
        return day + 1 >= Int64(days.lowerBound.rawValue) && day - 1 <= Int64(days.upperBound.rawValue)
    }

    /// The files that are missing, as sentences.
    ///
    /// - Parameter marked: as for `LogSearch`.
    func missingFiles(on days: ClosedRange<LocalDay>, marked: [LogFile: UInt64]?) -> [String] {
        var sentences: [String] = []
        var missing: [LogFile] = []
        let logs = logs
        if let marked {
            let present = Set(files.map(\.plain))
            missing = marked.keys.filter { logs.contains($0.log) && !present.contains($0) }
        } else {
            for (a, b) in zip(files, files.dropFirst()) where a.log == b.log && b.number - a.number > 1 {
                missing.append(LogFile(log: a.log, number: a.number + 1))
            }
        }
        for log in logs {
            guard let first = files.first(where: { $0.log == log }), first.number > 1 else { continue }
            func isEarlier(_ file: LogFile) -> Bool { file.log == log && file.number < first.number }
            guard marked == nil || missing.contains(where: isEarlier) else { continue }
            guard var day = files.lazy.filter({ $0.log == log }).compactMap(self.day).first else {
                if marked == nil { missing.append(LogFile(log: log, number: first.number - 1)) }
                continue
            }
            // Without marks nothing says that no missing file is of the same day.
            if marked == nil || day <= days.lowerBound { day = LocalDay(rawValue: day.rawValue + 1) }
            guard days.lowerBound < day else { continue }
            missing.removeAll(where: isEarlier)
            let since = CalendarDate(day: day.rawValue).text
            sentences.append("the files before \(first.name) are missing: if they have expired, add --since \(since)")
        }
        return sentences + missing.map(\.name).sorted().map { "the file \($0) is missing" }
    }
}
