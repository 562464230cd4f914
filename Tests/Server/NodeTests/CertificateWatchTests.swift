import Core
import Harness
import Logging
import TestTLS
import Testing
import Transport

@testable import NodeFiles

/// How a running node takes up new certificate files.
@Suite struct CertificateWatchTests {
    @Test func newFilesAreTakenWhenTheyFit() async throws {
        let certificates = try TestCertificates()
        try certificates.issue("n1", "URI:kho://thu/node/-/n1")
        let configuration = try CertificateTests.configuration(certificates)
        let identity = RenewableIdentity(try NodeCertificate.read(configuration))
        let old = identity.current.content
        let watch = CertificateWatch(
            configuration, identity, logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        let context = try identity.context { identity throws(TransportError) in
            try identity.serverContext(protocols: [])
        }
        let first = context.current

        try certificates.issue("next", "URI:kho://thu/node/-/n1", days: 1)
        try Files.write(Files.text(certificates.path("next.pem")), to: certificates.path("n1.pem"))
        watch.reloadNow()
        #expect(identity.current.content == old && context.current === first, "a certificate without its key is taken")
        try Files.write(Files.text(certificates.path("next.key")), to: certificates.path("n1.key"))
        watch.reloadNow()
        #expect(identity.current.content != old && context.current !== first)
    }

    @Test func aFaultIsToldOnceItHasLasted() {
        let begin = MonotonicTime.now()
        func after(_ seconds: UInt64) -> MonotonicTime { begin.adding(milliseconds: seconds * 1_000) }
        var fault = ErrorDebouncer()
        #expect(fault.found("a", now: begin) == nil && fault.found("a", now: after(29)) == nil)
        #expect(fault.found("a", now: after(30)) == "a" && fault.found("a", now: after(35)) == nil)
        #expect(fault.found("b", now: after(40)) == "b")
        #expect(fault.found(nil, now: after(45)) == nil && fault.found("a", now: after(50)) == nil)
    }
}
