extension HelpExamples {
    /// The first steps, and the commands for this machine.
    static let basic: Table = [
        "": """
        # Run a repository on this machine.
        kho start --background
        # Store a record. Read it as its owner, and as another agency.
        kho put shops 1 name='An Khang' commune=tan-yen owner='Lê Văn An'
        kho get shops 1
        kho get shops 1 --context reader
        # Make a dataset of a spreadsheet, and find records in it.
        kho dataset infer kho-data/example.xlsx | kho apply -f -
        kho import example -f kho-data/example.xlsx
        kho scan example --where "ma_xa = '07210'"
        """,
        "start": """
        kho start --background
        # A second repository, with the pages for stewards.
        kho start trial --port 7600 --stewards --background
        """,
        "stop": """
        kho stop
        kho stop trial
        """,
        "context add": #"""
        kho context add main --admin-endpoints n1,n2,n3 --endpoints q1 \
            --cert certificates/admin.crt --cert-key certificates/admin.key \
            --ca certificates/ca.crt
        """#,
        "context use": "kho context use admin",
        "context remove": "kho context remove reader",
    ]

    /// The clerks' commands.
    static let records: Table = [
        "catalogue find": """
        kho catalogue find shops --context reader
        kho catalogue kinh doanh --context reader
        """,
        "catalogue export": "kho catalogue export --to catalogue",
        "get": """
        kho put shops 1 name='An Khang' commune=tan-yen owner='Lê Văn An'
        kho get shops 1
        kho get shops 1 --fields name,commune -o json
        kho get shops 1 --context reader
        """,
        "scan": """
        kho scan shops --limit 20
        kho scan shops --where "commune = 'tan-yen'" --order name
        kho scan shops --fields name,commune -o csv
        """,
        "count": """
        kho count shops --where "name STARTS WITH 'An'"
        kho count shops --by commune
        """,
        "match": """
        kho put shops 1 name='An Khang' commune=tan-yen owner='Lê Văn An'
        kho match shops 1 name='an khang' owner='LÊ VĂN AN' --case HS-118
        kho match shops 1 owner='Le Van An' -o json
        """,
        "import": #"""
        # Make a dataset for the file, preview the import, and run it.
        kho dataset infer kho-data/example.xlsx | kho apply -f -
        kho import example -f kho-data/example.xlsx --dry-run
        kho import example -f kho-data/example.xlsx --rejects rejected.csv
        """#,
        "export": """
        kho export shops -f shops.xlsx
        kho export shops --where "commune = 'tan-yen'" -f tan-yen.csv --bom
        """,
        "put": """
        kho put shops 1 name='An Khang' commune=tan-yen owner='Lê Văn An'
        kho put shops 7 --json '{"name": "Sen", "commune": "yen-the"}' --if absent
        """,
        "update": """
        kho put shops 2 name='Hoa Sen' owner='Trần Thị Bích'
        kho update shops 2 commune=viet-yen
        kho update shops 2 --null owner
        """,
        "delete": """
        kho delete shops 7 --yes
        kho delete shops --all --dry-run
        kho delete shops 1 --erase --case HS-118 -f erased.html --yes
        """,
        "watch": """
        echo '{kind: dataset, code: shops, changes: true}' | kho apply -f -
        # The first run prints all records, and each later run what has changed.
        kho watch shops --position shops.position
        """,
        "person": """
        # Only datasets whose file has person: FIELD are searched.
        kho person 024888694543 --case HS-118 -f answer.html
        """,
    ]
}
