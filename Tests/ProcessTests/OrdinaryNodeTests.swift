import Console
import Core
import Glibc
import Harness
import JSON
import KhoClient
import Testing

/// Nodes as a service manager runs them: by a user without rights, with a limit of open files.
extension ProcessTests {
    @Test func aNodeOfAnOrdinaryUserServesClientsAndAdministrators() async throws {
        guard OrdinaryUser.mayRun("khod") else { return }
        let small = try SmallCluster(launcher: OrdinaryUser.launcher)
        defer { small.end() }
        try OrdinaryUser.own(small.folder)
        try await small.form()
        try await small.succeed(["cluster", "verify", "--timeout", "20s"])
        // The first administrator has no right to read records, and is answered on the clients' port.
        let read = try small.cluster.run(["get", "nothing", "1"])
        #expect(read.errors.contains("KHO-") && !read.errors.contains("KHO-8007"), "\(read.errors)")
    }

    /// Clients that only connect get what the limit leaves, and the node goes on writing checkpoints.
    @Test func clientsDoNotUseUpTheDescriptors() async throws {
        let small = try SmallCluster(
            launcher: ["/usr/bin/prlimit", "--nofile=100:400"],
            configuration: "\n[storage]\ncheckpoint_milliseconds = 50\nmap_size = \"1GiB\"\n")
        defer { small.end() }
        try await small.form()
        let query = try small.query
        let sockets = (0..<300).map { _ in Self.connected(to: query.clientPort) }
        defer { for socket in sockets { close(socket) } }
        // 256 are the node's own.
        var refused = 0
        try await wait(for: "those beyond to be refused", seconds: 30, saying: { "\(refused) are" }) {
            refused = sockets.count { socket in
                var byte: UInt8 = 0
                return recv(socket, &byte, 1, Int32(MSG_PEEK | MSG_DONTWAIT)) == 0
            }
            return refused >= 300 - 144
        }
        for number in 1...3 {
            let file = small.folder + "/agency.yaml"
            try Files.write("kind: agency\ncode: a\(number)\n", to: file)
            try await small.succeed(["apply", "-f", file])
            let status = try await small.succeed(["node", "status", try small.storage.adminAddress, "-o", "json"])
            let index = try #require(try Self.number("appliedIndex", in: status))
            try await wait(for: "a checkpoint of the query node", seconds: 30) {
                guard small.cluster.isRunning(query.name) else { throw Failure(try Files.text(query.logFile)) }
                let status = try await small.succeed(["node", "status", query.adminAddress, "-o", "json"])
                return try Self.number("checkpointIndex", in: status) ?? 0 >= index
            }
        }
        let warnings = try Files.text(query.logFile).split(separator: "\n").filter {
            $0.contains("fewer client connections")
        }
        #expect(warnings.count == 1 && warnings[0].contains("connections=144"), "\(warnings)")
        #expect(try !Files.text(small.storage.logFile).contains("fewer client connections"))
    }

    private static func number(_ name: String, in output: String) throws -> Int64? {
        try JSONReader.document(Array(output.utf8), file: "output")[name]?.int
    }

    /// A socket that says nothing.
    private static func connected(to port: Int) -> Int32 {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = in_port_t(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let length = socklen_t(MemoryLayout<sockaddr_in>.size)
        _ = withUnsafePointer(to: address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(descriptor, $0, length) }
        }
        return descriptor
    }
}
