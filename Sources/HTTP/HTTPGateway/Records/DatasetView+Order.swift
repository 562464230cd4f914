import Core
import KhoClient
import Records

// A caller's `order` and `by`. A hidden field is an unknown one, since the view has only what the caller sees.
extension DatasetView {
    /// Throws unless the order is empty or names a field. The node judges the rest.
    func check(order: String) throws(Problem) {
        guard !order.isEmpty else { return }
        let name = Records.Column.fieldName(inOrder: order)
        guard description.schema.field(named: name) == nil else { return }
        throw pause(ofField: name)
            ?? Problem(.invalidCondition, detail: "order: \(unknown(field: name)); \(Self.orderForm)")
    }

    /// Throws unless the name is empty or that of a field by which the caller can count.
    func check(group name: String) throws(Problem) {
        guard !name.isEmpty else { return }
        guard let field = description.schema.field(named: name) else {
            throw pause(ofField: name) ?? Problem(.invalidCondition, detail: "by: \(unknown(field: name))")
        }
        guard !description.groupFields.contains(field) else { return }
        let names = description.groupFields.map(\.name).joined(separator: ", ")
        throw .invalid(
            "by must be a bool or a field with a code list; "
                + (names.isEmpty ? "this dataset has none: count with where" : "here: \(names)"))
    }

    /// A node's refusal of a page, with advice.
    func explained(_ problem: Problem, of query: PageQuery) -> Problem {
        var problem = explained(problem, filter: query.condition)
        guard !query.order.isEmpty, problem.detail == nil else { return problem }
        switch problem.number {
        case WireError.noIndex.number:
            let orders = (description.summary?.orders ?? []).joined(separator: ", ")
            problem.detail =
                (orders.isEmpty ? "leave out order" : "order by one of \(orders)")
                + "; another order needs an index, and a new index serves only when it is built"
        case ErrorCode.invalidToken.rawValue: return .wrongPageToken
        case ErrorCode.invalidCondition.rawValue, ErrorCode.invalidRequest.rawValue: problem.detail = Self.orderForm
        default: break
        }
        return problem
    }

    private static let orderForm =
        "order is one field, or fold(field) of a string, and may end in DESC; leave it out for the order of keys"
}

extension Problem {
    static let wrongPageToken = Problem(
        .invalidToken,
        detail: "with order, after must be that of the page before, for the same system, where, prefix, fields and "
            + "order; it ends when rights change; leave it out to begin again")
}
