// Two defaults of a node's configuration, whose real files need swift-nio. The ordinary tests use the real ones.

enum Processors { static let usable: Int = 2 }

enum DataDirectory {
    static func folder(_ sibling: String, beside data: String) -> String { data + "-" + sibling }
}
