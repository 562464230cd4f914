import Core
import Glibc
import JSON
import KhoClient

/// Does the conformance steps through `KhoClient`.
@main struct KhoSteps {
    static func main() async throws {
        if CommandLine.arguments.last == "--example" { return try await example() }
        let path = CommandLine.arguments.dropFirst().first ?? "/dev/stdin"
        guard let file = fopen(path, "r") else { throw StepError("\(path): \(String(cString: strerror(errno)))") }
        var text: [UInt8] = []
        while case let byte = getc(file), byte != EOF { text.append(UInt8(byte)) }
        fclose(file)
        let settings = try JSONReader.document(text, file: path)
        let callers = try Callers(settings)
        while let line = readLine(strippingNewline: true) {
            let step = try JSONReader.document(Array(line.utf8), file: "step")
            let caller = try callers.caller(try step.text("as"))
            if let seconds = step["abandon"]?.int {
                print(JSONWriter.compact(await caller.abandon(step, after: seconds)))
            } else {
                print(JSONWriter.compact(await caller.attempt(step)))
            }
            fflush(nil)
        }
    }
}

/// What is wrong with a step or the settings; ends the program.
struct StepError: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}

extension Document {
    func text(_ name: String) throws(StepError) -> String {
        guard let text = self[name]?.string else { throw StepError("no text \(name) in \(JSONWriter.compact(self))") }
        return text
    }
}

/// The callers that the settings name. Those with one certificate share a client.
struct Callers {
    private var callers: [String: Caller] = [:]

    init(_ settings: Document) throws {
        var clients: [String: KhoClient] = [:]
        let endpoints = (settings["endpoints"]?.array ?? []).compactMap(\.string)
        let authority = try settings.text("authority")
        let wanted = KhoSettings(deadline: .seconds(settings["deadline"]?.int ?? 10))
        for member in settings["callers"]?.members ?? [] {
            let certificate = try member.value.text("certificate")
            let tls = KhoTLS(certificate: certificate, key: try member.value.text("key"), authority: authority)
            let client = try clients[certificate] ?? KhoClient(endpoints: endpoints, tls: tls, settings: wanted)
            clients[certificate] = client
            let token = member.value["token"]?.string.map { $0 == "anonymous" ? KhoCaller.anonymous : .token($0) }
            callers[member.name] = Caller(client: token.map(client.as) ?? client)
        }
    }

    func caller(_ name: String) throws(StepError) -> Caller {
        guard let caller = callers[name] else { throw StepError("the settings have no caller \(name)") }
        return caller
    }
}
