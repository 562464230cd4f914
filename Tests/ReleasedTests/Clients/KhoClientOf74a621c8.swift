import Core
import KhoClient

// A program that was written against the public interface of KhoClient at release 74a621c8, and goes on compiling. It
// uses every declaration that Tests/Released/74a621c8/interface.txt adds to the releases before, with all arguments and
// with the fewest. Nothing here is ever changed to suit a later build.

/// Only compiled: there is no node here.
func everyWaitForTheArchive(_ client: KhoClient, _ index: LogIndex) async throws(KhoError) {
    let _: Bool = try await client.awaitArchive(of: index, in: "d")
    let _: Bool = try await client.awaitArchive(of: index, in: "d", timeout: .seconds(1))
}
