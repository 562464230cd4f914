import Core
import Harness
import JSON

/// A line of a list in `Sources/Clients/Conformance`, to be done by one program or by the runner.
struct Step {
    /// What the program is given.
    private let given: Document
    var line: String { JSONWriter.compact(given) }
    var caller: String? { given["as"]?.string }
    /// What its answer must have; nil: no error.
    let expected: Document?
    /// The name under which the answer's position, version or index is kept.
    let name: String?
    /// What the runner does to the cluster; nil in a step for a program.
    let event: Document?

    /// The steps of the file for the program of this name, those with `times` as often. `$name` is replaced when a step is given.
    static func all(of list: String, for program: String) throws -> [Step] {
        let path = Repository.checkout + "/Sources/Clients/Conformance/" + list
        var steps: [Step] = []
        for (place, line) in try Files.text(path).split(separator: "\n").enumerated() {
            let text = line.replacing("$client", with: program)
            let file = "\(list):\(place + 1)"
            let times = try JSONReader.document(Array(text.utf8), file: file)["times"]?.int
            for number in 1...(times ?? 1) {
                let own = times == nil ? text : text.replacing("$n", with: String(number))
                steps.append(Step(try JSONReader.document(Array(own.utf8), file: file)))
            }
        }
        return steps
    }

    /// All these in flight at once, and given up after so many seconds, if `abandon` is there.
    init(together steps: ArraySlice<Step>, as caller: String, abandon: Document?) {
        let parts = steps.map { Document.object(($0.given.members ?? []).filter { $0.name != "as" }) }
        let answers: Document = ["answers": .array(steps.map { $0.expected ?? .object([]) })]
        let step: Document = [
            "as": .string(caller), "do": "together", "steps": .array(parts),
            "expect": abandon == nil ? answers : ["ended": .bool(true)],
        ]
        self.init(.object((step.members ?? []) + (abandon.map { [.init("abandon", $0)] } ?? [])))
    }

    private init(_ document: Document) {
        let own = ["say", "expect", "save", "times"]
        let passed = (document.members ?? []).filter { !own.contains($0.name) }
        given = .object(passed)
        expected = document["expect"]
        name = document["save"]?.string
        event = document["do"] == nil ? document : nil
    }

    /// What the answer has otherwise than expected; nil if all is well.
    func difference(_ answer: Document) -> String? { Self.difference(expected ?? .object([]), answer) }

    private static func difference(_ expected: Document, _ answer: Document) -> String? {
        if expected["error"] == nil, answer["error"] != nil { return "unexpected: \(JSONWriter.compact(answer))" }
        for member in expected.members ?? [] {
            if member.name == "answers", let parts = member.value.array, let answers = answer["answers"]?.array,
                parts.count == answers.count
            {
                if let found = zip(parts, answers).compactMap({ difference($0, $1) }).first { return found }
            } else if !same(member.value, answer[member.name]) {
                return "\(member.name) should be \(JSONWriter.compact(member.value))"
            }
        }
        return nil
    }

    /// Texts are compared as bytes, objects without regard to their order, doubles as numbers.
    static func same(_ a: Document, _ b: Document?) -> Bool {
        switch (a, b) {
        case let (.string(a), .string(b)): a.utf8.elementsEqual(b.utf8)
        case let (.array(a), .array(b)): a.count == b.count && zip(a, b).allSatisfy { same($0, $1) }
        case let (.object(members), .object(others)):
            members.count == others.count
                && members.allSatisfy { member in
                    if member.name == "double", let a = member.value.string, let b = b?["double"]?.string {
                        return Double(a) != nil && Double(a) == Double(b)
                    }
                    return same(member.value, b?[member.name])
                }
        default: a == b
        }
    }
}
