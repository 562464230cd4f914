import Core
import Glibc
import Synchronization
import Tabular

/// An uploaded file, kept in a nameless temporary file for as long as this object lives. One task writes it.
package final class UploadedFile: Sendable {
    private let resources: UploadResources
    private let bytesMax: Int
    private let descriptor: Int32
    private let written: Atomic<Int> = Atomic(0)

    /// Its bytes.
    package var size: Int { written.load(ordering: .relaxed) }

    /// - Parameter isPlan: it has a plan's changes, which only the space for all files limits.
    init(in resources: UploadResources, isPlan: Bool = false) throws(Problem) {
        bytesMax = isPlan ? .max : resources.fileBytes
        self.resources = resources
        do throws(FileRefusal) { descriptor = try InputFile.unnamedFile() } catch { throw .noDisk(error.message) }
    }

    deinit {
        close(descriptor)
        resources.disk.remove(size)
    }

    func write(_ bytes: [UInt8]) throws(Problem) {
        guard size + bytes.count <= bytesMax else { throw .fileTooLarge(bytesMax) }
        guard resources.disk.add(bytes.count) else { throw .overBudget }
        written.add(bytes.count, ordering: .relaxed)
        do throws(FileError) { try FileAccess.writeAll(bytes, to: descriptor, path: "a temporary file") } catch {
            throw .noDisk("\(error)")
        }
    }

    /// What was written, to be read as long as this lives.
    package func input() throws(Problem) -> InputFile {
        do throws(FileRefusal) {
            return try InputFile(unnamed: fcntl(descriptor, F_DUPFD_CLOEXEC, 0), name: "the file")
        } catch { throw .noDisk(error.message) }
    }
}

extension Problem {
    static func fileTooLarge(_ most: Int) -> Problem {
        Problem(.tooLarge, detail: "the file has more than \(ByteSize.text(most)): divide it")
    }

    /// The problem of a file that cannot be stored. Its cause is logged for the operator.
    static func noDisk(_ cause: String) -> Problem {
        WebProcess.say("warning: a file could not be kept: \(cause)")
        return Problem(.unavailable, detail: "the service has no room for files now")
    }
}
