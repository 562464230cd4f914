import Core
import Glibc
import Volumes

/// The folder in which uploads and the texts of workbooks wait in plain form, and the check of its encryption.
package struct UploadFolder {
    private let path: String
    private let policy: EncryptionPolicy?
    /// Without tokens nobody uploads, and workbooks have only open data.
    private let takesUploads: Bool

    package init(_ configuration: WebConfiguration) {
        path = configuration.fileFolder ?? getenv("TMPDIR").map { String(cString: $0) } ?? "/var/tmp"
        policy = configuration.encryption
        takesUploads = configuration.tokenHeader != nil && (configuration.steward.map { $0.records != nil } ?? true)
    }

    /// Directs the process's temporary files there. Call it before any other thread exists.
    func use() { setenv("TMPDIR", path, 1) }

    /// Checks the folder, and reports on standard error. Returns false if the configuration forbids its use.
    @discardableResult
    package func check() -> Bool {
        if takesUploads, access(path, W_OK) != 0 {
            WebProcess.say("warning: uploads will fail: \(FileError(operation: "write", path: path, code: errno))")
        }
        let volume: Volume = .init(of: path)
        guard !volume.hidesTemporaryFiles else { return true }
        let finding: String = volume.protection.finding(path)
        let remedy: String = "set [files] folder to a directory on an encrypted volume or a tmpfs"
        if policy == .required {
            WebProcess.say("error KHO-8116: \(EncryptionPolicy.refusal(finding))\n  try: \(remedy)")
        } else if policy == nil, takesUploads {
            WebProcess.say("warning: \(finding), and uploads are stored there: \(remedy)")
        }
        return policy != .required
    }
}
