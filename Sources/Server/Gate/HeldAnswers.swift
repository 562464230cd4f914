import NIOCore

/// Frames of one connection that wait until the lines about them are on the disk. A pure value.
///
/// A *ticket* numbers the lines of one turn of the event loop. Tickets become durable in ascending order.
struct HeldAnswers {
    private var parts = CircularBuffer<(ticket: UInt64, frames: [UInt8])>(initialCapacity: 0)
    /// Of all frames.
    private(set) var bytes = 0

    var isEmpty: Bool { parts.isEmpty }

    /// Frames leave in the order in which they were added, so one with an earlier ticket may wait for a later one.
    mutating func add(_ frames: ArraySlice<UInt8>, until ticket: UInt64) {
        bytes += frames.count
        if let last = parts.last?.ticket, last >= ticket {
            parts.modify(parts.index(before: parts.endIndex)) { $0.frames += frames }
        } else {
            parts.append((ticket, Array(frames)))
        }
    }

    /// Moves the frames to `out` whose lines are durable.
    mutating func release(through ticket: UInt64, into out: inout [UInt8]) {
        while let first = parts.first, first.ticket <= ticket {
            parts.removeFirst()
            bytes -= first.frames.count
            out += first.frames
        }
    }
}
