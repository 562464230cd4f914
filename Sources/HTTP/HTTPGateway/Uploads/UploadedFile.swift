import Core
import Glibc
import Synchronization
import Tabular

/// An uploaded file, kept in a nameless temporary file for as long as this object lives. One task writes it.
package final class UploadedFile: Sendable {
    private let resources: UploadResources
    private let descriptor: Int32
    private let written: Atomic<Int> = Atomic(0)

    /// Its bytes.
    package var size: Int { written.load(ordering: .relaxed) }

    init(in resources: UploadResources) throws(Problem) {
        self.resources = resources
        do throws(FileRefusal) { descriptor = try InputFile.unnamedFile() } catch { throw .noDisk(error.message) }
    }

    deinit {
        close(descriptor)
        resources.disk.remove(size)
    }

    func write(_ bytes: [UInt8]) throws(Problem) {
        guard size + bytes.count <= resources.fileBytes else { throw .fileTooLarge(resources.fileBytes) }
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
