import Core

/// Outages of the whole cluster.
extension World {
    /// Every node loses power. Only the wall clocks count the outage: the nodes start again within moments.
    func cutAllPower(forMinutes minutes: Int64) {
        trace.line("\(moment) all nodes lose power for \(minutes) minutes")
        for node in nodes {
            crash(node)
            node.wallOffset += minutes * 60_000
        }
    }

    /// Where no clock was wrong, a healed world's log has the clocks' time, however often the power was cut.
    func checkTimeAfterOutages() {
        guard settings.faults.contains(.outage), !settings.faults.contains(.clock) else { return }
        let lag = nodes[0].wall(time) - record.model.applied.time.milliseconds
        if lag > Limits.logTimeStepMilliseconds { fail("after an outage the log's time stays \(lag) ms behind") }
    }
}
