import Glibc
@_exported import LocalCluster

/// The programs `kho` and `khod` of the build that this process belongs to.
package enum BuiltPrograms {
    /// The folder that holds them and the running program. Throws if they are not there.
    package static var folder: String {
        get throws(ProcessError) {
            var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
            let count = readlink("/proc/self/exe", &buffer, buffer.count)
            let own = String(decoding: buffer.prefix(max(0, count)).map { UInt8(bitPattern: $0) }, as: UTF8.self)
            // A test runner that loads the tests names them in its arguments.
            for path in [own] + CommandLine.arguments {
                let folder = path.split(separator: "/", omittingEmptySubsequences: false).dropLast().joined(
                    separator: "/")
                if Files.exists(folder + "/khod"), Files.exists(folder + "/kho") { return folder }
            }
            throw .file("kho and khod beside \(own)", errno: ENOENT)
        }
    }
}
