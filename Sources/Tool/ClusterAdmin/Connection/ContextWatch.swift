import Console
import Core
import KhoClient
import Synchronization

/// Holds a command to one cluster: it has the addresses of the settings, and what the context knows. Owned by one
/// command, whose calls share the newest survey.
package final class ContextWatch: Sendable {
    let adminAddresses: [Endpoint]
    let queryAddresses: [Endpoint]
    /// What the context remembers; nil unless the addresses are a context's.
    package let memory: ClusterMemory?
    private let newest = Mutex<Survey?>(nil)
    /// The nodes that were slow to catch up with the log, so that only one call waits to find that out.
    let lagging: Mutex<Set<Endpoint>> = Mutex([])

    /// What this process has said, so that it says each thing once.
    private static let said = Mutex<Set<String>>([])

    init(adminAddresses: [Endpoint] = [], queryAddresses: [Endpoint], memory: ClusterMemory?) {
        self.adminAddresses = adminAddresses
        self.queryAddresses = queryAddresses
        self.memory = memory
    }

    /// The newest survey in which a cluster has answered.
    var survey: Survey? { newest.withLock { $0 } }

    /// Sightings without answers, which hold what the context knows.
    var noSightings: ClusterSightings { ClusterSightings(context: memory?.context, known: memory?.known) }

    /// Keeps the survey, and has the context follow a cluster on which all answers agree.
    func take(_ survey: Survey) {
        let sightings = survey.sightings
        if !sightings.all.isEmpty { newest.withLock { $0 = survey } }
        guard let memory, let id = sightings.agreed else { return }
        // Where nothing can be written, the next command finds the same.
        try? memory.follow(id)
        guard let old = sightings.known?.id, old != id, Self.isNews(id) else { return }
        StandardStreams.note("context \(memory.context) now uses cluster \(id), which answers in place of \(old)")
    }

    /// Refuses a change if the answers speak against it. Any other result is in doubt, unless the other clusters
    /// are known to have been replaced.
    package static func admit(_ sightings: ClusterSightings, isChange: Bool) throws(CommandError) {
        guard var objection = sightings.objection else { return }
        if isChange {
            objection.details.append("nothing was changed")
            throw objection
        }
        guard isNews(objection.message.description) else { return }
        let isReplaced = sightings.clusters.count > 1 && sightings.objection(toReading: sightings.known?.id) == nil
        if isReplaced { StandardStreams.warn(objection.message) } else { StandardStreams.doubt(objection.message) }
        for detail in objection.details { StandardStreams.tell("  \(detail)") }
    }

    private static func isNews(_ text: String) -> Bool { said.withLock { $0.insert(text).inserted } }
}
