import CSpawn
import CXLSConverter
import Core
import Glibc

/// Converts a workbook of Excel 97 to 2003 (.xls) to an .xlsx, which is then read with the same checks as any other.
///
/// The library xlrd parses the file in a child process, which runs `convert.py`. That process gets two temporary files
/// without names, and no other descriptor or variable. A file that crashes it or exceeds a limit is refused.
package struct XLSConverter {
    /// The system's Python, for which the package python3-xlrd is installed. `PATH` may lead to another one.
    var python: String = "/usr/bin/python3"
    /// The folder beside the program, in which the tarball has xlrd.
    var libraries: String = Self.programFolder + "/python"
    var script: String = String(cString: kho_xls_converter_script())
    /// Bytes of the .xls: about four million cells.
    var inputBytesMax: Int = 64 << 20
    /// Bytes of the child's address space, which holds the file and one of its sheets.
    var memoryBytesMax: Int = 512 << 20
    /// Bytes of the .xlsx.
    var outputBytesMax: Int = 128 << 20
    /// Seconds until the child is killed. It also limits its processor time to these, in case this process ends first.
    var secondsMax: Int = 60

    /// Whether a file with this beginning is an OLE container, as an .xls or a workbook with a password is, or has the
    /// bare records of an older Excel.
    package static func recognises(_ start: [UInt8]) -> Bool {
        let signs: [[UInt8]] = [[0xD0, 0xCF, 0x11, 0xE0], [9, 0, 4, 0], [9, 2, 6, 0], [9, 4, 6, 0], [9, 8]]
        return signs.contains { start.starts(with: $0) }
    }

    /// Returns the .xlsx, in a temporary file without a name. Blocks for up to `secondsMax`.
    func converted(_ file: InputFile) throws(FileRefusal) -> InputFile {
        guard file.size <= inputBytesMax else { throw Self.tooLarge }
        let input = try Self.copy(of: file)
        defer { close(input) }
        let output = try InputFile.unnamedFile()
        if let refusal = run(input, output) {
            close(output)
            throw refusal
        }
        return try InputFile(unnamed: output, name: file.name)
    }

    /// The child reads a copy, so that it can neither change the file nor see it change.
    private static func copy(of file: InputFile) throws(FileRefusal) -> Int32 {
        let blockBytes = 1 << 18
        let copy = try InputFile.unnamedFile()
        do throws(FileRefusal) {
            for offset in stride(from: 0, to: file.size, by: blockBytes) {
                let block = try file.bytes(at: offset, count: blockBytes)
                do throws(FileError) { try FileAccess.writeAll(block, to: copy, path: "a temporary file") } catch {
                    throw FileRefusal(error)
                }
            }
        } catch {
            close(copy)
            throw error
        }
        lseek(copy, 0, SEEK_SET)
        return copy
    }

    /// Runs the child to its end. Returns nil if it has written the whole workbook.
    private func run(_ input: Int32, _ output: Int32) -> FileRefusal? {
        let limits = [memoryBytesMax, outputBytesMax, secondsMax].map { String($0) }
        let arguments = ([python, "-I", "-B", "-c", script] + limits + [libraries]).map { strdup($0) }
        defer { for argument in arguments { free(argument) } }
        let errors = open("/dev/null", O_WRONLY | O_CLOEXEC)
        guard errors >= 0 else { return FileRefusal(FileError(operation: "open", path: "/dev/null", code: errno)) }
        defer { close(errors) }
        let descriptors = zip([input, output, errors], 0...).map { kho_descriptor(own: $0, child: $1) }
        let child = kho_spawn(arguments + [nil], [nil], descriptors, descriptors.count, KHO_SPAWN_SAME_GROUP)
        guard child != -ENOENT else { return Self.noLibrary }
        guard child > 0 else { return FileRefusal(FileError(operation: "open", path: python, code: -child)) }
        // The statuses are those of convert.py.
        switch exitStatus(of: child) {
        case 0: return nil
        case 3: return Self.noLibrary
        case 4, nil: return Self.tooLarge
        case 5: return Self.refusal("a sheet reaches the last row or column of the format .xls, and may be cut off")
        case 6: return Self.refusal("the file has a password, is damaged, or is no workbook of Excel 97 or later")
        default: return Self.refusal("the converter for .xls has failed; it needs Python 3.9, and space in TMPDIR")
        }
    }

    /// Waits for the child, and kills it after `secondsMax`. Returns nil if a signal has ended it.
    private func exitStatus(of child: pid_t) -> Int32? {
        let deadline = MonotonicTime.now().adding(milliseconds: UInt64(secondsMax) * 1_000)
        var status: Int32 = 0
        while true {
            let ended = waitpid(child, &status, WNOHANG)
            guard ended == 0 else { return ended == child && status & 0x7F == 0 ? (status >> 8) & 0xFF : nil }
            if MonotonicTime.now() > deadline { kill(child, SIGKILL) }
            usleep(5_000)
        }
    }

    private static var noLibrary: FileRefusal {
        refusal("reading .xls needs python3 and python3-xlrd, which root can install; Kho's tarball brings xlrd")
    }

    private static var programFolder: String {
        guard let path = realpath("/proc/self/exe", nil) else { return "/nonexistent" }
        defer { free(path) }
        strrchr(path, Int32(UInt8(ascii: "/")))?.pointee = 0
        return String(cString: path)
    }

    private static var tooLarge: FileRefusal { refusal("this .xls file needs too much memory or time") }

    private static func refusal(_ message: String) -> FileRefusal {
        FileRefusal(message, remedy: "open it in Excel or LibreOffice, and save it as .xlsx without a password")
    }
}
