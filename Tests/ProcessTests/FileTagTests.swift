import Core
import Harness
import Testing

extension ProcessTests {
    /// Entity tags of datasets as files.
    @Suite @Processes struct FileTagTests {
        private static let catalogue = """
            kind: dataset
            code: nhan
            name: Nhãn
            owner: so-y-te
            class: open
            about: {description: Thử}
            fields: [{name: text, kind: string, sensitivity: public}, {name: more, kind: string, sensitivity: MORE}]
            """

        private func apply(more sensitivity: String, _ http: HTTPWorld) async throws {
            let file = http.world.folder + "/tag.yaml"
            try Files.write(Self.catalogue.replacing("MORE", with: sensitivity), to: file)
            _ = try await http.world.succeed(["apply", "--yes", "-f", file])
        }

        private func put(_ text: String, _ http: HTTPWorld) throws {
            let body = #"{"fields": {"text": "\#(text)"}}"#
            let done = try http.ask("/v1/datasets/nhan/records/1", as: http.owner, method: "PUT", body: body)
            #expect(done.status == 204)
        }

        @Test func aFileHasATagUntilItsBytesAreOthers() async throws {
            let http = try await HTTPWorld.ready()
            // For which half a second without a change is long.
            let hasty = try await HTTPWorld.start("http-open", patience: 500, http.world)
            defer { hasty.process.destroy() }
            func ask(_ file: String, _ fields: [String: String] = [:], method: String = "GET") throws -> HTTPAnswer {
                try http.ask("/v1/datasets/nhan/records." + file, fields, method: method, at: hasty)
            }
            /// The answer with its tag, as soon as there is a new one for this text. The tag is made before the records
            /// are read, so for a moment an earlier tag may come with the new text.
            func tagged(_ text: String, after old: String...) async throws -> (answer: HTTPAnswer, tag: String) {
                var found: (HTTPAnswer, String)?
                try await wait(for: "a tag", seconds: 30) {
                    let answer = try ask("csv")
                    if answer.text.contains(text), let tag = answer["ETag"], !old.contains(tag) {
                        found = (answer, tag)
                    }
                    return found != nil
                }
                return try #require(found)
            }
            try await apply(more: "public", http)
            try put("một", http)
            let (whole, tag) = try await tagged("một")
            for known in [tag, "W/" + tag, "\"a\", " + tag] {
                let same = try ask("csv", ["If-None-Match": known])
                #expect(same.status == 304 && same["ETag"] == tag && same["Cache-Control"] == whole["Cache-Control"])
            }
            #expect(try ask("csv", ["If-None-Match": "\"a\""]).body == whole.body)
            #expect(try ask("csv", method: "HEAD")["ETag"] == tag)
            let others = try ["ndjson", "csv?fields=text", "csv?where=text%3D'a'", "csv?after=0"].map {
                try ask($0)["ETag"]
            }
            #expect(Set(others + [tag]).count == 5 && !others.contains(nil))
            // It tells when it was read.
            #expect(try ask("xlsx")["ETag"] == nil)

            try put("hai", http)
            let (_, newer) = try await tagged("hai", after: tag)
            #expect(try ask("csv", ["If-None-Match": tag]).status == 200)
            // The same text, and another change.
            try put("một", http)
            let (_, newest) = try await tagged("một", after: tag, newer)

            // A change of what is hidden must not show.
            try await apply(more: "internal", http)
            try await wait(for: "the end of the tags", seconds: 30) { try ask("csv").text.hasPrefix("key,text\r\n") }
            #expect(try ask("csv", ["If-None-Match": newest])["ETag"] == nil)
        }
    }
}
