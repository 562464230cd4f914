import AdminWire
import Core

@testable import Wire

/// Requests as `kho` 0.8.0 sends them and answers as its nodes do, with every member in its place.
struct AdminSamples {
    let method: AdminMethod
    let requests: [Document], answers: [Document]
    /// Decode a document by the method's types, and encode it again.
    let recodeRequest: (Document) throws -> Document, recodeAnswer: (Document) throws -> Document

    private init<Request, Answer>(_ call: AdminCall<Request, Answer>, _ requests: [Document], _ answers: Document...) {
        (method, self.requests, self.answers) = (call.method, requests, answers)
        recodeRequest = { try Request(document: $0).document }
        recodeAnswer = { try Answer(document: $0).document }
    }

    static func of(_ method: AdminMethod) -> AdminSamples {
        switch method {
        case .nodeIdentify:
            return .init(.nodeIdentify, [.null], identity, identity.without("level", "clusterID", "node"))
        case .nodeStatus:
            let lost = identity.with(["damage": "page 7", "alarms": ["DAMAGED"]])
            let storage = status.setting(["requests", "reads", "largeWritesHeld", "syncMicroseconds99"], to: .null)
            return .init(.nodeStatus, [.null], status, storage, lost, identity)
        case .nodeCertificates: return .init(.nodeCertificates, [.null], [certificate], [])
        case .nodeAudit:
            let position: Document = ["file": 12, "offset": 4_096]
            let act: Document = [
                "time": "2026-12-01T08:30:00.000Z", "node": "n1", "principal": "administrator/ops/admin",
                "method": "catalogue.apply", "target": "agreement a", "verb": "revoke", "changes": ["agreement a"],
                "level": .null, "outcome": "done", "index": 9, "remote": "10.0.0.1:5", "clusterID": "7c",
            ]
            return .init(
                .nodeAudit, [["since": 1, "until": 2, "from": position]],
                ["acts": [act], "gaps": ["why"], "next": position], ["acts": [], "gaps": []])
        case .nodeRequests:
            let position: Document = ["file": 12, "offset": 4_096]
            let line: Document = [
                "time": "2026-12-01T08:30:00.000Z", "consumer": "a/b", "operation": "scan", "dataset": "d", "case": "7",
                "error": "KHO-4002", "reason": "why", "queue": 1, "barrier": 2, "work": 3, "sync": 4, "examined": 5,
                "index": "name", "count": 1,
            ]
            return .init(
                .nodeRequests, [["since": 1, "until": 2, "consumer": "a/b", "from": position]],
                ["requests": [line], "droppedUntil": "2026-12-01T08:00:00.000Z", "next": position], ["requests": []])
        case .nodeDrain:
            return .init(
                .nodeDrain, [["on": true], ["on": false, "clients": false]], ["name": "n1", "draining": true])
        case .nodeRestart: return .init(.nodeRestart, [.null, ["dryRun": true]], ["name": "n1", "starts": 4])
        case .nodeRewrite: return .init(.nodeRewrite, [.null], ["name": "n1", "starts": 2, "number": 1])
        case .nodeRebuild:
            return .init(.nodeRebuild, [.null], ["name": "n1", "damage": "why"], ["name": "n1", "damage": .null])
        case .nodeBackup:
            let begun: Document = ["name": "n1", "backup": 77, "appliedIndex": 9, "entries": 30]
            let origin: Document = ["cluster": "thu", "clusterID": "7c", "time": 5, "member": true, "current": false]
            let behind: Document = begun.with(origin).with(["mayLackWrites": true])
            return .init(.nodeBackup, [["confirms": true]], begun.with(origin), behind)
        case .nodeBackupEnd: return .init(.nodeBackupEnd, [["backup": 77, "stored": true]], ["counted": true])
        case .nodePosition:
            return .init(
                .nodePosition, [.null],
                ["name": "n1", "clusterID": "7c", "hasLeader": true, "damaged": false, "lastTerm": 2, "lastIndex": 9])
        case .nodeFence:
            let fence: Document = [
                "verb": "unfence", "clusterID": "7c", "successor": "8d", "time": 5, "certificates": "PEM",
                "signature": "ab",
            ]
            return .init(.nodeFence, [fence], ["name": "n1", "fenced": false])
        case .nodeBackupPiece:
            let piece: Document = ["piece": 2, "entries": 30]
            return .init(
                .nodeBackupPiece, [["backup": 77, "piece": 2]], piece, piece.with(["bytes": 512, "sha256": "ab"]))
        case .clusterForm:
            return .init(
                .clusterForm, [["clusterID": "7c", "node": 2, "members": [member, member.without("voter")]]], identity)
        case .clusterGenesis:
            return .init(.clusterGenesis, [.null], ["cluster": "thu", "administrator": "ops/admin", "index": 2])
        case .clusterFigures:
            let now: Document = ["appliedIndex": 9, "datasets": [["dataset": "d", "records": 3, "digest": "aa"]]]
            return .init(.clusterFigures, [.null], now.with(["marks": [now]]))
        case .clusterRescan:
            let dataset: Document = [
                "dataset": "d", "sound": false, "records": 3, "found": 2, "digest": "aa", "foundDigest": "bb",
                "damaged": 1, "content": "cc",
            ]
            return .init(
                .clusterRescan, [.null, ["begin": true]], ["number": 0, "state": "idle"],
                ["number": 1, "state": "running", "examined": 4, "total": 9],
                ["number": 1, "state": "failed", "reason": "why"],
                ["number": 1, "state": "ended", "appliedIndex": 9, "datasets": [dataset]])
        case .clusterConfigure:
            return .init(
                .clusterConfigure, [["readMode": "lease"]], ["readMode": "lease", "index": 9],
                ["readMode": "lease", "index": .null])
        case .clusterUpgrade:
            return .init(
                .clusterUpgrade, [["level": 2], ["level": 2, "without": ["n3"]]], ["level": 2, "from": 1, "index": 9])
        case .clusterOpen:
            return .init(.clusterOpen, [["through": 7]], ["accepted": ["why"], "closed": false, "index": 9])
        case .memberList: return .init(.memberList, [.null], [member])
        case .memberAdd:
            let request: Document = [
                "name": "q1", "peer": "q:1", "admin": "q:2", "client": "", "incarnation": "ff", "level": 2,
                "rightsReviewed": true,
            ]
            let answer: Document = ["clusterID": "7c", "node": 4, "name": "q1", "members": [member], "index": .null]
            return .init(.memberAdd, [request, request.without("rightsReviewed")], answer)
        case .memberPromote: return .init(.memberPromote, [["name": "n4"]], ["members": [member], "index": .null])
        case .memberRemove: return .init(.memberRemove, [["name": "n4"]], ["members": [member], "index": 9])
        case .memberReplace:
            return .init(.memberReplace, [["name": "n1", "by": "n4"]], ["members": [member], "index": 9])
        case .memberTransfer: return .init(.memberTransfer, [.null, ["name": "n2"]], ["leader": "n2", "node": 2])
        case .catalogueList: return .init(.catalogueList, [["kind": "agency"]], [["code": "a", "name": .null]])
        case .catalogueShow:
            return .init(.catalogueShow, [["kind": "agency", "code": "a"]], ["code": "a", "name": .null])
        case .catalogueApply:
            return .init(
                .catalogueApply, [change, change.without("verb")], changed.with(["lines": [line], "index": 9]),
                changed.without("warnings").with(["lines": []]))
        case .catalogueChange:
            let answer: Document = ["objects": [changed], "lines": [line], "index": 9, "level": 2]
            let agreed: Document = ["changes": [change.with(["consent": ["r"], "yes": true])], "policyIndex": 8]
            return .init(
                .catalogueChange, [["changes": [change]], ["changes": [change], "dryRun": true], agreed], answer,
                answer.without("index"),
                answer.setting(["objects"], to: [changed.with(["risks": ["r"]])]).with(["policyIndex": 9]))
        case .stewardship:
            return .init(.stewardship, [["method": "dataset.review", "document": ["code": "d"]]], changed)
        case .accessExplain:
            let request: Document = ["as": "a/s", "dataset": "d", "key": "k", "action": "write"]
            return .init(
                .accessExplain, [request, request.without("key", "action")], explanation,
                explanation.setting(["record"], to: "visible").with(["action": "write", "wholeRecords": false]))
        case .tokenCheck:
            let rule: Document = ["rule": 1, "name": "form", "outcome": "passed", "finding": "fine", "remedy": .null]
            return .init(
                .tokenCheck, [["token": "", "issuer": "i"], ["token": "t", "issuer": "i", "gateway": "a/s"]],
                ["issuer": "i", "time": "2026-01-01T00:00:00Z", "principal": .null, "rules": [rule]])
        case .indexList:
            let index: Document = [
                "dataset": "d", "number": 7, "fields": ["a", "fold(b)"], "unique": ["a"], "state": "ready",
                "records": 2, "entries": 2, "duplicates": 1, "longKeys": 0, "uses": .null,
            ]
            return .init(.indexList, [["dataset": "d"]], [index])
        case .indexExplain:
            let index: Document = ["fields": ["a"], "permitted": true, "ranges": 1, "because": "why"]
            return .init(
                .indexExplain, [["as": "a/s", "dataset": "d", "where": "a = 1", "order": "a", "by": "b"]],
                ["dataset": "d", "action": "scan", "refused": .null, "indexes": [index], "needs": ["a"], "sorts": true])
        case .datasetQuality:
            let quality: Document = [
                "dataset": "d", "name": "D", "owner": "a", "ownerName": "A", "time": 5, "index": 9, "records": 3,
                "changedAt": 4, "lacks": ["contact"], "years": [["year": 2_026, "records": 3]],
                "fields": [["name": "f", "title": "F", "required": true, "empty": 1, "codeList": "l", "notInList": 2]],
            ]
            return .init(
                .datasetQuality, [["dataset": "d"], ["dataset": "d", "job": 7]], ["job": 7, "examined": 2],
                ["job": 7, "examined": 3, "quality": quality])
        case .indexAdvise:
            let row: Document = ["dataset": "d", "question": "SCAN", "requests": 1, "microseconds": 2, "needs": ["a"]]
            return .init(.indexAdvise, [.null], [row])
        case .disclosureSearch:
            let place: Document = ["job": 7, "piece": 1], log: Document = ["log": "8f", "node": "q1", "here": true]
            return .init(
                .disclosureSearch,
                [["person": "1", "dataset": "d", "key": "k", "since": "2026-12-01"], ["from": place]],
                ["rows": [["event": "read"]], "gaps": ["why"], "logs": [log], "next": place])
        case .disclosureUsage:
            let sum: Document = [
                "owner": "a", "dataset": "d", "principal": "anonymous", "requests": 1, "records": 2, "keysNotFound": 3,
                "downloads": 4,
            ]
            return .init(.disclosureUsage, [["year": 2026], ["year": 2026, "month": 11]], [sum])
        case .disclosureMarks:
            let mark: Document = [
                "file": "f", "bytes": 9, "sha256": "ab", "sums": "cd", "node": "q1", "time": 5, "day": 0,
            ]
            return .init(
                .disclosureMarks, [["since": 1, "until": 2, "from": "1/2/3"]],
                ["marks": [mark], "keptFrom": 3, "next": "1/2/3"])
        case .disclosureVerify:
            return .init(.disclosureVerify, [["from": ["job": 7, "piece": 1]]], ["rows": [], "gaps": [], "logs": []])
        case .disclosureMark: return .init(.disclosureMark, [.null], ["marked": true])
        case .disclosureRecord: return .init(.disclosureRecord, [["losses": ["ab"], "reason": "r"]], ["index": 7])
        }
    }

