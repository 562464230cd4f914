import Foundation
import Harness

/// Counts the keys in disclosure logs with the system's tools alone. Each count reads only the lines that are new.
/// A line does not count if a `dropped` line has its id: that answer was never sent.
struct DisclosedKeys {
    private var keys: UInt64 = 0
    /// Bytes that were counted, by the path of a file's plain form.
    private var counted: [String: UInt64] = [:]
    /// Files that were counted to their end after they had been compressed.
    private var closed: Set<String> = []

    /// Takes pairs of a file and the first byte to read. Prints the bytes of whole lines for each, and then the keys of
    /// all. A first pass finds the `dropped` lines, which may be in a later file. A key takes 15 bytes: twelve digits,
    /// two quotes and the character that follows.
    private static let script = #"""
        set -o pipefail
        export LC_ALL=C
        lines() {
            while [ $# -gt 0 ]; do
                tail -c "+$2" "$1" 2>/dev/null || gzip -cd "$1.gz" | tail -c "+$2" || return
                printf '\nend\n'
                shift 2
            done
        }
        { lines "$@" | { grep -F '"event":"dropped"' || true; } && echo second && lines "$@"; } | awk '
            function id() { return substr($0, index($0, "\"id\":\""), 22) }
            !isSecond { if ($0 == "second") isSecond = 1; else if (/}$/) dropped[id()]; next }
            $0 == "end" { printf "%.0f ", bytes; bytes = 0 }
            /}$/ {
                bytes += length($0) + 1
                if ((at = index($0, "\"keys\":[")) && !(id() in dropped)) keys += index(substr($0, at + 8), "]") / 15
            }
            END { printf "%.0f", keys }'
        """#

    /// All keys that were ever written to the logs in these folders.
    mutating func count(in folders: [String]) throws -> UInt64 {
        for folder in folders where Files.exists(folder) { try count(inFolder: folder) }
        return keys
    }

    private mutating func count(inFolder folder: String) throws {
        let present = try FileManager.default.contentsOfDirectory(atPath: folder).map { "\(folder)/\($0)" }
        let plain = Set(present.map { $0.hasSuffix(".gz") ? String($0.dropLast(3)) : $0 })
        let paths = plain.subtracting(closed).filter { $0.hasSuffix(".jsonl") }.sorted()
        let pairs = paths.flatMap { [$0, String(counted[$0, default: 0] + 1)] }
        let result = try ChildProcess.run("/bin/bash", ["-c", Self.script, "count"] + pairs)
        let numbers = result.output.split(separator: " ").compactMap { UInt64($0) }
        guard result.status == 0, numbers.count == paths.count + 1 else {
            throw BenchError("the log in \(folder) cannot be read: \(result.errors)")
        }
        for (path, bytes) in zip(paths, numbers) { counted[path, default: 0] += bytes }
        keys += numbers[paths.count]
        closed.formUnion(paths.filter { !present.contains($0) })
    }
}
