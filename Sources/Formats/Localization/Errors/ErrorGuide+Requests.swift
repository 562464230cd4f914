/// Errors that nodes answer: the protocol, rights and requests.
extension ErrorGuide {
    static let protocolErrors = [
        Entry(
            1001, "the bytes are not a frame of KHO/1",
            causes: [
                "A program that does not speak KHO/1 connects to a port of Kho.", "A client library has a fault.",
            ],
            remedies: [
                "Compare the address with `[listen]` in the node's configuration.", "Upgrade the client library.",
            ]
        ),
        Entry(
            1002, "the frame was damaged on its way",
            causes: ["Network hardware, or memory of one of the two machines, damages data."],
            remedies: [
                "Repeat the request on a new connection.",
                "If it happens again, test network and memory of the machines on the way.",
            ]),
        Entry(
            1003, "the frame is larger than the receiver takes",
            causes: ["A client sends more in one request than the node's greeting allows."],
            remedies: ["Send fewer records or smaller values in one request."],
            overHTTP: HTTPAdvice.smallerRequest),
        Entry(
            1004, "no version of the protocol is common to both sides",
            causes: ["Client and node are of releases that are far apart."],
            remedies: [
                "Compare `kho version` with the nodes' versions in `kho cluster status`, and upgrade the older side."
            ],
            hint: "compare kho version with the nodes' versions in kho cluster status",
            overHTTP: HTTPAdvice.serviceFault),
        Entry(
            1005, "the frame requires something that the receiver does not know",
            causes: ["The client is newer than the node and uses a feature that the node does not have."],
            remedies: ["Upgrade the nodes, or use the feature once they are upgraded."]),
        Entry(
            1006, "the kind of frame is unknown on this port",
            causes: ["A client connects to the administration port instead of the client port, or the reverse."],
            remedies: ["Use the query nodes' port 7400 for records, and port 7402 for administration."]),
        Entry(
            1007, "the frame is not allowed at this point of the connection",
            causes: ["A client library has a fault: it sends requests before the greeting, or after the end."],
            remedies: ["Upgrade the client library, or report the fault to its maintainers."]),
        Entry(
            1008, "the frame's body is malformed", causes: ["A client library has a fault."],
            remedies: ["Upgrade the client library, or report the fault to its maintainers."]),
        Entry(
            1009, "the stream still has a request under way",
            causes: ["A client library uses the number of a request again before it was answered."],
            remedies: ["Upgrade the client library, or report the fault to its maintainers."]),
        Entry(
            1010, "the request is not supported by this version",
            causes: ["The node runs an older release than the client."],
            remedies: [
                "See the nodes' versions with `kho cluster status`, and upgrade them.",
                "After an upgrade of all nodes, run `kho cluster upgrade`.",
            ],
            hint: "compare kho version with the nodes' versions in kho cluster status",
            overHTTP: HTTPAdvice.serviceFault),
        Entry(
            1011, "the connection took too long",
            causes: [
                "The client did not finish its handshake or a frame within 10 s.", "The network loses many packets.",
            ], remedies: ["Repeat the request.", "If it happens again, test the network between client and node."]),
    ]