    static let member: Document = [
        "node": 1, "name": "n1", "voter": true, "peer": "n:1", "admin": "n:2", "client": "", "incarnation": "ff",
    ]
    static let certificate: Document = [
        "role": "consumer", "principal": "a/s", "end": "2027-01-01T00:00:00Z", "start": "2026-01-01T00:00:00Z",
        "lastSeen": "2026-02-01T00:00:00Z", "lastIssuedBy": "ab", "lockedOut": true,
    ]
    static let change: Document = ["kind": "agreement", "verb": "approve", "document": ["code": "w"]]
    static let changed: Document = ["kind": "agreement", "code": "w", "effect": "updated", "warnings": ["careful"]]
    static let line: Document = [
        "kind": "agreement", "code": "w", "change": "~ state", "effect": "SHOWS MORE", "detail": "x",
    ]
    static let explanation: Document = [
        "dataset": "d", "policyIndex": 7, "actions": ["get"], "record": .null,
        "fields": [["field": "x", "sensitivity": "public", "access": "visible", "because": "class open"]],
        "notInForce": ["agreement w is suspended"], "warnings": [],
    ]
    static let identity: Document = [
        "name": "q1", "role": "query", "version": "0.8.0", "cluster": "thu", "incarnation": "ff", "peer": "q:1",
        "admin": "q:2",
        "client": "q:0", "knownLevel": 2, "starts": 3, "certificateEnd": 40, "certificateStart": 20, "authorityEnd": 50,
        "authorities": 1, "authorityStart": 10, "trusted": [["fingerprint": "ab", "start": 10, "end": 50]],
        "issuedBy": "ab", "time": 30, "certificateFault": .null, "level": 1, "clusterID": "7c", "node": 4,
    ]
    static let peers: Document = [
        "sent": 1, "received": 2, "dropped": 3, "misbehaved": 4, "silent": 5, "ended": 6, "unreadable": 7,
        "refused": [["reason": "revoked", "count": 8]],
    ]
    static let follower: Document = ["node": 2, "matchIndex": 98, "state": "replicate", "active": true, "deaf": false]
    static let status = identity.with([
        "raftRole": "learner", "term": 8, "lastTerm": 7, "leader": 1, "lastIndex": 99, "commitIndex": 98,
        "appliedIndex": 97,
        "policyIndex": 60, "checkpointIndex": 50, "logTime": 1_000, "logBytes": 11, "dataBytes": 12,
        "space": ["stateBytes": 13, "stateLimitBytes": 14, "diskFreeBytes": .null, "diskBytes": .null],
        "requests": ["reads": 15, "writes": 16, "errors": 1, "latencies": [31]],
        "syncMicroseconds99": 300, "stalenessMilliseconds": 17,
        "draining": false,
        "readMode": "lease", "readLease": true, "reads": ["leased": 18, "behindBarrier": 19], "largeWritesHeld": 20,
        "refusedTokens": [["issuer": .null, "rule": 5, "name": "signature", "count": 9, "alarm": true]],
        "endingKeys": [["issuer": "i", "days": 21]], "snapshotsInstalled": 22,
        "damage": .null, "connections": 23, "peers": peers, "alarms": ["TOKENS"], "members": [member],
        "followers": [follower], "backups": ["key": true, "ageSeconds": .null],
        "disclosures": [
            "folder": "/log", "trouble": .null, "broken": false, "diskFreeBytes": 1, "diskBytes": 2,
            "unmarkedSeconds": .null,
        ],
        "indexes": ["total": 0, "building": 0, "troubled": []], "encryption": ["places": []],
        "rewrite": ["days": 7, "rewritesEnded": 0, "removals": []],
    ])
}

extension Document {
    func with(_ more: Document) -> Document { .object((members ?? []) + (more.members ?? [])) }

    func without(_ names: String...) -> Document { .object((members ?? []).filter { !names.contains($0.name) }) }

    func setting(_ names: [String], to value: Document) -> Document {
        .object((members ?? []).map { names.contains($0.name) ? Member($0.name, value) : $0 })
    }
}
