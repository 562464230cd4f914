import AdminClient
import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import Cryptography
import JSON
import KhoClient
import Localization
import Records
import Tokens

/// `kho token`
struct TokenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "token", abstract: "Check and make signed tokens, which identify the caller of a gateway.",
        subcommands: [Check.self, Make.self])

    /// `kho token check FILE`
    struct Check: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show why a token is accepted or refused, rule by rule.",
            discussion: """
                A node checks the token against its catalogue and its clock. The token is neither printed nor logged.
                Exit status 2 if a rule refuses it.
                """)
        @Argument(
            help: ArgumentHelp("File that holds the token alone; - for the standard input.", valueName: "file"),
            completion: .file())
        var file: String
        @Option(help: ArgumentHelp("Code of the issuer to check the token against.", valueName: "code"))
        var issuer: String
        @Option(
            help: ArgumentHelp(
                "Gateway that would present it; without this option, one that the issuer lists.",
                valueName: "AGENCY/SYSTEM"))
        var gateway: String?
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let request = TokenCheckRequest(token: try token(), issuer: issuer, gateway: gateway)
            let administration = try cluster.administration()
            let reply: AdminClient.Reply<TokenCheckAnswer>
            do throws(CommandError) {
                reply = try await administration.reply(.tokenCheck, request)
            } catch {
                var error = error
                if error.number == ErrorCode.notFound.rawValue {
                    error.remedy = await isGatewayUnknown(administration) ? "kho principal list" : "kho issuer list"
                }
                throw error
            }
            output.print(Self.report(reply))
            let refused = reply.answer.rules.filter { $0.outcome == "refused" }
            guard refused.isEmpty else {
                throw CommandError.checkFailed(
                    "the token is refused",
                    details: refused.dropFirst().compactMap(\.remedy).map { "then: \(Message.relayed($0))" },
                    remedy: refused[0].remedy.map(Message.relayed))
            }
        }

        /// A node answers `NOT_FOUND` for an unknown issuer and for an unknown gateway. It looks for the issuer first.
        private func isGatewayUnknown(_ administration: Administration) async -> Bool {
            guard gateway != nil else { return false }
            let issuers = try? await administration.list(ListRequest(kind: "issuer"))
            return issuers?.contains { $0["code"]?.string?.utf8.elementsEqual(issuer.utf8) == true } == true
        }

        /// What the file holds, without the line's end that editors and `echo` put there.
        private func token() throws -> String {
            let bytes: [UInt8]
            do throws(FileError) {
                var source = try ByteSource(path: file)
                bytes = try source.readAll(atMost: Self.fileBytes)
            } catch {
                throw CommandError.file(error)
            }
            guard bytes.count <= Self.fileBytes else {
                throw CommandError.badData(
                    "\(file) has more than \(Self.fileBytes) bytes; a token has at most \(Limits.bindTokenBytes)")
            }
            let blanks = Array(" \t\r\n".utf8)
            return String(
                decoding: bytes.drop(while: blanks.contains).reversed().drop(while: blanks.contains).reversed(),
                as: UTF8.self)
        }

        /// The most bytes that are read. This exceeds any token, so that the node can report the length of an overlong
        /// one.
        private static let fileBytes = 1 << 18

        static func report(_ reply: AdminClient.Reply<TokenCheckAnswer>) -> Report {
            let answer = reply.answer
            var heading = "issuer \(answer.issuer) at \(answer.time)"
            if let principal = answer.principal { heading += ": the token identifies \(principal)" }
            return Report(
                schema: "kho.token.check/1", body: reply.document, rows: "rules",
                columns: [
                    .init("RULE", "rule", .count), .init("NAME", "name", .words),
                    .init("OUTCOME", "outcome", .words, shown: { $0["outcome"] == "notChecked" ? "not checked" : nil }),
                    .init("FINDING", "finding", .words),
                ], heading: heading,
                emphasis: { member, value in
                    guard member == "outcome" else { return nil }
                    return value == "passed" ? .good : value == "refused" ? .bad : .dim
                })
        }
    }

    /// `kho token make`
    struct Make: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Make a token for a system that signs for itself.",
            discussion: """
                Use it where a system or a bus can send only a fixed header. Treat the token like a password: anyone \
                can use it until it expires, or until its key is removed from the issuer. An RSA key signs with RS256, \
                and a key on the curve P-256 with ES256.
                """)
        @Option(
            name: .customLong("signing-key"), help: ArgumentHelp("Private key to sign with (PEM).", valueName: "file"),
            completion: .file())
        var key: String
        @Option(help: ArgumentHelp("The claim iss: the value of \"issuer\" in the issuer's file.", valueName: "text"))
        var issuer: String
        @Option(help: ArgumentHelp("The claim aud: the service that the token is for.", valueName: "text"))
        var aud: String?
        @Option(help: ArgumentHelp("Lifetime of the token, such as 15m, 12h or 365d.", valueName: "time"))
        var expires: TokenLifetime
        @Option(
            help: ArgumentHelp(
                "The claim sub: the system that asks, where the issuer's \"consumer\" is sub.", valueName: "text"))
        var subject: String?
        @Option(help: ArgumentHelp("Another claim that the issuer requires; repeatable.", valueName: "name=text"))
        var claim: [String] = []
        @OptionGroup var output: OutputOptions

        func run() throws {
            let key = try privateKey()
            let now = WallClock.now() / 1_000
            let end = now + expires.seconds
            let token = SignedToken.make(
                claims: JSONWriter.compact(.object(try claims(from: now, until: end))), key: key)
            // Alone, so that it can go into a file or a header as it is.
            guard output.output != .table else { return StandardStreams.write(token + "\n") }
            output.print(
                Report(
                    schema: "kho.token/1",
                    body: ["token": .string(token), "expires": .string(TimestampText.write(end * 1_000))]))
        }

        private func claims(from now: Int64, until end: Int64) throws -> [Document.Member] {
            var members: [Document.Member] = [.init("iss", .string(issuer))]
            if let subject { members.append(.init("sub", .string(subject))) }
            if let aud { members.append(.init("aud", .string(aud))) }
            for text in claim {
                // A name may be a URL with its own `=`; a value rarely has one.
                guard let index = text.utf8.lastIndex(of: UInt8(ascii: "=")), index > text.startIndex else {
                    throw CommandError.usage("--claim takes NAME=TEXT, not \"\(text)\"")
                }
                members.append(.init(String(text[..<index]), .string(String(text[text.index(after: index)...]))))
            }
            members += [.init("iat", .int(now)), .init("exp", .int(end))]
            for (index, member) in members.enumerated()
            where members[..<index].contains(where: { $0.name.utf8.elementsEqual(member.name.utf8) }) {
                throw CommandError.usage(
                    "the claim \(member.name) is given twice; --issuer, --aud, --subject and --expires set iss, aud, sub and exp"
                )
            }
            return members
        }

        private func privateKey() throws -> PrivateKey {
            let pem: [UInt8]
            do throws(FileError) { pem = try FileAccess.bytes(key) } catch { throw CommandError.file(error) }
            do throws(PrivateKey.Failure) { return try PrivateKey(pem: pem) } catch {
                // openssl overwrites the file of -out without asking.
                let new = Paths.unusedName(error == .encrypted ? "plain" : "system", ".key")
                let generate: Message = """
                    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out \(new), then --signing-key \
                    \(new)
                    """
                switch error {
                case .unreadable:
                    throw CommandError.certificate("\(key) is not a private key (PEM)", remedy: generate)
                case .encrypted:
                    throw CommandError.certificate(
                        "\(key) is encrypted with a password",
                        remedy: "openssl pkey -in \(shell: key) -out \(new), then --signing-key \(new)")
                case .unsupported:
                    throw CommandError.certificate(
                        "\(key) is neither an RSA key of 2,048 to 4,096 bits nor one on the curve P-256",
                        remedy: generate)
                }
            }
        }
    }
}

/// How long a token is good for: `15m`, `12h`, `365d`; at most 400 days, as issuers allow.
struct TokenLifetime: ExpressibleByArgument, Equatable {
    var seconds: Int64

    init?(argument: String) {
        let units: [(String, Int64)] = [("s", 1), ("m", 60), ("h", 3_600), ("d", 86_400)]
        guard let (unit, factor) = units.first(where: { argument.hasSuffix($0.0) }),
            let number = UInt32(argument.dropLast(unit.count)),
            (1...Int64(Limits.tokenLifetimeSeconds)).contains(Int64(number) * factor)
        else { return nil }
        seconds = Int64(number) * factor
    }
}
