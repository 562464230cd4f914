import Core
import Harness
import Testing

extension ProcessTests {
    @Test func filesNeitherWidenNorRestoreRights() async throws {
        let members = try await Members(storage: 1, founders: 1)
        defer { members.end() }
        let cluster = members.cluster, file = members.cluster.folder + "/objects.yaml"
        func apply(_ fields: String...) throws -> CommandResult {
            let list = fields.map { "{name: \($0), kind: string, sensitivity: personal}" }.joined(separator: ", ")
            try Files.write(
                """
                - {kind: agency, code: a}
                - {kind: principal, agency: a, code: s}
                - {kind: agency, code: o}
                - {kind: data, code: d, owner: o, class: sharedOnRequest, fields: [\(list)]}
                - {kind: agreement, code: g, dataset: d, consumerAgency: a, actions: [get], fields: "*", purpose: p}

                """, to: file)
            let result = try cluster.run(["apply", "-f", file])
            #expect(result.status == 0, "\(result.errors)")
            return result
        }
        let delete = ["principal", "delete", "a/s", "--yes"]

        #expect(try apply("x", "y").errors.isEmpty)
        #expect(try cluster.run(["diff", "-f", file]).status == 0)
        #expect(try cluster.run(delete).errors.isEmpty)
        let errors = try apply("x", "y", "z").errors
        #expect(errors.contains("fields without z") && errors.contains("kho principal activate a/s"), "\(errors)")
        let activated = try cluster.run(["principal", "activate", "a/s"])
        #expect(activated.status == 0 && activated.errors.contains("granted fields: x, y\n"), "\(activated.errors)")
        #expect(try cluster.run(["diff", "-f", file]).status == 0)

        let export = ["catalogue", "export", "--to", cluster.folder + "/exported"]
        #expect(try [cluster.run(export), cluster.run(export)].map(\.status) == [0, 64])
        let files = ["agencies", "principals", "datasets", "agreements"].map { "\(export[3])/\($0).yaml" }
        #expect(try cluster.run(["diff", "--all", "-f"] + files).status == 0)
        #expect(try cluster.run(["diff", "--all", "-f"] + files.dropLast()).status == 2)
    }
}
