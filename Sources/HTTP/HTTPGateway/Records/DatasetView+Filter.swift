import Core
import KhoClient
import Records

// A caller's `where`. Where it is parsed here, only the caller's fields count, so a hidden field is an unknown one.
// The node still decides: a filter that is wrong is sent as it is, and the node's refusal gets its reason here.
extension DatasetView {
    /// A node's refusal of this filter, with what is wrong and where in the caller's own bytes. Other problems stay as
    /// they are.
    func explained(_ problem: Problem, filter: String) -> Problem {
        guard problem.number == ErrorCode.invalidCondition.rawValue, !filter.isEmpty else { return problem }
        var problem = problem
        do throws(ConditionError) {
            _ = try Condition.parse(filter: filter, resolve: description.filterColumn)
        } catch {
            problem.detail = "where: \(error.message)"
            problem.position = error.position
        }
        return problem
    }
}
