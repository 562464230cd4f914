import AdminWire
import Core
import Glibc
import JSON
import Records

/// A page of acts that is being filled, line by line.
///
/// An act is listed if its time is in the period. One whose time contradicts the order of the file was dated by a wrong
/// clock, and is also listed if it can have happened in the period.
struct AuditScan {
    var page = AuditPage()
    var scannedBytes: Int = 0
    private(set) var keptBytes: Int = 0
    let since: Int64
    private let until: Int64
    private let now: Int64
    private let series: String?
    /// The time of the last act whose clock nothing contradicts.
    private var trusted: Int64 = .min
    /// The acts since then. `floor` is the log time at the act, or else `trusted`.
    private var doubtful: [(act: AuditAct, time: Int64, floor: Int64)] = []
    private var runs: [AuditPage.Run] = []

    init(_ request: AuditRequest, series: Incarnation?, now: Int64) {
        (since, until) = (request.since ?? .min, request.until ?? .max)
        (self.series, self.now) = (series?.description, now)
    }

    /// Takes a line of any event. False if it is an act and is damaged.
    mutating func take(_ line: UnsafeRawBufferPointer) -> Bool {
        // Most lines may be denials, which are not parsed. A text cannot hold these marks: its quotes are escaped.
        let isAct = Self.has(line, "\"event\":\"administration\"") || Self.has(line, "\"event\":\"stewardship\"")
        guard isAct || Self.has(line, "\"event\":\"linesLost\"") else { return true }
        guard let document = try? JSONReader.document(Array(line), file: ""), let text = document["time"]?.string,
            let time = TimestampText.parse(text)
        else { return false }
        guard isAct else {
            guard overlaps(trusted, time) else { return true }
            page.gaps.append(AuditReader.gap(of: document["lines"]?.int ?? 0, before: text))
            keptBytes += line.count
            return true
        }
        guard let act = try? AuditAct(document: document) else { return false }
        let logTime: Int64? = act.logTime.flatMap(TimestampText.parse)
        let slack: Int64 = Limits.auditClockMilliseconds
        let isDoubtful: Bool = logTime != nil || time - slack > now || time + slack < trusted
        if document["series"]?.string == series, let number = document["number"]?.int {
            count(number, at: isDoubtful ? nil : time)
        }
        if isDoubtful {
            doubtful.append((act, time, logTime ?? trusted))
        } else {
            settle(before: time)
            trusted = time
            guard overlaps(time, time) else { return true }
            page.acts.append(act)
        }
        keptBytes += line.count
        return true
    }

    /// Returns the page.
    mutating func finish() -> AuditPage {
        settle(before: now)
        if !runs.isEmpty { page.runs = runs }
        return page
    }

    private func overlaps(_ first: Int64, _ last: Int64) -> Bool { first < until && last >= since }

    /// Decides on the doubtful acts, which all happened before this time.
    private mutating func settle(before ceiling: Int64) {
        for (act, time, floor) in doubtful {
            let earliest: Int64 = floor <= ceiling ? floor : trusted
            let isMisdated: Bool = time < earliest || time > ceiling
            if overlaps(time, time) || isMisdated && overlaps(earliest, ceiling) { page.acts.append(act) }
        }
        doubtful = []
    }

    /// - Parameter time: nil if it is doubtful.
    private mutating func count(_ number: Int64, at time: Int64?) {
        var run = AuditPage.Run()
        (run.first, run.from) = (number, time ?? .max)
        if runs.last?.last == number &- 1 { run = runs.removeLast() } else { keptBytes += 64 }
        (run.last, run.until) = (number, time ?? trusted)
        runs.append(run)
    }

    private static func has(_ line: UnsafeRawBufferPointer, _ mark: StaticString) -> Bool {
        guard let start = line.baseAddress else { return false }
        // `GzipFile` writes a zero after the line.
        let text = start.assumingMemoryBound(to: CChar.self)
        return strstr(text, UnsafeRawPointer(mark.utf8Start).assumingMemoryBound(to: CChar.self)) != nil
    }
}

extension Limits {
    /// Milliseconds by which an act's time may differ from the log time, or from its neighbours', without doubt.
    static let auditClockMilliseconds: Int64 = 60_000
}
