import ArgumentParser
import ClusterAdmin
import Console
import Core
import Localization
import NodeFiles
import Records

/// What `kho node recover` and `kho node restore` share: both begin a new cluster, and look before they do.
struct NewClusterOptions: ParsableArguments {
    @Flag(help: "Make all checks, but begin no new cluster.")
    var dryRun = false
    @Flag(help: "Begin the new cluster whatever the old members answer, and despite gaps in an archive.")
    var force = false
    @Flag(help: "Set the new cluster's time to this machine's clock, which cannot be undone.")
    var trustClock = false
    @Flag(help: "Begin the new cluster at the time of the last entry, whatever this machine's clock says.")
    var keepTime = false
    @Flag(help: "Set the new cluster's time to this machine's clock, even if the last entry is later.")
    var rewindTime = false
    @Option(help: ArgumentHelp("How long to wait for the old members' answers.", valueName: "time"))
    var timeout = TimeSpan(milliseconds: 10_000)

    /// Throws the obstacle unless it is to be passed; otherwise says what was found.
    func pass(_ members: FormerMembers, _ obstacle: CommandError?) throws(CommandError) {
        if trustClock, keepTime { throw .usage("give --trust-clock or --keep-time, not both") }
        if rewindTime, keepTime { throw .usage("give --rewind-time or --keep-time, not both") }
        if let obstacle, !force { throw obstacle }
        StandardStreams.note("the members of the old cluster:")
        for line in members.lines { StandardStreams.tell("  \(line)") }
        if let obstacle { StandardStreams.warn(obstacle.message) }
        if let warning = members.warning { StandardStreams.warn(warning) }
    }

    /// The time at which the new cluster is to begin; nil to keep the log's, which the node moves on as after an
    /// outage. The log's time never runs back, so a clock that is ahead ends agreements early. Only `--rewind-time`
    /// returns a time before the last entry.
    ///
    /// - Parameter expectsGap: whether the clock is trusted without a limit, unless `--keep-time` is given. A backup
    ///   may be months old, and agreements that have expired since must not be in force again.
    func clock(after cluster: FormerCluster, expectsGap: Bool = false) -> Int64? {
        let now = WallClock.now(), ahead = now - cluster.time
        let (time, span) = (TimestampText.write(now), HumanText.duration(seconds: Int(abs(ahead) / 1_000)))
        if rewindTime, ahead < 0 {
            StandardStreams.warn("the log's time goes back by \(span): agreements that end in that span are in force")
            return now
        }
        let isPresumed = trustClock || rewindTime || expectsGap && !keepTime
        guard abs(ahead) > Limits.logTimeStepMilliseconds else { return isPresumed ? max(now, cluster.time) : nil }
        guard ahead > 0 else {
            StandardStreams.warn("this machine's clock says \(time), \(span) before the last entry: correct it")
            StandardStreams.note("if this clock is right, --rewind-time sets the log's time back")
            return nil
        }
        StandardStreams.note("this machine's clock says \(time), \(span) after the last entry")
        let rest = keepTime ? ahead : ahead - Limits.loneJumpMilliseconds
        let isReached = isPresumed || rest <= Limits.logTimeStepMilliseconds
        if isReached, !trustClock {
            let last = TimestampText.write(cluster.time)
            StandardStreams.note("the new cluster takes this clock; with --keep-time it would begin at \(last)")
        }
        if isReached { return isPresumed ? now : nil }
        let steps = rest / (Limits.logTimeStepMilliseconds - Limits.logTimeIdleMilliseconds)
        let wait = HumanText.duration(seconds: Int(steps * Limits.logTimeIdleMilliseconds / 1_000))
        StandardStreams.warn("the new cluster needs \(wait) to reach that time; until then writes get earlier times")
        StandardStreams.note("if this clock is right, --trust-clock sets the time at once")
        return nil
    }

    /// Tells the new cluster's node how far its log time has jumped, and whether it may jump further.
    func noteTime(_ time: LogTime, after former: FormerCluster, in directory: String) throws(CommandError) {
        let jumps = TimeJumps(at: time, former: LogTime(milliseconds: former.time))
        do throws(FileError) { try TimeJumpFiles(directory: directory).begin(jumps, keepsTime: keepTime) } catch {
            throw .file(error)
        }
    }

    /// False under `kho restore`, which takes the next steps itself.
    static var advisesNextSteps: Bool { Environment.value("KHO_IN_DEPLOY") == nil }

    /// A cluster that begins with data of this level may serve nobody before its upgrade.
    static func adviseUpgrade(from level: Level) {
        guard advisesNextSteps, !level.isServed else { return }
        StandardStreams.note(
            "this data is of an older release: start khod, and run kho cluster upgrade before anything else")
    }

    /// A new cluster's pieces do not begin with its first entry, so they need a backup.
    static func adviseBackup(_ configuration: NodeConfiguration) {
        guard advisesNextSteps, configuration.archive != nil else { return }
        StandardStreams.warn("the archive cannot restore the new cluster's writes before its first backup")
        StandardStreams.note("as soon as khod runs: systemctl start kho-backup (kho start takes the backup itself)")
    }

    /// The answer of a dry run that found no obstacle.
    static func dryReport(_ schema: String, _ cluster: FormerCluster, node: String) -> Report {
        Report(
            schema: schema,
            body: [
                "name": .string(node), "cluster": .string(cluster.name), "clusterID": .string(cluster.id.description),
                "lastIndex": .int(Int64(cluster.last.index.rawValue)),
                "lastTime": .string(TimestampText.write(cluster.time)), "dryRun": true,
            ])
    }
}
