import BenchLoad
import Core

/// What an administrator adds to a cluster so that a tester can measure it. Every code begins with the agency's.
package struct BenchCatalogue: Sendable, Equatable {
    /// The agency that owns both datasets.
    package let agency: String

    /// The names of `yaml` and `script` in the tester's folder.
    package static let yamlFile = "catalogue.yaml", scriptFile = "administrator.sh"
    /// The fields of `state`, in the order of their numbers.
    static let stateFields = ["records", "value_bytes", "loaded", "import_ranges"]
    static let recordFields = (0..<DataShape.fields).map { "f\($0)" }

    package init(agency: String) throws(BenchError) {
        guard CertificateName.isPart(agency), agency.utf8.count <= 100, agency.first?.isLetter == true else {
            throw BenchError(
                "\"\(agency)\" cannot be the code of the agency",
                remedy: "use up to 100 of a-z, digits, -, _ and ., with a letter first: --agency bench")
        }
        self.agency = agency
    }

    /// The dataset that is measured.
    package var records: String { agency + "-records" }
    /// The dataset that says what was loaded. The readers have no right to it, so it also serves for denied reads.
    package var state: String { agency + "-state" }
    /// A consumer of the owner would see everything, so the readers have an agency of their own.
    private var readers: String { agency + "-readers" }
    private static let readerRights = Workload.Rights.allCases.filter { $0 != .none }

    func agency(of rights: Workload.Rights) -> String { rights == .none ? agency : readers }
    static func system(of rights: Workload.Rights) -> String { rights == .none ? "owner" : rights.rawValue }
    func principal(of rights: Workload.Rights) -> String { "\(agency(of: rights))/\(Self.system(of: rights))" }
    /// The name of a principal's certificate and key without their extensions, and of a reader's agreement.
    func name(of rights: Workload.Rights) -> String { "\(agency)-\(Self.system(of: rights))" }

    /// The command that begins anew with other codes.
    package var prepareAnother: String { "kho-bench prepare --out \(agency)-2 --agency \(agency)-2" }

    /// The file for `kho apply`.
    package var yaml: String {
        let agencies = [agency, readers].map { "kind: agency\ncode: \"\($0)\"" }
        let principals = Workload.Rights.allCases.map {
            "kind: principal\nagency: \"\(agency(of: $0))\"\ncode: \(Self.system(of: $0))\nname: kho-bench"
        }
        let kinds = Self.recordFields.indices.map { $0 == DataShape.numberField ? "int64" : "string" }
        let datasets = [
            dataset(records, "Synthetic records of kho-bench", Array(zip(Self.recordFields, kinds))),
            dataset(state, "What kho-bench has loaded", Self.stateFields.map { ($0, "int64") }),
        ]
        let objects = agencies + principals + datasets + Self.readerRights.map(agreement)
        return "# For measurements with kho-bench. \(Self.scriptFile) applies this file.\n"
            + objects.joined(separator: "\n---\n") + "\n"
    }

    private func dataset(_ code: String, _ name: String, _ fields: [(String, String)]) -> String {
        "kind: dataset\ncode: \(code)\nname: \(name)\nowner: \"\(agency)\"\nclass: sharedOnRequest\nfields:"
            + fields.map { "\n  - {name: \($0), kind: \($1), sensitivity: internal}" }.joined()
    }

    private func agreement(_ rights: Workload.Rights) -> String {
        let fields = Self.recordFields.prefix(rights == .row ? DataShape.fields : DataShape.shownFields)
        return """
            kind: agreement
            code: \(name(of: rights))
            dataset: \(records)
            consumer: \(principal(of: rights))
            purpose: Measurements with kho-bench
            actions: [get, scan, count]
            fields: [\(fields.joined(separator: ", "))]
            """ + (rights == .field ? "" : "\nwhere: \(DataShape.rowCondition)")
    }

    /// The administrator's commands. They can be run again, and fail if the cluster keeps an agreement revoked.
    package var script: String {
        let all = Workload.Rights.allCases
        let certificates = all.map {
            """
            [ -f "$authority/\(name(of: $0)).crt" ] ||
                kho cert client --role consumer --agency \(agency(of: $0)) --system \(Self.system(of: $0)) \
            --name \(name(of: $0)) --dir "$authority"
            """
        }
        return """
            #!/bin/sh
            # Lets a tester measure the cluster with kho-bench. Run it as an administrator of the cluster:
            #   sh \(Self.scriptFile) [DIRECTORY]
            # DIRECTORY has ca.crt and ca.key; the default is ./certificates. ca.key stays there.
            set -eu
            here=$(dirname "$0")
            authority=${1:-certificates}
            if [ ! -f "$authority/ca.key" ]; then
                echo "$authority has no ca.key; name the authority's directory: sh $0 DIRECTORY" >&2
                exit 1
            fi

            # The tester would get all datasets of an agency that is in use.
            agencies=$(kho agency list -o csv)
            if echo "$agencies" | cut -d, -f1 | grep -qxF -e \(agency) -e \(readers) &&
                ! kho dataset show \(state) >/dev/null 2>&1; then
                echo "the cluster already has the agency \(agency) or \(readers); the tester chooses another:" >&2
                echo "  \(prepareAnother)" >&2
                exit 1
            fi
            # Nor must the tester get somebody's key because its file has one of these names.
            for pair in \(all.map { "\(name(of: $0)):\(principal(of: $0))" }.joined(separator: " ")); do
                name=${pair%%:*}
                if [ -f "$authority/$name.crt" ] && ! kho cert list --dir "$authority" -o csv |
                    grep -q "^$name,consumer,kho://[^/]*/consumer/${pair#*:},"; then
                    echo "$authority/$name.crt is not the certificate of ${pair#*:}; choose other codes:" >&2
                    echo "  \(prepareAnother)" >&2
                    exit 1
                fi
            done
            kho apply -f "$here/\(Self.yamlFile)"
            for name in \(Self.readerRights.map(name).joined(separator: " ")); do
                if ! kho agreement show "$name" -o json | grep -q '"state" *: *"approved"'; then
                    echo "the agreement $name is not in force; the tester begins anew with other codes:" >&2
                    echo "  \(prepareAnother)" >&2
                    exit 1
                fi
            done

            \(certificates.joined(separator: "\n"))
            for name in \(all.map(name).joined(separator: " ")); do
                cp "$authority/$name.crt" "$authority/$name.key" "$here"
            done
            cp "$authority/ca.crt" "$here"
            echo "Give the directory $here to the tester."

            """
    }

    /// The administrator's commands that remove all of it, once the datasets are empty.
    package var removal: [String] {
        Self.readerRights.map { "kho agreement revoke \(name(of: $0))" }
            + [records, state].map { "kho dataset delete \($0)" }
            + Workload.Rights.allCases.map { "kho principal delete \(principal(of: $0))" }
            + [readers, agency].map { "kho agency delete \($0)" }
    }
}
