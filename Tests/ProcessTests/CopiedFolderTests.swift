import Admission
import ClusterAdmin
import Console
import Core
import Cryptography
import Glibc
import Harness
import NodeFiles
import Testing

@testable import Authority
@testable import Standalone

/// A folder of `kho start` that was copied, or was used under a wrong clock.
@Suite(.serialized) struct CopiedFolderTests {
    private let user: StartedFolder
    private let other: StartedFolder

    init() throws { (user, other) = (try StartedFolder(), try StartedFolder()) }

    /// Makes the user's repository, and a copy with other ports as the other user's. Neither runs.
    private func copy() throws {
        try user.startWithWorkbook()
        try user.expect(user.run("stop", user.path))
        try user.expect(ChildProcess.run("/bin/cp", ["-a", user.path, other.path]))
        for file in ["n1", "q1", "http"].map({ "\(other.path)/\($0).toml" }) {
            try Files.write(Files.text(file).replacing(":\(user.port / 10)", with: ":\(other.port / 10)"), to: file)
        }
    }

    private func expectRefused(_ result: CommandResult, _ original: String, at line: SourceLocation = #_sourceLocation)
        throws
    {
        try #require(result.status != 0, sourceLocation: line)
        #expect(result.errors.contains("is a copy of the repository at \(original)"), sourceLocation: line)
    }

    private func count(_ context: String) throws -> String {
        try user.expect(user.run("count", "example", "-o", "csv", "--context", context)).output.filter(\.isNumber)
    }

    @Test func aCopyIsRefusedUntilItIsAClusterOfItsOwn() throws {
        try copy()
        try expectRefused(other.start(), user.path)
        // As an earlier release has left it.
        #expect(unlink(other.path + "/start.home") == 0)
        func startCopy() throws -> CommandResult { try user.run("start", other.path, "--background", "--accept-copy") }
        try expectRefused(startCopy(), user.path)
        try user.expect(user.run("node", "recover", "--config", other.path + "/n1.toml", "--cluster", "local"))
        try user.expect(user.start())
        let halfway: CommandResult = try startCopy()
        try expectRefused(halfway, user.path)
        #expect(!halfway.errors.contains("kho node recover"))
        #expect(rename(other.path + "/q1/data", other.path + "/q1/data.old") == 0)
        #expect(try user.expect(startCopy()).errors.contains("admin-2 and owner-2"))
        try user.expect(user.run("delete", "example", "0001", "--yes", "--context", "owner-2"))
        #expect(try count("owner") == "3")
        #expect(try count("owner-2") == "2")
        // The copy knows its predecessor, and has no fence to stop it with.
        let ledger = try FenceLedger.open(in: other.path + "/n1/data")
        #expect(ledger.predecessors.count == 1)
        #expect(ledger.fences.isEmpty)
    }

    @Test func anOriginalThatACopyHasReplacedIsRefused() throws {
        func shell(_ script: String) throws { try user.expect(ChildProcess.run("/bin/sh", ["-c", script, user.path])) }
        try user.startWithWorkbook()
        try user.expect(user.run("stop", user.path))
        try shell(#"mv "$0" "$0.old" && cp -a "$0.old" "$0""#)
        try user.expect(user.startCopy())
        try user.expect(user.run("delete", "example", "0001", "--erase", "--yes", "--context", "owner"))
        try user.expect(user.run("stop", user.path))
        try shell(#"rm -r "$0" && mv "$0.old" "$0""#)
        let refusal: CommandResult = try user.start()
        #expect(refusal.status != 0 && refusal.errors.contains("was replaced by a copy"), "\(refusal.errors)")
        try user.expect(user.startCopy())
        try user.expect(user.run("stop", user.path))
        try user.expect(user.start())
    }

    @Test func anOriginalThatHasMovedIsFoundByItsAddress() throws {
        try copy()
        try #require(rename(user.path, user.home.path + "/moved") == 0)
        user.path = user.home.path + "/moved"
        try user.expect(user.start())
        try expectRefused(other.start(), "127.0.0.1:\(user.port + 2)")
        #expect(try count("owner") == "3")
    }

    @Test(arguments: [7, 24 * 400, -7, -24 * 4_000] as [Int64])
    func aWrongClockLeavesValidCertificates(hours: Int64) throws {
        let folder = CertificateFolder(user.home.path), certificates = StartCertificates(folder)
        let now: Int64 = WallClock.now(), wrong: Int64 = now + hours * 3_600_000
        func invalid(at time: Int64) throws -> [String] {
            let authority: CertificateAuthority = try folder.authority()
            return try folder.all().filter {
                !($0.info.notBefore..<$0.info.notAfter).contains(time) || !authority.signed($0.info)
            }.map(\.name)
        }
        try certificates.make(host: "kho.example", servesHTTPS: true)
        let key: [UInt8] = try Files.bytes(folder.key("ca"))
        try certificates.renew(now: wrong)
        #expect(try invalid(at: wrong) == [])
        if hours > 0 { try certificates.renew() }
        #expect(try invalid(at: WallClock.now()) == [])
        #expect(try Files.bytes(folder.key("ca")) == key)
    }

    @Test func certificatesThatOutliveTheirAuthorityGoOverToItsSuccessor() throws {
        let folder = CertificateFolder(user.home.path), certificates = StartCertificates(folder)
        try certificates.make(host: "kho.example", servesHTTPS: true)
        let ended = CertificateTemplate(
            .authority, organization: "Kho", commonName: "local authority", names: [.uri("kho://local")],
            notBefore: 1_000, notAfter: 2_000)
        let key: KeyPair = try #require(CertificateFolder.readKey(folder.key("ca")))
        try folder.write(onlyAuthority: #require(ended.certificate(for: key)).pem)
        #expect(throws: CommandError.self) { try certificates.renew() }
        try AuthorityChange(folder, cluster: nil).begin(days: 3_650)
        try certificates.renew()
        let successor: CertificateAuthority = try folder.newestAuthority()
        #expect(try folder.all().filter { $0.name != "ca" && !successor.signed($0.info) }.map(\.name) == [])
    }
}
