import ArgumentParser
import Console
import Testing

@testable import kho

/// `--key` is the key of a record. Its other meanings have names of their own.
@Suite struct OptionNameTests {
    /// The value that the command has got for the option.
    private static func value(_ command: String, _ words: [String]) throws -> String? {
        switch command {
        case "context add": try ContextCommand.Add.parse(["c"] + words).reach.reach.key
        case "node verify": try NodeCommand.Verify.parse(["b.kho"] + words).sealed.key
        case "archive list": try ArchiveCommand.List.parse(words).archive.key.path
        case "dataset undo": try DatasetUndo.parse(["d", "--since", "1"] + words).key.path
        case "token make": try TokenCommand.Make.parse(["--issuer", "i", "--expires", "1h"] + words).key
        default: try DatasetInfer.parse(["f.csv"] + words).keyColumns
        }
    }

    @Test(arguments: [
        ("context add", "--cert-key"), ("node verify", "--backup-key"), ("archive list", "--backup-key"),
        ("dataset undo", "--backup-key"), ("token make", "--signing-key"), ("dataset infer", "--key-columns"),
    ])
    func eachKeyHasItsOwnOption(_ command: String, _ name: String) throws {
        #expect(try Self.value(command, [name, "a"]) == "a")
        #expect(throws: (any Error).self) { try Self.value(command, ["--key", "a"]) }
    }

    @Test(arguments: [("node verify", "--backup-key"), ("token make", "--signing-key")])
    func aMissingKeyIsAskedForByItsOwnName(_ command: String, _ name: String) throws {
        let error = try #require(throws: (any Error).self) { try Self.value(command, []) }
        #expect(Kho.message(for: error) == "Missing expected argument '\(name) <file>'")
    }

    @Test(arguments: [
        ("today.kho", "the node", "kho node backup NODE today.kho"),
        ("/mnt/a b", "the node", "kho node backup NODE '/mnt/a b'"), ("n1", "the file", "kho node backup n1 FILE"),
    ])
    func aBackupSaysWhichArgumentIsMissing(_ word: String, _ missing: String, _ remedy: String) {
        let error = NodeCommand.Backup.missingArgument(beside: word)
        #expect(error.message.description.hasPrefix(missing))
        #expect(error.remedy?.description == remedy)
        #expect(error.status == .usage)
    }
}
