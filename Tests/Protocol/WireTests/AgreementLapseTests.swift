import Core
import Testing
import Wire

/// The last byte of a DESCRIPTION without a dataset.
@Suite struct AgreementLapseTests {
    private let empty: Description = Description(
        info: ReplyInfo(appliedIndex: LogIndex(2), policyIndex: LogIndex(1)), datasets: [])

    private func bytes(_ description: Description) -> [UInt8] {
        var out = ByteWriter()
        description.encode(into: &out)
        return out.bytes
    }

    @Test(arguments: AgreementLapse.allCases) func itFollowsSixEmptyLists(_ lapse: AgreementLapse) throws {
        var lapsed = empty
        lapsed.lapse = lapse
        let rest: [UInt8] = [UInt8](repeating: 0, count: 12) + [lapse.rawValue]
        #expect(bytes(lapsed) == bytes(empty) + rest)
        #expect(try Description(decoding: bytes(lapsed)) == lapsed)
        #expect(try Description(decoding: bytes(empty)).lapse == nil)
    }

    @Test(arguments: [0, 5] as [UInt8]) func anUnknownOneIsNone(_ value: UInt8) throws {
        let rest: [UInt8] = [UInt8](repeating: 0, count: 12) + [value]
        #expect(try Description(decoding: bytes(empty) + rest) == empty)
    }
}
