extension Stage {
    /// Reads the disclosure logs of all query nodes, without the product's readers.
    ///
    /// - Parameter folder: the log's folder, relative to its node's.
    func disclosureLogs(in folder: String) async throws -> DisclosureCheck {
        var check = DisclosureCheck()
        // A file that is being compressed exists in both forms. A kill may have torn a last line.
        let script = """
            for file in $(cd "$0" && ls | sed -n 's/[.]jsonl\\([.]gz\\)\\?$/.jsonl/p' | uniq); do
                cat "$0/$file" || zcat "$0/$file.gz"
            done
            """
        for node in cluster.queryNodes {
            let arguments = ["-c", script, "\(node.folder)/\(folder)"]
            var text = Array(try await run("/bin/sh", arguments, seconds: 600).output.utf8)
            while let last = text.last, last != UInt8(ascii: "\n") { text.removeLast() }
            check.add(text, of: node.name)
        }
        return check
    }
}
