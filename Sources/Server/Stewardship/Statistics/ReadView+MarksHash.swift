import Core
import Cryptography
import Disclosures
import Records
import Store

extension ReadView {
    /// The SHA-256 of what `kho disclosure marks -o csv` prints for these times. Reads little more than their marks.
    func hashOfMarks(in times: Range<LogTime>) throws(StoreError) -> String {
        let hash = SHA256()
        hash.update(Array("time,node,file,bytes,sha256\r\n".utf8))
        for newest in try lastMarks() where newest.time >= times.lowerBound {
            let log = newest.mark.log
            var after: DisclosureMark.Position? = try position(before: times.lowerBound, upTo: newest.mark)
            while let start = after {
                let page = try marks(ofLog: log, after: start, max: 1_000)
                for mark in page where times.contains(mark.time) { hash.update(Array(mark.csvLine.utf8)) }
                after = page.last.flatMap { $0.time < times.upperBound ? $0.mark.position : nil }
            }
        }
        return hash.finish().description
    }

    /// A position up to which all marks of a log are older than `time`. It bisects the files: times ascend with
    /// positions.
    private func position(before time: LogTime, upTo newest: DisclosureMark) throws(StoreError)
        -> DisclosureMark.Position
    {
        var (low, high) = (UInt32(0), newest.position.file)
        while low < high {
            let middle = high - (high - low) / 2
            let first = try marks(ofLog: newest.log, after: .init(file: middle, bytes: 0), max: 1).first
            if let first, first.time < time { low = middle } else { high = middle - 1 }
        }
        return DisclosureMark.Position(file: low, bytes: 0)
    }
}

extension StoredMark {
    fileprivate var csvLine: String {
        // The only name of a node that CSV quotes.
        let node = mark.node == "null" ? "\"null\"" : mark.node
        let cells = [
            TimestampText.write(time.milliseconds, alwaysInMilliseconds: true), node,
            LogFile(log: mark.log, number: mark.position.file).name, "\(mark.position.bytes)", Hex.encode(mark.hash),
        ]
        return cells.joined(separator: ",") + "\r\n"
    }
}
