/// Errors that nodes answer: load, availability, sessions and faults.
extension ErrorGuide {
    static let availabilityErrors = [
        Entry(
            4001, "too many requests at a time",
            causes: [
                "A client sends more requests than the node takes at a time.",
                "More is written than the storage nodes' disks can take.",
                "More than 16 requests of one system wait for changes on one node, or more than 1,000 in all.",
                "An agency's stewards make more than one change a second.",
            ],
            remedies: [
                "Repeat the request after a pause that grows each time.",
                "See the time of a disk sync in `kho cluster status`, and the alarm SLOW_DISK in `kho cluster health`.",
            ],
            hint: "repeat the command in a few seconds",
            overHTTP: "Wait as many seconds as Retry-After says, then send the request again, and fewer at a time."),
        Entry(
            4002, "the agreement's daily limit of records is reached",
            causes: [
                """
                The consumer was shown as many records with personal data today as `recordsADay` of its agreement \
                allows.
                """
            ],
            remedies: [
                "Ask only for fields that are not personal, or wait for midnight in Vietnam.",
                "Ask the dataset's owner to raise `recordsADay` of the agreement.",
            ],
            hint: "repeat the command after midnight in Vietnam, or ask the dataset's owner to raise recordsADay",
            overHTTP: """
                Wait for midnight in Vietnam, as Retry-After says, or ask the dataset's owner for a higher limit.
                """),
        Entry(
            4003, "the dataset is being loaded",
            causes: [
                "The cluster is applying an import of the dataset's owner, and nobody may see only a part of it.",
                "That import waits for space.",
            ],
            remedies: ["Wait, and repeat the command.", "If it lasts, check the row `space` of `kho cluster health`."],
            hint: "repeat the command in a minute",
            overHTTP: "Wait as many seconds as Retry-After says, then send the request again."),
        Entry(
            4004, "too many questions about this key were answered with no today",
            causes: ["Five questions about this key got a no today under your agreement, which limits guessing."],
            remedies: ["Wait for midnight in Vietnam, or ask the dataset's owner to check the values."],
            hint: "repeat the command after midnight in Vietnam; other keys are still answered",
            overHTTP: "Wait for midnight in Vietnam, as Retry-After says. Other keys are still answered."),
        Entry(
            5001, "the node cannot reach enough of the cluster to answer",
            causes: [
                "Fewer than a majority of the storage nodes run.",
                "The network between the nodes is interrupted, or a firewall closes the peer ports.",
                "The nodes elect a leader, which takes less than a second.",
                "The node that was asked rebuilds its damaged state.",
                "The request can show personal data, and the query node cannot write its disclosure log.",
                "The cluster has data of an older release, and its level has not been raised.",
            ],
            remedies: [
                "See which nodes do not answer: `kho cluster status`.",
                "Start khod on these nodes: `systemctl start khod`.",
                "Nodes of `kho start` are no services: run that command again.",
                "After an upgrade of all nodes, run `kho cluster upgrade`.",
            ],
            hint: "kho cluster status",
            overHTTP: HTTPAdvice.retryLater),
        Entry(
            5002, "the node's copy is older than the request allows",
            causes: ["The query node is lagging, or has lost its connection to the storage nodes."],
            remedies: [
                "Allow a greater age with `--consistency`, or ask another query node.",
                "See the node's lag: `kho cluster status`.",
            ],
            hint: "a larger age in --consistency, or leave the option out",
            overHTTP: HTTPAdvice.retryLater),
        Entry(
            5003, "the node takes no new requests on this connection",
            causes: ["The node is prepared for maintenance, or renews the connection's keys."],
            remedies: ["Connect again, to another node if there is one. Client libraries do so by themselves."],
            hint: "kho cluster status",
            overHTTP: HTTPAdvice.retryLater),
        Entry(
            5004, "the node is shutting down", causes: ["An administrator stops or restarts the node."],
            remedies: ["Send the request to another query node. Client libraries do so by themselves."],
            hint: "kho cluster status",
            overHTTP: HTTPAdvice.retryLater),
        Entry(
            5005, "it is not known whether the write took effect",
            causes: ["The connection or the leader was lost after the write was sent and before it was answered."],
            remedies: [
                "Check whether the change is there, for example with `kho get`, and repeat the command if it is not."
            ],
            hint: "check whether the change took effect; repeat the command if not",
            overHTTP: """
                The connection was lost before the result of a write was known. The same PUT, PATCH or DELETE may be \
                sent again. If it had a condition, read the record first.
                """
        ),
        Entry(
            5006, "the cluster is short of room for this write",
            causes: [
                "The disk of a member is nearly full.",
                "The state comes near `[storage] map_size` of the configuration.",
            ],
            remedies: [
                "See the alarm LOW_SPACE: `kho cluster status`.",
                "For the disk: free space on it, or add some. Deleting records or indexes frees no disk space.",
                "For the state: raise `map_size` on every node, or delete records or indexes that nobody needs.",
                "If `kho cluster health` names stored changes: set `changes: false`, and if that frees too little, "
                    + "run `kho node rewrite --all`.",
            ],
            hint: "free disk space or raise map_size on the nodes that kho cluster status shows an alarm for",
            overHTTP: "An administrator has to free space. Deleting goes on while a reserve lasts."),
        Entry(
            5007, "the cluster is closed, because it may have lost erasures and revocations",
            causes: [
                "Its machines were put back to snapshots, and the archive has what they lost.",
                "It was restored or recovered without an archive, or with a gap in it.",
            ],
            remedies: [
                "`kho cluster health` says what was lost.",
                "If an archive has it, `kho restore` or `kho node recover` repeats it and opens the cluster.",
                "Otherwise repeat the erasures and revocations by hand, and run `kho cluster open --accept-loss`.",
            ],
            hint: "kho cluster health, or ask the data centre",
            overHTTP: "The repository shows no record until an administrator has checked what was lost."),
    ]

    static let sessionErrors = [
        Entry(
            6001, "the session has ended",
            causes: ["A client wrote nothing for an hour.", "The principal has opened too many other sessions."],
            remedies: ["Open a new session. Check first whether the last write took effect."],
            hint: "repeat the command in a few seconds"),
        Entry(
            6002, "the sequence number is too old for its answer to be known",
            causes: ["A client repeats a write that it made long ago."],
            remedies: ["Check whether the write took effect before you repeat it."],
            hint: "repeat the command in a few seconds"),
        Entry(
            9001, "the request was cancelled", causes: ["The client cancelled the request."],
            remedies: ["Repeat the request if you still need it."]),
        Entry(
            9002, "the node met a fault of its own",
            causes: [
                "Kho has a bug.",
                "The node's audit file cannot be written; then the command was carried out all the same.",
            ],
            remedies: [
                "Read the node's log: `journalctl -u khod`, or the .log files of `kho start`.",
                "See the alarms: `kho cluster health`.",
                "Report a fault of Kho with the lines of the log.",
            ],
            hint: "journalctl -u khod on the node",
            overHTTP: HTTPAdvice.serviceFault),
    ]
}
