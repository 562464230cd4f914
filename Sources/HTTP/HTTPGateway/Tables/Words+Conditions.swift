import Core
import Localization
import Records

/// What the pages say about words, conditions, counts and orders.
extension Words {
    var wordsHint: String {
        say("Finds whole words in any order, with or without tone marks: “nguyen an” finds “Nguyễn Văn An”.")
    }
    var firstWordsOnly: String {
        let most: String = number(UInt64(Limits.filterWords))
        return say("Only the first \(most) words were searched for.")
    }
    func incompleteSearch(_ fields: [FieldDefinition]) -> String {
        let list: String = fields.map(\.shownTitle).joined(separator: ", ")
        return say("Records may be missing: the search could not cover all of \(list). Use a filter or a condition.")
    }
    func unsearched(_ fields: [FieldDefinition]) -> String {
        let list: String = fields.map(\.shownTitle).joined(separator: ", ")
        return say("The search does not look in: \(list). Leave their values out, or add a condition.")
    }
    func unsearchedLists(_ fields: [FieldDefinition]) -> String {
        let list: String = fields.map(\.shownTitle).joined(separator: ", ")
        return say("The search does not look in lists: \(list). Leave their values out, or download the records.")
    }
    func comparedByCode(_ field: FieldDefinition) -> String {
        let title: String = field.shownTitle
        return say("A condition on “\(title)” compares the code, not its name.")
    }
    func searchInstead(_ text: String) -> String { say("Search for “\(text)” instead") }

    var valueHint: String {
        say("Type a value as the table shows it, and a code without its name. Separate several values by semicolons.")
    }

    func phrase(_ comparison: ColumnCondition.Operator) -> String {
        switch comparison {
        case .equal: "="
        case .notEqual: "≠"
        case .greater: ">"
        case .atLeast: "≥"
        case .less: "<"
        case .atMost: "≤"
        case .hasWords: say("has the words")
        case .lacksWords: say("does not have the words")
        case .begins: say("starts with")
        case .among: say("is one of")
        case .notAmong: say("is none of")
        case .empty: say("is empty")
        case .filled: say("is not empty")
        }
    }

    func advice(_ failure: ColumnCondition.Failure) -> String {
        switch failure {
        case .unfitOperator: return say("This column does not allow that comparison. Choose another one.")
        case .wordCount, .noWord:
            let most: String = number(UInt64(Limits.filterWords))
            return say("Type 1 to \(most) words. Punctuation is not searched.")
        case .tooLong:
            let (values, bytes) = (number(UInt64(Limits.webConditionValues)), number(UInt64(Limits.webQuestionBytes)))
            return say("A condition has at most \(values) values and \(bytes) bytes. Shorten it.")
        case .tooMany:
            let most: String = number(UInt64(Limits.webConditions))
            return say("A table has at most \(most) conditions. Remove one first.")
        case .noValue(let field):
            let (title, form): (String, String) = (field.shownTitle, example(of: field))
            return say("The column “\(title)” needs a value such as \(form).")
        }
    }

    private func example(of field: FieldDefinition) -> String {
        let text: String =
            switch field.kind {
            case .bool: "true"
            case .int64, .decimal, .double: "1250"
            case .date: "2026-12-31"
            case .timestamp: "2026-12-31 08:00"
            case .bytes: "00ff"
            case .string, .list: "abc"
            }
        return TypedValue.shown(text, of: field, in: language)
    }

    var tooManyValues: String {
        let most: String = number(UInt64(Limits.valueGroups))
        return say("This column has over \(most) values, or very long ones. Select fewer records to count them.")
    }
}
