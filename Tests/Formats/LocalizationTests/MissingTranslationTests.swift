import Foundation
import Testing

@testable import Localization

/// Finds what can be said to an administrator and is not in `vi.po`, also where no test provokes it.
@Suite struct MissingTranslationTests {
    /// Folders whose sentences `kho` prints or relays.
    private static let folders = [
        "Access/", "Backup/", "Catalogue/", "Configuration/", "Console/", "Imports/", "KhoClient/", "Tokens/",
        "Transport/", "AdminClient/", "AdminService/", "NodeFiles/Logs/DisclosureReading", "NodeFiles/Configuration/",
        "NodeFiles/Restore/", "kho/", "Archive/",
        "Authority/", "ClusterAdmin/", "Deploy/", "Inquiries/", "Recovery/", "Standalone/", "Transfer/", "Undo/",
    ]
    /// Sample data, and the part of the Swift client that `kho` does not call.
    private static let exceptions =
        ["Standalone/ExampleWorkbook", "Standalone/ExampleRegister", "KhoClient/ByName/"]
    /// Code before texts that only programmers and the log see.
    private static let unseen = [
        "invariant(", "unreachable(", ".invalid(at:", "logger.", "DemoFailure(", "expected:",
    ]

    /// Words between single spaces; case and punctuation do not count.
    private static func words(_ text: String) -> String {
        let words = text.lowercased().utf8.split { $0 < 0x61 || $0 > 0x7A }
        return " " + words.map { String(decoding: $0, as: UTF8.self) + " " }.joined()
    }

    /// Runs of three words or more, without what an entry may have as a value: commands, options and file names.
    private static func phrases(of piece: String) -> [String] {
        let prose = ["kho ", "openssl ", "systemctl "].reduce(piece) { $0.components(separatedBy: $1)[0] }
        return prose.components(separatedBy: ": ").flatMap { clause in
            // "n" begins a node's number.
            clause.split(separator: " ").split { $0.hasPrefix("--") || $0.dropLast().contains(".") || $0 == "n" }
        }.filter { $0.count { $0.allSatisfy(\.isLowercase) } >= 3 }.map { $0.joined(separator: " ") }
    }

    /// Sentences are put together at run time, so it is enough that some entry has the words of each phrase in a row.
    @Test func everySentenceOfTheSourcesHasAnEntry() throws {
        let entries = Vietnamese.entries.map { Self.words($0.id) }.joined(separator: "|")
        let literals = try Sources.literals { path in
            Self.folders.contains { path.contains("/" + $0) } && !Self.exceptions.contains { path.contains("/" + $0) }
        }
        for folder in Self.folders + Self.exceptions {
            #expect(try Sources.paths().contains { $0.contains("/" + folder) }, "Sources has no \(folder)")
        }
        let pieces = literals.filter { literal in !Self.unseen.contains { strstr(literal.lead, $0) != nil } }
            .flatMap(\.pieces).flatMap(Self.phrases)
        let missing = Set(pieces.filter { strstr(entries, Self.words($0)) == nil }).sorted()
        #expect(pieces.count > 500)
        #expect(missing.isEmpty, "vi.po has no entry with these words:\n\(missing.joined(separator: "\n"))")
    }

    @Test func everyRowOfANodesStatusHasAName() throws {
        let members = try Sources.literals { $0.contains("/NodeStatus") || $0.hasSuffix("/NodeDescription.swift") }
            .filter { $0.lead.contains("coder.") }.flatMap(\.pieces)
        #expect(members.count > 50)
        #expect(members.filter { Vietnamese.words.translation(of: $0) == nil } == [])
    }

    @Test(arguments: [
        EPERM, ENOENT, EIO, ENXIO, EBADF, EAGAIN, ENOMEM, EACCES, EBUSY, EEXIST, EXDEV, ENOTDIR, EISDIR, EINVAL, ENFILE,
        EMFILE, ETXTBSY, EFBIG, ENOSPC, EROFS, EPIPE, ENAMETOOLONG, ENOTEMPTY, ELOOP, ENOTSUP, EAFNOSUPPORT, EADDRINUSE,
        EADDRNOTAVAIL, ENETDOWN, ENETUNREACH, ECONNABORTED, ECONNRESET, ENOTCONN, ETIMEDOUT, ECONNREFUSED, EHOSTDOWN,
        EHOSTUNREACH, ESTALE, EDQUOT,
    ])
    func errorsOfFilesAndSocketsAreTranslated(_ code: Int32) throws {
        let reason = String(cString: strerror(code))
        let text = try #require(Vietnamese.sentences.translation(of: reason), "\(reason)")
        #expect(Vietnamese.sentences.translation(of: "\(reason) (errno \(code))") == "\(text) (errno \(code))")
        #expect(Vietnamese.sentences.translation(of: "10.0.0.1:7402: \(reason)") == "10.0.0.1:7402: \(text)")
    }
}
