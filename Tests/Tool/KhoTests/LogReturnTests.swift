import Core
import Disclosures
import Recovery
import Testing

/// `kho archive logs --put-back`
@Suite struct LogReturnTests {
    @Test func onlyMissingAndShorterFilesOfLogsAreReplaced() throws {
        let temporary = try TemporaryFolder(prefix: "kho-return")
        defer { temporary.remove() }
        let extracted = temporary.path + "/all"
        let back = try LogReturn(to: temporary.path + "/disclosures", besides: temporary.path)
        let names = [UInt32(1), 2, 3].map { LogFile(log: 7, number: $0).name }
        try FileAccess.makeFolders(extracted)
        for name in names + ["q1-audit.jsonl"] { try FileAccess.replace(extracted + "/" + name, [1, 2]) }
        try FileAccess.replace(back.folder + "/" + names[1], [1])
        try FileAccess.replace(back.folder + "/" + names[2], [1, 2, 3])
        let compressed = LogFile(log: 7, number: 4).name
        try FileAccess.replace(extracted + "/" + compressed, [1, 2])
        try FileAccess.replace(back.folder + "/" + compressed + ".gz", [1])
        #expect(try back.take(from: extracted) == 2)
        let sizes = try names.map { try FileAccess.bytes(back.folder + "/" + $0).count }
        #expect(sizes == [2, 2, 3])
        #expect(FileAccess.isMissing(back.folder + "/q1-audit.jsonl"))
    }
}
