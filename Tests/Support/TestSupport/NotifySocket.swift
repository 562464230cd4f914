import Glibc

/// A stand-in for a service manager's socket: receives what a process sends to `NOTIFY_SOCKET` (`sd_notify(3)`). Used
/// by one task at a time.
package final class NotifySocket {
    private let descriptor: Int32

    /// - Parameter address: a path, or a name of the abstract space after `@`.
    package init(_ address: String) throws {
        descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
        var name = sockaddr_un()
        name.sun_family = sa_family_t(AF_UNIX)
        var bytes = Array(address.utf8)
        if bytes.first == UInt8(ascii: "@") { bytes[0] = 0 } else { bytes.append(0) }
        let capacity = MemoryLayout.size(ofValue: name.sun_path)
        guard bytes.count <= capacity else { throw InVain("\(address) is too long for a socket") }
        withUnsafeMutableBytes(of: &name.sun_path) { $0.copyBytes(from: bytes) }
        let length = socklen_t(MemoryLayout<sockaddr_un>.size - capacity + bytes.count)
        let result = withUnsafePointer(to: &name) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, length) }
        }
        guard result == 0 else { throw InVain("cannot listen on \(address): \(String(cString: strerror(errno)))") }
    }

    deinit { close(descriptor) }

    /// The messages that have come since the last call.
    package func hear() -> [String] {
        var messages: [String] = []
        var buffer = [UInt8](repeating: 0, count: 4_096)
        while true {
            let count = recv(descriptor, &buffer, buffer.count, 0)
            guard count >= 0 else { return messages }
            messages.append(String(decoding: buffer[..<count], as: UTF8.self))
        }
    }
}
