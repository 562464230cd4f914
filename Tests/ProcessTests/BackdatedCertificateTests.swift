import Core
import Harness
import Testing

@testable import Authority
@testable import Standalone

/// A revocation covers the certificates that begin before a time, so none may stay older than its predecessor.
@Suite struct BackdatedCertificateTests {
    @Test(arguments: [[-7], [-7, -48], [24 * 400, 0, -7]] as [[Int64]])
    func aClockThatWasBehindLeavesNoEarlierStart(hours: [Int64]) throws {
        let temporary = try TemporaryFolder(prefix: "kho-backdated")
        defer { temporary.remove() }
        let folder = CertificateFolder(temporary.path), certificates = StartCertificates(folder)
        func starts() throws -> [Int64] { try folder.all().filter { $0.info.name != nil }.map(\.info.notBefore) }
        try certificates.make(host: "kho.example", servesHTTPS: true)
        let (before, now): ([Int64], Int64) = (try starts(), WallClock.now())
        for offset in hours + [0] { try certificates.renew(now: now + offset * 3_600_000) }
        let after: [Int64] = try starts()
        for (old, new) in zip(before, after) { #expect((old...now).contains(new)) }
        try certificates.renew(now: now + 3_600_000)
        #expect(try starts() == after)
    }
}
