import AdminWire
import Core
import HTTPGateway
import Records

extension Document {
    /// A member's text; empty if there is none.
    func text(_ name: String) -> String { self[name]?.string ?? "" }

    /// A member's text; nil if there is none, or an empty one.
    func filled(_ name: String) -> String? { text(name).isEmpty ? nil : text(name) }

    func list(_ name: String) -> [Document] { self[name]?.array ?? [] }

    /// A member's time, in milliseconds since 1970.
    func moment(_ name: String) -> Int64? { TimestampText.parse(text(name)) }

    /// An answer that has a type of its own.
    func decoded<Answer: AdminObject>() throws(Problem) -> Answer {
        do { return try Answer(document: self) } catch { throw Problem(.internal) }
    }
}
