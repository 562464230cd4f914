import AdminWire
import Core
import Testing

@testable import Wire

@Suite struct AdministrationTests {
    /// Names, order, and null against absent are those of release 0.8.0.
    @Test(arguments: AdminMethod.allCases)
    func requestsAndAnswersKeepTheirBytes(_ method: AdminMethod) throws {
        let samples = AdminSamples.of(method)
        #expect(samples.method == method)
        for request in samples.requests { #expect(try samples.recodeRequest(request).encoded() == request.encoded()) }
        for answer in samples.answers { #expect(try samples.recodeAnswer(answer).encoded() == answer.encoded()) }
    }

    @Test(arguments: AdminMethod.allCases.filter { $0 != .catalogueShow && $0 != .stewardship })
    func membersOfANewerReleaseAreIgnored(_ method: AdminMethod) throws {
        let samples = AdminSamples.of(method)
        for request in samples.requests { #expect(try samples.recodeRequest(request.with(["new": 1])) == request) }
        for answer in samples.answers where answer.members != nil {
            #expect(try samples.recodeAnswer(answer.with(["new": 1])) == answer)
        }
    }

    @Test func aStatusHasThreeForms() throws {
        let running = try NodeStatus(document: AdminSamples.status)
        #expect(running.isSound && running.knowsLeader && !running.isLeader && running.alarms == ["TOKENS"])
        let lost = try NodeStatus(document: AdminSamples.identity.with(["damage": "page 7", "alarms": ["DAMAGED"]]))
        #expect(!lost.isSound && !lost.knowsLeader && lost.damage == "page 7" && lost.alarms == ["DAMAGED"])
        let waiting = try NodeStatus(document: AdminSamples.identity.without("level", "clusterID", "node"))
        #expect(!waiting.isSound && waiting.damage == nil && waiting.identity.place == nil)
    }

    /// Only a node without a cluster names no cluster and no level.
    @Test func aMissingMemberIsAFaultAndNotZero() throws {
        let optional = ["clusterID", "level", "issuedBy"]
        for member in try #require(AdminSamples.status.members) where !optional.contains(member.name) {
            #expect(throws: MalformedDocument.self, "\(member.name)") {
                try NodeStatus(document: AdminSamples.status.without(member.name))
            }
        }
    }

    @Test func aFaultNamesItsPlace() {
        func fault<Value: AdminValue>(_ type: Value.Type, _ document: Document) -> String? {
            do throws(MalformedDocument) { _ = try Value(document: document) } catch { return error.description }
            return nil
        }
        let members: Document = [AdminSamples.member, AdminSamples.member.setting(["voter"], to: 1)]
        #expect(
            fault(NodeStatus.self, AdminSamples.status.setting(["members"], to: members))
                == "members[1].voter: expected true or false")
        #expect(fault(NodeStatus.self, AdminSamples.status.without("damage")) == "damage: it is missing")
        #expect(fault([ClusterMember].self, [7]) == "[0]: expected an object with members")
        #expect(fault([ClusterMember].self, .null) == "expected a list")
        #expect(fault(MemberRequest.self, .null) == "name: expected a text")
        #expect(fault(MemberRequest.self, ["name": ""]) == "name: expected a text")
        #expect(
            fault(TokenCheckRequest.self, ["token": "", "issuer": "i", "gateway": ""]) == "gateway: expected a text")
        #expect(fault(ApplyRequest.self, ["kind": "agency"]) == "document: it is missing")
        #expect(fault(RestartRequest.self, ["dryRun": "yes"]) == "dryRun: expected true or false")
        #expect(fault(BackupPiece.self, ["piece": 1, "entries": 1, "bytes": 9]) == "sha256: expected a text")
        #expect(fault(RescanStatus.self, ["number": 1, "state": "ended"]) == "appliedIndex: expected a whole number")
        #expect(
            fault(RescanStatus.self, ["number": 1, "state": "x"])
                == "state: expected one of idle, running, failed, ended")
    }
}
