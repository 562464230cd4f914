import Core
import KhoClient
import Records

// A caller's `order` and `by`. A hidden field is an unknown one, since the view has only what the caller sees.
extension DatasetView {
    /// Throws unless the order is empty or names a field or the key. The node judges the rest.
    func check(order: String) throws(Problem) {
        guard !order.isEmpty else { return }
        let name = WrittenOrder(order).name
        guard description.schemaWithPausedFields.field(named: name) == nil, name != keyColumn else { return }
        throw Problem(.invalidCondition, detail: "order: \(unknown(field: name)); \(Self.orderForm)")
            .lacking(MissingRight(field: name), in: self)
    }

    private var keyColumn: String { KeyColumn.name(description.keyName, beside: description.schemaWithPausedFields) }

    /// Whether a node may have to sort each batch of this order.
    func maySort(by order: String) -> Bool {
        guard !order.isEmpty else { return false }
        let written = WrittenOrder(order)
        guard let field = description.schema.field(named: written.name) else {
            return written.isDescending || written.isAlphabetical
        }
        let column = Records.Column(field.id, isFolded: written.isFolded).text(written.name)
        return written.isAlphabetical || description.summary?.orders.contains(column) != true
    }

    /// Throws unless the name is empty or that of a field by which the caller can count.
    func check(group name: String) throws(Problem) {
        guard !name.isEmpty else { return }
        guard let field = description.schema.field(named: name) else {
            guard description.pause(ofField: name) == nil else { return }
            throw Problem(.invalidCondition, detail: "by: \(unknown(field: name))")
                .lacking(MissingRight(field: name), in: self)
        }
        guard !description.groupFields.contains(field) else { return }
        let names = description.groupFields.map(\.name).joined(separator: ", ")
        throw .invalid(
            "by must be a bool, a field with a code list, or a string, int64 or date that you may scan and that is "
                + "not personal; "
                + (names.isEmpty ? "this dataset has none: count with where" : "here: \(names)"))
    }

    /// A node's refusal of a page, with advice.
    ///
    /// - Parameter error: from which the problem was made.
    func explained(_ problem: Problem, _ error: KhoError, of query: PageQuery) -> Problem {
        var problem = explained(problem, filter: query.condition)
        guard !query.order.isEmpty, problem.detail == nil else { return problem }
        let written = WrittenOrder(query.order)
        let kind: ValueKind? = description.schema.field(named: written.name)?.kind
        switch problem.number {
        case WireError.noIndex.number where kind == .bytes || kind == .list:
            problem.detail = "bytes and lists have no order; order by another field"
        case WireError.noIndex.number:
            let orders = (description.summary?.orders ?? []).joined(separator: ", ")
            let advice: String =
                (orders.isEmpty ? "leave out order" : "order by one of \(orders)")
                + (written.isAlphabetical ? "; no index serves vi()" : "; a new index serves only when it is built")
            problem.detail =
                (error.reason.map { "\($0); " } ?? "") + advice
        case ErrorCode.invalidToken.rawValue: return .wrongPageToken
        case ErrorCode.invalidCondition.rawValue, ErrorCode.invalidRequest.rawValue: problem.detail = Self.orderForm
        default: break
        }
        return problem
    }

    private static let orderForm =
        "order is one field, vi(field) or fold(field) of a string, or the key, and may end in DESC"
}

extension KhoError {
    /// Why the node refuses an order or a group; nil for other errors, and if it does not say.
    var reason: String? {
        guard case let .node(error) = self, error.code == .invalidRequest, !error.detail.isEmpty else { return nil }
        return error.detail
    }
}

extension Problem {
    static let wrongPageToken = Problem(
        .invalidToken,
        detail: "with order, after must be that of the page before, for the same system, where, prefix, fields and "
            + "order; it ends when rights change; leave it out to begin again")
}
