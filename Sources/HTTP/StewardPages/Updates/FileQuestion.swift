import HTTPGateway
import Imports
import Localization
import Reports
import Tabular

/// Turns the options that a file's refusal names into a question with choices, and the answers back into options.
///
/// An answer is a query string, such as `dates=dmy`.
struct FileQuestion {
    let words: HTTPGateway.Words

    /// The options that a page offers. The others could clear fields, or need a name to be typed.
    private static let offered: [String] = [
        "dates", "decimal", "separator", "lists", "sheet", "ignore", "digits", "encoding", "header",
    ]

    static func arguments(_ answers: [String]) throws(Problem) -> ImportArguments {
        var arguments = ImportArguments()
        let all = answers.flatMap(options)
        for (index, option) in all.enumerated() {
            // A later answer to the same question corrects the earlier one.
            let isSingle = ["separator", "sheet", "encoding", "header"].contains(option.name)
            if isSingle, all[(index + 1)...].contains(where: { $0.name == option.name }) { continue }
            guard offered.contains(option.name), (try? arguments.set(option.name, option.value)) != nil else {
                throw .unreadableForm
            }
        }
        return arguments
    }

    private static func options(_ answer: String) -> [RequestTarget.Parameter] {
        (try? RequestTarget("/?" + answer))?.query ?? []
    }

    /// The answers that the text offers; none unless a page can offer all of its options.
    ///
    /// - Parameter sheets: those of the workbook, since a text names only one.
    static func answers(to text: OptionText?, sheets: () -> [String] = { [] }) -> [String] {
        var named = text?.options.filter { $0.value != nil } ?? []
        guard let first = named.first, named.allSatisfy({ offered.contains($0.name) }) else { return [] }
        if first.name == "sheet" { named = sheets().map { ("sheet", $0) } }
        let answers = named.map { $0.name + "=" + PercentEncoding.encoded($0.value ?? "") }
        return first.name == "ignore" ? [answers.joined(separator: "&")] : answers
    }

    func legend(of answer: String) -> String {
        switch Self.options(answer).first?.name {
        case "dates": words.say("In this file, is 03/04/2026 in March or in April?")
        case "decimal": words.say("How does this file write numbers?")
        case "sheet": words.say("Which sheet has the records?")
        default: words.say("How should the file be read?")
        }
    }

    func label(of answer: String) -> String {
        Self.options(answer).map { label($0.name, $0.value) }.joined(separator: "; ")
    }

    private func label(_ name: String, _ text: String) -> String {
        // The options for one column have its name before the value.
        let value = text.split(separator: "=").last.map { String($0) } ?? ""
        let sign = ["comma": ",", "semicolon": ";", "bar": "|"][value] ?? value
        switch (name, value) {
        case ("dates", "dmy"): return words.say("The day comes first: 03/04/2026 is in April")
        case ("dates", _): return words.say("The month comes first: 03/04/2026 is in March")
        case ("decimal", _):
            let (large, small) = value == "comma" ? ("1.250", "1,250") : ("1,250", "1.250")
            return words.say("\(large) is more than a thousand, and \(small) a little more than one")
        case ("separator", _): return words.say("“\(sign)” separates the columns")
        case ("lists", _): return words.say("Only “\(sign)” separates the items in a cell")
        case ("sheet", _): return words.say("Only the sheet “\(text)”")
        case ("ignore", _): return words.say("Leave out the column “\(text)”")
        case ("digits", "1"): return words.say("No zero is missing in front of the codes")
        case ("digits", _): return words.say("Add zeros in front, so that the codes have \(value) digits")
        case ("encoding", _): return words.say("The text has the encoding \(text)")
        default: return words.say("The table begins with its headings in row \(text)")
        }
    }

    /// An assumption in the reader's language, without the brackets that name its option.
    func sentence(_ assumption: OptionText) -> String {
        let text = Localization(words.language).word(assumption.commandLine)
        guard let name = assumption.options.first?.name, let option = text.ranges(of: "--" + name).last,
            let end = text[..<option.lowerBound].lastIndex(where: { $0 == "(" || $0 == ";" })
        else { return text }
        return String(text[..<end]) + (text[end] == ";" ? ")" : "")
    }
}

extension HTTPGateway.Words {
    /// A sentence of the importer.
    func relayed(_ sentence: String) -> String { Localization(language).text(.relayed(sentence)).capitalisedFirst }
}
