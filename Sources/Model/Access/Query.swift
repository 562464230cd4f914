import Catalogue
import Core
import Records

/// What a SCAN or a COUNT asks about fields: its filter, and its order or its group.
package struct Query: Sendable {
    /// An order by one column, null lowest, then by key. Descending is the exact reverse. Records that withhold the
    /// column come last either way, by ascending key.
    package struct Order: Sendable {
        package let column: Column
        package let isDescending: Bool
        /// Whether the column's texts are ordered by `Alphabet`, which no index does.
        package var isAlphabetical: Bool = false

        /// Whether the column is the key, which then descends or is alphabetical. Ascending keys need no order.
        package var isByKey: Bool { column.field == KeyColumn.id }
    }

    /// Why a request is not a valid query. It repeats nothing of the request.
    package struct Failure: Error, Sendable {
        /// The group's field is visible, but the caller cannot count by it.
        package var isUnfitGroup = false
        /// The position of the error in the filter.
        package var position: Int?
        package let message: String
    }

    /// The action whose grants show the records.
    package private(set) var action: Actions
    package let isCount: Bool
    package private(set) var filter: Condition?
    private var filterFields: FieldMask = .none
    /// Nil unless the filter names the key.
    package private(set) var keys: KeyTerms?
    package private(set) var order: Order?
    package private(set) var group: FieldID?

    /// A field that the principal never sees fails like one that does not exist.
    ///
    /// - Parameters:
    ///   - filter: empty for none, and so are `order` and `group`.
    ///   - seesList: whether the principal sees this code list.
    package init(
        _ action: Actions, filter: String, order: String = "", group: String = "", through plan: AccessPlan,
        seesList: (DatasetID) -> Bool = { _ in false }
    ) throws(Failure) {
        (self.action, isCount) = (action, action == .count)
        if !filter.isEmpty { self.filter = try Self.filter(filter, plan) }
        filterFields = self.filter?.fields ?? .none
        keys = self.filter.flatMap { KeyTerms($0) }
        if !order.isEmpty { self.order = try Self.order(order, plan) }
        guard !group.isEmpty else { return }
        guard let field = plan.schema.field(named: group) else { throw Failure(message: Self.unknownField) }
        self.group = field.id
        if field.kind == .bool || field.kind == .string && field.codeList.map(seesList) == true { return }
        guard field.groupsByValues else {
            throw Failure(
                isUnfitGroup: true,
                message: "groups need a bool, a field with a code list, or a string, int64 or date that is not personal"
            )
        }
        guard plan.grants.contains(where: { $0.actions.contains(.scan) && $0.fields.contains(field.id) }) else {
            throw Failure(isUnfitGroup: true, message: "groups without a code list need the right to scan the field")
        }
        self.action = .scan
    }

    init(scanning filter: Condition, of fields: FieldMask) {
        (action, isCount, self.filter, filterFields) = (.scan, false, filter, fields)
    }

    init(orderedBy column: Column) {
        (action, isCount, order) = (.scan, false, Order(column: column, isDescending: false))
    }

    /// Whether it counts by a field without a code list. That hands out values, so it reads as a scan does.
    package var groupsByValues: Bool { isCount && action == .scan }

    /// The same selection in key order.
    package var unordered: Query {
        var query: Query = self
        query.order = nil
        return query
    }

    /// The field of the order; nil for the key.
    package var orderedBy: FieldID? { order.flatMap { $0.isByKey ? nil : $0.column.field } }

    /// Every field that it names.
    package var fields: FieldMask {
        var fields = filterFields
        if let field = orderedBy ?? group { fields.insert(field) }
        return fields
    }

    private static let unknownField = "the dataset has no such field, or the caller does not see it"
    private static let unfitForAlphabet: String = "only a string field can be ordered by the alphabet"

    private static func filter(_ text: String, _ plan: AccessPlan) throws(Failure) -> Condition {
        var isUnknownField = false
        func field(named name: String) -> FieldDefinition? {
            let field =
                plan.schema.field(named: name)
                ?? KeyColumn.resolve(name, keyName: plan.keyName, beside: plan.withoutPauses.schema)
            isUnknownField = field == nil
            return field
        }
        let filter: Condition
        do throws(ConditionError) {
            filter = try Condition.parse(filter: text, folding: plan.folding, resolve: field).counting(plan.successors)
        } catch {
            // Only this one of the parser's messages would repeat the request.
            throw Failure(position: error.position, message: isUnknownField ? unknownField : error.message)
        }
        guard plan.successors.isEmpty || filter.root.listedValues <= Limits.filterCodes else {
            throw Failure(message: "with retired codes, the filter has more than \(Limits.filterCodes) values")
        }
        return filter
    }

    /// Resolves a `WrittenOrder`. Returns nil for ascending keys.
    private static func order(_ text: String, _ plan: AccessPlan) throws(Failure) -> Order? {
        let written = WrittenOrder(text)
        let (name, isFolded, isDescending) = (written.name, written.isFolded, written.isDescending)
        guard let field = plan.schema.field(named: name) else {
            guard KeyColumn.resolve(name, keyName: plan.keyName, beside: plan.withoutPauses.schema) != nil else {
                throw Failure(
                    message: "the order names a field that the dataset lacks, or that the caller does not see")
            }
            guard !isFolded else { throw Failure(message: "an order cannot fold the key") }
            guard isDescending || written.isAlphabetical else { return nil }
            return Order(
                column: Column(KeyColumn.id), isDescending: isDescending, isAlphabetical: written.isAlphabetical)
        }
        guard !isFolded || field.kind == .string else { throw Failure(message: "only a string can be folded") }
        guard !written.isAlphabetical || field.kind == .string else { throw Failure(message: unfitForAlphabet) }
        return Order(
            column: Column(field.id, folding: isFolded ? plan.folding : nil), isDescending: isDescending,
            isAlphabetical: written.isAlphabetical)
    }
}

extension MaskedRecord {
    /// Whether the record belongs to the answer.
    @inline(__always)
    package func answers(_ query: borrowing Query) -> Bool {
        var foldedBytes: Int = 0
        return answers(query, foldedBytes: &foldedBytes)
    }

    /// The same, and adds the bytes in which it has looked for words.
    @inline(__always)
    package func answers(_ query: borrowing Query, foldedBytes: inout Int) -> Bool {
        query.filter.map { fulfils($0, foldedBytes: &foldedBytes) } ?? true
    }

    /// Calls with the content of a field's value; with nil if it is null or not shown.
    package func withContent<T>(of field: FieldID, _ body: (UnsafeRawBufferPointer?) -> T) -> T {
        guard mask.contains(field), let slot = record.slot(of: field), slot.length >= 0 else { return body(nil) }
        return record.content(slot).withUnsafeBytes { body($0) }
    }
}
