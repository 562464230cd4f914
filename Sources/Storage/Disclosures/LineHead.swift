import Core

/// What many lines have in common, rendered once. It never changes, so event loops and the log's thread share it.
package final class LineHead: Sendable {
    let event: DisclosureLine.Event
    let isNotFound: Bool
    let isLookup: Bool
    /// The members from `principal` to `askedFields`.
    let members: [UInt8]
    /// The members `purpose` and `unstated` of a line that states none itself.
    let purpose: [UInt8]
    /// The codes of the agreements that its lines are charged to.
    let agreements: [String]
    /// What a `counts` line adds to a mark.
    let usage: DisclosureMark.Usage?

    /// Renders the head of lines like this one.
    package init(of line: DisclosureLine) {
        var (members, purpose): ([UInt8], [UInt8]) = ([], [])
        members.appendMember("principal", line.principal)
        members.appendMember("gateway", line.gateway)
        members.appendMember("owner", line.owner)
        members.appendMember("dataset", line.dataset)
        members.appendMember("operation", line.operation)
        members.appendMember("right", line.right)
        members.appendMember("fields", line.fields)
        members.appendMember("askedFields", line.askedFields)
        purpose.appendMember("purpose", line.purpose)
        if line.isUnstated { purpose.append(json: #","unstated":true"#) }
        (event, isNotFound, self.members, self.purpose) = (line.event, line.isNotFound, members, purpose)
        (isLookup, agreements, usage) = (line.isLookup, line.agreements, line.usage)
    }

    /// The rendered bytes.
    package var bytes: Int { members.count + purpose.count }
}
