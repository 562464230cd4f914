import Core

/// The day before which a node has let the files of its disclosure log expire, kept in its data directory. Those files
/// are not missed when `keep_days` is raised. Its methods block.
package struct DisclosureExpiry: Sendable {
    private let file: CounterFile
    private let keepDays: Int

    package init(directory: String, keepDays: Int) {
        (file, self.keepDays) = (CounterFile(path: directory + "/disclosure-expiry"), keepDays)
    }

    /// The noted day; nil if there is none, or if a clock that was far ahead has noted it.
    package func expiredBefore(on today: LocalDay) -> LocalDay? {
        guard let number = file.read(count: 1)?.first else { return nil }
        let day: LocalDay = LocalDay(rawValue: Int32(clamping: number))
        return day <= today ? day : nil
    }

    /// Notes that the files which have expired by `day` are about to be removed. Writes once a day.
    ///
    /// - Parameter today: by a clock that is not behind.
    package func noteRemoval(by day: LocalDay, on today: LocalDay) {
        let keptFrom: Int = Int(day.rawValue) - keepDays
        guard keptFrom > expiredBefore(on: today)?.rawValue ?? 0 else { return }
        file.write([UInt64(keptFrom)])
        file.sync()
    }
}
