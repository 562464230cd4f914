# shellcheck shell=bash
# Runs the stewards' commands that the guides name without an example.
kho agreement approve thue-bdd9179a --until "$(date -d '+90 days' +%F)" --context owner
kho agreement extend thue-bdd9179a --until "$(date -d '+2 years' +%F)" --context owner

day=$(date -d '+30 days' +%F)
kho dataset pause ho-kinh-doanh --from "$day" --until "$day" --reason 'Chuyển đổi dữ liệu' --context owner
kho agreement list --context thue
kho dataset pause ho-kinh-doanh --cancel --context owner

kho report due --context owner || [ $? = 2 ]
kho dataset review ho-kinh-doanh --context owner
kho dataset confirm ho-kinh-doanh --context owner
kho disclosure report "$(TZ=UTC-7 date +%Y)" --by owner,dataset -o csv --context owner || [ $? = 2 ]
