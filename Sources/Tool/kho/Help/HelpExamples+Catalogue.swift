extension HelpExamples {
    /// The stewards' commands.
    static let sharing: Table = [
        "agreement show": """
        kho agreement show shops-for-reader
        kho agreement show shops-for-reader -o yaml > agreement.yaml
        """,
        "agreement apply": "kho agreement apply -f agreement.yaml",
        "agreement propose": #"""
        # The context must be a steward's, and the dataset must be listed.
        echo '{kind: agreement, dataset: shops, consumer: other-agency/reader,' \
            'actions: [get], fields: [name, owner], purpose: Audit}' > request.yaml
        kho agreement propose -f request.yaml --context reader
        """#,
        "agreement withdraw": "kho agreement withdraw tt-2026-016 --reason 'No longer needed'",
        "agreement approve": """
        kho agreement approve shops-for-reader --fields name --dry-run
        kho agreement approve shops-for-reader --where "commune = 'tan-yen'"
        """,
        "agreement refuse": "kho agreement refuse tt-2026-015 --reason 'The purpose is too wide'",
        "agreement suspend": "kho agreement suspend shops-for-reader --reason 'Under review'",
        "agreement extend": "kho agreement extend tt-2026-017 tt-2026-018 --until 2099-12-31 --reference 12/CV",
        "agreement pause": #"""
        day=$(date -d '+30 days' +%F)
        kho agreement pause shops-for-reader --from $day --until $day --reason Maintenance
        kho agreement pause shops-for-reader --cancel
        """#,
        "agreement revoke": "kho agreement revoke shops-for-reader --reason 'The project has ended'",
        "agreement delete": """
        kho agreement revoke shops-for-reader
        kho agreement delete shops-for-reader --yes
        """,
        "dataset show": """
        kho dataset show shops
        kho dataset show shops -o yaml > dataset.yaml
        """,
        "dataset apply": "kho dataset apply -f dataset.yaml",
        "dataset delete": """
        kho delete example --all --yes
        kho dataset delete example --yes
        """,
        "dataset openapi": """
        kho dataset openapi --url https://kho.example.vn > openapi.json
        kho dataset openapi shops --openapi-version 3.0 > shops.json
        """,
        "dataset infer": """
        # Read and correct the proposed file before you apply it.
        kho dataset infer kho-data/example.xlsx --code pharmacies > pharmacies.yaml
        kho apply -f pharmacies.yaml
        """,
        "dataset check": """
        kho dataset check shops
        kho dataset check shops --empty owner -f faults.xlsx
        """,
        "dataset review": "kho dataset review shops --reason 'Yearly review'",
        "dataset confirm": "kho dataset confirm shops",
        "dataset pause": """
        day=$(date -d '+30 days' +%F)
        kho dataset pause shops --from $day --until $day --reason Maintenance
        kho dataset pause shops --cancel
        """,
        "dataset outcome": "kho dataset outcome shops 1204",
        "dataset undo": """
        kho dataset undo shops --since 10m --dry-run
        kho dataset undo shops --since 10m --change-at-most 100
        """,
        "report catalogue": "kho report catalogue -f annex.xlsx",
        "report due": "kho report due --within 60",
        "report sharing": "kho report sharing 2026-11 -f sharing.html",
        "report readers": "kho report readers -f readers.xlsx",
        "report quality": "kho report quality shops -f quality.xlsx",
    ]

    /// The administrators' commands.
    static let catalogue: Table = [
        "apply": """
        kho apply -f kho-data/shops.yaml --dry-run
        echo '{kind: agency, code: tax, name: Tax office}' | kho apply -f -
        kho apply -f catalogue/*.yaml
        """,
        "diff": """
        kho diff -f kho-data/shops.yaml
        kho diff --all -f catalogue/*.yaml
        """,
        "agency show": "kho agency show my-agency",
        "agency apply": "echo '{kind: agency, code: tax}' | kho agency apply -f -",
        "agency delete": "kho agency delete tax --yes",
        "group list": """
        echo '{kind: group, code: offices, members: [other-agency]}' | kho apply -f -
        kho group list
        """,
        "group show": "kho group show offices -o yaml",
        "group admit": "kho group admit offices my-agency/owner",
        "group delete": "kho group delete offices --yes",
        "principal show": "kho principal show my-agency/owner",
        "principal apply": "echo '{kind: principal, agency: tax, code: audit}' | kho principal apply -f -",
        "principal activate": "kho principal activate other-agency/reader",
        "principal deactivate": "kho principal deactivate other-agency/reader",
        "principal delete": "kho principal delete tax/audit --yes",
        "issuer show": "kho issuer show lgsp",
        "issuer apply": "kho issuer apply -f issuer.yaml",
        "issuer activate": "kho issuer activate lgsp",
        "issuer deactivate": "kho issuer deactivate lgsp",
        "issuer delete": "kho issuer delete lgsp --yes",
        "token check": "kho token check token.jwt --issuer lgsp",
        "token make": #"""
        openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out sign.key
        kho token make --signing-key sign.key --issuer lgsp.example.vn --aud kho \
            --expires 1h > token.jwt
        # Print the public key, which belongs under "keys" in the issuer's file.
        openssl pkey -in sign.key -pubout
        """#,
        "rules show": "kho rules show bac-giang",
        "rules apply": "echo '{kind: rules, code: bac-giang, review: 12 months}' | kho rules apply -f -",
        "rules delete": "kho rules delete bac-giang --yes",
        "index list": "kho index list shops",
        "index explain": #"""
        kho index explain shops --as other-agency/reader \
            --where "commune = 'tan-yen'"
        """#,
        "index duplicates": "kho index duplicates shops name,commune",
        "access explain": """
        kho access explain --as other-agency/reader --dataset shops --key 1
        kho access explain --as other-agency/reader --dataset shops --action scan
        """,
    ]
}
