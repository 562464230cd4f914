import Foundation
import Harness

/// Counts the keys in disclosure logs with the system's tools alone. Each count reads only the lines that are new.
struct DisclosedKeys {
    private var keys: UInt64 = 0
    /// Bytes that were counted, by the path of a file's plain form.
    private var counted: [String: UInt64] = [:]
    /// Files that were counted to their end after they had been compressed.
    private var closed: Set<String> = []

    /// Prints the bytes and the keys of the whole lines of file `$1` from byte `$2` on. A key takes 15 bytes: twelve
    /// digits, two quotes and the character that follows.
    private static let script = #"""
        set -o pipefail
        { tail -c "+$2" "$1" 2>/dev/null || gzip -cd "$1.gz" | tail -c "+$2"; } | LC_ALL=C awk '
            /}$/ {
                bytes += length($0) + 1
                if (at = index($0, "\"keys\":[")) keys += index(substr($0, at + 8), "]") / 15
            }
            END { printf "%.0f %.0f", bytes, keys }'
        """#

    /// All keys that were ever written to the logs in these folders.
    mutating func count(in folders: [String]) throws -> UInt64 {
        for folder in folders where Files.exists(folder) {
            let names = try FileManager.default.contentsOfDirectory(atPath: folder)
            let plainNames = names.map { $0.hasSuffix(".gz") ? String($0.dropLast(3)) : $0 }
            for name in Set(plainNames) where name.hasSuffix(".jsonl") {
                try count(folder + "/" + name, isClosed: !names.contains(name))
            }
        }
        return keys
    }

    private mutating func count(_ path: String, isClosed: Bool) throws {
        guard !closed.contains(path) else { return }
        let first = counted[path, default: 0] + 1
        let result = try ChildProcess.run("/bin/bash", ["-c", Self.script, "count", path, String(first)])
        let numbers = result.output.split(separator: " ").compactMap { UInt64($0) }
        guard result.status == 0, numbers.count == 2 else {
            throw BenchError("\(path) cannot be read: \(result.errors)")
        }
        counted[path, default: 0] += numbers[0]
        keys += numbers[1]
        if isClosed { closed.insert(path) }
    }
}
