import Core

/// The request of `node.requests`. Times are milliseconds since 1970.
package struct RequestLogRequest: AdminRequestBody {
    /// Requests that ended before this time are left out.
    package var since: Int64?
    /// Requests that began at this time or later are left out.
    package var until: Int64?
    /// As `agency/system`, or the system alone.
    package var consumer: String?
    /// `RequestLogPage.next` of the previous page.
    package var from: AuditPosition?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.optional("since", &since)
        coder.optional("until", &until)
        coder.optional("consumer", &consumer)
        coder.optional("from", &from)
    }
}

/// The answer of `node.requests`.
package struct RequestLogPage: AdminObject {
    /// May be empty although more pages follow.
    package var requests: [RequestLine] = []
    /// The time up to which lines may have been dropped for space, if that is within the period.
    package var droppedUntil: String?
    /// The times within the period at which the node served nobody.
    package var outages: [RequestLine]?
    /// Where the next page begins; nil on the last page.
    package var next: AuditPosition?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("requests", &requests)
        coder.optional("droppedUntil", &droppedUntil)
        coder.optional("outages", &outages)
        coder.optional("next", &next)
    }
}

/// A line of a node's request log (docs/internals/disk-format.md).
package struct RequestLine: AdminObject {
    /// When the request ended, as ISO 8601 in UTC with milliseconds.
    package var time: String = ""
    /// As `agency/system`.
    package var consumer: String = ""
    package var operation: String = ""
    /// The code of the dataset, if it exists.
    package var dataset: String?
    package var caseNumber: String?
    /// Such as `KHO-2003`.
    package var error: String?
    /// What the error means, in English.
    package var reason: String?
    /// Like the next three, the milliseconds of a phase.
    package var queue: Int64 = 0
    package var barrier: Int64 = 0
    package var work: Int64 = 0
    package var sync: Int64 = 0
    /// The records that a scan or count has read.
    package var examined: Int64?
    /// The columns of the index that it has used.
    package var index: String?
    /// The requests of that minute, consumer, dataset and reason for which it stands. It describes the slowest.
    package var count: Int64 = 1

    package init() {}

    /// Why a node has served nobody. Its line has this as `operation`, and the duration as `queue`.
    package enum Outage: String, Sendable {
        /// The process ran, but got no processor, as during a snapshot of its machine.
        case stall
        case downtime
    }

    /// Nil for the line of a request.
    package var outage: Outage? { Outage(rawValue: operation) }

    /// The time of all phases.
    package var milliseconds: Int64 { queue &+ barrier &+ work &+ sync }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("time", &time)
        coder.required("consumer", &consumer)
        coder.required("operation", &operation)
        coder.optional("dataset", &dataset)
        coder.optional("case", &caseNumber)
        coder.optional("error", &error)
        coder.optional("reason", &reason)
        coder.required("queue", &queue)
        coder.required("barrier", &barrier)
        coder.required("work", &work)
        coder.required("sync", &sync)
        coder.optional("examined", &examined)
        coder.optional("index", &index)
        coder.required("count", &count)
    }
}
