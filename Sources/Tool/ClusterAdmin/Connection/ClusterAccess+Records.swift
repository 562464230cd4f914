import Console
import Core
import Synchronization

extension ClusterAccess {
    private static let hasToldOfOwner: Atomic<Bool> = .init(false)

    /// The access of a command for records, to which an administrator has no right. If nothing is named and the current
    /// context is the `admin` of a `kho start`, it is that start's `owner`. A process says so once.
    package func forRecords() throws(CommandError) -> ClusterAccess {
        guard contextName == nil, reach == Reach(), let path = Settings.contextFile() else { return self }
        let file: ContextFile = try ContextFile.load(path)
        let owner: String? = OwnerContexts.ofStart(in: file) { FileAccess.exists("\($0)/\(ServiceAdvice.stageFile)") }
        guard let owner else { return self }
        if !Self.hasToldOfOwner.exchange(true, ordering: .relaxed) {
            StandardStreams.note("using context \(owner), since an administrator has no right to records")
        }
        return ClusterAccess(reach: reach, contextName: owner, timeout: timeout)
    }
}
