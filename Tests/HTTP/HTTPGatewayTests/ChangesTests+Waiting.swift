import Core
import Glibc
import Harness
import TestSupport
import TestTraits
import Testing

// Requests that wait. Each asks for 25 s, so an answer that has something to tell shows that its wait was ended.
extension ChangesTests {
    @Test func aWaitOutlastsEveryTimeoutAndIsNoPartOfTheServicesTime() async throws {
        let register = try Register("quiet"), served = register.served
        let since = try await register.now()
        let service = try await served.serve(takesTokens: true, timeouts: 1_500)
        let began = MonotonicTime.now()
        let answer = try await served.get("\(register.path)?wait=2&\(since)", as: register.reader, port: service.port)
        let seconds = MonotonicTime.now().milliseconds(since: began) / 1_000
        #expect(answer.keys == [] && answer["whole"] == true && answer["begins"] == false && answer.since != since)
        let counted = try await served.metric("kho_http_seconds_sum", port: service.monitor)
        #expect(seconds - counted > 1.5)
    }

    @Test func aWaitingCallerHearsOfAWriteAndOfANewFieldByItsName() async throws {
        let register = try Register("heard"), served = register.served
        let reader = try await register.waiting()
        try await register.put("1")
        #expect(try await reader.answer().keys == ["1"])

        let since = try await served.get(register.path, as: register.owner).since
        let owner = try await served.send("\(register.path)?wait=25&\(since)", as: register.owner)
        try await served.untilWaiting(1)
        let fields = [("name", "public"), ("district", "public"), ("note", "internal"), ("added", "public")]
            .map { "{name: \($0), kind: string, sensitivity: \($1)}" }
        try served.apply("{kind: dataset, code: heard, fields: [\(fields.joined(separator: ", "))]}")
        let anew = try await owner.answer()
        #expect(anew["begins"] == true && anew["changes"]?.array?.first?["fields"]?["added"] == .null, "\(anew.text)")
    }

    @Test func aRightThatIsRevokedOrATokenThatExpiresEndsTheWait() async throws {
        let register = try Register("revoked"), served = register.served
        let expiring = try await register.waiting(as: served.token(of: "revoked", seconds: 8))
        let expired = try await expiring.answer()
        #expect(expired.status == 401 && expired.header("WWW-Authenticate")?.contains("invalid_token") == true)

        let waiting = try await register.waiting()
        try served.cluster.command(["agreement", "revoke", "revoked"])
        let ended = try await waiting.answer()
        #expect(ended.status == 403 && ended["detail"]?.string?.contains("was revoked") == true, "\(ended.text)")
    }

    @Test func aCallerThatGoesAwayCancelsItsWatch() async throws {
        let register = try Register("gone")
        try await register.waiting().close()
        try await register.served.untilWaiting(0)
    }

    @Test func aStopAnswersWaitingRequestsAsIfTheirWaitWereOver() async throws {
        let register = try Register("stopped")
        let service = try await register.served.serve(takesTokens: true)
        let waiting = try await register.waiting(port: service.port)
        service.process.signal(SIGTERM)
        // After 10 s the process would end without an answer.
        let answer = try await waiting.answer()
        #expect(answer.status == 200 && answer.keys == [] && answer["whole"] == true)
        try await until("it has ended") { !service.process.isRunning }
        #expect(service.process.wait() == 0)
        try await register.put("1")
        #expect(try await register.changes(answer.since).keys == ["1"])
    }

    @Test func waitingRequestsAreBoundedAndLeaveThePlacesOfReadsFree() async throws {
        let register = try Register("crowded"), served = register.served
        let target = "\(register.path)?wait=25&\(try await register.now())"
        var waiting: [SlowClient] = []
        for _ in 0..<Limits.waitingWatchesPerPrincipal {
            waiting.append(try await served.send(target, as: register.reader))
        }
        try await served.untilWaiting(waiting.count)
        // A request that was repeated until its deadline would find a place, or be answered after the test's 30 s.
        let refused = try await served.get(target, as: register.reader)
        refused.expect(429, 4001, naming: "16")
        #expect(refused.header("Retry-After") == "1")
        try await served.untilWaiting(waiting.count)

        // While the node is frozen, as many reads as a system may have are in flight beside them.
        let node = try #require(served.cluster.queryNodes[0].process)
        node.signal(SIGSTOP)
        defer { node.signal(SIGCONT) }
        var reads: [SlowClient] = []
        for _ in 0..<Limits.webRequestsPerPrincipal {
            reads.append(try await served.send("/v1/datasets/crowded", as: register.reader))
        }
        _ = try await served.get("/errors/4001", as: register.reader)
        node.signal(SIGCONT)
        for read in reads { #expect(try await read.answer().status == 200) }
        for client in waiting { client.close() }
        try await served.untilWaiting(0)
    }

    @Test(.slow) func aThousandCallersWaitAndAllHearOfAWrite() async throws {
        var limit = rlimit()
        getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        limit.rlim_cur = limit.rlim_max
        setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        let register = try Register("thousand", sharing: "open"), served = register.served
        let systems = (0...Limits.waitingWatches / Limits.waitingWatchesPerPrincipal).map { "s\($0)" }
        let principals = systems.map { "{kind: principal, agency: tax, code: \($0), identities: {bus: \($0)}}" }
        try served.apply(principals.joined(separator: "\n---\n"))
        var callers: [(token: String, target: String)] = []
        for system in systems {
            let token = try served.token(of: system)
            let since = try await served.get(register.path, as: token).since
            callers.append((token, "\(register.path)?wait=25&\(since)"))
        }
        var waiting: [SlowClient] = []
        for number in 0..<Limits.waitingWatches {
            let caller = callers[number % callers.count]
            waiting.append(try await served.send(caller.target, as: caller.token))
        }
        try await served.untilWaiting(waiting.count)
        try await register.changes("wait=25&" + register.now()).expect(429, 4001, naming: "1000")
        try await register.put("1")
        try await served.untilWaiting(0)
        let heard = try await withThrowingTaskGroup(of: Bool.self) { group in
            for client in waiting { group.addTask { try await client.answer().keys == ["1"] } }
            return try await group.reduce(0) { $0 + ($1 ? 1 : 0) }
        }
        #expect(heard == waiting.count)
    }
}
