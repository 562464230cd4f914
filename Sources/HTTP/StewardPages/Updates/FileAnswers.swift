import HTTPGateway
import Imports
import Tabular

/// Turns the options that a file's refusal names into answers to choose from, and the answers back into options.
///
/// An answer is a query string, such as `dates=dmy`.
enum FileAnswers {
    /// The options that a page offers. The others could clear fields, or need a name to be typed.
    private static let names: [String] = [
        "dates", "decimal", "separator", "lists", "sheet", "ignore", "digits", "encoding", "header",
    ]

    /// Nil if an answer is none that a page offers.
    static func arguments(_ answers: [String]) -> ImportArguments? {
        var arguments = ImportArguments()
        let all = answers.flatMap(options)
        for (index, option) in all.enumerated() {
            // A later answer to the same question corrects the earlier one.
            let isSingle = ["separator", "sheet", "encoding", "header"].contains(option.name)
            if isSingle, all[(index + 1)...].contains(where: { $0.name == option.name }) { continue }
            guard names.contains(option.name), (try? arguments.set(option.name, option.value)) != nil else {
                return nil
            }
        }
        return arguments
    }

    static func options(_ answer: String) -> [RequestTarget.Parameter] {
        (try? RequestTarget("/?" + answer))?.query ?? []
    }

    /// The answers that the text offers; none unless a page can offer all of its options.
    ///
    /// - Parameter sheets: those of the workbook, since a text names only one.
    static func offered(by text: OptionText?, sheets: () -> [String] = { [] }) -> [String] {
        var named = text?.options.filter { $0.value != nil } ?? []
        guard let first = named.first, named.allSatisfy({ names.contains($0.name) }) else { return [] }
        if first.name == "sheet" { named = sheets().map { ("sheet", $0) } }
        let answers = named.map { $0.name + "=" + PercentEncoding.encoded($0.value ?? "") }.filter {
            arguments([$0]) != nil
        }
        return first.name == "ignore" ? [answers.joined(separator: "&")] : answers
    }
}
