import Core

/// The ids that `dropped` lines withdraw. Such a line follows those of its id, in their file or in the next one. So a
/// search that finds a line first has both files read through.
struct DroppedLines {
    private static let event: BytePattern = BytePattern(Array(#""event":"dropped""#.utf8))

    private(set) var ids: Set<UInt64> = []
    /// The files that were read through, with their bytes at that time.
    private(set) var ends: [LogFile: UInt64] = [:]
    private var open: FileLines?

    /// Reads some lines of the first of these files that is not read through. Returns false if there is none.
    mutating func readSome(of files: [LogFile], in folder: LogFolder) -> Bool {
        guard let file = files.first(where: { ends[$0] == nil }) else { return false }
        do throws(DiskError) {
            let lines = if let known = open.take() { known } else { try folder.lines(of: file) }
            for _ in 0..<1_024 where ends[file] == nil {
                if try lines.next({ take($0) }) == nil { ends[file] = lines.offset }
            }
            if ends[file] == nil { open = lines }
        } catch {
            // The search reports the file. Until then it finds too much rather than too little.
            ends[file] = .max
        }
        return true
    }

    private mutating func take(_ bytes: UnsafeRawBufferPointer) {
        guard Self.event.occursInOpening(of: bytes), let line = DisclosureLine(parsing: [UInt8](bytes)),
            line.event == .dropped, line.id != 0
        else { return }
        ids.insert(line.id)
    }
}