    static let rightErrors = [
        Entry(
            2001, "the caller is not known",
            causes: [
                "The principal that the certificate names is not registered, or is not active.",
                "A command of administrators was given another certificate.",
                "A gateway's token is refused: it has expired, or its issuer is not registered.",
            ],
            remedies: [
                "See which certificate is in use: `kho context show`.",
                "Register the principal with `kho principal apply`, or let it in again with `kho principal activate`.",
                "Find out why a token is refused: `kho token check`.",
            ],
            hint: """
                kho context show for the certificate in use; an administrator registers its principal with kho \
                principal apply
                """,
            overHTTP: HTTPAdvice.newToken),
        Entry(
            2002, "the principal handle is not one of this connection",
            causes: ["A gateway's program uses a handle after its connection or its token has ended."],
            remedies: ["Let the program present the token again, a new one if the old one has expired."],
            overHTTP: HTTPAdvice.newToken),
        Entry(
            2003, "the caller has no right to do this",
            causes: [
                "No agreement in force allows the action: none was made, its term is over, or it was suspended or revoked.",
                "The agreement allows other actions or fields. To write whole records needs the right to write every field.",
                "The caller is no steward of the agency that may use this verb, or the object does not exist.",
                "A command of administrators was given another certificate.",
            ],
            remedies: [
                "Ask an administrator for the reason: `kho access explain` names each field and the agreement that opens it.",
                "Ask the owner of the dataset for an agreement.",
            ],
            hint: """
                ask the owner of the dataset for an agreement; kho access explain shows an administrator the reason
                """,
            overHTTP: """
                No agreement gives the system this right. GET /v1/datasets shows what it may do with each dataset.
                """),
        Entry(
            2004, "there is no such record",
            causes: [
                "The key or the name has a typing error.",
                "The record is there, but you may not see it: both cases are answered alike.",
            ],
            remedies: [
                "List what you may see: `kho scan`, `kho dataset list`.",
                "Ask an administrator for the reason: `kho access explain`.",
            ],
            overHTTP: """
                There is no record with this key, no such dataset, or it is not shown to the caller. The answer is \
                the same in each case.
                """),
        Entry(
            2005, "sharing is paused",
            causes: ["The owner has paused the dataset, or your agreement, for a time that it has announced."],
            remedies: ["Try again after the pause. The description of the dataset has its end and its reason."],
            hint: "try again after the pause, or ask the owner of the dataset",
            overHTTP: "The owner has paused sharing. GET /v1/datasets shows until when, and why."),
    ]

