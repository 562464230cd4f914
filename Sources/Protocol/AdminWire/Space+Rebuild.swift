import Core

extension NodeStatus.Space {
    /// Why the disk of this node cannot hold a new state beside the old one; nil if it can, or if that is not known.
    package func obstacle(toRebuilding name: String) -> String? {
        // The margin is for what is written during the transfer.
        let needed: Int64 = stateBytes + max(stateBytes / 8, 4 << 20)
        guard let free = diskFreeBytes, free < needed else { return nil }
        let (wanted, there) = (ByteSize.text(Int(needed)), ByteSize.text(Int(free)))
        return "\(name) needs \(wanted) of free disk space for a new state beside the old one, and has \(there)"
    }
}
