import Core
import Glibc

/// How the plain and the compressed form of one file relate. Both exist during compression, and in a copy that was
/// made once while the file was open and once after it.
enum FileForms {
    /// The compressed form is absent, unfinished, or has no line that the plain one lacks.
    case plainHasAll
    /// The compressed form is finished, and continues the plain one.
    case compressedHasMore
    /// Neither can replace the other.
    case differ

    /// Reads both forms of a file whose plain form exists. Blocks.
    init(_ file: LogFile, in folder: String, on disk: any Disk) throws(DiskError) {
        self = .plainHasAll
        guard try disk.exists(folder + "/" + file.compressed.name) else { return }
        let plain: LogFileReader = try LogFileReader(file, in: folder, on: disk)
        let compressed: LogFileReader = try LogFileReader(file.compressed, in: folder, on: disk)
        var (hasMore, differs): (Bool, Bool) = (false, false)
        do throws(DiskError) {
            while let line = try compressed.next({ [UInt8]($0) }) {
                guard !hasMore, !differs else { continue }
                let other: [UInt8]? = try plain.next { [UInt8]($0) }
                if other == nil { hasMore = true } else { differs = other != line }
            }
            self = differs ? .differ : hasMore ? .compressedHasMore : .plainHasAll
        } catch {
            guard error.errno == EBADMSG, error.path.hasSuffix(".gz") else { throw error }
            // After a power cut, an unfinished form may inflate to anything.
            if hasMore { self = .differ }
        }
    }
}

extension LogFile {
    /// The name of the compressed form.
    var compressed: LogFile { LogFile(log: log, number: number, isCompressed: true) }
}

extension LogFileReader {
    /// A reader of the form that has more lines.
    static func longerForm(of file: LogFile, in folder: String, on disk: any Disk) throws(DiskError) -> LogFileReader {
        guard !file.isCompressed else { return try LogFileReader(file, in: folder, on: disk) }
        let isShort: Bool = try FileForms(file, in: folder, on: disk) == .compressedHasMore
        return try LogFileReader(isShort ? file.compressed : file, in: folder, on: disk)
    }
}
