import Core
import KhoClient
import Records

// A caller's `where`. Where it is parsed here, only the caller's fields count, so a hidden field is an unknown one.
// The node still decides: a filter that is wrong is sent as it is, and the node's refusal gets its reason here.
extension DatasetView {
    /// The selection with its filter as nodes before release 0.4.0 need it: times in UTC, and composed accents. Any
    /// attempt may reach such a node. A filter without a time or a decomposed accent suits all, and is not parsed.
    func forNode(_ selection: Selection) -> Selection {
        let isComposed: Bool = TextRules.isNFC(selection.filter)
        guard !isComposed || selection.filter.utf8.contains(UInt8(ascii: ":")) else { return selection }
        let text = isComposed ? selection.filter : TextRules.normalised(selection.filter)
        var selection = selection
        if let respelt = try? Condition.respelt(filter: text, resolve: description.filterColumn) {
            selection.filter = respelt
        }
        return selection
    }

    /// A node's refusal of this filter, with what is wrong and where in the caller's own bytes. Other problems stay as
    /// they are.
    func explained(_ problem: Problem, filter: String) -> Problem {
        guard problem.number == ErrorCode.invalidCondition.rawValue, !filter.isEmpty else { return problem }
        var problem = problem
        do throws(ConditionError) {
            let parsed: Condition = try Condition.parse(filter: filter, resolve: description.filterColumn)
            // A valid filter of readable fields is refused only by a node that lacks one of its forms.
            if problem.position != nil, !description.writeOnly.contains(where: parsed.fields.contains),
                parsed.hasWords || parsed.namesKey || filter.uppercased().contains("BETWEEN")
            {
                problem.detail =
                    "where: the cluster's version cannot filter by words, BETWEEN or the key: "
                    + "ask the data centre to upgrade it"
            }
        } catch {
            problem.detail = "where: \(error.message)"
            problem.position = error.position
        }
        return problem
    }
}
