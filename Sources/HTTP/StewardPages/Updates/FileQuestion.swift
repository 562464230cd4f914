import HTTPGateway
import Localization
import Reports
import Tabular

/// The words for a question about a file, and for its `FileAnswers`.
struct FileQuestion {
    let words: HTTPGateway.Words

    func legend(of answer: String) -> String {
        switch FileAnswers.options(answer).first?.name {
        case "dates": words.say("In this file, is 03/04/2026 in March or in April?")
        case "decimal": words.say("How does this file write numbers?")
        case "sheet": words.say("Which sheet has the records?")
        default: words.say("How should the file be read?")
        }
    }

    func label(of answer: String) -> String {
        FileAnswers.options(answer).map { label($0.name, $0.value) }.joined(separator: "; ")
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
