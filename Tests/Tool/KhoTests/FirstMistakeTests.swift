import Console
import Core
import Localization
import Testing

@testable import ClusterAdmin
@testable import kho

/// The errors of a newcomer's first commands name the cause, and the command that works.
@Suite struct FirstMistakeTests {
    private static let asOption: String = "is an argument of this command, not an option"
    private static let withoutFlag: String = "the name of the file must follow --file"

    @Test(
        arguments: [
            ("get d --key 1", asOption, "kho get d 1"),
            ("get --key=1 d -o json", asOption, "kho get d 1 -o json"),
            ("delete --dataset d --key 1 --yes", asOption, "kho delete d 1 --yes"),
            ("scan --dataset d", asOption, "kho scan d"),
            ("import d list.csv --dry-run", withoutFlag, "kho import d --file list.csv --dry-run"),
            ("import /dev/null", withoutFlag, "kho import DATASET --file /dev/null"),
            ("export d out.csv", withoutFlag, "kho export d --file out.csv"),
            ("apply a.yaml b.yaml", withoutFlag, "kho apply --file a.yaml b.yaml"),
            ("get k", "refused", "kho get DATASET KEY; kho dataset list shows the datasets"),
            ("put k", "refused", "kho put DATASET KEY FIELD=VALUE; kho dataset list shows the datasets"),
            ("get d --cert a.crt --key a.key", "refused", "kho get DATASET KEY; kho dataset list shows the datasets"),
            ("del k", "no command \"del\"", "kho delete DATASET KEY"),
            ("agency add", "no command \"add\"", "kho apply -f FILE"),
            (
                "dataset create d", "no command \"create\"",
                "kho apply -f FILE; kho dataset infer TABLE proposes that file for a workbook, CSV or JSON"
            ),
        ] as [(String, String, String)])
    func aCommandLineIsCorrected(_ line: String, _ cause: String, _ remedy: String) throws {
        let words = line.split(separator: " ").map(String.init)
        let error = try #require(UnknownCommand.error(in: words) ?? MisplacedArguments(words)?.error("refused"))
        #expect(error.number == 8001 && error.status == .usage)
        #expect(error.message.description.hasSuffix(cause))
        #expect(error.remedy?.description == remedy)
    }

    @Test(arguments: [["delete", "d", "1", "a.txt"], ["export", "d", "name"], ["cert", "node"], ["cert"]])
    func whatWouldFailTooIsNotRecommended(_ words: [String]) {
        #expect(MisplacedArguments(words)?.error("refused") == nil)
    }

    @Test(arguments: [("list.xlsx", "PK\u{3}\u{4}"), ("list.CSV", "id,name\n1,An\n")])
    func aTableIsNotApplied(_ name: String, _ contents: String) throws {
        let folder = try TemporaryFolder(prefix: "kho-table")
        defer { folder.remove() }
        let path = "\(folder.path)/\(name)"
        try FileAccess.replace(path, Array(contents.utf8))
        let error = try #require(throws: CommandError.self) { try ObjectFile.read(path) }
        #expect(error.number == 8004 && error.status == .badData)
        #expect(error.remedy?.description.hasPrefix("kho dataset infer \(path) ") == true)
    }

    @Test func aPutIntoAnUnknownDatasetListsTheVisibleOnes() {
        func error(_ words: [String], visible: [String]) -> CommandError {
            let remedy = WritingOptions.remedy(forPutOf: FieldArguments(words: words))
            return .unknownDataset("k", visible: visible, remedy: remedy)
        }
        let keyAndValue = error([], visible: ["shops", "units"])
        #expect(keyAndValue.number == 2004 && keyAndValue.details == ["datasets that you may see: shops, units"])
        #expect(keyAndValue.remedy?.description.hasPrefix("kho put DATASET KEY FIELD=VALUE;") == true)
        #expect(error(["name=An"], visible: []).remedy == .datasetMayBeNew)
        #expect(error([], visible: []).details.isEmpty)
        let many = error([], visible: (1...11).map { "list-\($0)" })
        #expect(many.details.first?.description.hasSuffix("list-10, … (kho dataset list)") == true)
    }

    @Test func noAdviceRepeatsACommandWithAnotherDataset() {
        let error = CommandError.unknownDataset("thue-2025", visible: ["thue-2026"], remedy: nil)
        #expect(error.message.description.contains("thue-2026"))
        #expect(error.remedy?.description.contains("thue-2026") == false)
    }
}
