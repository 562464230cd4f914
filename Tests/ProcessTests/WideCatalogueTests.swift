import Core
import Harness
import Testing

/// A catalogue whose agreements need several requests to apply, and more than a frame to list.
extension ProcessTests {
    /// Forwards a port to an address, and ends at the first request after a large answer.
    private static let relay: String = """
        import select, socket, sys
        server, other, nodes, answered = socket.create_server(("127.0.0.1", int(sys.argv[1]))), {}, set(), 0
        print("listening", flush=True)
        while True:
            for each in select.select([server, *other], [], [])[0]:
                if each is server:
                    caller, node = server.accept()[0], socket.create_connection(tuple(sys.argv[2].split(":")))
                    other |= {caller: node, node: caller}
                    nodes.add(node)
                elif each in other and (data := each.recv(65536)):
                    if each in nodes: answered += len(data)
                    elif answered > 200_000: sys.exit()
                    other[each].sendall(data)
                elif each in other:
                    other.pop(other.pop(each)).close()
        """

    @Test func aWideCatalogueIsPreviewedListedAndExportedWhole() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        try await small.form()
        let padding = String(repeating: "x", count: 50)
        let fields = (1...200).map { "{name: f\($0)_\(padding), kind: bool, sensitivity: internal}" }
        var objects = ["{kind: agency, code: owner}"]
        objects.append(
            "{kind: dataset, code: wide, owner: owner, class: sharedOnRequest, "
                + "fields: [\(fields.joined(separator: ", "))]}"
        )
        objects += (0..<1_000).map { "{kind: agency, code: commune-\($0)}" }
        objects += (0..<1_000).map {
            "{kind: agreement, code: g\($0), dataset: wide, consumerAgency: commune-\($0), actions: [get], "
                + "fields: '*', purpose: p, until: \($0 < 3 ? 2020 : 2999)-12-31}"
        }
        func run(_ words: String...) async throws -> CommandResult {
            try await small.run(words, as: "admin", seconds: 300)
        }
        func codes(_ filter: String...) async throws -> [Substring] {
            let listed = try await small.run(["agreement", "list", "-o", "csv"] + filter, as: "admin", seconds: 300)
            try #require(listed.status == 0, "\(listed.errors)")
            return listed.output.split(whereSeparator: \.isNewline).dropFirst().map { $0.prefix { $0 != "," } }
        }
        let file = small.folder + "/wide.yaml"
        let wrong =
            "{kind: agreement, code: wrong, dataset: wide, consumerAgency: commune-0, actions: [get], "
            + "fields: [none], purpose: p}"
        try Files.write((objects + [wrong]).joined(separator: "\n---\n"), to: file)
        for result in [try await run("apply", "--dry-run", "-f", file), try await run("apply", "-f", file)] {
            #expect(result.status == 65 && result.errors.contains("agreement wrong: fields"), "\(result.errors)")
        }
        #expect(try await run("agency", "show", "owner").status == 1, "nothing was applied")

        try Files.write(objects.joined(separator: "\n---\n"), to: file)
        #expect(try await run("apply", "-f", file).status == 0)
        #expect(try await codes() == (0..<1_000).map { "g\($0)" })
        #expect(try await codes("--term", "past", "--dataset", "wide") == ["g0", "g1", "g2"])
        #expect(try await codes("--consumer", "commune-999") == ["g999"])
        #expect(try await run("agreement", "list", "--dataset", "wid").errors.contains("did you mean \"wide\""))

        // The first node goes away after a page, and the second does not hold that version.
        let port = String(HeldPort.forGood(1)[0])
        let relay = try ChildProcess(
            "/usr/bin/python3", ["-c", Self.relay, port, try small.storage.adminAddress], output: file + ".relay")
        defer { relay.destroy() }
        try await wait(for: "the relay", seconds: 30) { try Files.text(file + ".relay").contains("listening") }
        let both = "127.0.0.1:\(port),\(try small.query.adminAddress)"
        #expect(try await codes("--admin-endpoints", both).count == 1_000)
        #expect(relay.wait(atMostMilliseconds: 10_000) == 0, "the list has passed the relay")

        let exported = try await run("catalogue", "export", "--to", small.folder + "/exported", "-o", "csv")
        #expect(exported.output.contains(",agreement,1000"), "\(exported.errors)")
        #expect(try Files.bytes(small.folder + "/exported/agreements.yaml").count > Limits.frameBytes)

        #expect(try await run("agreement", "delete", "g0", "g3", "--yes").errors.contains("agreement g3 is approved"))
        #expect(try await run("agreement", "delete", "g0", "g1", "g1", "--yes").status == 0)
        #expect(try await codes("--term", "past") == ["g2"])
    }
}
