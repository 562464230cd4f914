# shellcheck shell=bash
# The consumer of docs/data/change-feed.md follows updates and a deletion, and copies anew after a suspension.
kho update ho-kinh-doanh 2400000002 name='Cơ khí Hòa Phát' --context owner &&
    kho update ho-kinh-doanh 2400000020 commune=tan-yen --context owner &&
    [ "$(python3 keep_copy.py)" = "[('2400000002', 'Cơ khí Hòa Phát'), ('2400000020', 'Quán Sen')]" ] &&
    kho delete ho-kinh-doanh 2400000002 --yes --context owner &&
    [ "$(python3 keep_copy.py)" = "[('2400000020', 'Quán Sen')]" ] &&
    kho agreement suspend tt-2026-020 &&
    kho delete ho-kinh-doanh 2400000020 --yes --context owner &&
    kho put ho-kinh-doanh 2400000022 name='Quán Lan' commune=tan-yen --context owner &&
    kho agreement approve tt-2026-020 &&
    [ "$(python3 keep_copy.py)" = $'a new copy begins\n'"[('2400000022', 'Quán Lan')]" ]