    static let requestErrors = [
        Entry(
            3001, "the record is not in the state that the condition asks for",
            causes: ["Somebody else changed, created or deleted the record meanwhile."],
            remedies: ["Read the record again with `kho get`, decide again, and write with its new index."],
            hint: "kho get to see the record as it is now",
            overHTTP: """
                The record was changed since it was read, or it exists already. Read it again, decide again, and \
                send the new ETag in If-Match.
                """),
        Entry(
            3002, "a value breaks a rule of the dataset's schema",
            causes: [
                "A required field is missing, a text is too long, or a value is not in the code list.",
                "A text is not in Unicode normalisation form C.",
            ],
            remedies: [
                "Correct the field that the error names; `kho dataset show` lists the rules.",
                "Import files with `kho import`, which names the lines that are wrong.",
            ],
            overHTTP: """
                The answer names the field and the rule that its value breaks. GET /v1/datasets/{dataset} shows all \
                fields.
                """),
        Entry(
            3003, "the filter is not a valid condition",
            causes: ["The filter has a typing error.", "The filter names a field that you may not see."],
            remedies: ["Correct the filter at the place that the error names, as in `kho scan --help`."],
            overHTTP: """
                The condition in “where” cannot be read from the byte on that “position” says, or names an \
                unknown field. An example: district = '220' AND status <> 'closed'.
                """),
        Entry(
            3004, "the page token is not valid for this request",
            causes: [
                "The query changed between two pages.", "The rights changed between two pages.",
                """
                A position was given with another dataset, caller, prefix or choice of fields than it came from, or \
                is damaged.
                """,
            ],
            remedies: [
                "Begin with the first page again.",
                """
                Give a position with the same dataset, caller, prefix and fields as before, or begin a new copy \
                without one.
                """,
            ],
            overHTTP: """
                Give a token or a position (“since”) with the same parameters as in the request that it came from, \
                or begin again without it.
                """),
        Entry(
            3005, "the request is not valid",
            causes: ["An argument is missing, has another form than expected, or is out of its range."],
            remedies: ["Correct what the error names; `--help` after the command shows the arguments."]),
        Entry(
            3006, "the request or its answer is too large",
            causes: ["A record has more than 1 MiB.", "One request writes or reads too many records."],
            remedies: ["Divide the request, or name fewer fields."],
            overHTTP: HTTPAdvice.smallerRequest),
        Entry(
            3007, "the change is refused",
            causes: [
                "The catalogue's rules do not allow the change, for example since records would lose values unnoticed.",
                "The cluster's members are not in the state that the command needs.",
            ],
            remedies: [
                "Do what the error says, then repeat the command.", "See first what a file would change: `kho diff`.",
            ],
            overHTTP: """
                The file can be read in two ways, or is no list of this dataset's records. “detail” of the answer \
                says what is wrong and where, “remedy” what settles it: send the file again with that as another \
                part of the form.
                """),
        Entry(
            3008, "the dataset does not keep its changes",
            causes: ["The dataset does not say `changes: true`."],
            remedies: [
                "Ask the dataset's owner to add `changes: true` to its file and run `kho apply`.",
                "Until then, read the whole dataset with `kho export`.",
            ],
            hint: "kho export to read the whole dataset, or ask its owner to set changes: true",
            overHTTP: "Ask the dataset's owner to have it keep its changes. Until then, read all its records."),
        Entry(
            3009, "no index serves this order",
            causes: [
                "Without an index a node sorts at most 100,000 records, within 2 s, with keys of up to 393 bytes.",
                "No index of the dataset ends in this column, or it is still being built.",
                "The filter does not give a value to each column before it in the index.",
                "The index also holds records or values that you may not see.",
            ],
            remedies: [
                "Ask an administrator for the reason: `kho index explain` names each index and why it is not used.",
                "Until then, read the records without an order and sort them yourself.",
            ],
            hint: "leave out --order; kho index explain shows an administrator the reason",
            overHTTP: """
                Choose one of the “orders” of GET /v1/datasets/{dataset}, narrow “prefix”, or leave out “order”. \
                A new index serves only when it is built.
                """),
        Entry(
            3010, "another record has this value, which must be unique",
            causes: [
                "The record exists already under another key.", "The value has a typing error.",
                "Two records of a batch or a file have the same value.",
            ],
            remedies: [
                "Find the other record with `kho scan --where`, and correct one of the two.",
                "If you may not see the other record, ask the owner of the dataset.",
                "To exchange the values of two records, write both in one batch.",
                """
                If a file is right and its import is rejected, have an administrator declare the index without \
                `unique`. Repeat the import, and have the index declared as before.
                """,
            ],
            hint: """
                another value, or kho scan with --where on this field; if that shows no other record, ask the \
                dataset's owner
                """,
            overHTTP: """
                Nothing was written. Give the field that the answer names another value, or change the record that \
                has this one.
                """),
        Entry(
            3011, "the catalogue has changed since the dataset was described",
            causes: ["An administrator changed the catalogue, so a name may now belong to another field."],
            remedies: ["Check the names of the fields with `kho dataset show`, then repeat the command."],
            hint: "kho dataset show to see the fields as they are now",
            overHTTP: """
                A field was changed while the file was written. Check the columns with GET /v1/datasets/{dataset}, \
                then send the file again.
                """),
        Entry(
            3012, "the record was erased, and an import does not bring it back",
            causes: ["The file has a row whose record was erased in the last 400 days."],
            remedies: [
                "Remove the person from the source of the file.",
                "If the person is registered anew, import with `--readmit KEY`, or write the record with `kho put`.",
            ],
            hint: "remove the row from the file",
            overHTTP: "Remove the row from the file. If the person is registered anew, send the key as readmit."),
        Entry(
            3013, "the load is outdated, and has changed nothing",
            causes: [
                "The dataset's fields or your rights were changed during the import.",
                "Another import of the same system, or of the owner, has committed meanwhile.",
                "The import has sent nothing for an hour.",
            ],
            remedies: ["Repeat the import."], hint: "repeat the command", overHTTP: "Send the file again."),
        Entry(
            3014, "the snapshot of the export is no longer available",
            causes: [
                "The query node has stopped, or is short of space.",
                "The export has taken an hour, or has read nothing for two minutes.",
            ],
            remedies: ["Repeat the export."], hint: "repeat the command", overHTTP: "Download the file again."),
        Entry(
            3015, "the agreement requires a case number",
            causes: ["The agreement has `caseRequired`, and a request for personal data or a match names no case."],
            remedies: ["Give the case number with `--case`."], hint: "the same command with --case NUMBER",
            overHTTP: "Send the case number in the header field Kho-Case."),
    ]
}
