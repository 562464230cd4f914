/// How far an archive may be behind the log.
extension Limits {
    /// Seconds in which a transport stores a piece. Health warns of a longer lag, and the drill sees a hole.
    package static let archiveLagSecondsWarned: Int64 = 2 * 60
    /// Seconds of lag after which health fails, and so does a drill whose backup or marks are ahead of the pieces.
    package static let archiveLagSecondsMax: Int64 = 15 * 60
}
