import Harness
import TestSupport
import Testing

@testable import Standalone

/// A newcomer's mistakes get the result or the true cause.
extension ProcessTests {
    @Test func aStartNamesItsHostOrItsLimitOfMemory() throws {
        let user = try StartedFolder()
        #expect(try user.run("start", user.path, "--host", "127.1").status == 64)
        #expect(!Files.exists(user.path))

        let start: [String] = [try BuiltPrograms.folder + "/kho", "start", user.path, "--port", "\(user.port)"]
        func limited(_ words: [String]) throws -> String {
            let script: [String] = ["-c", "ulimit -v 8388608 && exec \"$@\"", "sh"]
            return try ChildProcess.run("/bin/sh", script + words, environment: user.environment).errors
        }
        #expect(try limited(start).contains("map_size = \"1024MiB\""))

        let path: String = user.path + "/n1.toml", text: String = try Files.text(path)
        try Files.write(text.replacing("127.0.0.1", with: "127.0.0.2"), to: path)
        #expect(try user.start().errors.contains("is for 127.0.0.1, not for 127.0.0.2"))
        // The resolver refuses an empty label without asking anybody.
        try Files.write(text.replacing("127.0.0.1", with: "no..name"), to: path)
        #expect(try user.start().errors.contains("the host name \"no..name\" is found neither"))
        let node: [String] = [try BuiltPrograms.folder + "/khod", "--config", path]
        #expect(try limited(node).contains("is no name or address of this machine"))

        try Files.write(text, to: path)
        try user.expect(user.start())
        try user.expect(user.run("stop", user.path))
        #expect(try limited(node).contains("lower [storage] map_size"))
    }

    @Test func theFirstWeekHasNoSilentDeadEnd() throws {
        let user = try StartedFolder()
        try user.expect(user.run("start", user.path, "--port", "\(user.port)", "--host", "LocalHost", "--background"))
        let file: String = user.home.path + "/d.yaml"
        let fields: String = "[{name: ten, kind: string, sensitivity: personal}]"
        let head: String = "kind: data, code: d, name: =1+2, owner: my-agency, class: open, keySensitivity: public"
        try Files.write("{\(head), fields: \(fields)}", to: file)
        #expect(try user.run("diff", "-f", file).errors.contains("has no public field"))
        #expect(try user.run("apply", "-f", file, "--dry-run").errors.contains("has no public field"))
        #expect(try user.run("apply", "-f", file).errors.contains("has no public field"))

        let list: CommandResult = try user.run("dataset", "list", "-o", "csv", "--context", "owner")
        #expect(list.output.contains(",'=1+2"))
        #expect(try user.run("dataset", "show", "d", "--context", "owner").output.contains(/ten +string/))
        // A view that may lack fields must not replace the dataset.
        try Files.write(user.run("dataset", "show", "d", "-o", "yaml", "--context", "owner").output, to: file)
        #expect(try user.run("dataset", "apply", "-f", file).status == 65)

        try user.expect(user.run("put", "d", "k", "ten=@a", "--context", "owner"))
        #expect(try user.run("scan", "d", "-o", "csv", "--context", "owner").output.contains("k,@a"))
        #expect(try user.run("scan", "d", "-o", "csv", "--bom", "--context", "owner").output.contains("k,'@a"))
        let search: CommandResult = try user.run("disclosure", "search", "--person", "1", "-o", "json")
        #expect(search.errors.contains("no member person: d"))
        #expect(search.output.contains(#""withoutPerson": [{"dataset":"d""#))

        let (client, administration): (String, String) = ("localhost:\(user.port)", "localhost:\(user.port + 5)")
        let mistakes: [CommandResult] = [
            try user.run("count", "d", "--endpoints", administration),
            try user.run("count", "d", "--endpoints", administration, "--context", "owner"),
            try user.run("status", "--admin-endpoints", client),
            try user.run("agency", "list", "--admin-endpoints", client),
        ]
        #expect(mistakes.map(\.status) == [78, 77, 78, 78])
        for mistake in mistakes { #expect(mistake.errors.contains("a query node's client port")) }

        // It runs, so starting it is no remedy.
        let silent: CommandResult = try user.run(
            "status", "--admin-endpoints", "127.0.0.1:\(StartedFolder.freePorts())")
        #expect(silent.errors.contains("try: kho context show"), "\(silent.errors)")

        try user.expect(user.run("stop", user.path))
        #expect(try user.run("status").errors.contains("try: kho start '"))
        #expect(try user.run("count", "d", "--context", "owner").errors.contains("try: kho start '"))
    }
}
