import AdminWire
import Testing

@testable import ClusterAdmin

/// The row `encryption` of `kho cluster health`.
@Suite struct EncryptionHealthTests {
    private static let advice: String = "; encrypt the disks or set [storage] encryption"
    private static let attestation: String =
        #"; if the disks are encrypted, say so with [storage] encryption = "external""#
    private static let cases: [(String?, [String], String, String)] = [
        (nil, ["fscrypt", "external"], "yes", "all nodes keep data and keys on encrypted storage"),
        (nil, ["plain", "plain"], "warn", "n1 keeps /data unencrypted" + advice),
        (nil, ["dm-crypt", "unknown"], "warn", "n1 cannot tell whether /key is encrypted" + attestation),
        (
            "required", ["fscrypt", "plain"], "no",
            "n1 keeps /key unencrypted; n1 requires encryption and will not start again"
        ),
        ("external", ["plain", "unknown"], "yes", #"n1 is set to "external""#),
        ("none", ["plain", "plain"], "yes", #"n1 is set to "none""#),
    ]

    @Test func theSettingDecidesWhatAnExposedPlaceMeans() {
        for (setting, protections, verdict, finding) in Self.cases {
            let places: [EncryptionStatus.Place] = zip(["/data", "/key"], protections).map {
                .init(path: $0, protection: $1)
            }
            let check: ClusterStatus.Check = EncryptionHealth(members: [("n1", .init(setting: setting, places: places))]
            ).check
            #expect(
                check == .init(name: "encryption", holds: verdict != "no", warns: verdict == "warn", finding: finding))
        }
    }

    @Test func nothingIsClaimedOfSilentNodes() {
        let finding: String = "unknown: n2 does not report"
        let check: ClusterStatus.Check = EncryptionHealth(members: [], silent: ["n2"]).check
        #expect(check == .init(name: "encryption", holds: true, finding: finding))
    }
}
