import Core
import Faults
import Harness
import Records
import Testing

extension ProcessTests {
    /// A single voter jumps by 31 days. The second agreement ends in the rest, which takes hours of steps.
    @Test(.enabled(if: FakeClock.library != nil, "libfaketime is not installed (apt-get install libfaketime)"))
    func noAgreementOutlastsAnOutage() async throws {
        let folder = try TemporaryFolder(prefix: "kho-outage")
        defer { folder.remove() }
        let clock = try FakeClock(file: folder.path + "/clock")
        let small = try SmallCluster { _ in clock.environment }
        defer { small.end() }
        try await small.form()
        let (now, day, file) = (WallClock.now(), Int64(86_400_000), folder.path + "/objects.yaml")
        var objects = """
            - {kind: agency, code: a}
            - {kind: agency, code: b}
            - {kind: data, code: d, owner: a, class: sharedOnRequest,
               fields: [{name: x, kind: string, sensitivity: internal}]}

            """
        for (name, days) in [("short", 2), ("long", 50), ("lasting", 100)] as [(String, Int64)] {
            try small.cluster.makeConsumer(agency: "b", system: name, name: name)
            objects += """
                - {kind: principal, agency: b, code: \(name)}
                - {kind: agreement, code: \(name), dataset: d, consumer: b/\(name), actions: [count], fields: [x],
                   purpose: p, until: "\(TimestampText.write(now + days * day))"}

                """
        }
        try Files.write(objects, to: file)
        try await small.succeed(["apply", "-f", file])
        for name in ["short", "long"] { try await small.succeed(["count", "d"], as: name) }

        small.cluster.killAll()
        try clock.set(milliseconds: 60 * 86_400_000)
        try small.cluster.startAll()
        try await small.succeed(["count", "d"], as: "lasting")
        for name in ["short", "long"] { #expect(try small.cluster.run(["count", "d"], as: name).status != 0) }
        // The list goes by the log time.
        try await wait(for: "the jump", seconds: 30) {
            try small.cluster.run(["agreement", "show", "short", "-o", "json"]).output.contains("\"past\"")
        }
        #expect(try await small.succeed(["agreement", "show", "long", "-o", "json"]).contains("\"current\""))
    }
}
