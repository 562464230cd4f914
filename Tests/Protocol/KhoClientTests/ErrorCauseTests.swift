import Foundation
import KhoClient
import Testing

/// The wording that released nodes send, and that the present ones must keep for released clients.
@Suite struct ErrorCauseTests {
    /// `%` stands for a value.
    private static let sent: [(ErrorCode, String, ErrorCause)] = [
        (.unauthenticated, revoked, .certificateRevoked),
        (.denied, revoked, .certificateRevoked),
        (.unavailable, unlogged, .disclosureLogUnwritable),
        (.internal, "the change was made, but its line in the audit file is not on the disk", .changeNotAudited),
        (.invalidRequest, "a key is 1 to % bytes of UTF-8 in NFC", .invalidKey),
    ]
    private static let revoked = "this certificate of % was revoked; use the one that was issued later"
    private static let unlogged = "the node cannot write its disclosure log, and shows no personal data until it can"

    @Test(arguments: sent)
    func aCauseNeedsItsNumberAndItsWording(_ code: ErrorCode, _ wording: String, _ cause: ErrorCause) {
        let detail: String = wording.replacing("%", with: "507")
        #expect(WireError(code, detail: detail).cause == cause)
        #expect(WireError(code).cause == nil)
        #expect(WireError(.refused, detail: detail).cause == nil)
    }

    @Test func theNodeStillHasThatWording() throws {
        var text: String = ""
        for layer in ["Server", "Storage"] {
            let folder = URL(filePath: #filePath).appending(path: "../../../../Sources/\(layer)").standardized
            for path in try FileManager.default.subpathsOfDirectory(atPath: folder.path) where path.hasSuffix(".swift")
            {
                text += try String(contentsOf: folder.appending(path: path), encoding: .utf8)
            }
        }
        let pieces: [String] = Self.sent.flatMap { $0.1.components(separatedBy: "%") }
        #expect(pieces.filter { strstr(text, $0) == nil } == [])
    }

    @Test(
        arguments: [
            ("the other side says that this side's certificate has expired", .clientRejected),
            ("TLS: SSLV3_ALERT_BAD_CERTIFICATE", .clientRejected), ("TLS: WRONG_VERSION_NUMBER", .other),
            ("the certificate of n1 expired at 2027-03-01T00:00:00Z", .other), ("Connection refused", nil),
            ("the node closed the connection during the TLS handshake", nil),
        ] as [(String, ErrorCause.Handshake?)])
    func aReasonIsReadWithOrWithoutItsEndpoint(_ reason: String, _ cause: ErrorCause.Handshake?) {
        #expect(ErrorCause.Handshake(reason: reason) == cause)
        #expect(ErrorCause.Handshake(reason: "n1:7400: " + reason) == cause)
    }
}
