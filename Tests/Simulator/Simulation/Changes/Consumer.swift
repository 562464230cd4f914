import Core
import Reads
import Records

/// A system that keeps a copy of the dataset by WATCH.
struct Consumer {
    /// The values that a record shows; null ones are left out.
    typealias Values = [FieldID: Value]
    typealias Copy = [[UInt8]: Values]

    struct Row {
        let key: [UInt8]
        /// The row's values; nil for a key that is told alone.
        let values: Values?
    }

    /// An answer that a node is working on, a step an event. It is lost with the node's process.
    struct Answer {
        let place: Int
        let life: Int
        /// The most rows of the answer.
        let rowsMax: Int
        var feed: Feed
        var rows: [Row] = []
        /// What a consumer that asks `from now` would have read by a scan when its copy began.
        var base: Copy = [:]
    }

    let principal: PrincipalID
    var prefix: [UInt8] = []
    /// The requested fields; nil for all.
    var fields: FieldMask?
    var fromNow = false

    var position: FeedPosition?
    var copy: Copy = [:]
    /// The applied index of its last answer. A linearizable answer is never from an older state.
    var floor = LogIndex(0)
    var answer: Answer?
    /// The position that it was last given in a `LostHistory`. No node may ever go on from it.
    var lostPosition: FeedPosition?

    /// The partner twice, once with a random request, and the owner.
    static func all(_ dice: inout Dice) -> [Consumer] {
        let narrow = Consumer(
            principal: ModelState.partner, prefix: dice.permille(500) ? Array("k1".utf8) : [],
            fields: dice.permille(500) ? FieldMask([dice.pick([Policy.name, Policy.count])]) : nil,
            fromNow: dice.permille(300))
        return [Consumer(principal: ModelState.partner), narrow, Consumer(principal: ModelState.owner)]
    }

    /// Its request from a position.
    func feed(at position: FeedPosition?) -> Feed {
        Feed(position: position, prefix: prefix, fields: fields, fromNow: fromNow)
    }

    /// Keeps the rows and the new position in one transaction.
    mutating func take(_ answer: Answer, at index: LogIndex) {
        if answer.feed.begins { copy = answer.base }
        for row in answer.rows { copy[row.key] = row.values }
        (position, floor) = (answer.feed.position, index)
    }
}
