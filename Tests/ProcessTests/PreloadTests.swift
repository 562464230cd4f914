import Core
import Harness
import Testing

/// Monitoring agents are preloaded into programs, and some set variables as they load.
@Suite struct PreloadTests {
    @Test func aLibraryThatSetsAVariableTakesNoArgumentAway() throws {
        let folder = try TemporaryFolder(prefix: "kho-preload")
        defer { withExtendedLifetime(folder) {} }
        let (source, library) = (folder.path + "/agent.c", folder.path + "/agent.so")
        try Files.write(
            "#include <stdlib.h>\n__attribute__((constructor)) static void load(void) { setenv(\"AGENT\", \"1\", 1); }",
            to: source)
        try #require(
            ChildProcess.run("/usr/bin/env", ["clang", "-shared", "-fPIC", "-o", library, source]).status == 0)
        let missing = folder.path + "/no such file.toml"
        for (program, words) in [
            ("khod", ["--check", "--config", missing]), ("kho-http", ["--check", "--config", missing]),
            ("kho", ["demo", missing]),
        ] {
            let result = try ChildProcess.run(
                BuiltPrograms.folder + "/" + program, words, environment: ["LD_PRELOAD": library])
            #expect(result.errors.contains(missing), "\(program): \(result.errors)")
        }
    }
}
