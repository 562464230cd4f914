import Testing

@testable import AdminService

/// What happens to a job while a request has its work. The tests of each kind of job cover the rest.
@Suite struct JobTableTests {
    private let jobs = JobTable<String>(capacity: 1)

    @Test func workHasOneUserAtATime() throws {
        let number = try #require(jobs.reserve(for: "a"))
        jobs.putBack("work", of: number)
        #expect(try jobs.take(number, for: "a") == "work")
        #expect(throws: JobRefusal.busy) { try jobs.take(number, for: "a") }
        #expect(throws: JobRefusal.unknown) { try jobs.take(number, for: "b") }
    }

    @Test(arguments: [false, true]) func anAbortOutlastsTheStepInProgress(stepFails: Bool) throws {
        let number = try #require(jobs.reserve(for: "a"))
        jobs.abort("of another job", number: -1)
        jobs.abort("damaged")
        #expect(jobs.reserve(for: "b") == nil)
        if stepFails { jobs.discard(number) } else { jobs.putBack("work", of: number) }
        #expect(throws: JobRefusal.aborted("damaged")) { try jobs.take(number, for: "a") }
        #expect(jobs.reserve(for: "b") != nil)
    }
}
