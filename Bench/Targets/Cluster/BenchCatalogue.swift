import BenchLoad
import Core

/// What an administrator adds to a cluster so that a tester can measure it. Every code begins with the agency's.
package struct BenchCatalogue: Sendable, Equatable {
    /// The principals with certificates. All but the owner and the province's gateway are readers with agreements.
    package enum System: String, CaseIterable, Sendable {
        case owner, field, row, both, commune, gateway

        /// Those that every folder has.
        static let consumers: [System] = allCases.filter { $0 != .gateway }

        /// The principal that sends a workload's requests.
        init(for workload: Workload) {
            let reader = workload.question?.isOfCommune == true ? .commune : Self(rawValue: workload.rights.rawValue)
            self = workload.content == .province ? .gateway : reader ?? .owner
        }
    }

    /// The agency that owns the datasets.
    package let agency: String

    /// The names of `yaml` and `script` in the tester's folder.
    package static let yamlFile = "catalogue.yaml", scriptFile = "administrator.sh"
    /// The name of `additions` there.
    package static let additionsFile = "indexed-and-logged.yaml"
    /// The row condition of the principal `commune`.
    static let ownCommune = "f\(Register.communeField) = $principal.commune"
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

    /// The code of a dataset that is measured.
    func code(of dataset: SyntheticDataset) -> String { "\(agency)-\(dataset)" }
    /// The code list of the register.
    var communes: String { agency + "-communes" }
    /// The codes of all datasets, in an order in which they can be deleted.
    var datasets: [String] { SyntheticDataset.allCases.map(code) + [communes, state] }
    /// The dataset that says what was loaded. The readers have no right to it, so it also serves for denied reads.
    package var state: String { agency + "-state" }
    /// A consumer of the owner would see everything, so the readers have an agency of their own.
    var readers: String { agency + "-readers" }

    private static func readers(of dataset: SyntheticDataset) -> [System] {
        dataset == .province ? [] : [.field, .row, .both] + (dataset == .register ? [.commune] : [])
    }

    func agency(of system: System) -> String { system == .owner ? agency : readers }
    func principal(of system: System) -> String { "\(agency(of: system))/\(system)" }
    /// The name of a principal's certificate and key without their extensions.
    func name(of system: System) -> String { "\(agency)-\(system)" }
    /// The code of a reader's agreement.
    func agreement(of system: System, on dataset: SyntheticDataset) -> String {
        dataset == .records ? name(of: system) : "\(code(of: dataset))-\(system)"
    }

    /// The command that begins anew with other codes.
    package var prepareAnother: String { "kho-bench prepare --out \(agency)-2 --agency \(agency)-2" }

    /// The file for `kho apply`.
    package var yaml: String {
        let agencies = [agency, readers].map { "kind: agency\ncode: \"\($0)\"" }
        let principals = [System.owner, .field, .row, .both].map(principalObject)
        let marker = dataset(state, "What kho-bench has loaded", Self.stateFields.map { Self.field($0, "int64") })
        return file(agencies + principals + [dataset(.records), marker] + agreements(.records))
    }

    /// The second file for `kho apply`: what indexed and logged workloads need.
    package var additions: String {
        let commune =
            principalObject(.commune) + "\nattributes: {commune: \(Register.communes[Register.askingCommune])}"
        // A count by commune needs a right to the list. An open list would appear on the public's pages.
        let list = dataset(communes, "Synthetic codes of kho-bench", [Self.field("name", "string")], kind: "codeList")
        let right = agreement(communes, dataset: communes, .field, fields: ["name"])
        return file([commune, list, right] + [.logged, .register].flatMap { [dataset($0)] + agreements($0) })
    }

    /// A file for `kho apply` with these objects.
    func file(_ objects: [String]) -> String {
        "# For measurements with kho-bench. \(Self.scriptFile) applies this file.\n"
            + objects.joined(separator: "\n---\n") + "\n"
    }

    private func principalObject(_ system: System) -> String {
        "kind: principal\nagency: \"\(agency(of: system))\"\ncode: \(system)\nname: kho-bench"
    }

    private static func field(_ name: String, _ kind: String, isPersonal: Bool = false) -> String {
        "name: \(name), kind: \(kind), sensitivity: \(isPersonal ? "personal" : "internal")"
    }

    private func dataset(_ code: String, _ name: String, _ fields: [String], kind: String = "dataset") -> String {
        "kind: \(kind)\ncode: \(code)\nname: \(name)\nowner: \"\(agency)\"\nclass: sharedOnRequest\nfields:"
            + fields.map { "\n  - {\($0)}" }.joined()
    }

    private func dataset(_ synthetic: SyntheticDataset) -> String {
        var fields: [String] = Self.recordFields.enumerated().map { index, name in
            let kind: String = index == DataShape.numberField ? "int64" : "string"
            return Self.field(name, kind, isPersonal: synthetic.personalFields.contains(name))
        }
        var members: [String] = synthetic.personalFields.map { "\nperson: \($0)" }
        if synthetic == .register {
            fields[Register.communeField] += ", codeList: \(communes)"
            members += ["\nindexes:"] + KhoTarget.indexes.map { "\n  - {fields: [\($0.joined(separator: ", "))]}" }
        }
        return dataset(code(of: synthetic), "Synthetic records of kho-bench", fields) + members.joined()
    }

    private func agreements(_ dataset: SyntheticDataset) -> [String] {
        Self.readers(of: dataset).map { system in
            let fields = Self.recordFields.prefix(system == .row ? DataShape.fields : DataShape.shownFields)
            let condition: String = system == .commune ? Self.ownCommune : DataShape.rowCondition
            return agreement(agreement(of: system, on: dataset), dataset: code(of: dataset), system, fields: fields)
                + (system == .field ? "" : "\nwhere: \(condition)")
        }
    }

    private func agreement(_ code: String, dataset: String, _ system: System, fields: ArraySlice<String>) -> String {
        """
        kind: agreement
        code: \(code)
        dataset: \(dataset)
        consumer: \(principal(of: system))
        purpose: Measurements with kho-bench
        actions: [get, scan, count]
        fields: [\(fields.joined(separator: ", "))]
        """
    }

    /// The administrator's commands. They can be run again, and fail if the cluster keeps an agreement revoked.
    package var script: String {
        let all = System.consumers
        let certificates = all.map {
            """
            [ -f "$authority/\(name(of: $0)).crt" ] ||
                kho cert client --role consumer --agency \(agency(of: $0)) --system \($0) \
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
            # Applying would hand over a dataset that merely has one of these codes.
            datasets=$(kho dataset list -o csv)
            for code in \(datasets.joined(separator: " ")); do
                echo "$datasets" | cut -d, -f1 | grep -qxF "$code" || continue
                shown=$(kho dataset show "$code" -o json)
                if ! echo "$shown" | grep -q '"owner" *: *"\(agency)"' ||
                    ! echo "$shown" | grep -Eq '"name" *: *"(Synthetic [a-z]+ of kho-bench|What kho-bench has loaded)"'
                then
                    echo "the dataset $code is not one of kho-bench; the tester chooses other codes:" >&2
                    echo "  \(prepareAnother)" >&2
                    exit 1
                fi
            done
            # Nor must the tester get somebody's key because its file has one of these names.
            for pair in \(System.allCases.map { "\(name(of: $0)):\(principal(of: $0))" }.joined(separator: " ")); do
                name=${pair%%:*}
                if [ -f "$authority/$name.crt" ] && ! kho cert list --dir "$authority" -o csv |
                    grep -Eq "^$name,[a-z]+,kho://[^/]*/(consumer|gateway)/${pair#*:},"; then
                    echo "$authority/$name.crt is not the certificate of ${pair#*:}; choose other codes:" >&2
                    echo "  \(prepareAnother)" >&2
                    exit 1
                fi
            done
            kho apply -f "$here/\(Self.yamlFile)"
            for name in \(Self.readers(of: .records).map(name).joined(separator: " ")); do
                if ! kho agreement show "$name" -o json | grep -q '"state" *: *"approved"'; then
                    echo "the agreement $name is not in force; the tester begins anew with other codes:" >&2
                    echo "  \(prepareAnother)" >&2
                    exit 1
                fi
            done
            kho apply -f "$here/\(Self.additionsFile)"

            \(certificates.joined(separator: "\n"))
            for name in \(all.map(name).joined(separator: " ")); do
                cp "$authority/$name.crt" "$authority/$name.key" "$here"
            done
            cp "$authority/ca.crt" "$here"
            \(provinceScript)
            echo "Give the directory $here to the tester."

            """
    }

    /// The administrator's commands that remove all of it, once the datasets are empty.
    ///
    /// - Parameter owned: the codes of the agency's datasets.
    func removal(of owned: [String]) -> [String] {
        let hasAdditions: Bool = owned.contains(communes)
        let agreements: [String] = SyntheticDataset.allCases.filter { owned.contains(code(of: $0)) }.flatMap {
            dataset in
            Self.readers(of: dataset).map { agreement(of: $0, on: dataset) }
        }
        let systems: [System] = System.consumers.filter { $0 != .commune || hasAdditions }
        var commands: [String] = (agreements + (hasAdditions ? [communes] : [])).map { "kho agreement revoke \($0)" }
        let hasProvince: Bool = owned.contains(code(of: .province))
        if hasProvince { commands.append("kho agreement revoke \(province.agreement)") }
        commands += datasets.filter(owned.contains).map { "kho dataset delete \($0)" }
        commands += systems.map { "kho principal delete \(principal(of: $0))" }
        if hasProvince { commands += provinceRemoval }
        return commands + [readers, agency].map { "kho agency delete \($0)" }
    }
}
