import Core
import KhoClient
import Records
import Testing

// A program that was written against the public interface of KhoClient at release 885c3984, and goes on compiling. It
// uses every declaration that Tests/Released/885c3984/interface.txt adds to the releases before, with all arguments and
// with the fewest. Nothing here is ever changed to suit a later build.

/// Only compiled: there is no node here.
func everyErasure(_ client: KhoClient, _ dataset: KhoDataset, _ id: DatasetID) async throws(KhoError) {
    try await dataset.erase("k")
    let _: LogIndex = try await dataset.erase("k", if: .present)
    try await client.erase([UInt8(1)], in: id)
    let _: KhoReply<LogIndex> = try await client.erase([UInt8(1)], in: id, if: .present, WriteOptions())
    let _: [KhoWrite] = [.erase("a", in: "d"), .erase("b", in: "d", if: .present)]
    let _: KeyPath<KhoChanges<String, KhoRecord>, Bool> = \.skipped
}

@Suite struct KhoClientOf885c3984 {
    @Test func anErasureIsAnOperation() {
        let operations: [WriteOperation] = [
            .erasure(of: [UInt8(1)], in: DatasetID(1)), .erasure(of: [UInt8(1)], in: DatasetID(1), if: .present),
        ]
        #expect(operations.map(\.isErasure) == [true, true])
    }
}
