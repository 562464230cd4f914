import Access
import Catalogue
import Core
import Records
import Testing

/// Which ranges of an index are permitted. `QuestionTwinTests` of the store shows that they tell nothing hidden.
@Suite struct IndexPlannerTests {
    private var world: World

    init() throws { world = try World() }

    private func planner(_ filter: String, order: String = "") throws -> IndexPlanner {
        let plan = world.plan()
        let question = try Query(.scan, filter: filter, order: order, through: plan)
        return IndexPlanner(question, through: plan, schema: world.dataset.schema)
    }

    /// "ranges by bound columns", or the obstacle.
    private func verdict(_ names: [String], _ filter: String, order: String = "") throws -> String {
        let columns = try names.map { Column(try #require(world.dataset.schema.field(named: $0)).id) }
        switch try planner(filter, order: order).path(through: IndexDefinition(id: 1, columns: columns)) {
        case let .success(path): return "\(path.rangeCount) by \(path.boundColumns)"
        case let .failure(obstacle): return "\(obstacle)"
        }
    }

    @Test(arguments: [
        ("district = $principal.district", ["person"], "person = 'p'", "hiddenEntries"),
        ("district = $principal.district", ["person", "district"], "person = 'p'", "1 by 2"),
        ("district = $principal.district", ["person", "district"], "person > 'p'", "hiddenEntries"),
        ("district = $principal.district", ["person", "district"], "", "unbounded"),
        ("district = $principal.district", ["district"], "person = 'p'", "1 by 1"),
        ("district = $principal.district", ["district"], "district = '220'", "0 by 1"),
        ("district = $principal.district", ["district", "open"], "open <> 'a'", "2 by 2"),
        ("district = '1' AND inner = 'i'", ["district"], "", "hiddenEntries"),
        ("district = '1' AND inner = 'i' OR district = '2' AND inner = 'j'", ["district", "inner"], "", "2 by 2"),
        ("district = '1' OR inner = 'i'", ["district"], "district = '1'", "1 by 1"),
        ("district = '1' OR inner = 'i'", ["district"], "district >= '1'", "hiddenEntries"),
        ("district < '5' OR district >= '3'", ["district"], "", "1 by 1"),
        ("NOT (district IN ('1', '2') OR district IS NULL)", ["district"], "", "3 by 1"),
        ("district STARTS WITH '21'", ["person", "district"], "person IN ('p', 'q', 'p')", "2 by 2"),
        ("district IS NULL", ["district", "open"], "open STARTS WITH 'a'", "1 by 2"),
        ("district = '1'", ["open", "district"], "open = 'a' OR person = 'p'", "unbounded"),
    ])
    mutating func boundsMustImplyTheRowCondition(
        _ condition: String, _ index: [String], _ filter: String, _ expected: String
    ) throws {
        try world.agree("g", ["scan"], ["*"], where: condition)
        #expect(try verdict(index, filter) == expected)
    }

    @Test mutating func anOrderNeedsItsColumnLastAndValuesBeforeIt() throws {
        try world.agree("g", ["scan"], ["*"], where: "district IN ('1', '2')")
        #expect(try verdict(["district", "open"], "", order: "open desc") == "2 by 1")
        #expect(try verdict(["open", "district"], "", order: "open") == "otherOrder")
        #expect(try verdict(["district", "inner", "open"], "", order: "open") == "unboundBeforeOrder")
        #expect(try verdict(["open"], "", order: "open ASC") == "hiddenEntries")
    }

    @Test(arguments: ["inner = 'i'", "inner IS NULL", "NOT (inner = 'i')"])
    mutating func aConditionOnADeletedFieldOpensNoRange(_ condition: String) throws {
        try world.agree("g", ["scan"], ["open"], where: condition)
        try world.agree("h", ["scan"], ["open"], where: "district = '1'")
        try world.share(as: "sharedOnRequest", fields: World.fields.filter { $0["name"]?.string != "inner" })
        #expect(try verdict(["open"], "open = 'a'") == "hiddenEntries")
        #expect(try verdict(["open", "district"], "open = 'a'") == "1 by 2")
    }

    @Test mutating func tooManyRangesAreBoundByFewerColumns() throws {
        try world.agree("g", ["scan"], ["*"])
        let values = (0..<200).map { "'\($0)'" }.joined(separator: ",")
        #expect(try verdict(["open", "inner"], "open IN (\(values)) AND inner IN ('a', 'b')") == "400 by 2")
        #expect(try verdict(["open", "inner"], "open IN (\(values)) AND inner IN (\(values))") == "200 by 1")
    }

    @Test mutating func aShapeHasNoLiteralAndItsAdviceIsPermitted() throws {
        try world.agree("g", ["scan"], ["*"], where: "district = $principal.district")
        let filter = "person = 'CANARY' AND fold(open) STARTS WITH 'CANARY'"
        let question = try Query(.scan, filter: filter, through: world.plan())
        #expect(
            QueryShape(question, through: world.plan(), dataset: world.dataset).text
                == "SCAN WHERE (person = ? AND fold(open) STARTS WITH ?) UNDER district = ?")
        #expect(try planner(filter).advice(for: world.dataset) == ["person", "district", "fold(open)"])
        #expect(try planner("", order: "inner DESC").advice(for: world.dataset) == ["district", "inner"])
    }
}
